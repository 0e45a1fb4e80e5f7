import { getOrCreate } from '#base/get-or-create.js'
import { outboundPrefixes } from '../outbound-prefixes.js'
import type { Family, PortRestriction, Protocol } from '../types.js'
import { askRule, isAdmittedCopy } from './gate-ruleset.js'
import { ingressDevice, keepSourceMark } from './ingress-marks.js'
import { guardChains, ownBridgesSet } from './port-guards.js'

/** The bit in marks of forwarded packets that belong to containers. Rules in other firewalls let them pass by it. */
export const containerMark = '0x8000000'

const outbound6 = `{ ${Object.values(outboundPrefixes).join(', ')} }`

/**
 * The bit in marks of flows that a rule of iptables has accepted: see forward-chain.ts. Not in the packet's own mark,
 * which the rules of VPNs compare as a whole.
 */
export const acceptedFlowMark = '0x20000000'

/** The set of devices between which the chain `closed` has dropped new flows, and how long it keeps them. */
export const refusedSet = 'refused'
export const refusalMemoryMinutes = 5

/**
 * The text of a host's nftables table. Networks and published ports are set and map elements, so a container's ports
 * only change elements and never rules.
 *
 * It does not depend on `br_netfilter`: traffic between two containers of one bridge does not reach this table, and is
 * restricted by isolated bridge ports. It never changes other tables.
 */

/** The data of a bridge network in the table. */
export interface TableNetwork {
  /** The bridge device. */
  bridge: string
  /** Whether the device is the user's own. Strangers may come by it, as when it is the host's uplink. */
  isAdopted?: boolean
  /** Subnets of both families. */
  subnets: string[]
  internal: boolean
  /** Whether containers of this network may reach one another. */
  icc: boolean
  /** Whether traffic to the outside gets the host's address. */
  masquerade: boolean
  /** Families in which others reach all ports of the containers, not only published ones. */
  unprotected?: readonly Family[]
  /** The addresses that such traffic gets in place of the outgoing interface's, at most one a family. */
  sourceIps?: readonly string[]
}

/** Allows a linked container to reach one port of another, on a bridge with isolated containers. */
export interface LinkOpening {
  bridge: string
  protocol: Protocol
  /** The addresses, of one family, of the client and of the server. */
  source: string
  target: string
  port: number
}

/** One published port. */
export interface PortForward {
  protocol: Protocol
  /** `0.0.0.0` or `::` for all addresses of the host. */
  hostIp: string
  hostPort: number
  /** The container's address, of the same family as `hostIp`. Empty for a private port that skepd relays. */
  targetIp: string
  targetPort: number
  restriction?: PortRestriction
}

export interface TableSettings {
  /** Whether a stranger's connection has to pass the host's input rules: see gate-ruleset.ts. */
  asksFirewall?: boolean
  /** Connections to ::1 are not redirected. */
  leaveLoopback6?: boolean
  /**
   * Families in which the host forwards nothing between networks outside the table, unless other programs translate it.
   */
  closed?: readonly Family[]
  /** Packets with this firewall mark reach containers, past their published ports. */
  acceptedMark?: { mark: number; mask: number }
  /** Families that the table leaves alone: it neither translates nor drops their packets. */
  unruled?: readonly Family[]
  /** Whether others reach published ports at the containers' own addresses too. */
  directRouting?: boolean
  /** Whether IPv4 ports are redirected at every address, because clients reach them at addresses of another host. */
  anyAddress?: boolean
  /** The addresses of private ports that answer on every interface. */
  routed?: readonly string[]
}

/** The contents of a table. */
export interface TableContent {
  networks: readonly TableNetwork[]
  forwards: readonly PortForward[]
  openings: readonly LinkOpening[]
}

/** Replaces the whole table as one transaction. */
export function fullTable(
  table: string,
  { networks, forwards, openings }: TableContent,
  settings: TableSettings = {},
): string {
  return [
    // A table must exist to be deleted, so declare it first.
    `table inet ${table}`,
    `delete table inet ${table}`,
    skeleton(table, settings),
    guardsOf(table, forwards, settings),
    ...networks.map((network) => addNetwork(table, network)),
    addForwards(table, forwards, settings),
    settings.directRouting ? changeDirectPorts('add', table, forwards) : '',
    addOpenings(table, openings),
  ]
    .filter((part) => part !== '')
    .join('\n')
}

function guardsOf(table: string, forwards: readonly PortForward[], { routed = [] }: TableSettings): string {
  const chains = guardChains(
    forwards.flatMap(({ protocol, hostIp: address, hostPort: port, restriction }) =>
      restriction ? [{ protocol, address, port, ...restriction, isRouted: routed.includes(address) }] : [],
    ),
  )
  return chains && `table inet ${table} {${chains}\n}`
}

