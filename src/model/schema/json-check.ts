import { invalid } from '#base/errors.js'
import { isAddress, isMacAddress, isSubnet } from '../networks/address-text.js'

/**
 * Checks untrusted JSON and returns it as a type. `path` names the place for the error (`HostConfig.Memory`). Throws
 * `invalid`. As in Docker's own decoder, on which clients rely, null fields count as absent, unknown fields are
 * ignored, and field names match in any case.
 */
export type Check<T> = (value: unknown, path: string) => T

/** Throws `invalid` with the field, the expected type and the given one. */
function refuse(path: string, expected: string, value: unknown): never {
  throw invalid(`invalid JSON: ${path === '' ? 'the body' : path} must be ${expected}, not ${kindName(value)}`)
}

function kindName(value: unknown): string {
  if (value === undefined) return 'absent'
  if (value === null) return 'null'
  if (Array.isArray(value)) return 'a list'
  if (typeof value === 'object') return 'an object'
  if (typeof value === 'string') return 'a string'
  if (typeof value === 'boolean') return 'true or false'
  return Number.isInteger(value) ? `the number ${String(value)}` : 'a fraction'
}

export const text: Check<string> = (value, path) =>
  typeof value === 'string' ? value : refuse(path, 'a string', value)

export const flag: Check<boolean> = (value, path) =>
  typeof value === 'boolean' ? value : refuse(path, 'true or false', value)

/** An integer of at most 2^53. */
export const whole: Check<number> = (value, path) =>
  typeof value === 'number' && Number.isSafeInteger(value) ? value : refuse(path, 'a whole number', value)

/** An integer from 0. */
export const count: Check<number> = (value, path) =>
  typeof value === 'number' && Number.isSafeInteger(value) && value >= 0
    ? value
    : refuse(path, 'a whole number from 0', value)

export const fraction: Check<number> = (value, path) =>
  typeof value === 'number' ? value : refuse(path, 'a number', value)

/** An object with any content. Null is an empty one. */
export const anyObject: Check<Record<string, unknown>> = (value, path) => {
  if (value === null) return {}
  return isRecord(value) ? value : refuse(path, 'an object', value)
}

/** An integer from 1. As an object field, 0 counts as absent: clients without optional numbers send it. */
export const positive: Check<number> = (value, path) => count(value, path)

/** As object fields, values with these checks may be empty strings, which count as absent: many clients send them. */
const emptyIsAbsent = new WeakSet<Check<unknown>>()

/** One of these words. As an object field, it may be empty. */
export function oneOf<const T extends string>(...words: readonly T[]): Check<T> {
  const check: Check<T> = (value, path) => {
    const word = words.find((one) => one === value)
    if (word !== undefined) return word
    if (typeof value !== 'string') return refuse(path, 'a string', value)
    throw invalid(`invalid JSON: ${path} must be one of ${words.map((one) => `"${one}"`).join(', ')}, not "${value}"`)
  }
  if (!words.some((word) => word === '')) emptyIsAbsent.add(check)
  return check
}

export function listOf<T>(item: Check<T>): Check<T[]> {
  return (value, path) => {
    if (!Array.isArray(value)) return refuse(path, 'a list', value)
    return value.map((one, index) => item(one, `${path}[${index}]`))
  }
}

/** An object whose values all have one type. Its keys may have a check too. */
export function mapOf<T>(item: Check<T>, keyCheck: Check<string> = text): Check<Record<string, T>> {
  return (value, path) => {
    if (!isRecord(value)) return refuse(path, 'an object', value)
    return Object.fromEntries(
      Object.entries(value).map(([key, one]) => [keyCheck(key, path), item(one, `${path}.${key}`)]),
    )
  }
}

/** Replaces null by `whenNull`. */
export function orNull<T, N>(item: Check<T>, whenNull: N): Check<T | N> {
  return (value, path) => (value === null ? whenNull : item(value, path))
}

/** A string, or a list of strings: `Cmd` and `Entrypoint` of a container. */
export const textOrList: Check<string[]> = (value, path) =>
  typeof value === 'string'
    ? [value]
    : Array.isArray(value)
      ? listOf(text)(value, path)
      : refuse(path, 'a list of strings', value)

type Fields<T> = { [K in keyof T]-?: Check<NonNullable<T[K]>> }

/** An object with these optional fields. The type makes sure that none is forgotten. */
export function shape<T extends object>(fields: Fields<T>): Check<T> {
  const checks = Object.entries<Check<unknown>>(fields)
  const read = fieldReader(Object.keys(fields))
  return (value, path) => {
    const given = read(value, path)
    const out: Record<string, unknown> = {}
    for (const [name, check] of checks) {
      const raw = given[name]
      if (!isAbsent(raw, check)) out[name] = check(raw, path === '' ? name : `${path}.${name}`)
    }
    return out as T
  }
}

/** Marks a field of `complete` or `variants` that may be absent. */
export const maybe = <T>(check: Check<T>): { ifGiven: Check<T> } => ({ ifGiven: check })

