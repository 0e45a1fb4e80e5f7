import { TemplateError } from './parse.js'

/**
 * The values of templates, as Go's package text/template treats them. A plain object stands for a struct, whose fields
 * are known; a `Map` stands for a map of strings, where a missing key is an empty text.
 */

export function isTrue(value: unknown): boolean {
  if (value === null || value === undefined || value === false || value === 0 || value === '') return false
  if (Array.isArray(value)) return value.length > 0
  if (value instanceof Map) return value.size > 0
  if (typeof value === 'object') return Object.keys(value).length > 0
  return true
}

/** The items that `range` walks over, maps in the order of their keys. */
export function entriesOf(value: unknown): Iterable<[unknown, unknown]> {
  if (value === null || value === undefined) return []
  if (Array.isArray(value)) return value.entries()
  if (typeof value === 'number') return countUpTo(value)
  if (typeof value === 'object') return sortedEntries(value)
  throw new TemplateError(`template: range can't iterate over ${String(value)}`)
}

function* countUpTo(end: number): Generator<[unknown, unknown]> {
  for (let i = 0; i < end; i++) yield [i, i]
}

const pairsOf = (value: object): [string, unknown][] =>
  value instanceof Map ? [...(value as Map<string, unknown>)] : Object.entries(value)

const sortedEntries = (value: object): [string, unknown][] => pairsOf(value).sort(([a], [b]) => (a < b ? -1 : 1))

/** Formats a value as Go prints it: `[a b]`, `map[k:v]`. */
export function formatValue(value: unknown): string {
  if (typeof value === 'string') return value
  if (value === undefined) return '<no value>'
  if (value === null) return '<nil>'
  if (Array.isArray(value)) return `[${value.map(formatValue).join(' ')}]`
  if (typeof value === 'function') return formatValue((value as () => unknown)())
  if (typeof value === 'object') {
    // As in Go, a value may say how it is printed.
    if ('String' in value && typeof value.String === 'function') return formatValue(value.String)
    const pairs = sortedEntries(value).map(([key, item]) => `${key}:${formatValue(item)}`)
    return `map[${pairs.join(' ')}]`
  }
  return String(value)
}

export function toJson(value: unknown): string {
  return JSON.stringify(value ?? null, (_key, one: unknown) =>
    one instanceof Map ? Object.fromEntries(sortedEntries(one)) : one,
  )
}

export function lengthOf(value: unknown): number {
  if (typeof value === 'string') return Buffer.byteLength(value)
  if (Array.isArray(value)) return value.length
  if (value instanceof Map) return value.size
  if (typeof value === 'object' && value !== null) return Object.keys(value).length
  if (value === undefined || value === null) return 0
  throw new TemplateError(`template: len of type ${typeof value}`)
}

/** `index value key…`: one step for each key. */
export function itemAt(value: unknown, keys: readonly unknown[]): unknown {
  let at = value
  for (const key of keys) {
    if (at === null || at === undefined) return undefined
    if (Array.isArray(at)) {
      if (typeof key !== 'number' || key < 0 || key >= at.length)
        throw new TemplateError(`template: index out of range: ${formatValue(key)}`)
      at = at[key]
    } else if (at instanceof Map) at = at.get(formatValue(key)) ?? ''
    else if (typeof at === 'object')
      at = Object.hasOwn(at, formatValue(key)) ? (at as Record<string, unknown>)[formatValue(key)] : undefined
    else throw new TemplateError(`template: can't index item of type ${typeof at}`)
  }
  return at
}

export function compareValues(a: unknown, b: unknown): number {
  if (typeof a === 'number' && typeof b === 'number') return a - b
  if (typeof a === 'string' && typeof b === 'string') return a < b ? -1 : a > b ? 1 : 0
  throw new TemplateError('template: incompatible types for comparison')
}
