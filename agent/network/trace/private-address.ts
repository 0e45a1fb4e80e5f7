import { admitsClient, boundAddressOf, isLoopback, isOpenAt } from '#model/networks/port-access.js'
import type { PortAccess } from '#model/service.js'

/**
 * The address at which a node can check its own published port, or why it cannot. A connection to an address of the host
 * comes from that address. `usual` is for public ports, and `addresses` are the host's, if skepd sees them.
 */
export function chooseAddress(
  access: PortAccess | undefined,
  usual: string,
  addresses: readonly string[] | undefined,
): { address: string; obstacle?: string } {
  if (!access) return { address: usual }
  if (!addresses) return { address: usual, obstacle: 'private, and skepd runs without root' }
  const bound = boundAddressOf(access)
  const candidates = bound !== undefined && isLoopback(bound) ? [bound] : [usual, ...addresses]
  const open = candidates.filter((one) => isOpenAt(access, one))
  const address = open.find((one) => admitsClient(access, one))
  if (address !== undefined) return { address }
  const obstacle =
    open.length > 0 ? 'this node is in none of its allowed subnets' : 'this node does not have its address'
  return { address: bound ?? usual, obstacle }
}
