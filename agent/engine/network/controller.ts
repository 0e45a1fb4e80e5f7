import { assert } from '#base/assert.js'
import { dirname, join } from 'node:path'
import type { Clock } from '#base/clock.js'
import { kindOf } from '#base/errors.js'
import type { IdSource } from '#base/id.js'
import type { Logger } from '#base/log.js'
import type { Rng } from '#base/rng.js'
import { deepEqual } from '#model/schema/equality.js'
import { isHttpNetwork } from '#model/http/http-network.js'
import { AddressBook } from './address-book.js'
import { LinkedContainers } from './drivers/bridge/linked-containers.js'
import { ContainerConnections, type WantedConnection } from './container-connections.js'
import { ContainerPorts, createPublisher } from './ports/container-ports.js'
import { ContainerSandboxes } from './container-sandboxes.js'
import { DnsService } from './dns/dns-service.js'
import { noOverlayNames, type OverlayNames } from './dns/overlay-names.js'
import { DnsStandby, type DnsStandbyOptions } from './dns/standby.js'
import { EndpointTable } from './endpoint-table.js'
import { memberOf, publicEndpoint } from './endpoint-view.js'
import type { Endpoint, Sandbox, SandboxPort } from './endpoint.js'
import { HostFirewall, type FirewallState } from './firewall/host-firewall.js'
import type { ServedPort } from '#model/firewall/port-gaps.js'
import { HostKernel } from './host-kernel.js'
import { listNetworkParts } from './network-parts.js'
import { OutboundIpv6 } from './outbound-ipv6.js'
import { Repairs, type Part } from './repairs.js'
import { Networks, publicNetwork } from './networks.js'
import type { DataPath } from './drivers/overlay/data-path.js'
import { wantsHostBridge } from './drivers/overlay/host-bridges.js'
import { VxlanFilter } from './drivers/overlay/vxlan-filter.js'
import { NetworkPlugins } from './drivers/plugin/network-plugins.js'
import type { HeldPort } from './ports/port-allocator.js'
import { gatewayNetworkName } from './predefined.js'
import { forwardsOf } from './ports/publisher.js'
import { SandboxWatchers, type SandboxWatcher } from './sandbox-watchers.js'
import { ContainerNamespaces } from './container-namespaces.js'
import type { NetworkStore } from './store.js'
import type {
  EndpointInfo,
  EndpointSettings,
  Network,
  NetworkDetails,
  NetworkMember,
  NetworkSpec,
  PortBinding,
  PublishedPort,
  ResolverSettings,
  SandboxInfo,
  SandboxMode,
} from './types.js'
import type { NetworkOptions } from './options.js'
import type { Plugins } from '../plugin-protocol/plugins.js'
import { createEncryption, type EncryptionOptions } from './drivers/wireguard/create-encryption.js'
import type { Encryption } from './drivers/wireguard/encryption.js'

export interface NetworkControllerOptions {
  store: NetworkStore
  /** The directory of the containers' namespaces, which must be empty after a reboot: `<exec-root>/netns`. */
  netnsDir: string
  log: Logger
  clock: Clock
  rng: Rng
  ids: IdSource
  /** The directory of the overlay networks' namespaces. The default is `overlay` beside the containers' directory. */
  overlayDir?: string
  /** How to encrypt networks. Without it, only the kernel encrypts, with keys that a reboot removes. */
  encryption?: EncryptionOptions
  /** A namespace file to use as the host's network. The default is the daemon's own namespace. */
  hostNetns?: string
  options?: NetworkOptions
  /** The host's plugins. By default there are none. */
  plugins?: Plugins
  /** Without it, no name resolves on overlay networks. */
  overlayNames?: OverlayNames
  /** Without it, names resolve in containers only while this controller is open. */
  dnsStandby?: DnsStandbyOptions
}

/**
 * The networks of this host and their containers. Decisions and kernel changes are synchronous, so operations never
 * interleave. Only the store is awaited, at the end.
 */
export class NetworkController implements Disposable {
  readonly kernel: HostKernel
  readonly networks: Networks
  readonly firewall: HostFirewall
  readonly encryption: Encryption
  readonly repairs: Repairs
  private readonly plugins: NetworkPlugins | undefined
  private readonly dns: DnsService
  private readonly dnsStandby: DnsStandby | undefined
  private readonly watchers: SandboxWatchers
  private readonly addresses: AddressBook
  private readonly endpoints: EndpointTable
  private readonly namespaces: ContainerNamespaces
  private readonly sandboxes: ContainerSandboxes
  private readonly connections: ContainerConnections
  private readonly ports: ContainerPorts
  private readonly linked: LinkedContainers
  private readonly outbound: OutboundIpv6
  readonly vxlanFilter: VxlanFilter
  /** The data path's port on the host. It stays open without a daemon, as the networks do. */
  private exposed: { port: number; held: HeldPort | undefined } | undefined

