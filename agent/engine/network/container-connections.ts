import { conflict, internal, invalid, kindOf, messageOf, StatusError } from '#base/errors.js'
import type { IdSource } from '#base/id.js'
import { writeSysctl } from '../kernel/sysctl.js'
import type { AddressBook, EndpointAddresses } from './address-book.js'
import type { LinkedContainers } from './drivers/bridge/linked-containers.js'
import type { ContainerPorts } from './ports/container-ports.js'
import { askedInterfaceName, interfaceSysctls } from './endpoint-options.js'
import { checkConnect, checkInterfaceName, checkMac, planEndpoint } from './endpoint-plan.js'
import type { EndpointTable } from './endpoint-table.js'
import { publicEndpoint } from './endpoint-view.js'
import { gatewayEndpoint, macOfHex, nextInterfaceName } from './endpoint.js'
import type { Endpoint, StoredNetwork } from './endpoint.js'
import type { Networks } from './networks.js'
import type { IpamPlugins } from './drivers/plugin/ipam-plugins.js'
import { configureOutboundIpv6, type OutboundIpv6 } from './outbound-ipv6.js'
import { gatewayNetworkName } from './predefined.js'
import type { SandboxWatchers } from './sandbox-watchers.js'
import { addLinkLocalAddresses, setDefaultRoutes, type ContainerNamespaces } from './container-namespaces.js'
import type { EndpointInfo, EndpointSettings } from './types.js'

export interface ContainerConnectionsDeps {
  networks: Networks
  endpoints: EndpointTable
  namespaces: ContainerNamespaces
  addresses: AddressBook
  ports: ContainerPorts
  linked: LinkedContainers
  watchers: SandboxWatchers
  outbound: OutboundIpv6
  ids: IdSource
  ipamPlugins?: IpamPlugins
}

/** A network to connect to, by name or id. */
export interface WantedConnection {
  network: string
  settings: EndpointSettings
}

interface Joined {
  network: StoredNetwork
  endpoint: Endpoint
}

/** Connects containers to networks and disconnects them. Each connection is an endpoint. */
export class ContainerConnections {
  constructor(private readonly deps: ContainerConnectionsDeps) {}

  /**
   * Connects the container, whose sandbox exists, to networks in this order. Returns their endpoints. The watchers learn of
   * all together, so that they write the container's rules once. A failure leaves nothing behind.
   */
  async connect(containerId: string, wanted: readonly WantedConnection[]): Promise<EndpointInfo[]> {
    const joined: Joined[] = []
    const asked: Endpoint[] = []
    try {
      for (const { network: networkRef, settings } of wanted) {
        const one = await this.addEndpoint(containerId, networkRef, settings)
        joined.push(one)
        asked.push(one.endpoint)
        if (this.needsGateway(one) && !wanted.some(({ network }) => this.leadsOutByHostBridge(network))) {
          const { id } = await this.deps.networks.gateway()
          joined.push(await this.addEndpoint(containerId, id, { containerName: settings.containerName }))
        }
      }
      await this.makeReachable(containerId, joined)
    } catch (thrown) {
      for (const { endpoint } of joined.reverse()) await this.remove(endpoint)
      throw thrown
    }
    return asked.map((one) => publicEndpoint(this.deps.endpoints.find(containerId, one.networkId) ?? one))
  }

  /** Disconnects the container from a network. Throws `forbidden` if it is not connected. */
  async disconnect(containerId: string, networkRef: string): Promise<void> {
    const { networks, endpoints, namespaces, ports, watchers } = this.deps
    const network = networks.resolve(networkRef)
    const endpoint = endpoints.find(containerId, network.id)
    if (!endpoint)
      throw new StatusError('forbidden', `container ${containerId} is not connected to network ${network.name}`)
    const removed = this.remove(endpoint)
    const sandbox = endpoints.sandbox(containerId)
    if (sandbox) {
      ports.move(sandbox, endpoint)
      const left = endpoints.ofContainer(containerId)
      // The container may have changed its other interfaces so that they take no route. It is disconnected anyway.
      if (left.length > 0)
        void networks.attempt(network, () =>
          namespaces.withExisting(containerId, ({ links }) => setDefaultRoutes(links, left)),
        )
      await endpoints.saveSandbox(sandbox)
    }
    await removed
    await networks.attempt(network, () => this.deps.outbound.reconcile(containerId))
    watchers.changed(containerId)
    const rest = endpoints.ofContainer(containerId)
    if (rest.every((one) => one.networkName === gatewayNetworkName) && rest[0])
      await this.disconnect(containerId, rest[0].networkId)
    await networks.attempt(network, () => this.choosePublisher(containerId))
  }

