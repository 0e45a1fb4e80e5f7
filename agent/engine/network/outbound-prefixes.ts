import { addressNumber, addressText, parseSubnet, prefixText } from '#model/networks/subnet.js'

/**
 * The prefixes of the addresses from which containers on IPv4 bridges call out over IPv6. They are masqueraded, and so
 * never leave the host. The prefix decides which family programs try first for a name that has both (RFC 6724, rule 5).
 */
export const outboundPrefixes = {
  /** Part of the prefix for documentation (RFC 3849), which no real network has, and which counts as global. */
  ipv6First: '2001:db8:736b:6570::/96',
  /** A unique local prefix (RFC 4193). */
  ipv4First: 'fd73:6b65:7000::/96',
} as const

export type OutboundPrefix = (typeof outboundPrefixes)[keyof typeof outboundPrefixes]

/** The prefix followed by the IPv4 address, so that nothing has to be allocated. */
export function outboundAddressOf(prefix: OutboundPrefix, ipv4Address: string): string {
  return addressText(6, parseSubnet(prefix).base + addressNumber(ipv4Address))
}

/** The outbound addresses of all containers in an IPv4 subnet. */
export function outboundSubnetOf(prefix: OutboundPrefix, ipv4Subnet: string): string {
  const [outer, inner] = [parseSubnet(prefix), parseSubnet(ipv4Subnet)]
  return prefixText({ family: 6, base: outer.base + inner.base, length: outer.length + inner.length })
}

/** The address of each bridge. The kernel looks for neighbours only from a device with a link-local address. */
export const outboundGateway = { address: 'fe80::1', prefixLength: 64 }
