import { canonicalAddress } from '../../../kernel/address-bytes.js'
import type { LinkBatch, Links } from '../../../kernel/link.js'
import { NeighbourState } from '../../../kernel/netlink-route.js'
import type { Neighbour } from '../../../kernel/netlink-route.js'

/** A reachable endpoint of an overlay network: at a port of this host's bridge, or on another node. */
export interface Reachable {
  mac: string
  addresses: readonly string[]
  via: { port: number } | { node: string }
}

/** The devices that entries belong to, by index. */
export interface ForwardingDevices {
  vxlan: number
  /** Whether the device can have IPv6 neighbours. With an MTU below 1280 bytes it cannot. */
  ipv6: boolean
}

/**
 * The entries for a set of reachable endpoints, each with a key.
 *
 * The VXLAN device answers ARP and neighbour discovery for every address, including this host's, so no request leaves
 * it. The bridge always knows where each MAC address is.
 */
export function wantedEntries(
  endpoints: Iterable<Reachable>,
  { vxlan, ipv6 }: ForwardingDevices,
): Map<string, Neighbour> {
  const entries = new Map<string, Neighbour>()
  const add = (entry: Neighbour): void => void entries.set(entryKey(entry), entry)
  for (const { mac, addresses, via } of endpoints) {
    if ('node' in via && via.node === '') continue
    for (const address of addresses) if (ipv6 || !address.includes(':')) add({ index: vxlan, address, mac })
    // The device knows the way before the bridge gives it a frame.
    if ('node' in via) add({ index: vxlan, address: via.node, mac, bridge: 'self' })
    add({ index: 'port' in via ? via.port : vxlan, mac, bridge: 'master' })
  }
  return entries
}

/** The key of an entry, unique in the kernel. */
function entryKey({ bridge, address, mac }: Neighbour): string {
  return bridge ? `${bridge} ${mac}` : `address ${address ?? ''}`
}

/** The entries that are already in the kernel, without those that it created for its own devices. */
export function presentEntries(
  links: Links,
  { vxlan }: Pick<ForwardingDevices, 'vxlan'>,
  ports: ReadonlySet<number>,
): Map<string, Neighbour> {
  const neighbours = links
    .neighbours()
    .filter(({ index, state }) => index === vxlan && state === NeighbourState.permanent)
  const forwarding = links
    .forwardingEntries()
    .filter(
      ({ index, state, bridge, address }) =>
        (bridge === 'master' && state === NeighbourState.noArp && (index === vxlan || ports.has(index))) ||
        (bridge === 'self' && index === vxlan && address !== undefined),
    )
  return new Map([...neighbours, ...forwarding].map(({ state: _, ...entry }) => [entryKey(entry), entry]))
}

/** The entries that the kernel lacks. Those of a deleted port do not count: they come back with a new port. */
export function missingEntries(links: Links, entries: Iterable<Neighbour>, devices: ReadonlySet<number>): Neighbour[] {
  const textOf = ({ bridge, index, mac, address = '' }: Neighbour): string =>
    `${bridge ?? ''} ${index} ${mac.toLowerCase()} ${canonicalAddress(address)}`
  const present = new Set([...links.neighbours(), ...links.forwardingEntries()].map(textOf))
  return [...entries].filter((entry) => devices.has(entry.index) && !present.has(textOf(entry)))
}

/**
 * Adds to a batch the changes from the entries `gone` to the entries `come`, and updates `present`, the kernel's
 * entries. Entries that another endpoint uses now stay. Keys in `come` are removed from `stale`.
 */
export function change(
  batch: LinkBatch,
  present: Map<string, Neighbour>,
  gone: ReadonlyMap<string, Neighbour>,
  come: ReadonlyMap<string, Neighbour>,
  stale: Set<string>,
): void {
  for (const [key, entry] of gone) {
    const before = present.get(key)
    if (come.has(key) || !before || !sameEntry(before, entry)) continue
    batch.deleteNeighbour(entry)
    present.delete(key)
  }
  for (const [key, entry] of come) {
    stale.delete(key)
    const before = present.get(key)
    if (before && sameEntry(before, entry)) continue
    // Adding a forwarding entry at another port does not move it there. The remote end of a tunnel is replaced in
    // place, so that frames always find an entry.
    if (before?.bridge === 'master') batch.deleteNeighbour(before)
    batch.setNeighbour(entry)
    present.set(key, entry)
  }
}

function sameEntry(a: Neighbour, b: Neighbour): boolean {
  return a.index === b.index && a.mac === b.mac && a.address === b.address
}