  /**
   * Tells the plugins which endpoint has the container's default route and publishes its ports. `portsChanged` tells
   * the same endpoint again. Throws a plugin's refusal.
   */
  async choosePublisher(containerId: string, portsChanged = false): Promise<void> {
    const { networks, endpoints } = this.deps
    const all = endpoints.ofContainer(containerId)
    if (all.every(({ plugin }) => plugin === undefined)) return
    const chosen = [gatewayEndpoint(all, 4), gatewayEndpoint(all, 6)]
    for (const endpoint of all) {
      const { plugin } = endpoint
      const network = networks.get(endpoint.networkId)
      const hasDefaultRoute = chosen.includes(endpoint)
      if (!plugin || !network || (hasDefaultRoute === (plugin.leads ?? false) && !(hasDefaultRoute && portsChanged)))
        continue
      const bindings = endpoints.sandbox(containerId)?.bindings ?? []
      await networks.driverOf(network).setExternalConnectivity?.(endpoint, hasDefaultRoute ? bindings : undefined)
      if (endpoints.find(containerId, network.id) === endpoint)
        await endpoints.replace({ ...endpoint, plugin: { ...plugin, leads: hasDefaultRoute } })
    }
  }

  /** Changes the container's name on its networks. On cluster networks, the names come from the managers. */
  async rename(containerId: string, containerName: string): Promise<void> {
    const { endpoints, watchers } = this.deps
    const renamed = endpoints
      .ofContainer(containerId)
      .map((endpoint) => endpoints.replace({ ...endpoint, containerName }))
    if (endpoints.sandbox(containerId)) watchers.changed(containerId)
    const followed = endpoints.ofContainer(containerId).map(({ networkId }) => this.applyLinks(networkId))
    await Promise.all([...renamed, ...followed])
  }

  /** Replaces the container's links on a network. Ignored if the container is not connected to it. */
  async setLinks(containerId: string, networkRef: string, linkedTo: readonly string[]): Promise<void> {
    const { networks, endpoints, linked } = this.deps
    const network = networks.resolve(networkRef)
    const endpoint = endpoints.find(containerId, network.id)
    if (!endpoint || !linked.isolatesContainers(network)) return
    const replaced = endpoints.replace({ ...endpoint, linkedTo: [...linkedTo] })
    await Promise.all([replaced, this.applyLinks(network.id)])
  }

  /** Creates the endpoint's interface in the container, or completes it after a restart of the daemon. */
  join(network: StoredNetwork, endpoint: Endpoint): void {
    const { networks, endpoints, namespaces } = this.deps
    const driver = networks.driverOf(network)
    if (!driver.hasAddresses) return
    namespaces.with(endpoint.containerId, (sandbox) => {
      driver.join(network, endpoint, sandbox)
      addLinkLocalAddresses(sandbox, endpoint)
      configureOutboundIpv6(sandbox, endpoint)
      setDefaultRoutes(sandbox.links, endpoints.ofContainer(endpoint.containerId), endpoint)
    })
  }

  /** Creates an interface again that another program has deleted, or gives it its network's new MTU. */
  rejoin(network: StoredNetwork, endpoint: Endpoint): void {
    this.join(network, endpoint)
    this.setSysctls(endpoint)
    this.deps.watchers.rejoined(endpoint.containerId)
  }

  /** Removes an endpoint, its interface and its addresses. */
  async remove(endpoint: Endpoint): Promise<void> {
    const { networks, namespaces } = this.deps
    const network = networks.get(endpoint.networkId)
    const removed = this.retire(endpoint, () =>
      network
        ? networks
            .driverOf(network)
            .leave(network, endpoint, (act) => namespaces.withExisting(endpoint.containerId, act))
        : undefined,
    )
    await Promise.all([removed, this.applyLinks(endpoint.networkId)])
    networks.changed()
  }

