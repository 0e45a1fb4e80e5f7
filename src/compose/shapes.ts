import { goDuration } from '#base/human-duration.js'
import { parseBytes, parseDuration } from '#base/values.js'
import { anyOf, arraySchema, scalarSchema, wordsSchema, type JsonSchema } from './json-schema.js'
import type { KeyPath } from './reader.js'
import { adviseOnKey, adviseOnStrayEntry } from './unknown-keys.js'
import type { Scalar, YamlNode } from './yaml-nodes.js'

/** The form of a value in a Compose file: how it is read, merged with the value of another file, and written. */
export interface Shape<T> {
  /** The value in its long form. Undefined if it is absent, or wrong, which `at` has noted. */
  read(node: YamlNode, at: KeyPath): T | undefined
  /** A later file's value on top of an earlier one's. */
  merge(base: T | undefined, over: T): T
  /** The value as `config` prints it. */
  write(value: T): unknown
  /** The forms that a file may write, for editors. */
  schema(): JsonSchema
  /** Whether `config` leaves the value out. By default, it does so with everything empty: false, 0, no text, no items. */
  omits?(value: T): boolean
  /** The keys of a mapping. */
  readonly fields?: Fields
  /** The shape of each item of a list, or of each value of a mapping whose keys users choose. */
  readonly item?: Shape<never>
}
export type Read<S> = S extends Shape<infer T> ? T : never

/** A value marked `!override`, or `!reset` if there is none. It replaces the value of earlier files. */
class Replacement {
  constructor(readonly value: unknown) {}
}

/** Reads a value whose shape may have marks inside. */
function readMarked<T>(shape: Shape<T>, node: YamlNode, at: KeyPath): T | undefined {
  if (node.mark === 'reset') return new Replacement(undefined) as T
  const value = shape.read(node, at)
  return node.mark === 'override' ? (new Replacement(value) as T) : value
}

/** A value that `config` prints also if it is empty. */
export function alwaysPrinted<T>(shape: Shape<T>): Shape<T> {
  return { ...shape, omits: () => false }
}

/** A flag that is on unless a file says otherwise. `config` prints it only then. */
export function optOut(shape: Shape<boolean>): Shape<boolean> {
  return { ...shape, omits: keep }
}

function omits<T>(shape: Shape<T>, value: T): boolean {
  if (shape.omits) return shape.omits(value)
  return !value || (typeof value === 'object' && Object.keys(value).length === 0)
}

/** Merges values that may be marked. Undefined if nothing is left. */
function mergeMarked<T>(shape: Shape<T>, base: T | undefined, over: T): T | undefined {
  if (!(over instanceof Replacement)) return shape.merge(base, over)
  return over.value === undefined ? undefined : shape.merge(undefined, over.value as T)
}

const keep = <T>(value: T): T => value
const takeLater = <T>(_: T | undefined, over: T): T => over

function isList(node: YamlNode): node is YamlNode & { value: readonly YamlNode[] } {
  return Array.isArray(node.value)
}

function isMapping(node: YamlNode): node is YamlNode & { value: ReadonlyMap<string, YamlNode> } {
  return node.value instanceof Map
}

/** A single value, with its variables replaced. */
function scalar<T>(expected: string, parse: (value: string | number | boolean) => T | undefined): Shape<T> {
  return {
    read(node, at) {
      if (isList(node) || isMapping(node)) return at.reportMistake(node, `must be ${expected}`)
      const value = at.reader.scalar(node, at.path)
      if (value === null) return undefined
      // Without interpolation, a variable stands for any value.
      if (!at.reader.options.interpolate && typeof value === 'string' && value.includes('$')) return value as T
      return parse(value) ?? at.reportMistake(node, `must be ${expected}`)
    },
    merge: takeLater,
    write: keep,
    schema: () => scalarSchema,
  }
}

