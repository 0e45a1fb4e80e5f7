import { familyOf } from '#base/ip-family.js'
import { LinkBatch } from '../kernel/link.js'
import { readSysctl, writeSysctlIfPresent } from '../kernel/sysctl.js'
import { addLinkLocalAddresses, type ContainerNamespaces } from './container-namespaces.js'
import type { OpenSandbox } from './driver.js'
import { ipv6MtuMin } from './drivers/overlay/data-path.js'
import type { EndpointTable } from './endpoint-table.js'
import { gatewayEndpoint, type Endpoint, type StoredNetwork } from './endpoint.js'
import type { Forwarding } from './firewall/forwarding.js'
import type { HostKernel } from './host-kernel.js'
import { switchIpv6 } from './interface-ipv6.js'
import type { ExpectedDevice } from './namespace-state.js'
import type { Networks } from './networks.js'
import type { NetworkOptions } from './options.js'
import {
  outboundAddressOf,
  outboundGateway as gateway,
  outboundPrefixes,
  outboundSubnetOf,
  type OutboundPrefix,
} from './outbound-prefixes.js'
import type { Part } from './repairs.js'
import type { SandboxWatchers } from './sandbox-watchers.js'

export interface OutboundIpv6Deps {
  kernel: HostKernel
  networks: Networks
  endpoints: EndpointTable
  namespaces: ContainerNamespaces
  watchers: SandboxWatchers
  forwarding: Forwarding
  options: NetworkOptions
}

/** Higher than the kernel's default, so that the route of a network with its own IPv6 goes first. */
const routeMetric = 2_048

/**
 * Lets containers call out over IPv6 through a bridge that has only IPv4: all of them on a host with IPv6 alone, and
 * elsewhere those whose IPv6 network has no gateway, such as an overlay network.
 *
 * The address serves nothing else. No name leads to it, and no port is published at it. Giving the bridge's network an
 * IPv6 subnet instead would send clients to programs that listen only on 0.0.0.0.
 */
export class OutboundIpv6 {
  constructor(private readonly deps: OutboundIpv6Deps) {}

  /** Follows the host's routes, which may come after the containers at a boot. */
  get part(): Part {
    return {
      key: 'outbound IPv6',
      trouble: 'containers do not reach the outside over IPv6',
      findDrift: () => this.findDrift(),
      applyAll: () => this.applyAll(),
    }
  }

  /** Gives the container its address, or takes it away, after its networks changed. Rejects with the kernel's error. */
  async reconcile(containerId: string): Promise<void> {
    const { endpoints, namespaces } = this.deps
    const outdated = this.listOutdated(containerId, this.choosePrefix())
    if (outdated.length === 0 || !namespaces.exists(containerId)) return
    const changed = outdated.map(({ endpoint: { outboundIpv6Address: old, ...rest }, address }) => {
      const endpoint = { ...rest, ...(address !== undefined && { outboundIpv6Address: address }) }
      namespaces.with(containerId, (sandbox) => {
        // This removes all IPv6 addresses and routes of the interface.
        if (old !== undefined) switchIpv6(sandbox, endpoint.interfaceName, false)
        addLinkLocalAddresses(sandbox, endpoint)
        configureOutboundIpv6(sandbox, endpoint)
      })
      return endpoint
    })
    await Promise.all([...changed.map((endpoint) => endpoints.replace(endpoint)), this.prepareHost(changed)])
  }

  private async applyAll(): Promise<void> {
    const { endpoints, watchers } = this.deps
    for (const containerId of this.listOutdatedContainers()) {
      await this.reconcile(containerId)
      if (endpoints.sandbox(containerId)) watchers.changed(containerId)
    }
    await this.prepareHost(endpoints.all())
  }

  private findDrift(): string | undefined {
    const { kernel, endpoints, forwarding } = this.deps
    if (this.listOutdatedContainers().length > 0) return "the host's default routes have changed"
    const bridges = this.listBridges(endpoints.all())
    let drift = bridges.length > 0 ? forwarding.findDrift([6]) : undefined
    for (const bridge of bridges) drift ??= kernel.state.read().findDeviceDrift(bridge)
    return drift
  }

  /** Undefined if containers cannot call out over IPv6. */
  private choosePrefix(): OutboundPrefix | undefined {
    const { kernel, options } = this.deps
    // Nothing would masquerade the addresses.
    if (options.outside || options.unruled?.includes(6)) return undefined
    const present = kernel.state.read()
    if (!present.hasDefaultRoute(6)) return undefined
    return present.hasDefaultRoute(4) ? outboundPrefixes.ipv4First : outboundPrefixes.ipv6First
  }

  private listOutdatedContainers(): string[] {
    const { endpoints, namespaces } = this.deps
    const sandboxes = endpoints.allSandboxes()
    const prefix = sandboxes.length > 0 ? this.choosePrefix() : undefined
    return sandboxes
      .map(({ containerId }) => containerId)
      .filter((containerId) => this.listOutdated(containerId, prefix).length > 0 && namespaces.exists(containerId))
  }