export function addNetwork(table: string, network: TableNetwork): string {
  return networkCommands('add', table, network)
}
export function removeNetwork(table: string, network: TableNetwork): string {
  return networkCommands('delete', table, network)
}
export function addForwards(table: string, forwards: readonly PortForward[], settings: TableSettings = {}): string {
  return forwardCommands('add', table, forwards, settings)
}
export function removeForwards(table: string, forwards: readonly PortForward[], settings: TableSettings = {}): string {
  return forwardCommands('delete', table, forwards, settings)
}
/** The ports that others reach at the containers' own addresses. */
export function changeDirectPorts(verb: 'add' | 'delete', table: string, forwards: readonly PortForward[]): string {
  const keys = new Set(forwards.filter(({ restriction }) => !restriction).map(directKey))
  return (['direct4', 'direct6'] as const)
    .flatMap((set) => {
      const own = [...keys].filter((key) => key.includes(':') === (set === 'direct6'))
      return own.length > 0 ? [`${verb} element inet ${table} ${set} { ${own.join(', ')} }`] : []
    })
    .join('\n')
}
/** The target of a published port, which several ports of the host may have. */
export function directKey({ protocol, targetIp, targetPort }: PortForward): string {
  return `${targetIp} . ${protocol} . ${targetPort}`
}
export function addOpenings(table: string, openings: readonly LinkOpening[]): string {
  return openingCommands('add', table, openings)
}
export function removeOpenings(table: string, openings: readonly LinkOpening[]): string {
  return openingCommands('delete', table, openings)
}
export function deleteTable(table: string): string {
  return `table inet ${table}\ndelete table inet ${table}`
}

function skeleton(table: string, settings: TableSettings): string {
  const { leaveLoopback6 = false, closed = [], acceptedMark, unruled = [], directRouting, asksFirewall } = settings
  const transports = 'meta l4proto { tcp, udp, sctp }'
  const pass = unruled.map((family) => `\n    meta nfproto ipv${family} accept comment "see --iptables"`).join('')
  return `table inet ${table} {
  set bridges { type ifname; }
  set ${ownBridgesSet} { type ifname; }
  set internal { type ifname; }
  set icc { type ifname . ifname; }
  set masquerade4 { type ipv4_addr; flags interval; }
  set masquerade6 { type ipv6_addr; flags interval; }
  set unprotected4 { type ifname; }
  set unprotected6 { type ifname; }
  map source4 { type ipv4_addr : ipv4_addr; flags interval; }
  map source6 { type ipv6_addr : ipv6_addr; flags interval; }
  set hairpin4 { type ipv4_addr . ipv4_addr; flags interval; }
  set hairpin6 { type ipv6_addr . ipv6_addr; flags interval; }
  set links4 { type ifname . ipv4_addr . ipv4_addr . inet_proto . inet_service; }
  set links6 { type ifname . ipv6_addr . ipv6_addr . inet_proto . inet_service; }
${directRouting ? directSets : ''}  map any4 { type inet_proto . inet_service : ipv4_addr . inet_service; }
  map any6 { type inet_proto . inet_service : ipv6_addr . inet_service; }
  map host4 { type ipv4_addr . inet_proto . inet_service : ipv4_addr . inet_service; }
  map host6 { type ipv6_addr . inet_proto . inet_service : ipv6_addr . inet_service; }
${asksFirewall ? keySets : ''}
  chain raw-prerouting {
    type filter hook prerouting priority raw; policy accept;
    ip daddr 127.0.0.0/8 iifname != "lo" jump loopback
  }
  chain loopback {
    iifname @bridges drop comment "route_localnet is on for published ports: keep containers off the host's loopback"
    iifname "${ingressDevice}" drop
  }
  chain publish {${asksFirewall ? askRules : ''}
    ${transports} dnat ip to ip daddr . meta l4proto . th dport map @host4
    ${transports} dnat ip to meta l4proto . th dport map @any4
    ${transports} dnat ip6 to ip6 daddr . meta l4proto . th dport map @host6
    ${transports} dnat ip6 to meta l4proto . th dport map @any6
  }
  chain prerouting {
    type nat hook prerouting priority dstnat; policy accept;${pass}
    iifname != { "lo", "loopback0" } ip daddr 127.0.0.0/8 return comment "neighbours can route such addresses here; loopback0 is WSL2's second loopback"
    fib daddr type local jump publish
  }
  chain output {
    type nat hook output priority -100; policy accept;${pass}${leaveLoopback6 ? '\n    ip6 daddr ::1 return comment "br_netfilter would drop the answers"' : ''}
    fib daddr type local jump publish
  }
  chain mark-containers {
    type filter hook forward priority mangle; policy accept;
    iifname @bridges meta mark set meta mark or ${containerMark} accept comment "other firewalls let these packets pass"
    oifname @bridges meta mark set meta mark or ${containerMark} accept
    iifname "${ingressDevice}" meta mark set meta mark or ${containerMark}
    oifname "${ingressDevice}" meta mark set meta mark or ${containerMark}
  }
  chain unmark-containers {
    type filter hook postrouting priority mangle; policy accept;
    meta mark and ${containerMark} == ${containerMark} meta mark set meta mark xor ${containerMark}
  }
  chain forward {
    type filter hook forward priority filter; policy accept;${pass}
    ct state established,related accept
    iifname . oifname @icc accept
    ${transports} iifname . ip saddr . ip daddr . meta l4proto . th dport @links4 accept comment "linked containers"
    ${transports} iifname . ip6 saddr . ip6 daddr . meta l4proto . th dport @links6 accept
    iifname @internal drop
    oifname @internal drop
    ct status dnat accept comment "published ports"
    oifname "${ingressDevice}" drop comment "only published ports lead into the ingress network"
${acceptedMark ? markRule(acceptedMark) : ''}${directRouting ? directRules : ''}    meta nfproto ipv4 oifname @unprotected4 accept comment "gateway mode nat-unprotected"
    meta nfproto ipv6 oifname @unprotected6 accept
    oifname @bridges drop comment "other networks, and the outside past the published ports"${closed.length > 0 ? pretenders : ''}
  }${closed.length > 0 ? closedChain(closed, settings) : ''}
  chain output-filter {
    type filter hook output priority filter; policy accept;
    oifname @bridges icmp type redirect drop comment "a hairpin must not teach containers a way around the host"
    oifname @bridges icmpv6 type nd-redirect drop
  }
  chain postrouting {
    type nat hook postrouting priority srcnat; policy accept;${pass}
    meta mark and ${keepSourceMark} == ${keepSourceMark} return comment "a task of this host, by the routing mesh"
    oifname != @bridges snat ip to ip saddr map @source4 comment "networks with an address of their own for the outside"
    oifname != @bridges snat ip6 to ip6 saddr map @source6
    ip saddr @masquerade4 oifname != @bridges masquerade
    ip6 saddr @masquerade6 oifname != @bridges masquerade
    ip6 saddr ${outbound6} oifname != @bridges masquerade comment "containers of IPv4 bridges that call out"
    ip saddr . ip daddr @hairpin4 ct status dnat masquerade comment "the answer must come back through the host"
    ip6 saddr . ip6 daddr @hairpin6 ct status dnat masquerade
    ip saddr 127.0.0.0/8 oifname @bridges masquerade
    ip6 saddr ::1 oifname @bridges masquerade
  }
}`
}