export const text = scalar('a string', String)
export const flag = scalar('a boolean', (value) => {
  if (typeof value === 'boolean') return value
  const word = String(value).toLowerCase()
  if (['true', 'yes', 'on', 'y', '1'].includes(word)) return true
  return ['false', 'no', 'off', 'n', '0'].includes(word) ? false : undefined
})
export const whole = scalar('an integer', (value) => {
  const number = numberOf(value)
  return Number.isSafeInteger(number) ? number : undefined
})
export const decimal = scalar('a number', numberOf)
/** Bytes: a number, or `512m`. */
export const bytes: Shape<number> = {
  ...scalar('a size such as 512m or 1g', (value) => (value === -1 || value === '-1' ? -1 : parseBytes(String(value)))),
  write: String,
}
/** Nanoseconds, written as `1m30s`. */
export const duration: Shape<number> = {
  ...scalar('a duration such as 10s or 1m30s', (value) => parseDuration(String(value))),
  write: (ns) => (typeof ns === 'number' ? goDuration(ns) : ns),
  omits: () => false,
}
/** Permissions: a number such as `0440`, which is octal because of its first digit, or its octal digits as text. */
export const permissions: Shape<number> = {
  ...scalar('permissions such as 0440', (value) => {
    const mode =
      typeof value === 'number'
        ? value
        : /^(?:0o)?[0-7]{1,5}$/.test(String(value))
          ? Number.parseInt(String(value).replace('0o', ''), 8)
          : NaN
    return Number.isInteger(mode) && mode >= 0 && mode <= 0o7777 ? mode : undefined
  }),
  write: (mode) => (typeof mode === 'number' ? `0${mode.toString(8)}` : mode),
}

function numberOf(value: string | number | boolean): number | undefined {
  if (typeof value === 'number') return value
  const number = typeof value === 'string' && value.trim() !== '' ? Number(value) : NaN
  return Number.isFinite(number) ? number : undefined
}

/** One of several words. */
export function oneOf<const T extends string>(...words: readonly T[]): Shape<T> {
  const expected = `one of the following: ${words.map((word) => JSON.stringify(word)).join(', ')}`
  return { ...scalar(expected, (value) => words.find((word) => word === value)), schema: () => wordsSchema(words) }
}

export interface ListOptions<T> {
  /** The last of several items with one key counts. Without it, all items count. */
  keyOf?: (item: T) => string
  /** A later file's list takes the place of an earlier one's. */
  replaced?: boolean
  /** A single value counts as a list of one. */
  single?: boolean
}

export function list<T>(item: Shape<T>, { keyOf, replaced = false, single = false }: ListOptions<T> = {}): Shape<T[]> {
  const unique = (items: T[]): T[] => {
    if (!keyOf) return items
    // The last item with a key stands where the first one was.
    const byKey = new Map(items.map((one) => [keyOf(one), one]))
    return [...byKey.values()]
  }
  return {
    item: item as Shape<never>,
    read(node, at) {
      if (node.value === null) return undefined
      if (!isList(node)) {
        const one = single ? readMarked(item, node, at) : at.reportMistake(node, 'must be a list')
        return one === undefined ? undefined : [one]
      }
      return node.value.flatMap((one, index) => {
        const value = one.mark === 'reset' ? undefined : readMarked(item, one, at.inside(index))
        return value === undefined ? [] : [value]
      })
    },
    merge(base, over) {
      const settled = over.flatMap((one) => mergeMarked(item, undefined, one) ?? [])
      return unique(base && !replaced ? [...base, ...settled] : settled)
    },
    write: (items) => items.map((one) => item.write(one)),
    schema: () => (single ? anyOf(item.schema(), arraySchema(item.schema())) : arraySchema(item.schema())),
  }
}

export const texts = list(text, { keyOf: keep, single: true })

/** Data of the keys `x-…`, which users define. */
export const free: Shape<unknown> = {
  read(node, at) {
    if (isList(node)) return node.value.map((one, index) => readMarked(free, one, at.inside(index)) ?? null)
    if (isMapping(node)) return readEntries(node.value, at, () => free)
    return at.reader.scalar(node, at.path)
  },
  merge(base, over) {
    if (Array.isArray(over)) return Array.isArray(base) ? [...(base as unknown[]), ...(over as unknown[])] : over
    if (typeof over !== 'object' || over === null) return over
    const under = typeof base === 'object' && base !== null && !Array.isArray(base) ? base : {}
    return mergeEntries(under as Entries, over as Entries, () => free)
  },
  write: keep,
  schema: () => ({}),
}

type Entries = Record<string, unknown>
type ShapeOf = (key: string) => Shape<unknown>

function readEntries(mapping: ReadonlyMap<string, YamlNode>, at: KeyPath, shapeOf: ShapeOf): Entries {
  const entries: [string, unknown][] = []
  for (const [key, node] of mapping) {
    const value = readMarked(shapeOf(key), node, at.inside(key))
    if (value !== undefined) entries.push([key, value])
  }
  return Object.fromEntries(entries)
}

