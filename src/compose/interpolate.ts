import { invalid, StatusError } from '#base/errors.js'

/** The value of a variable, or undefined if it is not set. */
export type Lookup = (name: string) => string | undefined

/** Deeper defaults within defaults are refused. */
const depthMax = 50
const nameAtStart = /[A-Za-z_][A-Za-z0-9_]*/y
const operatorAtStart = /:?[-?+]/y

/** A variable that doubles on each line gets there within 20 lines. */
const insertedCharactersMax = 16 * 1024 * 1024

/** A `${` begins no variable. The message has the whole text, as Compose's does. */
export class FormatError extends StatusError {
  constructor(text: string) {
    super('invalid', `invalid interpolation format.\nYou may need to escape any $ with another $.\n${text}`)
  }
}

/** A lookup for one file. It throws `invalid` once the values that it has returned are too long together. */
export function limitedLookup(lookup: Lookup): Lookup {
  let characters = 0
  return (name) => {
    const value = lookup(name)
    if (!value) return value
    characters += value.length
    if (characters > insertedCharactersMax)
      throw invalid(
        `cannot expand $${name}: variables add up to more than ${insertedCharactersMax} characters: keep large values in files`,
      )
    return value
  }
}

/**
 * Replaces variables as in Compose files: `$A`, `${A}`, `${A:-default}`, `${A-default}`, `${A:?message}`,
 * `${A?message}`, `${A:+other}`, `${A+other}`, and `$$` for a dollar sign. With a colon, an empty value counts as
 * unset. Defaults may contain variables and pairs of braces. Unset variables are empty and reported to `onMissing`. A
 * dollar sign before anything else stays. Throws `invalid`.
 */
export function interpolate(text: string, lookup: Lookup, onMissing: (name: string) => void, depth = 0): string {
  if (!text.includes('$')) return text
  if (depth > depthMax) throw invalid(`more than ${depthMax} defaults within one another`)
  const parts: string[] = []
  let from = 0
  for (;;) {
    const dollar = text.indexOf('$', from)
    if (dollar < 0) return parts.join('') + text.slice(from)
    parts.push(text.slice(from, dollar))
    const next = text[dollar + 1]
    if (next === '$') {
      parts.push('$')
      from = dollar + 2
    } else if (next === '{') {
      const { value, end } = expandBraces(text, dollar, lookup, onMissing, depth)
      parts.push(value)
      from = end
    } else {
      const name = match(nameAtStart, text, dollar + 1)
      parts.push(name === '' ? '$' : valueOf(name, lookup, onMissing))
      from = dollar + 1 + name.length
    }
  }
}

/** The value of `${…}` at `start`, and where the text goes on. */
function expandBraces(
  text: string,
  start: number,
  lookup: Lookup,
  onMissing: (name: string) => void,
  depth: number,
): { value: string; end: number } {
  const name = match(nameAtStart, text, start + 2)
  const afterName = start + 2 + name.length
  if (name === '') throw new FormatError(text)
  if (text[afterName] === '}') return { value: valueOf(name, lookup, onMissing), end: afterName + 1 }
  const operator = match(operatorAtStart, text, afterName)
  const operandStart = afterName + operator.length
  const close = closingBrace(text, operandStart)
  if (operator === '' || close < 0) throw new FormatError(text)
  const operand = (): string => interpolate(text.slice(operandStart, close), lookup, onMissing, depth + 1)
  const value = lookup(name)
  const isSet = operator.startsWith(':') ? value !== undefined && value !== '' : value !== undefined
  const end = close + 1
  switch (operator.at(-1)) {
    case '-':
      return { value: isSet ? (value ?? '') : operand(), end }
    case '+':
      return { value: isSet ? operand() : '', end }
    default: {
      if (isSet) return { value: value ?? '', end }
      const message = operand()
      throw invalid(`required variable ${name} is missing a value${message === '' ? '' : `: ${message}`}`)
    }
  }
}

function valueOf(name: string, lookup: Lookup, onMissing: (name: string) => void): string {
  const value = lookup(name)
  if (value === undefined) onMissing(name)
  return value ?? ''
}

/** A variable in a text, with what stands in its place if it is unset (`${A:-x}`) or set (`${A:+x}`). */
export interface Variable {
  name: string
  required: boolean
  defaultValue: string
  presenceValue: string
}

/** The variables of a text, also those within the defaults of others. Throws `invalid`. */
export function variablesOf(text: string, depth = 0): Variable[] {
  if (depth > depthMax) throw invalid(`more than ${depthMax} defaults within one another`)
  const found: Variable[] = []
  for (let from = text.indexOf('$'); from >= 0; from = text.indexOf('$', from)) {
    const isBraced = text[from + 1] === '{'
    const nameStart = from + (isBraced ? 2 : 1)
    const name = match(nameAtStart, text, nameStart)
    const operator = isBraced && name !== '' ? match(operatorAtStart, text, nameStart + name.length) : ''
    const operandStart = nameStart + name.length + operator.length
    const close = operator === '' ? -1 : closingBrace(text, operandStart)
    const operand = close < 0 ? '' : text.slice(operandStart, close)
    const kind = operator.at(-1)
    if (name !== '')
      found.push({
        name,
        required: kind === '?',
        defaultValue: kind === '-' ? operand : '',
        presenceValue: kind === '+' ? operand : '',
      })
    found.push(...variablesOf(operand, depth + 1))
    // The second of two dollar signs begins nothing.
    from = close < 0 ? Math.max(operandStart, from + (text[from + 1] === '$' ? 2 : 1)) : close + 1
  }
  return found
}

/** The brace that closes the one before `from`. Negative if there is none. */
function closingBrace(text: string, from: number): number {
  let open = 1
  for (let i = from; i < text.length; i++) {
    if (text[i] === '{') open++
    else if (text[i] === '}' && --open === 0) return i
  }
  return -1
}

function match(pattern: RegExp, text: string, at: number): string {
  pattern.lastIndex = at
  return pattern.exec(text)?.[0] ?? ''
}
