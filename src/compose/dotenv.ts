import { invalid, messageOf } from '#base/errors.js'
import { FormatError, interpolate, limitedLookup, type Lookup } from './interpolate.js'

const space = '[\\t\\v\\f\\r \\u0085\\u00a0]'
/** One at a time: a pattern that repeats this group overflows the stack on a file with many comments. */
const skipped = /\s+|#[^\n]*/y
const exported = new RegExp(`export${space}+`, 'y')
const nameAndSign = new RegExp(`([^=:\\n]*)([=:\\n]|$)${space}*`, 'y')
const lineRest = /([^\n]*)(?:\n|$)/y
const escapes = /\\([abfnrtv$"\\]|0[0-7]{0,3})/g
const escaped: Readonly<Record<string, string>> = {
  a: '\x07',
  b: '\b',
  f: '\f',
  n: '\n',
  r: '\r',
  t: '\t',
  v: '\v',
  // Interpolation makes one dollar sign of two.
  $: '$$',
  '"': '"',
  '\\': '\\',
}

export type Warn = (sentence: string) => void

const dollarRemedy = 'If you mean a dollar sign, put the value in single quotes'
const warningsMax = 10
const moreWarnings = `more values lose the name after a "$". Correct these ${warningsMax} to see the others`

/** Passes each sentence on once, because a file may be read for many services. After a few, it says only that there are more. */
export function warnOnce(warn: Warn): Warn {
  const said = new Set<string>()
  return (sentence) => {
    if (said.size > warningsMax || said.has(sentence)) return
    said.add(sentence)
    warn(said.size > warningsMax ? moreWarnings : sentence)
  }
}

/**
 * Adds the variables of a file to `into`, by the rules that Compose has for `.env` and `env_file`: comments, `export`,
 * `NAME=value` or `NAME: value`, quotes over several lines, `$` for variables except in single quotes. A name alone takes
 * its value from `lookup`. Throws `invalid` with the file and the line.
 */
export function parseEnvFile(
  saved: string,
  file: string,
  lookup: Lookup,
  into: Map<string, string>,
  warn?: Warn,
): void {
  const text = withLineFeeds(saved)
  const valueOf = limitedLookup((name) => lookup(name) ?? into.get(name))
  let at = 0
  let lastQuoted: { key: string; end: number } | undefined
  const take = (pattern: RegExp): RegExpExecArray | null => {
    pattern.lastIndex = at
    const found = pattern.exec(text)
    if (found) at += found[0].length
    return found
  }
  const errorAt = (start: number, message: string): Error =>
    invalid(`${file}:${text.slice(0, start).split('\n').length}: ${message}`)
  for (;;) {
    if (take(skipped)) continue
    if (at >= text.length) return
    const start = at
    take(exported)
    const [, name = '', sign = ''] = take(nameAndSign) ?? []
    const key = name.trimEnd()
    const strange = /[^\p{L}\p{N}_.[\]\s-]/u.exec(key)
    if (key === '' || strange) {
      const hint =
        lastQuoted?.end === start
          ? `. The value of ${lastQuoted.key} ends at its second quote: put a backslash before a quote inside it`
          : ''
      throw errorAt(start, `unexpected character ${JSON.stringify(strange?.[0] ?? sign)} in variable name${hint}`)
    }
    if (/\s/.test(key)) throw errorAt(start, `key cannot contain a space: ${JSON.stringify(key)}`)
    if (sign !== '=' && sign !== ':') {
      const value = lookup(key)
      if (value !== undefined) into.set(key, value)
      continue
    }
    const quote = text[at]
    let value: string
    if (quote === '"' || quote === "'") {
      const end = closingQuote(text, at + 1, quote)
      if (end < 0) throw errorAt(start, `the quote of ${key} is not closed`)
      value = text.slice(at + 1, end).replaceAll(`\\${quote}`, quote)
      at = end + 1
      lastQuoted = { key, end: at }
      if (quote === "'") {
        into.set(key, value)
        continue
      }
      value = value.replace(
        escapes,
        (_, code: string) => escaped[code] ?? String.fromCharCode(Number.parseInt(code, 8)),
      )
    } else {
      value = (take(lineRest)?.[1] ?? '').replace(/ #[^]*$/, '').trimEnd()
    }
    try {
      into.set(
        key,
        interpolate(value, valueOf, () => warn?.(describeDroppedText(key, file))),
      )
    } catch (thrown) {
      throw errorAt(start, thrown instanceof FormatError ? describeBadFormat(key) : messageOf(thrown))
    }
  }
}

/** It does not name the missing variable, because that may be the rest of a password. */
function describeDroppedText(key: string, file: string): string {
  return `${key} in ${file} loses the name after its "$", because no such variable is set. ${dollarRemedy}`
}

/** It does not show the value, which may be a password. */
function describeBadFormat(key: string): string {
  return `invalid interpolation format: ${key} has a "\${" that begins no variable. ${dollarRemedy}`
}

/** Converts a file whose first line ends with CR alone. In any other file, a CR within a value is a part of it. */
export function withLineFeeds(text: string): string {
  const [opening = '', quote] = /^[^\r\n#=:]*[=:][ \t]*(["'])/.exec(text) ?? []
  const afterQuotes = quote === undefined ? 0 : closingQuote(text, opening.length, quote) + 1
  const [lineEnd] = /\r*\n|\r/.exec(text.slice(afterQuotes)) ?? []
  return lineEnd === '\r' ? text.replace(/\r\n?/g, '\n') : text
}

/** Adds `NAME=value` lines as they are: the format `raw`. */
export function parseRawEnvFile(text: string, lookup: Lookup, into: Map<string, string>): void {
  for (const line of withLineFeeds(text)
    .split(/\r?\n/)
    .map((one) => one.trimStart())) {
    if (line === '' || line.startsWith('#')) continue
    const at = line.indexOf('=')
    const value = at < 0 ? lookup(line) : line.slice(at + 1)
    if (value !== undefined) into.set(at < 0 ? line : line.slice(0, at), value)
  }
}

function closingQuote(text: string, from: number, quote: string): number {
  for (let i = from; i < text.length; i++) {
    if (text[i] === '\\') i++
    else if (text[i] === quote) return i
  }
  return -1
}