  private constructor(private readonly deps: NetworkControllerOptions) {
    const { store, netnsDir, clock, options = {}, overlayNames = noOverlayNames } = deps
    this.kernel = new HostKernel(deps.hostNetns, options.outside)
    this.repairs = new Repairs(deps)
    this.firewall = new HostFirewall({ ...deps, repairs: this.repairs, kernel: this.kernel, options })
    this.encryption = createEncryption({ ...deps, kernel: this.kernel }, deps.encryption)
    this.addresses = new AddressBook(clock)
    this.endpoints = new EndpointTable(store)
    this.namespaces = new ContainerNamespaces(netnsDir)
    this.watchers = new SandboxWatchers(this.endpoints, this.namespaces)
    const host = { ...deps, kernel: this.kernel, table: this.firewall.table, endpoints: this.endpoints }
    this.plugins = deps.plugins && new NetworkPlugins({ ...deps, kernel: this.kernel, plugins: deps.plugins })
    const { plugins: _, ...others } = host
    this.vxlanFilter = new VxlanFilter({
      kernel: this.kernel,
      guard: this.firewall.guard,
      store,
      options,
      dataPath: () => this.dataPath,
      networks: () => this.networks.all(),
    })
    this.networks = new Networks({
      ...others,
      onClusterNetworks: () => {
        this.vxlanFilter.update()
        if (this.networks.all().some(wantsHostBridge)) this.firewall.others.changed()
      },
      ...(this.plugins && { plugins: this.plugins }),
      encryption: this.encryption,
      forwarding: this.firewall.forwarding,
      options,
      addresses: this.addresses,
      overlayDir: deps.overlayDir ?? join(dirname(netnsDir), 'overlay'),
    })
    const publisher = createPublisher({
      ...host,
      servesLoopback6: () => this.firewall.servesLoopback6,
      unruled: options.unruled ?? [],
    })
    this.ports = new ContainerPorts({ publisher, endpoints: this.endpoints, networks: this.networks })
    this.linked = new LinkedContainers({ ...host, driver: this.networks.bridgeDriver })
    const shared = {
      ...deps,
      networks: this.networks,
      endpoints: this.endpoints,
      namespaces: this.namespaces,
      addresses: this.addresses,
      ports: this.ports,
      linked: this.linked,
      watchers: this.watchers,
      ...(this.plugins && { ipamPlugins: this.plugins.ipam }),
    }
    this.outbound = new OutboundIpv6({ ...shared, kernel: this.kernel, forwarding: this.firewall.forwarding, options })
    this.connections = new ContainerConnections({ ...shared, outbound: this.outbound })
    this.sandboxes = new ContainerSandboxes({ ...shared, connections: this.connections })
    this.dnsStandby = deps.dnsStandby && new DnsStandby({ ...deps, ...deps.dnsStandby, overlayNames })
    this.dns = new DnsService({
      ...deps,
      inherited: this.dnsStandby?.inherited,
      onChange: () => this.dnsStandby?.namesChanged(),
      overlayNames,
      network: (id) => this.networks.get(id),
      endpointsOf: (id) => this.endpoints.ofNetwork(id),
      onHost: (act) => this.kernel.run(act),
    })
    this.watchers.add(this.dns)
    overlayNames.watch(() => {
      this.dns.overlayNamesChanged()
      this.dnsStandby?.overlayNamesChanged()
    })
    this.networks.overlayDriver.setDataPath(this.dataPath)
  }

  /**
   * Reads the stored networks, creates the predefined ones, and updates the devices and the host's table. Call it
   * before `recover`.
   */
  static async open(deps: NetworkControllerOptions): Promise<NetworkController> {
    const controller = new NetworkController(deps)
    try {
      await controller.start()
      return controller
    } catch (thrown) {
      controller[Symbol.dispose]()
      throw thrown
    }
  }

