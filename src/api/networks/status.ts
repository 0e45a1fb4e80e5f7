import type { IPAM } from '#model/engine-api/network.js'
import { addressNumber, containsAddress, lastAddress, parseSubnet } from '#model/networks/subnet.js'

/** The API has 64 bits for the counts, which IPv6 subnets exceed. */
const countMax = (1n << 64n) - 1n

/** How many addresses of a subnet are in use, and how many are left for containers in its range. */
export interface SubnetStatus {
  IPsInUse: bigint
  DynamicIPsAvailable: bigint
}

/**
 * The state of each subnet of a network, by its text. `addresses` are those in use, with or without a prefix length. The
 * gateway, reserved addresses, and the first and last address of the subnet count too.
 */
export function subnetStatuses({ Config }: IPAM, addresses: readonly string[]): Record<string, SubnetStatus> {
  const entries = (Config ?? []).flatMap(({ Subnet, IPRange, Gateway, AuxiliaryAddresses }) => {
    if (!Subnet) return []
    const subnet = parseSubnet(Subnet)
    const range = IPRange ? parseSubnet(IPRange) : subnet
    // A subnet of two addresses has neither its own nor a broadcast address (RFC 3021, RFC 6164), and IPv6 no broadcast.
    const hasOwn = subnet.length < (subnet.family === 4 ? 31 : 127)
    const used = new Set<bigint>([
      ...(hasOwn ? [subnet.base] : []),
      ...(hasOwn && subnet.family === 4 ? [lastAddress(subnet)] : []),
      ...[Gateway, ...Object.values(AuxiliaryAddresses ?? {}), ...addresses]
        .map((text) => text?.split('/', 1)[0] ?? '')
        .filter((address) => address !== '' && containsAddress(subnet, address))
        .map(addressNumber),
    ])
    const last = lastAddress(range)
    const usedInRange = [...used].filter((address) => address >= range.base && address <= last).length
    const status: SubnetStatus = {
      IPsInUse: BigInt(used.size),
      DynamicIPsAvailable: smallest(last - range.base + 1n - BigInt(usedInRange), countMax),
    }
    return [[Subnet, status] as const]
  })
  return Object.fromEntries(entries)
}

/** The field `Status` of a network as JSON text. `JSON.stringify` has no exact numbers of 64 bits. */
export function statusText(subnets: Record<string, SubnetStatus>): string {
  const entries = Object.entries(subnets).map(
    ([subnet, { IPsInUse, DynamicIPsAvailable }]) =>
      `${JSON.stringify(subnet)}:{"IPsInUse":${IPsInUse},"DynamicIPsAvailable":${DynamicIPsAvailable}}`,
  )
  return `{"IPAM":{"Subnets":{${entries.join(',')}}}}`
}

function smallest(a: bigint, b: bigint): bigint {
  return a < b ? a : b
}
