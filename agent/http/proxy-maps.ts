import { familyOf } from '#model/networks/address-text.js'
import { isHeaderName, type ResponseHeader } from '#model/http/http-headers.js'
import { idleTimeoutDefaultMs, namesOf, routeAddress, type HttpRoute } from '#model/http/http-route.js'
import { parseSubnet } from '#model/networks/subnet.js'
import { digestOf } from '#sys/digest.js'
import { backendNames, poolKey, type Pool } from './proxy-backends.js'
import type { ProxyRoute } from './proxy-state.js'

/** The maps that HAProxy reads, in the order in which new entries are added: a route comes after its restrictions. */
export const mapFiles = {
  /** `ID:v4-HEX` for the leading digits of allowed addresses. The ID names a list of subnets. */
  allowed: 'allowed.map',
  /** `name/path/` in lower case to the rank of the route, for routes that refuse some clients. */
  guarded: 'guarded.map',
  /** The names for which the swarm orders certificates. */
  ordered: 'ordered.map',
  /** The IDs of the services whose requests wait for the daemon's answer. */
  sleepers: 'sleepers.map',
  /** The ID of the user's page, by the slot. */
  pages: 'pages.map',
  /** The tasks of each slot, in the order in which they get requests. */
  turns: 'turns.map',
  /** `name/path/` to the fields of the route. The longest prefix wins. */
  routes: 'routes.map',
  /** The backends whose requests wait for a server, with the end of the wait. */
  held: 'held.map',
  /** What the health path needs to know about this node. */
  node: 'node.map',
  /** The slot of each pool, kept in HAProxy for the next start of the daemon. */
  slots: 'slots.map',
} as const

export type MapName = keyof typeof mapFiles
export const mapNames = Object.keys(mapFiles) as MapName[]
export type ProxyMaps = Record<MapName, ReadonlyMap<string, string>>
export type RouteMaps = Omit<ProxyMaps, 'node' | 'held' | 'turns' | 'ordered' | 'sleepers' | 'pages'>

/** The fields of an entry of the map of routes, separated by `|`. */
const routeFields = [
  'flags',
  'readingBackend',
  'otherBackend',
  'logged',
  'rank',
  'prefix',
  'idleTimeoutMs',
  'hstsSeconds',
  'allowedId',
  'usersId',
  'serviceId',
  'redirectsTo',
  'headers',
  'retryAfterSeconds',
  'passingId',
] as const

type RouteField = (typeof routeFields)[number]

/** HAProxy's expression for a field of the request's route. */
export const routeField = (name: RouteField): string => `var(txn.route),field(${routeFields.indexOf(name) + 1},|)`

/** The letters in the field `flags`. */
export const routeFlags = {
  httpsOnly: 'r',
  httpOnly: 'o',
  redirects: 'w',
  redirectsAway: 'y',
  addsSlash: 'd',
  setsHeaders: 'e',
  stripsAuth: 'x',
  passesPreflights: 'f',
  strips: 'p',
  sticky: 's',
  hsts: 'h',
  allows: 'a',
  trustedOnly: 'c',
  authenticates: 'u',
  ownTimeout: 't',
  maySleep: 'z',
  maintenance: 'm',
} as const

/** A name for any text that is safe in the configuration. */
export const idOf = (text: string | Uint8Array): string => digestOf(text).slice(7, 31)

/** Whether the texts of the route are safe in a map and a command. The parser of labels lets no others through. */
export function isSafeRoute({ serviceId, route }: ProxyRoute): boolean {
  return (
    /^[\w-]+$/.test(serviceId) &&
    [...namesOf(route), route.redirectsTo ?? route.name].every((name) => /^(\*\.)?[a-z0-9.:-]+$/.test(name)) &&
    (route.responseHeaders ?? []).every(({ name }) => isHeaderName(name)) &&
    /^(\/[\w.~@:+-]+)*$/.test(route.path) &&
    Number.isInteger(route.port) &&
    route.port > 0 &&
    route.port < 65536
  )
}

/** Each route must be safe, and have its pool in `pools`. */
export function buildMaps(routes: readonly ProxyRoute[], pools: ReadonlyMap<string, Pool>): RouteMaps {
  const maps = {
    allowed: new Map<string, string>(),
    guarded: new Map<string, string>(),
    routes: new Map<string, string>(),
    slots: new Map([...pools].map(([key, { slot }]) => [key, String(slot)])),
  }
  for (const served of routes) {
    const pool = pools.get(poolKey(served))
    if (!pool) continue
    const { names, allowed } = entriesOf(served, pool)
    for (const { key, entry, guardedRank } of names) {
      if (maps.routes.has(key)) continue
      maps.routes.set(key, entry)
      if (guardedRank !== undefined) maps.guarded.set(key.toLowerCase(), guardedRank)
    }
    for (const key of allowed) maps.allowed.set(key, '1')
  }
  return maps
}