  /**
   * After a start, adopts the running containers, restores what they miss, and removes everything of all others:
   * endpoints, addresses, ports, namespaces and interfaces.
   */
  async recover(liveContainers: ReadonlySet<string>): Promise<void> {
    const work: Promise<unknown>[] = []
    // Restore encryption first: it must never seem to be missing.
    const used = new Set(
      this.endpoints
        .all()
        .filter(({ containerId }) => liveContainers.has(containerId))
        .map(({ networkId }) => networkId),
    )
    for (const network of this.networks.all())
      if (used.has(network.id))
        await this.networks.attempt(network, () => this.networks.driverOf(network).prepare?.(network))
    // Plugins may start after the daemon, or not answer.
    const isSlow = ({ networkId }: Endpoint): boolean => {
      const network = this.networks.get(networkId)
      return network !== undefined && this.networks.usesPlugins(network)
    }
    const remove = (endpoints: readonly Endpoint[], removed: Promise<void>): void => {
      if (!endpoints.some(isSlow)) work.push(removed)
    }
    for (const sandbox of this.endpoints.allSandboxes()) {
      const { containerId } = sandbox
      if (liveContainers.has(containerId)) this.adopt(sandbox)
      else remove(this.endpoints.ofContainer(containerId), this.sandboxes.remove(containerId))
    }
    for (const endpoint of this.endpoints.all()) {
      if (!this.endpoints.sandbox(endpoint.containerId)) remove([endpoint], this.connections.remove(endpoint))
    }
    this.resyncPlugins()
    for (const containerId of this.namespaces.list())
      if (!this.endpoints.sandbox(containerId)) this.namespaces.remove(containerId)
    work.push(
      this.networks.bridgeDriver.removeLeftovers(
        this.networks.bridges(),
        new Set(this.endpoints.all().map((endpoint) => endpoint.hostLink)),
      ),
    )
    const usedByHost = this.networks.all().filter((network) => network.ingress || isHttpNetwork(network))
    this.networks.overlayDriver.removeLeftovers(new Set(usedByHost.map(({ id }) => id)))
    await Promise.all(work)
    await this.networks.overlayDriver.removeEncryptionLeftovers(usedByHost)
    await this.networks.followOptions()
    await Promise.all([...liveContainers].map((containerId) => this.dns.ready(containerId)))
    this.dnsStandby?.begin(this.dns)
    this.repairs.watch(() => [...this.networkParts, this.outbound.part])
  }

  /** Brings the networks' devices up to date now, and not at their next check. Never rejects. */
  async reconcileDevices(): Promise<void> {
    for (const part of this.networkParts) await this.repairs.reconcile(part)
  }

  /**
   * Starts the container's name server at 127.0.0.11, for the names of its networks and, through upstream servers, all
   * others. Resolves when it answers. It ends with the sandbox.
   */
  async serveNames(containerId: string, resolver: ResolverSettings): Promise<void> {
    const sandbox = this.endpoints.runningSandbox(containerId)
    if (deepEqual(sandbox.resolver, resolver)) return this.watchers.ready(containerId)
    sandbox.resolver = resolver
    this.watchers.changed(containerId)
    await Promise.all([this.endpoints.saveSandbox(sandbox), this.watchers.ready(containerId)])
  }

  /** Calls the watcher for each container, present and future. */
  watch(watcher: SandboxWatcher): void {
    this.watchers.follow(watcher)
  }

  /** Where this node receives packets of overlay networks. Known from its join of a swarm, and kept over restarts. */
  async setDataPath(dataPath: DataPath | undefined): Promise<void> {
    this.exposeDataPath(dataPath)
    this.networks.overlayDriver.setDataPath(dataPath)
    if (dataPath) await this.deps.store.put(dataPathKey, dataPath)
    else await this.deps.store.delete(dataPathKey)
    this.vxlanFilter.update()
    void this.plugins?.setNodeAddress(dataPath?.address, this.networks.pluginDrivers())
  }

  /** Without root, the packets of other nodes have to be passed in. Throws if the host's port cannot be had. */
  exposeDataPath(dataPath: DataPath | undefined): void {
    const port = dataPath && this.kernel.isOutside(dataPath.address) ? dataPath.port : 0
    if (port === (this.exposed?.port ?? 0)) return
    this.exposed?.held?.close()
    this.exposed = undefined
    if (port > 0) this.exposed = { port, held: this.kernel.expose('udp', '0.0.0.0', port) }
  }

