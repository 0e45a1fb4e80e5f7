import { networkInterfaces, type NetworkInterfaceInfo } from 'node:os'
import { Links } from '#engine/kernel/link.js'
import { underlayMtu } from '#engine/network/drivers/overlay/data-path.js'

/** The host's IPv4 addresses by interface. */
export type HostInterfaces = Record<string, (NetworkInterfaceInfo & { mtu: number })[]>

/** Call it before the daemon enters its namespaces, where it sees only its own. */
export function hostInterfaces(): HostInterfaces {
  using links = Links.open()
  const all = Object.entries(networkInterfaces()).map(([name, addresses = []]) => [
    name,
    addresses
      .filter(({ family }) => family === 'IPv4')
      .map((one) => ({ ...one, mtu: underlayMtu(links, one.address) })),
  ])
  return Object.fromEntries(all) as HostInterfaces
}
