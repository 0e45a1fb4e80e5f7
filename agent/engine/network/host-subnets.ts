import type { Links } from '../kernel/link.js'
import type { Address, Route } from '../kernel/netlink-route.js'
import { StatusError } from '#base/errors.js'
import {
  containsPrefix,
  isSizeRequest,
  overlaps,
  parseSubnet,
  prefixText,
  type Prefix,
} from '#model/networks/subnet.js'

/** The kernel's data about a host's interfaces and routes. */
export interface HostLinks {
  links: readonly { index: number; name: string }[]
  addresses: readonly Address[]
  routes: readonly Route[]
}

/** RT_TABLE_MAIN and RTN_UNICAST of linux/rtnetlink.h. */
const mainTable = 254
const unicast = 1
/** A tunnel may carry the routes of a whole country. */
const directRoutesMax = 10_000
/** Shorter prefixes mean "everywhere": tunnels for all traffic use such routes. */
const shortestPrefix = { 4: 8, 6: 16 } as const
/** Loopback and link-local prefixes, which every host has and which conflict with nothing. */
const everyHost = ['127.0.0.0/8', '169.254.0.0/16', '::1/128', 'fe80::/10'].map(parseSubnet)

/**
 * The subnets that a host is connected to, by its interfaces' addresses and its routes without a gateway. Leaves out
 * the devices `own`, and subnets within another. The largest come first, at most `max` of them.
 */
export function hostSubnets({ links, addresses, routes }: HostLinks, own: ReadonlySet<string>, max: number): string[] {
  const names = new Map(links.map(({ index, name }) => [index, name]))
  const isForeign = (index: number | undefined): boolean => index !== undefined && !own.has(names.get(index) ?? '')
  const direct = routes.filter(
    (route) =>
      route.table === mainTable && route.type === unicast && route.gateway === undefined && isForeign(route.index),
  )
  const found = [
    ...addresses
      .filter(({ index }) => isForeign(index))
      .map(({ address, prefixLength }) => `${address}/${prefixLength}`),
    ...direct.slice(0, directRoutesMax).map(({ destination }) => destination),
  ].map(parseSubnet)
  const kept: Prefix[] = []
  for (const prefix of found.sort(widestFirst)) {
    if (kept.length === max) break
    if (isHostPrefix(prefix) && !kept.some((wider) => containsPrefix(wider, prefix))) kept.push(prefix)
  }
  return kept.map(prefixText)
}

/** False for a prefix that means "everywhere", or that every host has. */
export function isHostPrefix(prefix: Prefix): boolean {
  return prefix.length >= shortestPrefix[prefix.family] && !everyHost.some((one) => containsPrefix(one, prefix))
}

/** Throws `forbidden` for a subnet that overlaps one of this host's interfaces but `ignored`, or `invalid`. */
export function checkOnHost(
  links: Pick<Links, 'list' | 'addresses'>,
  subnets: readonly string[],
  ignored: readonly string[] = [],
): void {
  const names = new Map(links.list().map(({ index, name }) => [index, name]))
  const own = links.addresses().map(({ address, prefixLength, index }) => ({
    prefix: parseSubnet(`${address}/${prefixLength}`),
    name: names.get(index) ?? '',
  }))
  for (const subnet of subnets.filter((one) => !isSizeRequest(one))) {
    const wanted = parseSubnet(subnet)
    // Ingress devices only have the data path's address, which its own interface has as well.
    const clash = own.find(
      ({ prefix, name }) => overlaps(prefix, wanted) && !name.startsWith('lo') && !ignored.includes(name),
    )
    if (!clash) continue
    throw new StatusError(
      'forbidden',
      `invalid pool request: Pool overlaps with other one on this address space: ${subnet} overlaps with ${prefixText(clash.prefix)}, which interface ${clash.name} of this host is on; choose another subnet`,
    )
  }
}

export function widestFirst(a: Prefix, b: Prefix): number {
  if (a.length !== b.length) return a.length - b.length
  if (a.family !== b.family) return a.family - b.family
  return a.base < b.base ? -1 : a.base > b.base ? 1 : 0
}
