import { parseAddress } from '#engine/kernel/address-bytes.js'
import { nativeU32 } from '#engine/kernel/netlink-message.js'
import type { ElementChange, NftElement } from '#engine/kernel/nft-elements.js'

/**
 * The nftables table in a container's namespace that balances new flows to virtual IPs. The rules, as text for nft,
 * never change. A virtual IP and its backends are map elements, so a change costs the same for any number of services.
 * Established flows are handled by connection tracking and do not use the maps again.
 */

/** A virtual IP and its targets: addresses of one family. */
export interface VirtualIp {
  address: string
  /** In any order. Empty if no task serves now. */
  backends: readonly string[]
  /** While it has no backend, TCP clients get no answer instead of a refusal, so that they try again. */
  isHeld?: boolean
}

/** The table's two names. A new table is complete before the old one is removed. */
export const vipTables = ['skep-vip', 'skep-vip2'] as const

/**
 * A change of the maps may take effect between two look-ups for one packet, so that the chosen backend is gone by the
 * second. The first backend exists while there is any.
 */
const firstBackend = '0'

/** The rules for virtual IPs with this many backends: they choose one for each flow at random. */
export function addSize(table: string, backends: number): string {
  const chain = `inet ${table} n${backends}`
  // The mark carries the random number to the next rule. It does not leave the namespace.
  const draws = backends === 1 ? ['0'] : [`numgen random mod ${backends}`, firstBackend]
  const rules = draws.flatMap((draw) => [
    `meta mark set ${draw}`,
    'dnat ip to ip daddr . meta mark map @backends',
    'dnat ip6 to ip6 daddr . meta mark map @backends6',
  ])
  return [`add chain ${chain}`, ...rules.map((rule) => `add rule ${chain} ${rule}`)].join('\n')
}

/** The elements that replace virtual IPs by others. Equal ones are not touched. */
export function changeVips(table: string, before: readonly VirtualIp[], after: readonly VirtualIp[]): ElementChange[] {
  const [old, fresh] = [elements(before), elements(after)]
  return [...changes('delete', table, old, fresh), ...changes('add', table, fresh, old)]
}

interface SetElement {
  set: `${'vips' | 'backends' | 'unserved' | 'held'}${'' | '6'}`
  element: NftElement
  /** The element's target, to compare. */
  value: string
}

/** The elements of virtual IPs, by set and key. */
function elements(vips: readonly VirtualIp[]): Map<string, SetElement> {
  const byKey = new Map<string, SetElement>()
  for (const { address, backends, isHeld } of vips) {
    const key = parseAddress(address)
    const family = key.length === 16 ? '6' : ''
    if (backends.length === 0) {
      byKey.set(`unserved ${address}`, { set: `unserved${family}`, element: { key }, value: '' })
      if (isHeld) byKey.set(`held ${address}`, { set: `held${family}`, element: { key }, value: '' })
      continue
    }
    const goto = `n${backends.length}`
    byKey.set(`vips ${address}`, { set: `vips${family}`, element: { key, value: { goto } }, value: goto })
    backends.forEach((backend, i) => {
      const element = { key: Uint8Array.from([...key, ...nativeU32(i)]), value: parseAddress(backend) }
      byKey.set(`backends ${address} ${i}`, { set: `backends${family}`, element, value: backend })
    })
  }
  return byKey
}

function changes(
  action: ElementChange['action'],
  table: string,
  these: ReadonlyMap<string, SetElement>,
  others: ReadonlyMap<string, SetElement>,
): ElementChange[] {
  const lists: Record<SetElement['set'], NftElement[]> = {
    vips: [],
    vips6: [],
    backends: [],
    backends6: [],
    unserved: [],
    unserved6: [],
    held: [],
    held6: [],
  }
  for (const [key, { set, element, value }] of these) if (others.get(key)?.value !== value) lists[set].push(element)
  return Object.entries(lists)
    .filter(([, list]) => list.length > 0)
    .map(([set, list]) => ({ action, table, set, elements: list }))
}

/** Creates a table without virtual IPs. It must not exist. */
export function emptyVipTable(table: string): string {
  return `table inet ${table} {
  map vips { type ipv4_addr : verdict; }
  map backends { type ipv4_addr . mark : ipv4_addr; }
  set unserved { type ipv4_addr; }
  map vips6 { type ipv6_addr : verdict; }
  map backends6 { type ipv6_addr . mark : ipv6_addr; }
  set unserved6 { type ipv6_addr; }
  set held { type ipv4_addr; }
  set held6 { type ipv6_addr; }
  chain balance {
    type nat hook output priority -100; policy accept;
    ip daddr vmap @vips
    ip6 daddr vmap @vips6
  }
  chain refuse {
    type filter hook output priority filter; policy accept;
    ct state established,related accept comment "most packets are of flows that have begun"
    ip daddr @held meta l4proto tcp drop
    ip6 daddr @held6 meta l4proto tcp drop
    ip daddr @unserved meta l4proto tcp reject with tcp reset
    ip daddr @unserved reject
    ip6 daddr @unserved6 meta l4proto tcp reject with tcp reset
    ip6 daddr @unserved6 reject
  }
}`
}