/** The entries of one route in the maps, while its pool has this slot. */
interface RouteEntries {
  slot: number
  names: { key: string; entry: string; guardedRank: string | undefined }[]
  allowed: string[]
}

const knownEntries = new WeakMap<ProxyRoute, RouteEntries>()

function entriesOf(served: ProxyRoute, pool: Pool): RouteEntries {
  const known = knownEntries.get(served)
  if (known?.slot === pool.slot) return known
  const { route } = served
  const isGuarded = route.allowedSubnets.length > 0 || route.basicAuthSecret !== undefined || route.isTrustedOnly
  const names = namesOf(route).map((name) => ({
    key: `${hostOf(name)}${route.path}/`,
    entry: routeEntry(served, pool, name !== route.name),
    guardedRank: isGuarded && name === route.name ? String(rankOf(route)) : undefined,
  }))
  const allowed = [route, served.maintenance].flatMap((list) => {
    const id = allowedIdOf(list)
    return list?.allowedSubnets.flatMap(leadingDigits).map((digits) => `${id}:${digits}`) ?? []
  })
  const entries = { slot: pool.slot, names, allowed }
  knownEntries.set(served, entries)
  return entries
}

function routeEntry({ serviceId, route, maySleep, maintenance }: ProxyRoute, pool: Pool, redirects: boolean): string {
  const target = route.redirectsTo ?? (redirects ? route.name : undefined)
  const flags = [
    route.https === 'redirect' && routeFlags.httpsOnly,
    route.https === 'off' && routeFlags.httpOnly,
    target !== undefined && routeFlags.redirects,
    route.redirectsTo !== undefined && routeFlags.redirectsAway,
    route.addsSlash && routeFlags.addsSlash,
    route.responseHeaders && routeFlags.setsHeaders,
    route.stripsAuth && routeFlags.stripsAuth,
    route.passesPreflights && routeFlags.passesPreflights,
    route.stripsPrefix && routeFlags.strips,
    route.isSticky && routeFlags.sticky,
    route.hstsSeconds !== undefined && routeFlags.hsts,
    route.allowedSubnets.length > 0 && routeFlags.allows,
    route.isTrustedOnly && routeFlags.trustedOnly,
    route.basicAuthSecret !== undefined && routeFlags.authenticates,
    route.idleTimeoutMs !== idleTimeoutDefaultMs && routeFlags.ownTimeout,
    maySleep && routeFlags.maySleep,
    maintenance && routeFlags.maintenance,
  ]
  const [kept, fresh] = backendNames(pool.slot)
  const fields: Record<RouteField, string | number> = {
    flags: flags.filter(Boolean).join('') || '-',
    // On a shared HTTP/2 connection, one client that does not read would stall the answers to all others.
    readingBackend: route.usesHttp2 ? fresh : kept,
    otherBackend: fresh,
    logged: `${routeAddress(route)},${serviceId}`,
    rank: rankOf(route),
    prefix: route.path || '/',
    idleTimeoutMs: route.idleTimeoutMs,
    hstsSeconds: route.hstsSeconds ?? '-',
    allowedId: allowedIdOf(route),
    usersId: route.basicAuthSecret === undefined ? '-' : idOf(route.basicAuthSecret),
    serviceId,
    redirectsTo: target === undefined ? '-' : hostOf(target),
    headers: route.responseHeaders?.map(encodeHeader).join('') ?? '-',
    retryAfterSeconds: maintenance?.retryAfterSeconds ?? '-',
    passingId: allowedIdOf(maintenance),
  }
  return routeFields.map((name) => fields[name]).join('|')
}

const hostOf = (name: string): string => (familyOf(name) === 6 ? `[${name}]` : name)

/** `.NAME:BASE64` sets a header, and `.NAME!` removes it. */
const encodeHeader = ({ name, value }: ResponseHeader): string =>
  value === '' ? `.${name}!` : `.${name}:${btoa(value)}`

/** Of two routes that match a request, the one with the higher rank serves it: an exact name, then the longer path. */
const rankOf = ({ name, path }: HttpRoute): number => (name.startsWith('*') ? 0 : 1000) + path.length

const allowedIdOf = (list: Pick<HttpRoute, 'allowedSubnets'> | undefined): string =>
  list?.allowedSubnets.length ? idOf(list.allowedSubnets.join()) : '-'

/**
 * The hexadecimal prefixes that the subnet's addresses begin with: 10.0.0.0/7 gives `v4-0A` and `v4-0B`. HAProxy's own
 * maps of subnets have no room for a second key, so each list would need a rule, and a reload.
 */
function leadingDigits(subnet: string): string[] {
  const { family, base, length } = parseSubnet(subnet)
  if (length === 0) return [`v${family}-`]
  const digits = Math.ceil(length / 4)
  const first = base >> BigInt((family === 4 ? 32 : 128) - 4 * digits)
  return Array.from(
    { length: 2 ** (4 * digits - length) },
    (_, offset) => `v${family}-${(first + BigInt(offset)).toString(16).toUpperCase().padStart(digits, '0')}`,
  )
}
