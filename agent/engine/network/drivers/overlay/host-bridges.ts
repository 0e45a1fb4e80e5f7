/*
 * The host's side of an overlay network whose file asks for a bridge with a fixed subnet:
 *
 *   host: br-ID, with the gateway's addresses -- sk-ID == host -- br0, in the network's namespace -- containers, VXLAN
 *
 * The bridge is like that of a local network, with the same rules. It exists also while no container runs, so that a program of
 * the host can bind its address after a boot. Every node has the same addresses on it, so a host meets only its own containers.
 */
import { isBridged } from '#model/networks/bridged.js'
import { prefixText } from '#model/networks/subnet.js'
import { LinkBatch } from '../../../kernel/link.js'
import { macOfHex, type Endpoint, type StoredNetwork } from '../../endpoint.js'
import type { HostTable } from '../../firewall/host-table.js'
import type { HostKernel } from '../../host-kernel.js'
import { findCollision, hostRoutes } from '../../host-routes.js'
import { outboundAddressOf, outboundGateway, outboundPrefixes } from '../../outbound-prefixes.js'
import type { Family } from '../../types.js'
import type { BridgeDriver } from '../bridge/bridge-driver.js'

/** The host's end of a pair into a network's namespace. */
export interface HostPort {
  name: string
  mac: string
  addresses: readonly string[]
  /** The MAC address of the bridge whose port it is, which then has the addresses. */
  bridgeMac?: string
}

/** Whether it is an overlay network that asks for a bridge on each host. */
export function wantsHostBridge(network: StoredNetwork): boolean {
  return network.driver === 'overlay' && !network.ingress && isBridged(network)
}

export const hostPortNameOf = ({ id }: StoredNetwork): string => `sk-${id.slice(0, 12)}`

/** The addresses from which a container may call out over IPv6. The host has to find it at them. */
export function listOutboundAddresses(network: StoredNetwork, { ipv4Address }: Endpoint): string[] {
  if (!wantsHostBridge(network) || ipv4Address === '') return []
  return Object.values(outboundPrefixes).map((prefix) => outboundAddressOf(prefix, ipv4Address))
}

export class HostBridges {
  constructor(
    private readonly kernel: HostKernel,
    private readonly table: HostTable,
    private readonly driver: BridgeDriver,
  ) {}

  /** Whether the host is the network's gateway now. */
  has(network: StoredNetwork): boolean {
    return wantsHostBridge(network) && this.table.bridges.includes(this.deviceOf(network))
  }

  /** Whether the kernel has the bridge, also from an earlier daemon. */
  exists(network: StoredNetwork): boolean {
    return wantsHostBridge(network) && this.kernel.links.find(this.deviceOf(network)) !== undefined
  }

  deviceOf(network: StoredNetwork): string {
    return this.driver.options(network).device
  }

  forwards(network: StoredNetwork): Family[] {
    return this.has(network) ? this.driver.forwards(network) : []
  }

  /** Creates or completes the bridge, unless that would take addresses from a route of the host. Throws the kernel's error. */
  ensure(network: StoredNetwork): void {
    if (!wantsHostBridge(network)) return
    if (this.has(network)) return this.driver.repairBridge(network)
    if (this.describeCollision(network) !== undefined) return
    try {
      this.driver.createNetwork(network)
    } catch (thrown) {
      // Without its rules, the host would forward strangers to it.
      const link = this.kernel.links.find(this.deviceOf(network))
      if (link) this.kernel.links.apply(new LinkBatch().deleteLink(link.index))
      throw thrown
    }
  }

  /** Undefined without the bridge. */
  portOf(network: StoredNetwork): HostPort | undefined {
    const bridge = this.has(network) ? this.kernel.links.find(this.deviceOf(network)) : undefined
    if (!bridge) return undefined
    return {
      name: hostPortNameOf(network),
      mac: macOfHex('00000002', '06:42'),
      addresses: [...network.ipam.config.map(({ gateway }) => gateway), outboundGateway.address],
      bridgeMac: bridge.mac,
    }
  }

  /** Makes the host's end of the pair a port of the bridge. */
  attach(network: StoredNetwork): void {
    this.driver.repair(network, [{ hostLink: hostPortNameOf(network) }])
  }

  /** `isUsed` tells whether the network has containers here, and so the pair. */
  findDrift(network: StoredNetwork, isUsed: boolean): string | undefined {
    if (!wantsHostBridge(network)) return undefined
    if (!this.has(network)) return this.describeCollision(network) ?? `device ${this.deviceOf(network)} is missing`
    return this.driver.findDrift(network, isUsed ? [{ hostLink: hostPortNameOf(network) }] : [])
  }

  async remove(network: StoredNetwork): Promise<void> {
    if (wantsHostBridge(network)) await this.driver.removeNetwork(network)
  }

  private describeCollision(network: StoredNetwork): string | undefined {
    const { devices, routes } = this.kernel.state.read()
    const present = hostRoutes({ links: [...devices.values()], routes }, new Set([this.deviceOf(network)]))
    for (const { subnet } of network.ipam.config) {
      const route = findCollision(present, subnet)
      if (route)
        return `the host is not its gateway, because its subnet ${subnet} overlaps the route to ${prefixText(route.prefix)}${route.device && ` on ${route.device}`}. Choose another subnet, or write "driver: overlay" if the host's programs need not meet the stack`
    }
    return undefined
  }
}
