import type { Nft } from '../../../kernel/nft.js'
import type { Endpoint } from '../../endpoint.js'

const table = 'bridge skep-isolation'

/** The VXLAN device answers the broadcasts of ARP and the multicasts of neighbour discovery, and no container gets them. */
const toHostsOnly =
  'ether daddr and 01:00:00:00:00:00 == 00:00:00:00:00:00 ether daddr and ff:ff:00:00:00:00 != 06:42:00:00:00:00 drop'

const ownAddressesOnly = [
  'iifname . ether saddr . ip saddr @tasks accept',
  'iifname . arp saddr ether . arp saddr ip @tasks accept',
  // These messages could claim another container's address, whatever their source is.
  'icmpv6 type { nd-neighbor-advert, nd-router-advert, nd-redirect } drop',
  'iifname . ether saddr . ip6 saddr @tasks6 accept',
  'ip6 saddr fe80::/10 icmpv6 type nd-neighbor-solicit accept',
]

/**
 * Keeps the containers of a network apart. A container's frames enter the bridge only with its own addresses, and only
 * towards a host, whose MAC addresses begin with 06:42. The rules are in the network's namespace, so no container can
 * change them. Each host filters its own containers, so frames from other hosts need no check.
 */
export class TaskIsolation {
  /**
   * Takes over `nft`, of the network's namespace. Containers that an earlier daemon has admitted stay. If that daemon had
   * no such rules, the addresses of its containers are checked only once they are admitted, so that they lose no packet.
   */
  constructor(
    private readonly nft: Nft,
    trustedPorts: readonly string[],
  ) {
    const rules = [
      `iifname { ${trustedPorts.map((name) => `"${name}"`).join(', ')} } accept`,
      toHostsOnly,
      ...ownAddressesOnly,
      'iifname != @admitted accept',
    ]
    try {
      nft.run(`add table ${table}
add set ${table} admitted { type ifname; }
add set ${table} tasks { type ifname . ether_addr . ipv4_addr; }
add set ${table} tasks6 { type ifname . ether_addr . ipv6_addr; }
add chain ${table} enter { type filter hook prerouting priority filter; policy drop; }
flush chain ${table} enter
${rules.map((rule) => `add rule ${table} enter ${rule}`).join('\n')}`)
    } catch (thrown) {
      nft.close()
      throw thrown
    }
  }

  /** Call it before the container gets its device. */
  admit(endpoint: Endpoint): void {
    this.nft.run(changeElements('add', endpoint))
  }

  /** May be repeated. */
  remove(endpoint: Endpoint): void {
    this.nft.run(`${changeElements('add', endpoint)}\n${changeElements('delete', endpoint)}`)
  }

  /** The rules stay. */
  close(): void {
    this.nft.close()
  }
}

function changeElements(verb: 'add' | 'delete', { hostLink, macAddress, ipv4Address, ipv6Address }: Endpoint): string {
  return [
    `admitted { "${hostLink}" }`,
    ...(ipv4Address === '' ? [] : [`tasks { "${hostLink}" . ${macAddress} . ${ipv4Address} }`]),
    ...(ipv6Address === '' ? [] : [`tasks6 { "${hostLink}" . ${macAddress} . ${ipv6Address} }`]),
  ]
    .map((element) => `${verb} element ${table} ${element}`)
    .join('\n')
}