  /** The network drivers of plugins that answer. `own` adds the plugins that this daemon runs. */
  async pluginNames({ own }: { own: boolean }): Promise<string[]> {
    const found = (await this.deps.plugins?.listResponding('NetworkDriver')) ?? []
    return found.filter(({ managed }) => own || !managed).map(({ client }) => client.name)
  }

  /** Whether it is a plugin whose networks belong to a whole cluster. False if there is no such plugin. */
  async isGlobalDriver(name: string): Promise<boolean> {
    const facts = await this.plugins?.examine(name, { name: '' }).catch((thrown: unknown) => {
      if (kindOf(thrown) === 'notFound') return undefined
      throw thrown
    })
    return facts?.scope === 'global'
  }

  /** The host's randomness. */
  get rng(): Rng {
    return this.deps.rng
  }

  get dataPath(): DataPath | undefined {
    return this.deps.store.get(dataPathKey) as DataPath | undefined
  }

  /**
   * Creates a network. Throws `conflict` if the name is taken, `invalid`, `forbidden`, `notFound` (driver),
   * `exhausted`.
   */
  async createNetwork(spec: NetworkSpec): Promise<Network> {
    const network = await this.networks.create(spec)
    this.firewall.others.changed()
    return network
  }

  /** Removes a network. Throws `notFound`, `forbidden` for predefined ones and while containers are on it. */
  removeNetwork(ref: string): Promise<void> {
    return this.networks.remove(ref)
  }

  list(): Network[] {
    return this.networks.all().map(publicNetwork)
  }

  /** False with `--bridge none`: then containers of the default network only have `lo`. */
  get hasDefault(): boolean {
    return this.networks.hasDefault
  }

  /** The name of a network that a container can be connected to. Throws like `find`. */
  async nameOf(ref: string): Promise<string> {
    return this.networks.resolve(ref).name
  }

  /** Finds a network by id, name or prefix of the id. Throws `notFound`, or `invalid` if several match. */
  find(ref: string): Network {
    return publicNetwork(this.networks.resolve(ref))
  }

  /** Finds a network as `find` does, and adds its containers. */
  inspect(ref: string): NetworkDetails {
    const network = this.networks.resolve(ref)
    const members = this.endpoints.ofNetwork(network.id).map((endpoint) => [endpoint.containerId, memberOf(endpoint)])
    return { ...publicNetwork(network), containers: Object.fromEntries(members) as Record<string, NetworkMember> }
  }

  /**
   * Creates the container's network namespace, replacing one that was left over. `made` is the file of a new namespace
   * for it. Throws `conflict` if the container whose namespace is shared has none.
   */
  createSandbox(containerId: string, mode: SandboxMode = { kind: 'own' }, made?: string): Promise<SandboxInfo> {
    return this.sandboxes.create(containerId, mode, made)
  }

  /** The sandbox of a running container, else undefined. */
  sandbox(containerId: string): SandboxInfo | undefined {
    return this.sandboxes.get(containerId)
  }

  /** Removes the container's ports, endpoints and namespace, if there are any. */
  async removeSandbox(containerId: string): Promise<void> {
    const left = this.sandboxes.leavePlugins(containerId)
    if (left) await left
    return this.sandboxes.remove(containerId)
  }

  /** Connects the container, whose sandbox exists, to a network. A failure leaves nothing behind. */
  async connect(containerId: string, networkRef: string, settings: EndpointSettings): Promise<EndpointInfo> {
    const [endpoint] = await this.connectAll(containerId, [{ network: networkRef, settings }])
    assert(endpoint, 'each network gets an endpoint')
    return endpoint
  }

  /** Connects the container to several networks, which is faster than one by one. Returns an endpoint for each. */
  connectAll(containerId: string, wanted: readonly WantedConnection[]): Promise<EndpointInfo[]> {
    return this.connections.connect(containerId, wanted)
  }

  /** Disconnects the container from a network. Throws `forbidden` if it is not connected. */
  disconnect(containerId: string, networkRef: string): Promise<void> {
    return this.connections.disconnect(containerId, networkRef)
  }

  /** Changes the container's name on its networks. */
  rename(containerId: string, containerName: string): Promise<void> {
    return this.connections.rename(containerId, containerName)
  }

  /** Replaces the container's links on a network. Ignored if the container is not connected to it. */
  setLinks(containerId: string, networkRef: string, linkedTo: readonly string[]): Promise<void> {
    return this.connections.setLinks(containerId, networkRef, linkedTo)
  }