/** Before Linux 6.5, a rule cannot ask whether a map has a key. */
const keySets = `  set any4-keys { type inet_proto . inet_service; }
  set any6-keys { type inet_proto . inet_service; }
  set host4-keys { type ipv4_addr . inet_proto . inet_service; }
  set host6-keys { type ipv6_addr . inet_proto . inet_service; }
`
const askRules = [
  'meta nfproto ipv4 meta l4proto . th dport @any4-keys ',
  'meta nfproto ipv6 meta l4proto . th dport @any6-keys ',
  'ip daddr . meta l4proto . th dport @host4-keys ',
  'ip6 daddr . meta l4proto . th dport @host6-keys ',
]
  .map((isPublished) => `\n    ${askRule(isPublished)}`)
  .join('')

const directSets = `  set direct4 { type ipv4_addr . inet_proto . inet_service; }
  set direct6 { type ipv6_addr . inet_proto . inet_service; }
`
const directRules = `    oifname @bridges ip daddr . meta l4proto . th dport @direct4 accept comment "see --allow-direct-routing"
    oifname @bridges ip6 daddr . meta l4proto . th dport @direct6 accept
`

/** Without the bit that skep itself sets for other firewalls. */
function markRule({ mark, mask }: NonNullable<TableSettings['acceptedMark']>): string {
  const [own, wanted] = [BigInt(mask) & ~BigInt(containerMark), BigInt(mark)]
  return `    oifname @bridges meta mark and 0x${own.toString(16)} == 0x${(wanted & own).toString(16)} accept comment "see --bridge-accept-fwmark"\n`
}

/** With such a source address, a packet would look like one that the chain `closed` accepts. */
const pretenders = `
    iifname != @bridges ip saddr @masquerade4 drop comment "nobody else has the address of a container"
    iifname != @bridges ip6 saddr @masquerade6 drop
    iifname != @bridges ip6 saddr ${outbound6} drop
    iifname != @bridges meta nfproto ipv6 fib saddr type local drop comment "nor one of this host; for IPv4 the kernel sees to it"`

