import type { Route } from '../kernel/netlink-route.js'
import { containsPrefix, overlaps, parseSubnet, prefixText, widenPrefix, type Prefix } from '#model/networks/subnet.js'
import { isHostPrefix, widestFirst, type HostLinks } from './host-subnets.js'

/** A network that the host reaches by a route of any table, such as an office behind a VPN. */
export interface HostRoute {
  prefix: Prefix
  table: number
  /** Empty for a route with several next hops, or none. */
  device: string
  /** False for a route that discards packets. */
  delivers: boolean
}

/** RTN_UNICAST, and RTN_BLACKHOLE, RTN_UNREACHABLE and RTN_PROHIBIT of linux/rtnetlink.h. */
const unicast = 1
const discarding = new Set([6, 7, 8])
const mainTable = 254

/** A router may have the million routes of the internet. */
const routesMax = 10_000
/** RFC 1918, RFC 2544 and RFC 4193: the ranges that pools are usually in. By text, because parsing all routes is slow. */
const privateRange = /^(?:10\.|172\.(?:1[6-9]|2\d|3[01])\.|192\.168\.|198\.1[89]\.|f[cd][0-9a-f]{2}:)/
const wholeRanges = ['10.0.0.0/8', '172.16.0.0/12', '192.168.0.0/16'].map(parseSubnet)

/** The routes of all tables, without those through the devices `own` and those to everywhere. The widest come first. */
export function hostRoutes({ links, routes }: Omit<HostLinks, 'addresses'>, own: ReadonlySet<string>): HostRoute[] {
  const names = new Map(links.map(({ index, name }) => [index, name]))
  const deviceOf = ({ index = 0 }: Route): string => names.get(index) ?? ''
  const foreign = routes.filter(
    (route) => (route.type === unicast || discarding.has(route.type ?? 0)) && !own.has(deviceOf(route)),
  )
  const read =
    foreign.length > routesMax ? foreign.filter(({ destination }) => privateRange.test(destination)) : foreign
  return read
    .slice(0, routesMax)
    .map((route) => ({
      prefix: parseSubnet(route.destination),
      table: route.table ?? mainTable,
      device: deviceOf(route),
      delivers: route.type === unicast,
    }))
    .filter(({ prefix }) => isHostPrefix(prefix))
    .sort((a, b) => widestFirst(a.prefix, b.prefix))
}

/**
 * At most `max` subnets that cover the routes beyond the host's own `subnets`. Too many private ones are widened. The
 * others are only listed if all of them fit, because a VPN may have a route for each peer.
 */
export function summarizeRoutes(routes: readonly HostRoute[], subnets: readonly string[], max: number): string[] {
  const own = subnets.map(parseSubnet)
  const beyond = distinct(routes.flatMap(({ prefix, delivers }) => (delivers ? [prefix] : []))).filter(
    (prefix) => !own.some((subnet) => containsPrefix(subnet, prefix)),
  )
  if (beyond.length <= max) return beyond.map(prefixText)
  let kept = beyond.filter((prefix) => privateRange.test(prefixText(prefix)))
  for (let length = 24; length >= 8 && kept.length > max; length -= 2)
    kept = distinct(kept.map((prefix) => widenPrefix(prefix, prefix.family === 4 ? length : 2 * length + 16)))
  return kept.sort(widestFirst).slice(0, max).map(prefixText)
}

/**
 * The widest route to addresses within the subnet. A route to a whole private range is no collision: it does not say
 * which addresses are in use, and no subnet could avoid it.
 */
export function findCollision(routes: readonly HostRoute[], subnet: string): HostRoute | undefined {
  const wanted = parseSubnet(subnet)
  return routes.find(
    ({ prefix, delivers }) =>
      delivers && overlaps(prefix, wanted) && !wholeRanges.some((range) => containsPrefix(prefix, range)),
  )
}

function distinct(prefixes: readonly Prefix[]): Prefix[] {
  return [...new Map(prefixes.map((one) => [`${one.family} ${one.base} ${one.length}`, one])).values()]
}