  /**
   * Removes the record and addresses of an endpoint, which `act` removes from its driver. Plugins that do not answer
   * are told by the next daemon.
   */
  async retire(endpoint: Endpoint, act: () => void | Promise<void>): Promise<void> {
    const { networks, endpoints, addresses, ipamPlugins } = this.deps
    const network = networks.get(endpoint.networkId)
    addresses.release(endpoint)
    if (!network || !networks.usesPlugins(network)) {
      const deleted = endpoints.delete(endpoint)
      if (network) await networks.attempt(network, act)
      await deleted
      return
    }
    const retired = endpoints.retire(endpoint)
    let isPluginNotified = true
    await networks.attempt(network, async () => {
      try {
        await act()
        if (network.pools) await ipamPlugins?.release(network, endpoint)
      } catch (thrown) {
        isPluginNotified = kindOf(thrown) !== 'unavailable'
        throw thrown
      }
    })
    await retired
    if (isPluginNotified) await endpoints.delete(endpoint)
  }

  /** Applies the links between containers on a network to its endpoints, and logs a failure. */
  async applyLinks(networkId: string): Promise<void> {
    const { networks, linked } = this.deps
    const network = networks.get(networkId)
    if (network) await networks.attempt(network, () => linked.reconcile(network))
  }

  /** Creates an endpoint with its interface, and saves it. A failure leaves nothing behind. */
  private async addEndpoint(containerId: string, networkRef: string, settings: EndpointSettings): Promise<Joined> {
    const { networks, endpoints, linked, ports } = this.deps
    const network = networks.resolve(networkRef)
    if (network.configOnly)
      throw new StatusError('forbidden', `cannot connect to ${network.name}: it only has settings for other networks`)
    const driver = networks.driverOf(network)
    if (driver.prepare) await driver.prepare(network)
    const check = (): void =>
      checkConnect(endpoints.runningSandbox(containerId), network, settings, endpoints.ofNetwork(network.id))
    check()
    const pluginAddresses = network.pools ? await this.addressesOfPlugin(network, settings, check) : undefined
    const sandbox = endpoints.runningSandbox(containerId)
    let endpoint = this.create(network, containerId, settings, pluginAddresses)
    const saved = endpoints.add(endpoint)
    if (driver.createEndpoint) endpoint = await this.createByPlugin(network, endpoint, settings, saved)
    let moved: boolean
    const wasNone = sandbox.mode.kind === 'none' && driver.hasAddresses
    if (wasNone) sandbox.mode = { kind: 'own' }
    try {
      this.join(network, endpoint)
      this.setSysctls(endpoint)
      linked.reconcile(network)
      moved = ports.move(sandbox)
    } catch (thrown) {
      await saved
      await this.remove(endpoint)
      if (thrown instanceof StatusError) throw thrown
      throw cannotConnect(network, settings, thrown)
    }
    await saved
    if (moved || wasNone) await endpoints.saveSandbox(sandbox)
    return { network, endpoint }
  }

  /** Informs the watchers and plugins of new endpoints, and waits until packets pass. */
  private async makeReachable(containerId: string, joined: readonly Joined[]): Promise<void> {
    const { networks, watchers, outbound } = this.deps
    const [first] = joined
    if (!first) return
    const waitForNetwork = async ({ network }: Joined): Promise<void> =>
      networks.driverOf(network).waitUntilReachable?.(network)
    try {
      // The endpoints have their addresses before the first wait. A failure is repaired later.
      const calledOut = networks.attempt(first.network, () => outbound.reconcile(containerId))
      watchers.changed(containerId)
      await Promise.all([...joined.map(waitForNetwork), watchers.ready(containerId), calledOut])
      await this.choosePublisher(containerId)
    } catch (thrown) {
      const names = joined.map(({ network }) => network.name).filter((name) => name !== gatewayNetworkName)
      throw cannotConnect({ name: names.join(', ') || gatewayNetworkName }, first.endpoint, thrown)
    }
  }

