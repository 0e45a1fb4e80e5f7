import { parseAddress } from '#engine/kernel/address-bytes.js'
import { nativeU32 } from '#engine/kernel/netlink-message.js'
import type { ElementChange, NftElement } from '#engine/kernel/nft-elements.js'
import { askRule } from '#engine/network/firewall/gate-ruleset.js'
import { guardChains, ownBridgesSet, type PortGuard } from '#engine/network/firewall/port-guards.js'
import { boundAddressOf } from '#model/networks/port-access.js'
import type { PortAccess } from '#model/service.js'
import type { Protocol } from '#engine/network/types.js'
import {
  ingressDevice,
  ingressMark,
  ingressMarkText,
  keepSourceMark,
  markOutputChain,
  markRule,
} from '#engine/network/firewall/ingress-marks.js'

/**
 * The nftables table of the routing mesh on a host: published ports lead to tasks on any node, and the client's address
 * stays. The rules, as text for nft, change only with private ports. Ports and their backends are map elements, so a change costs the
 * same for any number of them.
 */

/** A port that every node answers on. */
export interface IngressPort {
  protocol: Protocol
  port: number
  /** Set for a private port. */
  access?: PortAccess | undefined
  /** Addresses of both families. Each is used for flows of its family. */
  backends: readonly { address: string; port: number }[]
  /** The families whose clients get no answer instead of a refusal, so that they try again. Only without backends. */
  heldFamilies?: readonly (4 | 6)[] | undefined
}

/**
 * The mark bit of packets that may reach a task of this host through the task's own bridge, because they came to a
 * port from outside. For packets from a container, the bridge would send answers past this host.
 */
export const localRouteMark = 0x0400_0000
const localRouteMarkText = '0x04000000'

/** The table's two names. A new table is complete before the old one is removed. */
export const ingressTables = ['skep-ingress', 'skep-ingress2'] as const

/** Replaces the table of a host by one without ports. `local` is the IPv4 address of its ingress device. */
export function emptyIngressTable(table: string, local: string | undefined, guards: readonly PortGuard[] = []): string {
  const guarded = guards.length > 0 ? [privateParts(table, guards)] : []
  return [`table inet ${table}`, `delete table inet ${table}`, hostSkeleton(table, local), ...guarded].join('\n')
}

export function removeIngressTables(): string {
  return ingressTables.map((table) => `table inet ${table}\ndelete table inet ${table}`).join('\n')
}

export interface IngressSettings {
  /** Whether the table has guards. */
  isGuarded?: boolean
  /** Whether a stranger's connection has to pass the host's input rules. */
  asksFirewall?: boolean
}

/** The rules for ports with this many backends: they choose one for each flow at random. */
export function addIngressSize(
  table: string,
  backends: number,
  { isGuarded, asksFirewall }: IngressSettings = {},
): string {
  // The mark carries the random number to the next rule, and the bit that routes into the ingress network. A change
  // between two look-ups may have removed the chosen backend. Then use the first, which exists while there is any.
  const draws =
    backends === 1 ? [ingressMarkText] : [`numgen random mod ${backends} offset ${ingressMark}`, ingressMarkText]
  return ([4, 6] as const)
    .flatMap((family) => {
      const chain = `inet ${table} ${chainOf(family, backends)}`
      const ip = family === 4 ? 'ip' : 'ip6'
      return [
        `add chain ${chain}`,
        ...(asksFirewall ? [`add rule ${chain} ${askRule()}`] : []),
        ...draws.flatMap((draw) => [
          `add rule ${chain} meta mark set ${draw} ct mark set ct mark or ${ingressMarkText}`,
          ...(isGuarded
            ? [
                `add rule ${chain} meta l4proto { tcp, udp, sctp } dnat ${ip} to ${ip} daddr . meta l4proto . th dport . meta mark map @bound-backends${family}`,
              ]
            : []),
          // nft accepts a port here only after a match of the protocol.
          `add rule ${chain} meta l4proto { tcp, udp, sctp } dnat ${ip} to meta l4proto . th dport . meta mark map @backends${family}`,
        ]),
      ]
    })
    .join('\n')
}

/** An element, and its target as text to compare. */
interface SetElement {
  set: string
  element: NftElement
  value: string
}

/** The elements that replace ports by others. Equal ones are not touched. */
export function changeIngressPorts(
  table: string,
  before: readonly IngressPort[],
  after: readonly IngressPort[],
): ElementChange[] {
  const [old, fresh] = [elementsOf(before), elementsOf(after)]
  return [...changes('delete', table, old, fresh), ...changes('add', table, fresh, old)]
}

/** The ports of each family, without those that no task serves: the host refuses their connections. */
export function backendsByFamily({ backends }: IngressPort): { family: 4 | 6; backends: IngressPort['backends'] }[] {
  return ([4, 6] as const)
    .map((family) => ({ family, backends: backends.filter(({ address }) => address.includes(':') === (family === 6)) }))
    .filter((one) => one.backends.length > 0)
}