  /** The endpoints of a container, in the order of attachment. */
  endpointsOf(containerId: string): EndpointInfo[] {
    return this.endpoints
      .ofContainer(containerId)
      .filter((one) => one.networkName !== gatewayNetworkName)
      .map(publicEndpoint)
  }

  /**
   * Publishes ports at the endpoint with the container's default route, all or none. Containers without such an
   * endpoint (`host`, `none`, internal networks) publish nothing. Throws `internal` with Docker's text if a port is
   * taken.
   */
  async publish(containerId: string, bindings: readonly PortBinding[]): Promise<PublishedPort[]> {
    const sandbox = this.endpoints.runningSandbox(containerId)
    const published = this.ports.publish(sandbox, bindings)
    if (bindings.length > 0) {
      await this.endpoints.saveSandbox(sandbox)
      await this.connections.choosePublisher(containerId, true)
    }
    return published
  }

  /** The currently published ports. */
  published(containerId: string): PublishedPort[] {
    return this.ports.published(containerId)
  }

  /** The published ports with the restrictions that their rules have. */
  publishedWithRestrictions(containerId: string): readonly SandboxPort[] {
    return this.endpoints.sandbox(containerId)?.published ?? []
  }

  /** Leaves the containers' queries to the standby, without losing one. Dispose the controller next. */
  async handOverNames(): Promise<void> {
    this.dnsStandby?.end()
    await this.dns.drain()
  }

  /** `listOtherPorts` returns the host's open ports besides those of its containers. */
  examineFirewall(listOtherPorts: () => readonly ServedPort[] = () => []): FirewallState {
    return this.firewall.examine(() => [...this.ports.listOpen(this.deps.options?.unruled ?? []), ...listOtherPorts()])
  }

  /** Closes sockets. Networks, containers and rules stay as they are. */
  [Symbol.dispose](): void {
    this.repairs[Symbol.dispose]()
    this.dnsStandby?.end()
    this.dns[Symbol.dispose]()
    this.firewall[Symbol.dispose]()
    this.ports.close()
    this.networks.bridgeDriver.close()
    this.networks.overlayDriver.close()
    this.encryption[Symbol.dispose]()
    this.kernel[Symbol.dispose]()
  }

  /** Removes the daemon's bridges and table from the kernel, to uninstall. There must be no containers. */
  async tearDown(): Promise<void> {
    this.repairs[Symbol.dispose]()
    this.firewall.guard.remove()
    await this.firewall.others.remove()
    await this.networks.tearDown()
    this.firewall.table.remove()
    this.firewall.gate.remove()
    this.vxlanFilter.remove()
  }

  private get networkParts(): Part[] {
    const { networks, endpoints, connections, linked } = this
    return listNetworkParts({ networks, endpoints, connections, linked })
  }

  private async start(): Promise<void> {
    const forwards = this.endpoints
      .allSandboxes()
      .flatMap((sandbox) =>
        this.endpoints.ofContainer(sandbox.containerId).flatMap((endpoint) => forwardsOf(endpoint, sandbox.published)),
      )
    await this.networks.start(forwards, this.linked.openings(this.networks.all()))
    for (const { id } of this.networks.all()) await this.connections.applyLinks(id)
    await this.firewall.start(() => this.networks.forwardedFamilies())
    this.vxlanFilter.update()
    for (const endpoint of this.endpoints.all()) {
      try {
        this.addresses.adopt(endpoint)
      } catch (err) {
        this.deps.log.error('an address is stored twice', { endpoint: endpoint.endpointId, err })
      }
    }
  }

  /** Tells plugins in the background what an earlier daemon could not tell them, and what they do not keep. */
  private resyncPlugins(): void {
    const { networks, endpoints, connections, plugins } = this
    for (const endpoint of endpoints.pendingRemovals) {
      const network = networks.get(endpoint.networkId)
      void connections.retire(endpoint, () =>
        network ? networks.driverOf(network).cleanUpEndpoint?.(network, endpoint) : undefined,
      )
    }
    for (const network of networks.all())
      if (network.pools) void plugins?.ipam.replay(network, endpoints.ofNetwork(network.id))
  }

  private adopt(sandbox: Sandbox): void {
    const { containerId, mode } = sandbox
    try {
      this.sandboxes.adopt(sandbox)
      if (mode.kind === 'own') this.watchers.notify(this.dns, containerId)
    } catch (err) {
      this.deps.log.error('the network of a running container could not be restored; restart the container', {
        container: containerId,
        err,
      })
    }
  }
}

const dataPathKey = 'cluster/data-path'
