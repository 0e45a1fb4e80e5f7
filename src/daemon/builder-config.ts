import { invalid } from '#base/errors.js'
import { parseBytes, parseDuration } from '#base/values.js'
import type { BuildCache } from '#model/engine-api/image.js'
import type { CacheGcSettings, CacheRule } from '#engine/build/cache/cache-gc.js'
import type { CacheLimits } from '#engine/build/cache/cache-prune.js'

type Settings = ReadonlyMap<string, unknown>

/** Fields of the cache's parts that rules can select by, as in `builder prune --filter`. */
const fields: Readonly<Record<string, (entry: BuildCache) => string>> = {
  id: ({ ID: id = '' }) => id,
  type: ({ Type: type = '' }) => type,
  description: ({ Description: description = '' }) => description,
  shared: ({ Shared: shared = false }) => String(shared),
  private: ({ Shared: shared = false }) => String(!shared),
  inuse: ({ InUse: inUse = false }) => String(inUse),
}

/**
 * Reads `builder` of daemon.json: dockerd's `gc` with `enabled`, `defaultKeepStorage` and `policy`. Throws `invalid` for
 * wrong values, and for settings that skepd cannot keep.
 */
export function cacheGcSettings(builder: unknown): CacheGcSettings {
  const settings = readSettings(builder ?? {}, 'builder')
  const entitlements = readSettings(settings.get('entitlements') ?? {}, 'builder.entitlements')
  if (entitlements.get('security-insecure') === true || entitlements.get('network-host') === false)
    throw invalid('the configuration file\'s "builder.entitlements" cannot differ from the defaults')
  const gc = readSettings(settings.get('gc') ?? {}, 'builder.gc')
  const enabled = gc.get('enabled') ?? true
  if (typeof enabled !== 'boolean')
    throw invalid('the configuration file\'s "builder.gc.enabled" must be true or false')
  const rules = gc.get('policy') ?? undefined
  if (rules !== undefined && !Array.isArray(rules))
    throw invalid('the configuration file\'s "builder.gc.policy" must be a list')
  return {
    enabled,
    limits: readLimits(gc, 'builder.gc', 'default'),
    ...(rules !== undefined && { rules: rules.map((rule, n) => readRule(rule, `builder.gc.policy[${n}]`)) }),
  }
}

/** Like dockerd, accepts keys in any case. */
function readSettings(value: unknown, name: string): Settings {
  if (typeof value !== 'object' || value === null || Array.isArray(value))
    throw invalid(`the configuration file's "${name}" must be an object`)
  return new Map(Object.entries(value).map(([key, one]) => [key.toLowerCase(), one]))
}

function readLimits(settings: Settings, name: string, prefix: string): CacheLimits {
  const bytes = (...keys: string[]): number => {
    for (const key of keys) {
      const value = settings.get(`${prefix}${key}`.toLowerCase())
      if (value === undefined || value === '') continue
      const parsed = typeof value === 'string' ? parseBytes(value) : undefined
      if (parsed === undefined)
        throw invalid(`the configuration file's "${name}.${prefix}${key}" must be a size such as "20GB"`)
      return parsed
    }
    return 0
  }
  return {
    reservedBytes: bytes('ReservedSpace', 'KeepStorage'),
    maxUsedBytes: bytes('MaxUsedSpace'),
    minFreeBytes: bytes('MinFreeSpace'),
  }
}

function readRule(value: unknown, name: string): CacheRule {
  const rule = readSettings(value, name)
  const terms = readFilter(rule.get('filter') ?? [], `${name}.filter`)
  const isAge = ([key]: [string, string]): boolean => key === 'until' || key === 'unused-for'
  const [age, more] = terms.filter(isAge)
  const unusedNs = age && parseDuration(age[1])
  if (more || (age && unusedNs === undefined))
    throw invalid(`the configuration file's "${name}.filter" must have one duration, such as "unused-for=48h"`)
  const tests = terms
    .filter((term) => !isAge(term))
    .map(([key, wanted]) => {
      const read = fields[key]
      if (!read) throw invalid(`the configuration file's "${name}.filter" has an unknown key: ${key}`)
      return (entry: BuildCache): boolean => read(entry) === wanted
    })
  return {
    all: rule.get('all') === true,
    ...readLimits(rule, name, ''),
    ...(unusedNs !== undefined && { unusedMs: unusedNs / 1e6 }),
    matches: (entry) => tests.every((test) => test(entry)),
  }
}

/** `["type=exec.cachemount"]`, or the older `{"type": {"exec.cachemount": true}}`. */
function readFilter(value: unknown, name: string): [string, string][] {
  if (Array.isArray(value) && value.every((one) => typeof one === 'string'))
    return value.map((one) => {
      const [, key = one, wanted = ''] = /^([^=]*)=(.*)$/s.exec(one) ?? []
      return [key.trim().toLowerCase(), wanted.trim()]
    })
  return [...readSettings(value, name)].flatMap(([key, wanted]) =>
    Object.keys(typeof wanted === 'object' && wanted !== null ? wanted : {}).map((one): [string, string] => [key, one]),
  )
}
