import { TemplateError } from './parse.js'
import { compareValues, isTrue, itemAt, lengthOf, formatValue, toJson } from './values.js'

export type TemplateFunction = (...args: unknown[]) => unknown

const widthMax = 1024

/** A number of characters that a function is given. */
function count(value: unknown): number {
  const number = Number(value)
  if (!Number.isInteger(number) || number < 0 || number > widthMax)
    throw new TemplateError(`template: ${formatValue(value)} is not a number from 0 to ${widthMax}`)
  return number
}

/** Go's `Sprintf` for the verbs that templates use. */
function sprintf(format: unknown, ...values: unknown[]): string {
  let next = 0
  return formatValue(format).replace(
    /%([-+0 ]*)(\d*)(?:\.(\d+))?([a-zA-Z%])/g,
    (all: string, flags: string, width: string, precision: string | undefined, verb: string) => {
      if (verb === '%') return '%'
      if (next >= values.length) return `%!${verb}(MISSING)`
      const out = inVerb(values[next++], verb, precision === undefined ? undefined : count(precision))
      if (out === undefined) throw new TemplateError(`template: printf does not know ${all}`)
      const signed = flags.includes('+') && /^\d/.test(out) ? `+${out}` : out
      if (flags.includes('-')) return signed.padEnd(count(width))
      const zeros = flags.includes('0') && !/[svqxX]/.test(verb)
      const sign = zeros ? (/^[-+]/.exec(signed)?.[0] ?? '') : ''
      return sign + signed.slice(sign.length).padStart(count(width) - sign.length, zeros ? '0' : ' ')
    },
  )
}

function inVerb(value: unknown, verb: string, precision: number | undefined): string | undefined {
  const text = formatValue(value)
  switch (verb) {
    case 's':
    case 'v':
      return precision === undefined ? text : [...text].slice(0, precision).join('')
    case 'd':
    case 't':
      return text
    case 'q':
      return JSON.stringify(text)
    case 'x':
    case 'X': {
      const hex = typeof value === 'number' ? value.toString(16) : Buffer.from(text).toString('hex')
      return verb === 'x' ? hex : hex.toUpperCase()
    }
    case 'f':
      return Number(value).toFixed(Math.min(precision ?? 6, 100))
    case 'c':
      return String.fromCodePoint(Math.min(Math.max(Number(value) || 0, 0), 0x10ffff))
    default:
      return undefined
  }
}

const htmlEscapes: Readonly<Record<string, string>> = {
  '"': '&#34;',
  "'": '&#39;',
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
  '\0': '\uFFFD',
}

/** Go's `Sprint`: a space between two values of which neither is a text. */
function sprint(...values: unknown[]): string {
  return values
    .map(
      (value, i) =>
        (i > 0 && typeof value !== 'string' && typeof values[i - 1] !== 'string' ? ' ' : '') + formatValue(value),
    )
    .join('')
}

function part(value: unknown, from: unknown = 0, to?: unknown): unknown {
  if (typeof value !== 'string' && !Array.isArray(value))
    throw new TemplateError(`template: can't slice item of type ${typeof value}`)
  const [start, end] = [Number(from), to === undefined ? value.length : Number(to)]
  if (!(start >= 0 && start <= end && end <= value.length))
    throw new TemplateError(`template: index out of range: ${start}:${end}`)
  return value.slice(start, end)
}

/**
 * The functions of Go's text/template, but `and` and `or`, which do not evaluate all they are given; and those that
 * Docker adds.
 */
export const standardFunctions: Readonly<Record<string, TemplateFunction>> = {
  json: toJson,
  join: (list, separator) =>
    Array.isArray(list) ? list.map(formatValue).join(formatValue(separator ?? '')) : formatValue(list),
  split: (value, separator) => formatValue(value).split(formatValue(separator ?? '')),
  lower: (value) => formatValue(value).toLowerCase(),
  upper: (value) => formatValue(value).toUpperCase(),
  title: (value) => formatValue(value).replace(/(^|\s)\S/g, (letter) => letter.toUpperCase()),
  trim: (value) => formatValue(value).trim(),
  pad: (value, before, after) =>
    formatValue(value) === '' ? '' : ' '.repeat(count(before)) + formatValue(value) + ' '.repeat(count(after)),
  truncate: (value, length) => [...formatValue(value)].slice(0, Number(length)).join(''),
  println: (...values) => `${values.map(formatValue).join(' ')}\n`,
  print: sprint,
  printf: sprintf,
  html: (...values) => sprint(...values).replace(/["'&<>\0]/g, (character) => htmlEscapes[character] as string),
  urlquery: (...values) => encodeURIComponent(sprint(...values)).replaceAll('%20', '+'),
  len: lengthOf,
  index: (value, ...keys) => itemAt(value, keys),
  slice: part,
  not: (value) => !isTrue(value),
  eq: (first, ...others) => others.some((other) => first === other),
  ne: (a, b) => a !== b,
  lt: (a, b) => compareValues(a, b) < 0,
  le: (a, b) => compareValues(a, b) <= 0,
  gt: (a, b) => compareValues(a, b) > 0,
  ge: (a, b) => compareValues(a, b) >= 0,
}