function elementsOf(ports: readonly IngressPort[]): Map<string, SetElement> {
  const byKey = new Map<string, SetElement>()
  for (const port of ports) {
    const bound = boundAddressOf(port.access)
    const kind = bound === undefined ? '' : 'bound-'
    // Parts of a concatenation are padded to 4 bytes.
    const key = [
      ...(bound === undefined ? [] : parseAddress(bound)),
      protocolNumbers[port.protocol],
      0,
      0,
      0,
      port.port >> 8,
      port.port & 0xff,
      0,
      0,
    ]
    const name = `${bound ?? ''} ${port.protocol}/${port.port}`
    for (const family of port.heldFamilies ?? [])
      byKey.set(`ports${family} ${name}`, {
        set: `${kind}ports${family}`,
        element: { key: Uint8Array.from(key), value: 'drop' },
        value: 'drop',
      })
    for (const { family, backends } of backendsByFamily(port)) {
      const goto = chainOf(family, backends.length)
      byKey.set(`ports${family} ${name}`, {
        set: `${kind}ports${family}`,
        element: { key: Uint8Array.from(key), value: { goto } },
        value: goto,
      })
      backends.forEach(({ address, port: target }, i) => {
        const value = Uint8Array.from([...parseAddress(address), target >> 8, target & 0xff, 0, 0])
        const element = { key: Uint8Array.from([...key, ...nativeU32(ingressMark + i)]), value }
        byKey.set(`backends${family} ${name} ${i}`, {
          set: `${kind}backends${family}`,
          element,
          value: `${address} ${target}`,
        })
      })
    }
  }
  return byKey
}

function changes(
  action: ElementChange['action'],
  table: string,
  these: ReadonlyMap<string, SetElement>,
  others: ReadonlyMap<string, SetElement>,
): ElementChange[] {
  const lists = new Map<string, NftElement[]>()
  for (const [key, { set, element, value }] of these) {
    if (others.get(key)?.value === value) continue
    const list = lists.get(set) ?? []
    list.push(element)
    lists.set(set, list)
  }
  return [...lists].map(([set, elements]) => ({ action, table, set, elements }))
}

/** IPPROTO_*. */
export const protocolNumbers = { tcp: 6, udp: 17, sctp: 132 } as const

const chainOf = (family: 4 | 6, backends: number): string => `f${family}n${backends}`

/** Only a table with private ports has these, so other hosts spend nothing on them. */
function privateParts(table: string, guards: readonly PortGuard[]): string {
  return `table inet ${table} {
  map bound-ports4 { type ipv4_addr . inet_proto . inet_service : verdict; }
  map bound-ports6 { type ipv6_addr . inet_proto . inet_service : verdict; }
  map bound-backends4 { type ipv4_addr . inet_proto . inet_service . mark : ipv4_addr . inet_service; }
  map bound-backends6 { type ipv6_addr . inet_proto . inet_service . mark : ipv6_addr . inet_service; }
  chain publish {
    meta l4proto { tcp, udp, sctp } ip daddr . meta l4proto . th dport vmap @bound-ports4
    meta l4proto { tcp, udp, sctp } ip6 daddr . meta l4proto . th dport vmap @bound-ports6
  }${guardChains(guards)}
}`
}

/** Each chain of the type `filter` costs every packet about one percent of its time, so this has only one. */
function hostSkeleton(table: string, local: string | undefined): string {
  const loopback4 = local === undefined ? 'masquerade' : `snat ip to ${local}`
  return `table inet ${table} {
  map ports4 { type inet_proto . inet_service : verdict; }
  map ports6 { type inet_proto . inet_service : verdict; }
  map backends4 { type inet_proto . inet_service . mark : ipv4_addr . inet_service; }
  map backends6 { type inet_proto . inet_service . mark : ipv6_addr . inet_service; }
  map own4 { type ipv4_addr : ipv4_addr; }
  map own6 { type ipv6_addr : ipv6_addr; }
  set self4 { type ipv4_addr . ipv4_addr; }
  set self6 { type ipv6_addr . ipv6_addr; }
  set local4 { type ipv4_addr; }
  set local6 { type ipv6_addr; }
  set ${ownBridgesSet} { type ifname; }
  chain publish {
    meta nfproto ipv4 meta l4proto { tcp, udp, sctp } meta l4proto . th dport vmap @ports4
    meta nfproto ipv6 meta l4proto { tcp, udp, sctp } meta l4proto . th dport vmap @ports6
  }
${markOutputChain}
  chain prerouting {
    type nat hook prerouting priority -95; policy accept;
    ip6 saddr fe80::/10 return comment "a client on this link alone: nobody else can answer it"
    iifname != "${ingressDevice}" fib daddr type local jump publish
  }
  chain mark-prerouting {
    type filter hook prerouting priority -94; policy accept;
    ${markRule}
    meta mark and ${ingressMarkText} != ${ingressMarkText} return
    meta iifkind "bridge" return
    ip protocol tcp meta mark set meta mark or ${localRouteMarkText}
  }
  chain output {
    type nat hook output priority -95; policy accept;
    fib daddr type local jump publish
  }
  chain postrouting {
    type nat hook postrouting priority 95; policy accept;
    oifname != "${ingressDevice}" return
    ip saddr 127.0.0.0/8 ${loopback4}
    ip6 saddr ::1 masquerade
    ip saddr . ip daddr @self4 masquerade comment "a task that calls itself: the answer must come back through the host"
    ip6 saddr . ip6 daddr @self6 masquerade
    meta l4proto != udp snat ip to ip saddr map @own4 comment "the address by which the cluster knows the container; datagrams would be answered on the network of that address"
    meta l4proto != udp snat ip6 to ip6 saddr map @own6
    ip daddr @local4 meta mark set meta mark or ${keepSourceMark} comment "addresses of this host's bridges mean nothing elsewhere"
    ip6 daddr @local6 meta mark set meta mark or ${keepSourceMark}
  }
}`
}
