import { invalid } from '#base/errors.js'

/** The value of a variable. Undefined if it is not set. */
export type LookUp = (name: string) => string | undefined

/** Far more than real builds need. A variable that doubles on each line gets there within 20 lines. */
const insertedCharactersMax = 4 * 1024 * 1024
/** Defaults and patterns within one another: `${a:-${b:-c}}`. */
const depthMax = 100

/** Limits the text that variables stand for in all words of a build together. */
export class ExpansionBudget {
  private left = insertedCharactersMax

  /** Throws `invalid` once the limit is passed. */
  chargeExpansion(name: string, characters: number): void {
    this.left -= characters
    if (this.left < 0)
      throw invalid(
        `cannot expand $${name}: variables add up to more than ${insertedCharactersMax} characters: keep large values in files`,
      )
  }
}

/** Splits at spaces outside of quotes. Quotes and escapes stay for `expand`. */
export function splitWords(text: string, escape: string): string[] {
  const found: string[] = []
  let word = ''
  let quote = ''
  for (let i = 0; i < text.length; i++) {
    const char = text.charAt(i)
    if (char === escape && quote !== "'" && i + 1 < text.length) {
      word += char + text.charAt(++i)
    } else if (quote === '' && /\s/.test(char)) {
      if (word !== '') found.push(word)
      word = ''
    } else {
      if (quote === '' && (char === '"' || char === "'")) quote = char
      else if (char === quote) quote = ''
      word += char
    }
  }
  if (word !== '') found.push(word)
  return found
}

/**
 * Resolves quotes, escapes and variables of a word as in POSIX shells: `$name`, `${name}`, `${name:-default}`,
 * `${name:+other}`, and the same without the colon. Single quotes keep everything unchanged. Throws `invalid`.
 */
export function expand(word: string, lookUp: LookUp, escape: string, budget = new ExpansionBudget()): string {
  const reader = new WordReader(word, lookUp, escape, budget)
  return reader.read('')
}

class WordReader {
  private at = 0
  private depth = 0

  constructor(
    private readonly text: string,
    private readonly lookUp: LookUp,
    private readonly escape: string,
    private readonly budget: ExpansionBudget,
  ) {}

  /** Reads up to and including the `end` character outside of quotes. '' reads everything. */
  read(end: string): string {
    let out = ''
    let double = false
    while (this.at < this.text.length) {
      const char = this.text.charAt(this.at++)
      if (char === end && !double) return out
      if (char === '"') double = !double
      else if (char === "'" && !double) out += this.readSingleQuoted()
      else if (char === this.escape) out += this.readEscaped(double)
      else if (char === '$') out += this.variable()
      else out += char
    }
    if (double) throw invalid(`unexpected end of statement while looking for matching double-quote in ${this.text}`)
    if (end !== '') throw invalid(`syntax error: missing '${end}' in ${this.text}`)
    return out
  }

  private readSingleQuoted(): string {
    const close = this.text.indexOf("'", this.at)
    if (close < 0) throw invalid(`unexpected end of statement while looking for matching single-quote in ${this.text}`)
    const out = this.text.slice(this.at, close)
    this.at = close + 1
    return out
  }

  private readEscaped(double: boolean): string {
    if (this.at >= this.text.length) return this.escape
    const next = this.text.charAt(this.at++)
    // In double quotes, only these characters can be escaped.
    return double && next !== '"' && next !== '$' && next !== this.escape ? this.escape + next : next
  }

