import { compareDigits, compareText, type Compare } from './order.js'

/** From the lowest to the highest. An empty qualifier is a release. Unknown ones come after these. */
const qualifiers = ['alpha', 'beta', 'milestone', 'rc', 'snapshot', '', 'sp']
const synonyms: Readonly<Record<string, string>> = { cr: 'rc', ga: '', final: '', release: '' }
const shortForms: Readonly<Record<string, string>> = { a: 'alpha', b: 'beta', m: 'milestone' }

interface Token {
  /** Whether a hyphen is before it, or a change between digits and letters. */
  hyphen: boolean
  value: string
  isNumber: boolean
}

/** Versions of Java packages (maven.apache.org/pom.html#version-order-specification). */
export const compareMaven: Compare = (a, b) => {
  const [first, second] = [tokensOf(a), tokensOf(b)]
  for (let at = 0; at < Math.max(first.length, second.length); at++) {
    const [x, y] = [first[at], second[at]]
    const difference = compareTokens(x ?? paddingFor(y), y ?? paddingFor(x))
    if (difference !== 0) return difference
  }
  return 0
}

function tokensOf(version: string): Token[] {
  const tokens: Token[] = []
  for (const [, separator = '', part = ''] of version
    .trim()
    .toLowerCase()
    .matchAll(/(^|[-.])([^-.]*)/g)) {
    const segments = part.match(/\d+|\D+/g) ?? ['0']
    for (const [at, segment] of segments.entries()) {
      const isNumber = /^\d/.test(segment)
      const isBeforeNumber = at + 1 < segments.length
      const value = (isBeforeNumber ? shortForms[segment] : undefined) ?? synonyms[segment] ?? segment
      tokens.push({
        hyphen: separator === '-' || at > 0,
        value: isNumber ? value.replace(/^0+(?=\d)/, '') : value,
        isNumber,
      })
    }
  }
  return withoutZeros(tokens)
}

/** Zeros and releases count for nothing at the end, and before a hyphen. */
function withoutZeros(tokens: readonly Token[]): Token[] {
  const kept: Token[] = []
  let isEnd = true
  for (const token of tokens.toReversed()) {
    if (isEnd && (token.value === '' || token.value === '0')) continue
    isEnd = token.hyphen
    kept.unshift(token)
  }
  return kept
}

/** The token that a shorter version is compared with. */
function paddingFor(token: Token | undefined): Token {
  const isNumber = token !== undefined && !token.hyphen && token.isNumber
  return { hyphen: token?.hyphen ?? false, value: isNumber ? '0' : '', isNumber }
}

const compareTokens: Compare<Token> = (a, b) => {
  const kindOrder = rankOfKind(a) - rankOfKind(b)
  if (kindOrder !== 0) return kindOrder
  if (a.isNumber && b.isNumber) return compareDigits(a.value, b.value)
  return rankOf(a) - rankOf(b) || compareText(a.value, b.value)
}

/** `.text` comes before `-text`, then come `-1` and `.1`. */
function rankOfKind({ hyphen, isNumber }: Token): number {
  return isNumber ? (hyphen ? 2 : 3) : hyphen ? 1 : 0
}

function rankOf({ value }: Token): number {
  const known = qualifiers.indexOf(value)
  return known < 0 ? qualifiers.length : known
}