type AllFields<T> = {
  [K in keyof Required<T>]: undefined extends T[K] ? { ifGiven: Check<Exclude<T[K], undefined>> } : Check<T[K]>
}

/** As `shape`, for JSON that skep itself writes: each field must be there, unless it is marked with `maybe`. */
export function complete<T extends object>(fields: AllFields<T>): Check<T> {
  const checks = Object.entries<Check<unknown> | { ifGiven: Check<unknown> }>(fields)
  const read = fieldReader(Object.keys(fields))
  return (value, path) => {
    const given = read(value, path)
    const out: Record<string, unknown> = {}
    for (const [name, field] of checks) {
      const check = 'ifGiven' in field ? field.ifGiven : field
      if (check === field || !isAbsent(given[name], check))
        out[name] = check(given[name], path === '' ? name : `${path}.${name}`)
    }
    return out as T
  }
}

/** One of several kinds of object, each as `complete` checks it. The field `tag` says which. */
export function variants<T extends Record<Tag, string>, Tag extends string>(
  tag: Tag,
  kinds: { [Word in T[Tag]]: AllFields<Omit<Extract<T, Record<Tag, Word>>, Tag>> },
): Check<T> {
  const checks = new Map(Object.entries<object>(kinds).map(([word, fields]) => [word, complete<object>(fields)]))
  const readWord = oneOf(...checks.keys())
  return (value, path) => {
    const word = readWord(anyObject(value, path)[tag], path === '' ? tag : `${path}.${tag}`)
    return { [tag]: word, ...checks.get(word)?.(value, path) } as T
  }
}

/** Set while `checkUnambiguous` runs. */
let refuseSpelling: ((path: string) => never) | undefined

/**
 * Runs a check, and calls `refuse` for a field that another decoder would read differently: one that is given in two
 * spellings, of which Go takes the last, or with a letter such as U+017F, which Go takes for an "s". Keys of maps,
 * such as labels, may differ in case.
 */
export function checkUnambiguous<T>(check: Check<T>, value: unknown, refuse: (path: string) => never): T {
  refuseSpelling = refuse
  try {
    return check(value, '')
  } finally {
    refuseSpelling = undefined
  }
}

/** The first key that repeats an earlier one in another case, or has a letter outside of ASCII that folds into it. */
function ambiguousKey(value: Record<string, unknown>): string | undefined {
  const seen = new Set<string>()
  return Object.keys(value).find((key) => {
    const folded = key.toLowerCase()
    if (seen.has(folded) || /[\u017f\u212a]/.test(key)) return true
    seen.add(folded)
    return false
  })
}

/** Reads the fields with these names from an object, unchecked. Unknown fields are left out. */
export function fieldReader(names: readonly string[]): Check<Record<string, unknown>> {
  const exact = new Set(names)
  const byLowerCase = new Map(names.map((name) => [name.toLowerCase(), name]))
  return (value, path) => {
    if (!isRecord(value)) return refuse(path, 'an object', value)
    const ambiguous = refuseSpelling && ambiguousKey(value)
    if (ambiguous !== undefined) refuseSpelling?.(path === '' ? ambiguous : `${path}.${ambiguous}`)
    const out: Record<string, unknown> = {}
    for (const key in value) {
      const name = exact.has(key) ? key : byLowerCase.get(key.toLowerCase())
      // A name with the exact case wins over one that differs.
      if (name !== undefined && (name === key || !Object.hasOwn(value, name))) out[name] = value[key]
    }
    return out
  }
}

/** Whether a field counts as not given. */
export function isAbsent(value: unknown, check: Check<unknown>): boolean {
  if (value === undefined || value === null) return true
  return (value === '' && emptyIsAbsent.has(check)) || (value === 0 && check === positive)
}

function isRecord(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
}

/** Text in a given format. */
function kind(accepts: (text: string) => boolean, expected: string): Check<string> {
  return (value, path) => {
    const found = text(value, path)
    if (accepts(found)) return found
    throw invalid(`invalid JSON: ${path} must be ${expected}, not ${JSON.stringify(found.slice(0, 100))}`)
  }
}

const orEmpty =
  (accepts: (text: string) => boolean) =>
  (text: string): boolean =>
    text === '' || accepts(text)

export const address = kind(isAddress, 'an IP address')
/** Many clients send an empty string for "none". */
export const addressOrEmpty = kind(orEmpty(isAddress), 'an IP address')
export const subnet = kind(isSubnet, 'a subnet like 10.1.0.0/24')
export const subnetOrEmpty = kind(orEmpty(isSubnet), 'a subnet like 10.1.0.0/24')
export const macAddressOrEmpty = kind(orEmpty(isMacAddress), 'a MAC address like 02:42:ac:11:00:02')
const firstWord = (line: string): string => line.trim().split(/\s/, 1)[0] ?? ''

/** A line of /etc/hosts. */
export const hostLine = kind(
  (line) => ['', 'host-gateway'].includes(firstWord(line)) || isAddress(firstWord(line)),
  'an IP address and names, as in /etc/hosts',
)