  private variable(): string {
    if (this.text.charAt(this.at) !== '{') {
      const name = /^([A-Za-z_][A-Za-z0-9_]*|[0-9@*#?!$-])/.exec(this.text.slice(this.at))?.[0]
      if (name === undefined) return '$'
      this.at += name.length
      return this.valueOf(name) ?? ''
    }
    if (++this.depth > depthMax) throw invalid(`more than ${depthMax} variables within one another`)
    const value = this.readBraced()
    this.depth--
    return value
  }

  private valueOf(name: string): string | undefined {
    const value = this.lookUp(name)
    this.budget.chargeExpansion(name, value?.length ?? 0)
    return value
  }

  private readBraced(): string {
    this.at++
    const name = /^[A-Za-z_][A-Za-z0-9_]*/.exec(this.text.slice(this.at))?.[0]
    if (name === undefined) throw invalid(`syntax error: bad substitution in ${this.text}`)
    this.at += name.length
    const value = this.valueOf(name)
    if (this.text.charAt(this.at) === '}') {
      this.at++
      return value ?? ''
    }
    const colon = this.text.charAt(this.at) === ':'
    if (colon) this.at++
    const operator = this.text.charAt(this.at++)
    if (!colon && (operator === '#' || operator === '%' || operator === '/'))
      return this.cutOrReplaced(name, operator, value ?? '')
    const other = this.read('}')
    const given = value !== undefined && !(colon && value === '')
    if (operator === '-') return given ? value : other
    if (operator === '+') return given ? other : ''
    if (operator === '?') {
      if (given) return value
      throw invalid(`${name}: ${other === '' ? 'parameter null or not set' : other}`)
    }
    throw invalid(`unsupported modifier (${operator}) in substitution in ${this.text}`)
  }

  /**
   * `${name#pattern}`, `${name%pattern}`, both doubled for the longest match, and `${name/pattern/text}`, doubled for
   * all matches.
   */
  private cutOrReplaced(name: string, operator: string, value: string): string {
    const doubled = this.text.charAt(this.at) === operator
    if (doubled) this.at++
    if (value.length > patternValueCharactersMax)
      throw invalid(`a value of more than ${patternValueCharactersMax} characters cannot be cut in ${this.text}`)
    if (operator === '/') {
      const pattern = shellPattern(this.pattern('/'), true)
      const replacement = this.read('}')
      return value.replace(new RegExp(pattern, doubled ? 'gs' : 's'), () => {
        this.budget.chargeExpansion(name, replacement.length)
        return replacement
      })
    }
    const pattern = shellPattern(this.pattern('}'), doubled)
    if (operator === '#') return value.replace(new RegExp(`^(?:${pattern})`, 's'), '')
    // The shortest match at the end starts last. A lazy prefix would find the longest.
    const fit = new RegExp(`^(${doubled ? '.*?' : '.*'})(?:${pattern})$`, 's').exec(value)
    return fit ? (fit[1] ?? '') : value
  }

  /** The pattern up to `end`, with its escapes but without quotes. */
  private pattern(end: string): string {
    let out = ''
    while (this.at < this.text.length) {
      const char = this.text.charAt(this.at++)
      if (char === end) {
        const stars = out.replace(/\\./gs, '').split('*').length - 1
        if (out.length > patternCharactersMax || stars > patternStarsMax) {
          throw invalid(
            `the pattern in ${this.text} is more than ${patternCharactersMax} characters with ${patternStarsMax} stars`,
          )
        }
        return out
      }
      if (char === this.escape && this.at < this.text.length) out += `\\${this.text.charAt(this.at++)}`
      else if (char === '$') out += this.variable().replace(/[\\*?]/g, '\\$&')
      else if (char !== '"' && char !== "'") out += char
    }
    throw invalid(`syntax error: missing '${end}' in ${this.text}`)
  }
}

/** Patterns with many stars would take forever on long values. */
const patternCharactersMax = 256
const patternStarsMax = 2
const patternValueCharactersMax = 4096

/** Converts a shell pattern with `*` and `?` to a regular expression. */
function shellPattern(pattern: string, greedy: boolean): string {
  return pattern.replace(/\\(.)|([*?])|([^\\*?]+)/gs, (_, escaped?: string, wild?: string, plain?: string) => {
    if (wild === '*') return greedy ? '.*' : '.*?'
    if (wild === '?') return '.'
    return (escaped ?? plain ?? '').replace(/[.*+?^${}()|[\]\\/-]/g, '\\$&')
  })
}

/** Parses `a=b c="d e"`, or the old form `name value with spaces`. Throws `invalid`. */
export function parsePairs(
  keyword: string,
  text: string,
  lookUp: LookUp,
  escape: string,
  budget = new ExpansionBudget(),
): [string, string][] {
  return splitPairs(keyword, text, escape).pairs.map(([word, value]) => {
    const name = expand(word, lookUp, escape, budget)
    if (name === '') throw invalid(`${keyword} names can not be blank`)
    return [name, expand(value, lookUp, escape, budget)]
  })
}

/** Like `parsePairs`, but leaves the pairs as written, with their variables. `isOld` means the old form. */
export function splitPairs(
  keyword: string,
  text: string,
  escape: string,
): { pairs: [string, string][]; isOld: boolean } {
  const words = splitWords(text, escape)
  const first = words[0] ?? ''
  if (!first.includes('=')) {
    const rest = text.slice(text.indexOf(first) + first.length).trim()
    if (rest === '') throw invalid(`${keyword} must have two arguments`)
    return { pairs: [[first, rest]], isOld: true }
  }
  const pairs = words.map((word): [string, string] => {
    const equals = word.indexOf('=')
    if (equals < 0) throw invalid(`Syntax error - can't find = in "${word}". Must be of the form: name=value`)
    return [word.slice(0, equals), word.slice(equals + 1)]
  })
  return { pairs, isOld: false }
}