function mergeEntries(base: Entries | undefined, over: Entries, shapeOf: ShapeOf): Entries {
  const merged = new Map(Object.entries(base ?? {}))
  for (const [key, value] of Object.entries(over)) {
    const settled = mergeMarked(shapeOf(key), merged.get(key), value)
    if (settled === undefined) merged.delete(key)
    else merged.set(key, settled)
  }
  return Object.fromEntries(merged)
}

function byName([a]: readonly [string, unknown], [b]: readonly [string, unknown]): number {
  return a < b ? -1 : a > b ? 1 : 0
}

/** Mappings whose keys users choose, as they are written. */
const userMappings = new WeakSet<object>()

function writeSorted<T>(values: Readonly<Record<string, T>>, write: (value: T) => unknown): Record<string, unknown> {
  const written = Object.fromEntries(
    Object.entries(values)
      .sort(([a], [b]) => keyOrder(a, b))
      .map(([name, value]) => [name, write(value)]),
  )
  userMappings.add(written)
  return written
}

/** Sorts the keys that users chose, such as the names of services, by their characters, as Go writes JSON. */
export function inCharacterOrder(written: unknown): unknown {
  if (Array.isArray(written)) return written.map(inCharacterOrder)
  if (typeof written !== 'object' || written === null) return written
  const entries = Object.entries(written).map(([key, value]): [string, unknown] => [key, inCharacterOrder(value)])
  return Object.fromEntries(userMappings.has(written) ? entries.sort(byName) : entries)
}

/**
 * The order in which Go's YAML prints keys: letters come after other characters, but before them within a number, and
 * numbers count by their value.
 */
export function keyOrder(a: string, b: string): number {
  let at = 0
  while (at < a.length && a[at] === b[at]) at++
  if (at === a.length || at === b.length) return a.length - b.length
  const digits = /\d*$/.exec(a.slice(0, at))?.[0] ?? ''
  const [isLetter, isOtherLetter] = [a, b].map((text) => /\p{L}/u.test(text[at] ?? ''))
  if (isLetter !== isOtherLetter) return (digits === '' ? isOtherLetter : isLetter) ? -1 : 1
  if (isLetter !== true) {
    const [number, other] = [a, b].map((text) => Number(`${digits}${/^\d*/.exec(text.slice(at))?.[0] ?? ''}`))
    if (number !== other) return (number ?? 0) - (other ?? 0)
  }
  return a.slice(at) < b.slice(at) ? -1 : 1
}

type Fields = Readonly<Record<string, Shape<unknown>>>
/** The values of a mapping with these fields. Keys that users define (`x-…`) are there too. */
export type Values<F extends Fields> = { [K in keyof F]?: Read<F[K]> }

export interface MappingOptions {
  required?: readonly string[]
  /** The short form: the long one for a single value. */
  short?: (value: Scalar, at: KeyPath, node: YamlNode) => Entries | undefined
}

/** The shape of a mapping, with the shapes of its keys. */
export interface MappingShape<F extends Fields> extends Shape<Values<F>> {
  readonly fields: F
}

/** A mapping with known keys and `x-…`. Others are mistakes. */
export function mapping<F extends Fields>(fields: F, { required = [], short }: MappingOptions = {}): MappingShape<F> {
  const known = new Map(Object.entries(fields))
  const shapeOf: ShapeOf = (key) => known.get(key) ?? free
  return {
    fields,
    read(node, at) {
      if (!isMapping(node)) {
        if (node.value === null) return undefined
        if (!short || isList(node)) return at.reportMistake(node, 'must be a mapping')
        const value = at.reader.scalar(node, at.path)
        return value === null ? undefined : (short(value, at, node) as Values<F> | undefined)
      }
      for (const [key, one] of node.value)
        if (!known.has(key) && !key.startsWith('x-'))
          at.reportKey(node, key, `has the unknown key ${key.slice(0, 100)}${adviseOnKey(key, one, fields)}`)
      const missing = required.filter((key) => !node.value.has(key))
      if (missing.length > 0) return at.reportMistake(node, `needs ${missing.join(', ')}`)
      return readEntries(node.value, at, shapeOf) as Values<F>
    },
    merge: (base, over) => mergeEntries(base as Entries | undefined, over as Entries, shapeOf) as Values<F>,
    write(values) {
      const given = new Map(Object.entries(values))
      const own = [...known].flatMap(([key, shape]) => {
        const value = given.get(key)
        return value === undefined || omits(shape, value) ? [] : [[key, shape.write(value)]]
      })
      return Object.fromEntries([...own, ...[...given].filter(([key]) => !known.has(key)).sort(byName)])
    },
    schema: () => ({
      type: ['object', 'null', ...(short ? (['string', 'number'] as const) : [])],
      properties: Object.fromEntries([...known].map(([key, shape]) => [key, shape.schema()])),
      patternProperties: { '^x-': {} },
      additionalProperties: false,
      ...(required.length > 0 && { required }),
    }),
  }
}

