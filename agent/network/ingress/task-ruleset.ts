import { addressText, lastAddress, parseSubnet, prefixText } from '#model/networks/subnet.js'

/** The text of the nftables table in a task's namespace, for the ingress network. */

/** A node that flows come in through. */
export interface IngressNode {
  mac: string
  mark: number
  /** The zone of connection tracking. */
  zone: number
}

export interface TaskIngress {
  /** The task's device on the ingress network, and its addresses there: at most one of each family. */
  device: string
  addresses: readonly string[]
  /** Its addresses on the networks of its default routes. */
  outside: readonly string[]
  /** Its IPv4 addresses on all its networks. */
  own: readonly { address: string; prefixLength: number }[]
  /** Leaves out the rules that rewrite clients' addresses. */
  withoutStandIns?: boolean
  nodes: readonly IngressNode[]
  /** The device by which its own host sends flows to the first of the addresses. */
  localDevice?: string
  /** Whether to give each node's flows a connection tracking zone. Not every kernel has zones. */
  hasConntrackZones: boolean
}

/**
 * Stands for "through the own host's bridge": the mark of such flows in the task's namespace, and their routing table.
 */
export const localMark = 0x0400_0000
/** The connection tracking zone of flows through the own host's bridge. */
const localZone = 1

/** The table's two names. A new table is complete before the old one is removed, so that rules always exist. */
export const taskTables = ['skep-entry', 'skep-entry2'] as const

/** Creates a table of this name, which must not exist. Marks of existing flows stay. */
export function fullTaskTable(
  table: string,
  { device, addresses, outside, own, nodes, localDevice, hasConntrackZones, withoutStandIns }: TaskIngress,
): string {
  const elements =
    nodes.length === 0
      ? ''
      : `elements = { ${nodes.map(({ mac, mark }) => `${mac} : 0x${mark.toString(16)}`).join(', ')} };`
  // The kernel chooses the source address of a datagram's answer by the default route, before the answer has its mark.
  // Send datagrams to the task at that address, so that answers belong to the same flow.
  const handed = addresses.flatMap((address) => {
    const ipv6 = address.includes(':')
    const other = outside.find((one) => one.includes(':') === ipv6)
    return other === undefined
      ? []
      : [
          `    iifname "${device}" ${ipv6 ? 'ip6' : 'ip'} daddr ${address} meta l4proto udp dnat ${ipv6 ? 'ip6' : 'ip'} to ${other}`,
        ]
  })
  // For a client whose address is in one of the task's subnets, it chooses the task's address in that subnet.
  const here = addresses.find((one) => !one.includes(':'))
  if (here !== undefined) {
    const inSubnet = ({ address, prefixLength }: TaskIngress['own'][number]): string =>
      `    iifname "${device}" ip daddr ${here} ip saddr ${prefixText(parseSubnet(`${address}/${prefixLength}`))} meta l4proto udp dnat ip to ${address}`
    handed.unshift(...own.map(inSubnet))
  }
  const datagrams =
    handed.length === 0
      ? ''
      : `chain datagrams {
    type nat hook prerouting priority dstnat; policy accept;
    meta l4proto != udp accept
${handed.join('\n')}
  }`
  // Add these for all networks of the task, because the client's address may be in one of them.
  const fromHost = `iifname "${localDevice ?? ''}" ip daddr ${here ?? ''}`
  const handedOver =
    localDevice === undefined || here === undefined
      ? ''
      : `
    ${fromHost} ct state new ct mark set 0x${localMark.toString(16)}
    ${fromHost} meta mark set ct mark accept`
  const devices = localDevice === undefined ? [device] : [device, localDevice]
  const untracked = [
    ...(here === undefined || withoutStandIns ? [] : standIns(devices, here, own)),
    ...(hasConntrackZones ? [zones(device, nodes, handedOver === '' ? undefined : fromHost)] : []),
  ]
  return `table inet ${table} {
  map entries { type ether_addr : mark; ${elements} }
  chain arrive {
    type filter hook prerouting priority mangle; policy accept;${handedOver}
    iifname "${device}" ct state new ct mark set ether saddr map @entries
    iifname "${device}" ct state new ct mark 0 drop comment "only nodes may open a flow, not other tasks"
    iifname "${device}" meta mark set ct mark
  }
  chain answer {
    type route hook output priority mangle; policy accept;
    ct mark != 0 meta mark set ct mark
  }
  ${datagrams}
  ${untrackedChain(untracked)}
}`
}

/** Rules that come before connection tracking, and the maps and chains that they need. */
interface UntrackedPart {
  objects: string
  rules: string[]
}

/** The parts share one chain, because each chain costs every packet about one percent of its time. */
function untrackedChain(parts: readonly UntrackedPart[]): string {
  if (parts.length === 0) return ''
  return `${parts.map(({ objects }) => objects).join('\n  ')}
  chain untracked {
    type filter hook prerouting priority raw; policy accept;
    ${parts.flatMap(({ rules }) => rules).join('\n    ')}
  }`
}

/** RFC 3927 reserves the last 256 link-local addresses, so no real client has one. */
const standInPrefix = '169.254.255.'
const standInsMax = 254

/**
 * A client in a far network may have an address that means the task itself or a broadcast here. The task sees such a
 * client under a stand-in address. The kernel checks the source before it could translate it for the flow, so each
 * packet is rewritten, outside of connection tracking.
 */
function standIns(devices: readonly string[], here: string, own: TaskIngress['own']): UntrackedPart[] {
  // Before Linux 5.14, the first address of a subnet is a broadcast address too.
  const unanswerable = own.flatMap(({ address, prefixLength }) => {
    const subnet = parseSubnet(`${address}/${prefixLength}`)
    return [address, addressText(4, subnet.base), addressText(4, lastAddress(subnet))]
  })
  const pairs = [...new Set(unanswerable)]
    .slice(0, standInsMax)
    .map((client, i) => [client, `${standInPrefix}${i + 1}`])
  if (pairs.length === 0) return []
  const names = devices.map((name) => `"${name}"`).join(', ')
  const objects = `map stand-ins { type ipv4_addr : ipv4_addr; elements = { ${pairs.map((pair) => pair.join(' : ')).join(', ')} }; }
  map clients { type ipv4_addr : ipv4_addr; elements = { ${pairs.map((pair) => pair.toReversed().join(' : ')).join(', ')} }; }
  chain to-client {
    type filter hook postrouting priority srcnat + 1; policy accept;
    ip daddr ${standInPrefix}0/24 ip daddr set ip daddr map @clients
  }`
  return [{ objects, rules: [`ip daddr ${here} iifname { ${names} } ip saddr set ip saddr map @stand-ins`] }]
}

/**
 * A client may use one port for connections to several nodes. To the task, these would be one connection, and the
 * second would be refused or get the first one's answers. So each node's incoming flows have their own connection
 * tracking zone, and outgoing flows share one, which makes the kernel give the second another source port.
 */
function zones(device: string, nodes: readonly IngressNode[], fromHost: string | undefined): UntrackedPart {
  const elements =
    nodes.length === 0 ? '' : `elements = { ${nodes.map(({ mac, zone }) => `${mac} : ${zone}`).join(', ')} };`
  const objects = `map zones { typeof ether saddr : ct zone; ${elements} }
  chain unique {
    type nat hook input priority 100; policy accept; comment "to have the source ports looked at"
  }`
  const local = fromHost === undefined ? [] : [`${fromHost} ct original zone set ${localZone}`]
  return { objects, rules: [`iifname "${device}" ct original zone set ether saddr map @zones`, ...local] }
}