  /** The container's endpoints that have another address than they should. */
  private listOutdated(
    containerId: string,
    prefix: OutboundPrefix | undefined,
  ): { endpoint: Endpoint; address: string | undefined }[] {
    const all = this.deps.endpoints.ofContainer(containerId)
    const chosen = prefix && this.chooseEndpoint(all, prefix)
    return all.flatMap((endpoint) => {
      const address = prefix && endpoint === chosen ? outboundAddressOf(prefix, endpoint.ipv4Address) : undefined
      return address === endpoint.outboundIpv6Address ? [] : [{ endpoint, address }]
    })
  }

  /** The endpoint through which a container with these endpoints calls out, if it needs one. */
  private chooseEndpoint(all: readonly Endpoint[], prefix: OutboundPrefix): Endpoint | undefined {
    const { networks } = this.deps
    const asksForIpv6 = ({ networkId, ipv6Address }: Endpoint): boolean => {
      const network = ipv6Address === '' ? undefined : networks.get(networkId)
      // The ingress network has IPv6 by default.
      return network !== undefined && !network.internal && !network.ingress
    }
    if (prefix === outboundPrefixes.ipv4First && !all.some(asksForIpv6)) return undefined
    if (gatewayEndpoint(all, 6) || all.some(({ ipv6Disabled }) => ipv6Disabled)) return undefined
    const endpoint = gatewayEndpoint(all, 4)
    const network = endpoint && networks.get(endpoint.networkId)
    return network && this.canCarry(network) ? endpoint : undefined
  }

  /** Whether it is a bridge of skep without IPv6, which the host masquerades. Others are routed as their user wants. */
  private canCarry(network: StoredNetwork): boolean {
    const { kernel, networks } = this.deps
    if (networks.bridgeOf(network) === undefined || network.enableIpv6 || network.adoptedDevice) return false
    const { device, masquerade, inhibitIpv4, mtu } = networks.bridgeDriver.options(network)
    // The bridge of an overlay network has the MTU of its port.
    const presentMtu = network.driver === 'overlay' ? (kernel.state.read().devices.get(device)?.mtu ?? 0) : mtu
    return masquerade && !inhibitIpv4 && presentMtu >= ipv6MtuMin
  }

  /** The IPv6 settings that the bridges of these endpoints need. They stay until the bridge is removed. */
  private listBridges(endpoints: readonly Endpoint[]): ExpectedDevice[] {
    const { networks } = this.deps
    const ids = new Set(endpoints.flatMap((one) => (one.outboundIpv6Address === undefined ? [] : one.networkId)))
    return [...ids]
      .flatMap((id) => networks.getUnlessLeaving(id) ?? [])
      .map((network) => ({
        name: networks.bridgeDriver.options(network).device,
        addresses: [gateway],
        routes: network.ipam.config
          .filter(({ subnet }) => familyOf(subnet) === 4)
          .flatMap(({ subnet }) => Object.values(outboundPrefixes).map((prefix) => outboundSubnetOf(prefix, subnet)))
          .map((destination) => ({ family: 6, destination })),
      }))
  }

  private async prepareHost(endpoints: readonly Endpoint[]): Promise<void> {
    const { kernel, forwarding } = this.deps
    const bridges = this.listBridges(endpoints)
    for (const { name, routes = [] } of bridges) {
      const index = kernel.links.find(name)?.index
      // The network's own repair creates it again.
      if (index === undefined) continue
      kernel.run(() => writeSysctlIfPresent(`net/ipv6/conf/${name}/disable_ipv6`, '0'))
      kernel.restoreAddressRoutes(name, [gateway])
      const batch = new LinkBatch().addAddress({ ...gateway, index })
      for (const route of routes) batch.setRoute({ ...route, index })
      kernel.links.apply(batch)
    }
    if (bridges.length > 0) await forwarding.allow([6])
  }
}

/** Gives the endpoint's interface its outbound address and route, if it has one. May be repeated. */
export function configureOutboundIpv6(sandbox: OpenSandbox, endpoint: Endpoint): void {
  const { interfaceName, outboundIpv6Address: address } = endpoint
  const link = address === undefined ? undefined : sandbox.links.find(interfaceName)
  if (address === undefined || !link?.up) return
  // A privileged container may have turned IPv6 off by itself, which its record does not tell.
  if (sandbox.netns.run(() => readSysctl('net/ipv6/conf/all/disable_ipv6')) === '1') return
  sandbox.netns.run(() => writeSysctlIfPresent(`net/ipv6/conf/${interfaceName}/accept_ra`, '0'))
  switchIpv6(sandbox, interfaceName, true)
  const { index } = link
  sandbox.links.apply(
    new LinkBatch()
      .addAddress({ index, address, prefixLength: 128 })
      .setRoute({ family: 6, destination: '::/0', gateway: gateway.address, index, metric: routeMetric }),
  )
}