export interface NamedOptions {
  /** Names that are allowed. */
  pattern?: RegExp
  /** The value of each name in a list of names. */
  fromList?: (at: KeyPath) => unknown
}

/** A mapping whose keys users choose, such as the names of services. */
export function namedMapping<T>(one: Shape<T>, { pattern, fromList }: NamedOptions = {}): Shape<Record<string, T>> {
  const shapeOf: ShapeOf = () => one as Shape<unknown>
  return {
    item: one as Shape<never>,
    read(node, at) {
      if (node.value === null) return undefined
      if (isList(node) && fromList)
        return Object.fromEntries(
          node.value.flatMap((item, index) => {
            const name = text.read(item, at.inside(index))
            return name === undefined ? [] : [[name, fromList(at) as T]]
          }),
        )
      if (!isMapping(node))
        return at.reportMistake(node, fromList ? 'must be a mapping or a list of names' : 'must be a mapping')
      const given: ReadonlyMap<string, YamlNode> = node.value
      const entries = [...given].flatMap(([name, value]): [string, unknown][] => {
        if (pattern && !pattern.test(name))
          at.reportKey(
            node,
            name,
            `has the name ${JSON.stringify(name.slice(0, 100))}, with a character that is not allowed`,
          )
        const { mistakes } = at.reader
        const countBefore = mistakes.length
        const read = readMarked(one, value, at.inside(name))
        const advice = mistakes.length > countBefore ? adviseOnStrayEntry(name, one.fields) : undefined
        if (advice !== undefined) at.reportKey(node, name, advice)
        return read === undefined ? [] : [[name, read]]
      })
      return Object.fromEntries(entries) as Record<string, T>
    },
    merge: (base, over) => mergeEntries(base, over, shapeOf) as Record<string, T>,
    write: (values) => writeSorted(values, (value) => (value === null ? null : one.write(value))),
    schema: () => ({
      type: ['object', 'null', ...(fromList ? (['array'] as const) : [])],
      additionalProperties: one.schema(),
      ...(pattern && { propertyNames: { pattern: pattern.source } }),
    }),
  }
}

/** A value that may be null, which has a meaning of its own. */
export function nullable<T>(shape: Shape<T>): Shape<T | null> {
  return {
    ...(shape.fields && { fields: shape.fields }),
    ...(shape.item && { item: shape.item }),
    read: (node, at) => (node.value === null ? null : shape.read(node, at)),
    merge: (base, over) => (over === null ? (base ?? null) : shape.merge(base ?? undefined, over)),
    write: (value) => (value === null ? null : shape.write(value)),
    schema: () => shape.schema(),
  }
}

/** A text, or null for a key without a value. A later null counts too: the value then comes from the environment. */
const textOrNothing: Shape<string | null> = { ...nullable(text), merge: takeLater }

/** `{a: b}` or `[a=b, c]`. A key without a value has null. */
export const pairs: Shape<Record<string, string | null>> = {
  read(node, at) {
    if (node.value === null) return undefined
    if (isMapping(node)) return readEntries(node.value, at, () => textOrNothing) as Record<string, string | null>
    if (!isList(node)) return at.reportMistake(node, 'must be a mapping or a list')
    return Object.fromEntries(
      node.value.flatMap((item, index): [string, string | null][] => {
        const one = isMapping(item)
          ? at
              .inside(index)
              .reportMistake(item, 'must be NAME=value, because it is in a list. Put it in quotes if it has ": "')
          : text.read(item, at.inside(index))
        if (one === undefined) return []
        const equals = one.indexOf('=')
        return [equals < 0 ? [one, null] : [one.slice(0, equals), one.slice(equals + 1)]]
      }),
    )
  },
  merge: (base, over) => mergeEntries(base, over, () => textOrNothing) as Record<string, string | null>,
  write: (values) => writeSorted(values, keep),
  schema: () => ({ type: ['object', 'array', 'null'], additionalProperties: scalarSchema, items: scalarSchema }),
}

/** Labels: a key without a value gets an empty text. */
export const labels: Shape<Record<string, string>> = {
  ...(pairs as Shape<Record<string, string>>),
  read(node, at) {
    const read = pairs.read(node, at)
    return read && Object.fromEntries(Object.entries(read).map(([key, value]) => [key, value ?? '']))
  },
}