  /** The record of a new endpoint, with its addresses and the names of its devices. */
  private create(
    network: StoredNetwork,
    containerId: string,
    settings: EndpointSettings,
    pluginAddresses: EndpointAddresses | undefined,
  ): Endpoint {
    const { networks, endpoints, namespaces, addresses, linked, ids } = this.deps
    const endpointId = ids.hexId()
    const driver = networks.driverOf(network)
    const devices = driver.deviceNames(network, endpointId)
    const takenNames = endpoints.ofContainer(containerId).map((one) => one.interfaceName)
    // The container may have created interfaces itself.
    const made =
      askedInterfaceName(settings) === undefined || !namespaces.exists(containerId)
        ? []
        : namespaces.with(containerId, ({ links }) => links.list().map(({ name }) => name))
    checkInterfaceName(network, settings, [...takenNames, ...made])
    const hasMacs = driver.hasMacs ?? true
    checkMac(network, settings, hasMacs)
    return planEndpoint({
      endpointId,
      containerId,
      network,
      settings,
      isolatesContainers: linked.isolatesContainers(network),
      addresses: pluginAddresses ?? addresses.allocate(network, settings, networks.bridgeOf(network) !== undefined),
      devices,
      hasMacs,
      choosesMac: driver.choosesMacs ?? false,
      routedByDevice: driver.routesByDevice?.(network) ?? false,
      takenNames,
    })
  }

  /** Addresses from the network's IPAM plugin. `check` throws if the container cannot be connected any more. */
  private async addressesOfPlugin(
    network: StoredNetwork,
    settings: EndpointSettings,
    check: () => void,
  ): Promise<EndpointAddresses | undefined> {
    const { ids, ipamPlugins } = this.deps
    const mac = macOfHex(ids.hexId())
    const pluginAddresses = await ipamPlugins?.allocate(network, settings, mac)
    try {
      check()
      return pluginAddresses
    } catch (thrown) {
      if (pluginAddresses) await ipamPlugins?.release(network, pluginAddresses)
      throw thrown
    }
  }

  /** Lets the network's plugin create the endpoint. Returns its completed record. A failure leaves nothing behind. */
  private async createByPlugin(
    network: StoredNetwork,
    endpoint: Endpoint,
    settings: EndpointSettings,
    saved: Promise<void>,
  ): Promise<Endpoint> {
    const { networks, endpoints, namespaces } = this.deps
    const { containerId } = endpoint
    let made: Endpoint
    try {
      const created = await networks.driverOf(network).createEndpoint?.(network, endpoint, {
        sandboxPath: namespaces.path(containerId),
        exposedPorts: settings.exposedPorts ?? [],
        nameFor: (prefix) => {
          const others = endpoints.ofContainer(containerId).filter((one) => one !== endpoint)
          return (
            askedInterfaceName(settings) ??
            nextInterfaceName(
              prefix,
              others.map(({ interfaceName }) => interfaceName),
            )
          )
        },
      })
      made = created ?? endpoint
    } catch (thrown) {
      await saved
      await this.retire(endpoint, () => undefined)
      throw cannotConnect(network, settings, thrown)
    }
    await saved
    // The container may have ended meanwhile.
    if (endpoints.find(containerId, network.id)?.endpointId !== endpoint.endpointId) {
      await networks.attempt(network, () => networks.driverOf(network).cleanUpEndpoint?.(network, made))
      throw conflict(`container ${settings.containerName} ended while it was connected to network ${network.name}`)
    }
    await endpoints.replace(made)
    return made
  }

  private setSysctls(endpoint: Endpoint): void {
    const sysctls = interfaceSysctls(endpoint, endpoint.interfaceName)
    if (sysctls.length === 0 || endpoint.interfaceName === '') return
    this.deps.namespaces.with(endpoint.containerId, ({ netns }) =>
      netns.run(() => {
        for (const { path, value } of sysctls) {
          try {
            writeSysctl(path, value)
          } catch (thrown) {
            throw invalid(`cannot set ${path.replaceAll('/', '.')} to "${value}": ${messageOf(thrown)}`, thrown)
          }
        }
      }),
    )
  }

  private leadsOutByHostBridge(networkRef: string): boolean {
    const { networks } = this.deps
    const network = networks.resolve(networkRef)
    return !network.internal && networks.overlayDriver.hostBridges.has(network)
  }

  /** Whether the endpoint's network has no way to the outside, and the container has none yet. */
  private needsGateway({ network, endpoint }: Joined): boolean {
    const isClosed = (network.driver === 'overlay' && !network.internal) || endpoint.plugin?.needsGateway === true
    return isClosed && !this.deps.ports.endpointOf(endpoint.containerId)
  }
}

const cannotConnect = (
  network: { name: string },
  { containerName }: { containerName: string },
  thrown: unknown,
): StatusError =>
  internal(`cannot connect container ${containerName} to network ${network.name}: ${messageOf(thrown)}`, thrown)