/**
 * This daemon turned forwarding on, which must not make the host a router between its other networks. Packets that
 * other programs translate must pass (virtual machines, another engine's containers), so this decides after their
 * translation. So must those that a rule of iptables has accepted. Kernels before 5.7 do not show there where a packet
 * came from: they drop nothing.
 */
function closedChain(families: readonly Family[], { asksFirewall }: TableSettings): string {
  const devices = `@${refusedSet} { meta nfproto . iifname . oifname }`
  const isAccepted = `ct mark and ${acceptedFlowMark} == ${acceptedFlowMark}`
  return `
  set ${refusedSet} { type nf_proto . ifname . ifname; flags dynamic, timeout; timeout ${refusalMemoryMinutes}m; size 256; }
  chain refuse {
    ct state new update ${devices} comment "for skep doctor"
    drop
  }
  chain closed {
    type filter hook postrouting priority 200; policy accept;
    ct state established,related accept${asksFirewall ? `\n    ${isAdmittedCopy} accept` : ''}
    ${isAccepted} delete ${devices}
    ${isAccepted} ct mark set ct mark xor ${acceptedFlowMark} accept comment "a rule of iptables has accepted it"
    ct status snat accept
    ct status dnat accept
    fib saddr type local accept comment "sent by this host, if not forwarded: multicast and tunnels name an interface too"
    ip daddr 224.0.0.0/4 accept
    ip6 daddr ff00::/8 accept
    meta nfproto { ${families.map((family) => `ipv${family}`).join(', ')} } iif != 0 iifname != @bridges oifname != @bridges goto refuse comment "skepd turned IP forwarding on, for containers alone: see --ip-forward-no-drop"
  }`
}

function networkCommands(verb: 'add' | 'delete', table: string, network: TableNetwork): string {
  const { bridge, subnets, internal, icc, masquerade, unprotected = [], sourceIps = [] } = network
  const element = (set: string, value: string): string => `${verb} element inet ${table} ${set} { ${value} }`
  const lines = [element('bridges', `"${bridge}"`)]
  if (!network.isAdopted) lines.push(element(ownBridgesSet, `"${bridge}"`))
  if (internal) lines.push(element('internal', `"${bridge}"`))
  if (icc) lines.push(element('icc', `"${bridge}" . "${bridge}"`))
  for (const family of internal ? [] : unprotected) lines.push(element(`unprotected${family}`, `"${bridge}"`))
  for (const subnet of subnets) {
    const family = subnet.includes(':') ? '6' : '4'
    const source = sourceIps.find((address) => address.includes(':') === subnet.includes(':'))
    if (masquerade && !internal) lines.push(element(`masquerade${family}`, subnet))
    if (masquerade && !internal && source !== undefined)
      lines.push(element(`source${family}`, verb === 'add' ? `${subnet} : ${source}` : subnet))
    lines.push(element(`hairpin${family}`, `${subnet} . ${subnet}`))
  }
  return lines.join('\n')
}

function forwardCommands(
  verb: 'add' | 'delete',
  table: string,
  forwards: readonly PortForward[],
  { asksFirewall }: TableSettings,
): string {
  const elements = new Map<string, string[]>()
  const add = (set: string, element: string): number => getOrCreate(elements, set, () => []).push(element)
  for (const { protocol, hostIp, hostPort, targetIp, targetPort } of forwards) {
    if (targetIp === '') continue
    const family = targetIp.includes(':') ? '6' : '4'
    const isAnyAddress = hostIp === '0.0.0.0' || hostIp === '::'
    const key = `${isAnyAddress ? '' : `${hostIp} . `}${protocol} . ${hostPort}`
    const map = `${isAnyAddress ? 'any' : 'host'}${family}`
    add(map, verb === 'add' ? `${key} : ${targetIp} . ${targetPort}` : key)
    if (asksFirewall) add(`${map}-keys`, key)
  }
  return [...elements].map(([map, list]) => `${verb} element inet ${table} ${map} { ${list.join(', ')} }`).join('\n')
}

function openingCommands(verb: 'add' | 'delete', table: string, openings: readonly LinkOpening[]): string {
  return (['links4', 'links6'] as const)
    .flatMap((set) => {
      const keys = openings
        .filter(({ source }) => source.includes(':') === (set === 'links6'))
        .map(
          ({ bridge, source, target, protocol, port }) => `"${bridge}" . ${source} . ${target} . ${protocol} . ${port}`,
        )
      return keys.length > 0 ? [`${verb} element inet ${table} ${set} { ${keys.join(', ')} }`] : []
    })
    .join('\n')
}
