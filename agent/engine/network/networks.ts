import { conflict, invalid, kindOf, messageOf, notFound, internal, StatusError } from '#base/errors.js'
import type { Clock } from '#base/clock.js'
import { deepEqual } from '#model/schema/equality.js'
import { httpNetworkName, isHttpNetwork } from '#model/http/http-network.js'
import { ipFamilyOption, readIpFamilyOption } from '#model/networks/ip-family-options.js'
import type { IdSource } from '#base/id.js'
import type { Logger } from '#base/log.js'
import type { Rng } from '#base/rng.js'
import { unlessAborted } from '#base/abort.js'
import { prefixesOf } from './address-book.js'
import type { AddressBook } from './address-book.js'
import { BridgeDriver, tableNetwork } from './drivers/bridge/bridge-driver.js'
import { EndedNamespaces } from './drivers/bridge/ended-namespaces.js'
import { LingeringLinks } from './drivers/bridge/lingering-links.js'
import { checkConfigOnly, withConfiguration } from './config-network.js'
import { DevicelessDriver } from './drivers/deviceless-driver.js'
import type { NetworkDriver, NewNetworkFacts } from './driver.js'
import type { EndpointTable } from './endpoint-table.js'
import type { StoredNetwork } from './endpoint.js'
import type { Forwarding } from './firewall/forwarding.js'
import { IpvlanDriver } from './drivers/ipvlan-driver.js'
import { MacvlanDriver } from './drivers/macvlan-driver.js'
import type { HostKernel } from './host-kernel.js'
import { defaultAddressPools, planSubnets } from './ipam.js'
import type { HostTable } from './firewall/host-table.js'
import type { LinkOpening, PortForward } from './firewall/host-ruleset.js'
import { Surroundings } from './surroundings.js'
import { NetworkTable } from './network-table.js'
import { HostBridges, wantsHostBridge } from './drivers/overlay/host-bridges.js'
import { OverlayDriver } from './drivers/overlay/overlay-driver.js'
import type { ParentDriver } from './drivers/parent-driver.js'
import type { PlannedPools } from './drivers/plugin/ipam-plugins.js'
import type { NetworkPlugins } from './drivers/plugin/network-plugins.js'
import {
  defaultBridgeSpec,
  gatewayNetworkName,
  gatewayNetworkSpec,
  isOwnDevice,
  predefinedNames,
  userManagedBridge,
} from './predefined.js'
import type { NetworkStore } from './store.js'
import { familyOf } from '#base/ip-family.js'
import { mention } from '#model/access/mention.js'
import type { Link } from '../kernel/netlink-route.js'
import type { Encryption } from './drivers/wireguard/encryption.js'
import type { Family, Network, NetworkSpec } from './types.js'
import type { NetworkOptions } from './options.js'

/** The dependencies of a host's networks. */
export interface NetworksDeps {
  kernel: HostKernel
  table: HostTable
  addresses: AddressBook
  endpoints: EndpointTable
  store: NetworkStore
  log: Logger
  clock: Clock
  rng: Rng
  ids: IdSource
  options: NetworkOptions
  /** The directory of the overlay networks' namespaces. */
  overlayDir: string
  encryption: Encryption
  forwarding: Forwarding
  /** Called when a network of the cluster was added, changed or removed. */
  onClusterNetworks: () => void
  plugins?: NetworkPlugins
}

/** Creates, restores and removes networks. */
export class Networks {
  readonly bridgeDriver: BridgeDriver
  readonly overlayDriver: OverlayDriver
  /** Drivers whose containers are on a device of the host. */
  private readonly parentDrivers: ReadonlyMap<string, ParentDriver>
  readonly surroundings: Surroundings
  private readonly table: NetworkTable
  /** Networks whose devices are being removed: their names and bridges are still taken. */
  private readonly leaving = new Set<string>()
  private readonly drivers: ReadonlyMap<string, NetworkDriver>
  /** Networks of the cluster that are being created on this host. */
  private readonly creating = new Map<string, Promise<void>>()
  /** Called when a network was removed, or a container left one. */
  private readonly awaiting = new Set<() => void>()

  constructor(private readonly deps: NetworksDeps) {
    this.surroundings = new Surroundings({
      kernel: deps.kernel,
      networks: () => this.all(),
      bridgeOf: (network) => this.bridgeOf(network),
    })
    this.table = new NetworkTable(deps.store)
    const lingering = new LingeringLinks(deps)
    const ended = new EndedNamespaces(deps, lingering)
    this.bridgeDriver = new BridgeDriver(deps.kernel, deps.table, deps.options.mtu ?? 1500, lingering, ended)
    const hostBridges = new HostBridges(deps.kernel, deps.table, this.bridgeDriver)
    this.overlayDriver = new OverlayDriver(deps.kernel, deps.overlayDir, deps.encryption, deps.log, hostBridges)
    const onParents = [new MacvlanDriver(deps.kernel), new IpvlanDriver(deps.kernel)]
    this.parentDrivers = new Map(onParents.map((driver) => [driver.name, driver]))
    const drivers: NetworkDriver[] = [
      this.bridgeDriver,
      this.overlayDriver,
      ...onParents,
      new DevicelessDriver('host'),
      new DevicelessDriver('null'),
    ]
    this.drivers = new Map(drivers.map((driver) => [driver.name, driver]))
  }

  all(): StoredNetwork[] {
    return this.table.all().filter((network) => !this.leaving.has(network.id))
  }
  get(id: string): StoredNetwork | undefined {
    return this.table.get(id)
  }
  getUnlessLeaving(id: string): StoredNetwork | undefined {
    return this.leaving.has(id) ? undefined : this.table.get(id)
  }
  /**
   * Finds a network by id, name or prefix of the id. Throws `notFound`, also while it is being removed, or `invalid` if
   * several match.
   */
  resolve(ref: string): StoredNetwork {
    const network = this.table.resolve(ref)
    if (this.leaving.has(network.id)) throw notFound(`network ${ref} not found`)
    return network
  }
  bridges(): StoredNetwork[] {
    return this.all().filter((network) => network.driver === this.bridgeDriver.name)
  }
  /** The device on which the host is the network's gateway. Of the overlay networks, only some have one. */
  bridgeOf(network: StoredNetwork): string | undefined {
    const hasBridge = network.driver === this.bridgeDriver.name || this.overlayDriver.hostBridges.has(network)
    return hasBridge ? this.deviceOf(network) : undefined
  }
  driverOf(network: StoredNetwork): NetworkDriver {
    return this.driver(network.driver)
  }
  /** Whether a plugin creates its endpoints or allocates their addresses. */
  usesPlugins(network: StoredNetwork): boolean {
    return network.pools !== undefined || !this.drivers.has(network.driver)
  }
  /** The drivers of plugins that networks of this host come from. */
  pluginDrivers(): ReadonlySet<string> {
    return new Set(this.all().flatMap(({ driver }) => (this.drivers.has(driver) ? [] : [driver])))
  }
  /** Whether networks need this plugin, or with `containers` those that have containers. `name` has its tag. */
  needsPlugin(name: string, { containers }: { containers: boolean }): boolean {
    return this.all().some(({ id, driver, pools, ipam }) => {
      const names = [driver, ...(pools ? [ipam.driver] : [])]
      const isNamed = names.some((one) => one === name || `${one}:latest` === name)
      return isNamed && (!containers || this.deps.endpoints.ofNetwork(id).length > 0)
    })
  }

  /**
   * Updates the kernel to the stored networks with these published ports and links, and creates the predefined
   * networks.
   */
  async start(forwards: readonly PortForward[], openings: readonly LinkOpening[]): Promise<void> {
    this.checkUserManagedBridge()
    for (const network of this.all()) {
      // The default bridge is the daemon's own once `--bridge` no longer names it.
      if (network.adoptedDevice && this.isOwn(network)) {
        delete network.adoptedDevice
        await this.table.put(network)
      }
      if (!network.configOnly) this.deps.addresses.addNetwork(network)
    }
    const bridged = this.all().filter((network) => this.overlayDriver.hostBridges.exists(network))
    this.deps.table.load({
      networks: [...this.bridges(), ...bridged].map((network) =>
        tableNetwork(network, this.bridgeDriver.options(network)),
      ),
      forwards,
      openings,
    })
    for (const network of this.all()) await this.attempt(network, () => this.make(network))
    if (!this.table.byName('host')) await this.add({ name: 'host', driver: 'host' })
    if (!this.table.byName('none')) await this.add({ name: 'none', driver: 'null' })
    if (!this.table.byName('bridge')) await this.followOptions()
  }

  /** Throws `forbidden` with Docker's text if the bridge of `--bridge` is missing, unless the daemon has created it before. */
  private checkUserManagedBridge(): void {
    const device = userManagedBridge(this.deps.options)
    if (device === undefined || this.deps.kernel.links.find(device)) return
    const stored = this.table.byName('bridge')
    if (stored && !stored.adoptedDevice && this.deviceOf(stored) === device) return
    throw new StatusError(
      'forbidden',
      `bridge device with non default name ${device} must be created manually: run "ip link add ${device} type bridge", or leave out --bridge`,
    )
  }

  /** Whether there is a default network. */
  get hasDefault(): boolean {
    return this.deps.options.bridge !== 'none'
  }

  /**
   * Applies the daemon's options to the default network if it has no containers: at start, after the endpoints of
   * removed containers were removed.
   */
  async followOptions(): Promise<void> {
    const wanted = this.hasDefault ? defaultBridgeSpec(this.withAddressOfBridge(this.deps.options)) : undefined
    const existing = this.table.byName('bridge')
    if (existing && wanted && matchesSpec(existing, wanted)) return
    if (existing && this.deps.endpoints.ofNetwork(existing.id).length > 0) {
      this.deps.log.warn('the default network keeps its old options until a start with no container on it', {
        network: existing.name,
      })
      return
    }
    if (existing) await this.drop(existing)
    if (wanted) await this.add(wanted)
  }

  async create(spec: NetworkSpec): Promise<Network> {
    if (predefinedNames.includes(spec.name) || spec.name === httpNetworkName) {
      throw new StatusError('forbidden', `operation is not permitted on predefined ${spec.name} network`)
    }
    if (spec.name.trim() === '' || spec.name.includes('/')) throw invalid(`invalid network name: "${spec.name}"`)
    return spec.configOnly ? this.addConfiguration(spec) : this.add(this.completeAndValidate(spec))
  }

  /** Throws for a request for a network of the cluster whose configuration network or bridge options cannot work. */
  checkForCluster(spec: NetworkSpec): void {
    const configured = this.withConfiguration(spec)
    if (spec.driver === this.bridgeDriver.name) this.bridgeDriver.validate(configured)
  }

  /**
   * The request with the settings that it takes from a configuration network. Throws `notFound` if there is none of
   * that name, and `forbidden` if the request has settings of its own.
   */
  private withConfiguration(spec: NetworkSpec): NetworkSpec {
    return spec.configFrom ? withConfiguration(spec, this.table.byName(spec.configFrom)) : spec
  }

  /** Creates a network of the cluster that each node has for itself, with its own devices and addresses. */
  async ensureOnNode(spec: NetworkSpec, { id, createdMs }: Pick<StoredNetwork, 'id' | 'createdMs'>): Promise<void> {
    await this.once(id, async () => {
      if (this.table.get(id) && !this.leaving.has(id)) return
      if (this.table.byName(spec.name)) throw nameTakenError(spec.name)
      await this.add(this.completeAndValidate(spec), { id, createdMs, scope: 'swarm' })
    })
  }

  /** Creates a network of the cluster that a plugin has on all nodes, as the managers describe it. */
  async ensureByPlugin(network: StoredNetwork): Promise<void> {
    await this.once(network.id, async () => {
      if (this.table.get(network.id) && !this.leaving.has(network.id)) return this.ensureCluster(network)
      const driver = this.driver(network.driver)
      // This also tells the plugin where this node is.
      await this.deps.plugins?.examine(network.driver, network)
      await this.ensureCluster(network)
      try {
        await driver.registerNetwork?.(network)
      } catch (thrown) {
        await this.forget(network)
        throw thrown
      }
    })
  }

  /** Creates a network once for all tasks that start together. Plugins may take long to answer. */
  private async once(id: string, create: () => Promise<void>): Promise<void> {
    const present = this.creating.get(id)
    if (present) return present
    const created = create().finally(() => this.creating.delete(id))
    this.creating.set(id, created)
    return created
  }

  /**
   * Resolves when this host has no removed cluster network of that name any more. Such a network stays until its last
   * container is gone. Rejects with the signal's reason.
   */
  async waitUntilNameIsFree({ id, name }: Pick<StoredNetwork, 'id' | 'name'>, signal: AbortSignal): Promise<void> {
    const before = (): StoredNetwork | undefined =>
      this.table
        .all()
        .find((one) => one.name === name && (one.id !== id || this.leaving.has(id)) && one.scope === 'swarm')
    for (let other = before(); other; other = before()) {
      let wake = (): void => undefined
      const changed = new Promise<void>((resolve) => (wake = resolve))
      this.awaiting.add(wake)
      try {
        // Wait if another call already removes it.
        if (!this.leaving.has(other.id)) await this.forgetCluster(other.id)
        if (this.table.get(other.id)) await unlessAborted(changed, signal)
      } finally {
        this.awaiting.delete(wake)
      }
    }
  }

  /** Stores a cluster network as the managers describe it. Nothing but the host's bridge is created in the kernel yet. */
  async ensureCluster(network: StoredNetwork): Promise<void> {
    const present = this.table.get(network.id)
    const named = this.table.byName(network.name)
    if (named && named.id !== network.id) throw nameTakenError(network.name)
    if (present && deepEqual(present, network)) return
    if (present) this.deps.addresses.removeNetwork(network.id)
    this.deps.addresses.addNetwork(network)
    for (const endpoint of this.deps.endpoints.ofNetwork(network.id)) this.deps.addresses.adopt(endpoint)
    const saved = this.table.put(network)
    this.deps.onClusterNetworks()
    // Without the bridge, containers still work. The network's repair tries again, and reports the cause.
    if (wantsHostBridge(network)) await this.attempt(network, () => this.make(network))
    await saved
  }

  /** The network that connects containers of overlay networks to the outside. Created when it is first needed. */
  async gateway(): Promise<StoredNetwork> {
    const present = this.table.byName(gatewayNetworkName)
    if (present && !this.leaving.has(present.id)) return present
    await this.add(gatewayNetworkSpec)
    return this.resolve(gatewayNetworkName)
  }

  /** Removes a cluster network without containers on this host. Others stay. */
  async forgetCluster(id: string): Promise<void> {
    const network = this.table.get(id)
    if (!network || network.scope !== 'swarm' || this.deps.endpoints.ofNetwork(id).length > 0) return
    await this.drop(network)
  }

  async remove(ref: string): Promise<void> {
    const network = this.resolve(ref)
    if (predefinedNames.includes(network.name) || isHttpNetwork(network)) {
      throw new StatusError('forbidden', `${network.name} is a pre-defined network and cannot be removed`)
    }
    const active = this.deps.endpoints.ofNetwork(network.id)
    if (active.length > 0) {
      const names = active
        .map((endpoint) => `name:"${endpoint.containerName}" id:"${endpoint.endpointId.slice(0, 12)}"`)
        .join(', ')
      throw new StatusError(
        'forbidden',
        `error while removing network: network ${network.name} has active endpoints (${names}); disconnect them first`,
      )
    }
    if (network.configOnly && this.all().some(({ configFrom }) => configFrom === network.name))
      throw new StatusError('forbidden', `configuration network "${network.name}" is in use`)
    await this.drop(network)
  }

  /** A network or an endpoint was removed: callers that wait for a name check again. */
  changed(): void {
    for (const wake of this.awaiting) wake()
  }

  /** Removes the devices of all networks from the kernel. */
  async tearDown(): Promise<void> {
    await Promise.all(
      this.all().map((network) => this.attempt(network, () => this.driverOf(network).removeNetwork(network))),
    )
  }

  /** Runs an action for one network. A failure is logged and does not stop the others. */
  async attempt(network: StoredNetwork, act: () => void | Promise<void>): Promise<void> {
    try {
      await act()
    } catch (err) {
      this.deps.log.error('cannot reconcile a network', { network: network.name, err })
    }
  }

  /** The IP families that containers need forwarding for. */
  forwardedFamilies(): Family[] {
    return [...new Set(this.all().flatMap((network) => this.driverOf(network).forwards?.(network) ?? []))]
  }

  private async make(network: StoredNetwork): Promise<void> {
    const driver = this.driverOf(network)
    driver.createNetwork(network)
    await this.deps.forwarding.allow(driver.forwards?.(network) ?? [])
  }

  private async drop(network: StoredNetwork): Promise<void> {
    this.leaving.add(network.id)
    try {
      await this.driverOf(network).removeNetwork(network)
      await this.forget(network)
    } finally {
      this.leaving.delete(network.id)
      this.changed()
    }
  }

  /** Removes the record and the addresses of a network that its driver does not have. */
  private async forget(network: StoredNetwork): Promise<void> {
    const { id, ipam, pools } = network
    this.deps.addresses.removeNetwork(id)
    if (pools) await this.deps.plugins?.ipam.releasePools(ipam.driver, { config: ipam.config, pools })
    await this.table.delete(id)
    if (network.scope === 'swarm') this.deps.onClusterNetworks()
  }

  /** The request with all its settings, which its driver has accepted. */
  private completeAndValidate(spec: NetworkSpec): NetworkSpec {
    const configured = this.withConfiguration(spec)
    const driver = this.driver(spec.driver || 'bridge')
    const whole = this.withDefaults(configured)
    driver.validate(whole)
    return whole
  }

  /**
   * The request with the daemon's default options for its driver, and with the IP families that the options ask for.
   */
  private withDefaults(spec: NetworkSpec): NetworkSpec & { enableIpv4: boolean; enableIpv6: boolean } {
    const options = { ...this.deps.options.defaultDriverOptions?.[spec.driver || 'bridge'], ...spec.options }
    // A field overrules its option, which would then mislead in `network inspect`.
    if (spec.enableIpv4 !== undefined) delete options[ipFamilyOption[4]]
    if (spec.enableIpv6 !== undefined) delete options[ipFamilyOption[6]]
    return {
      ...spec,
      options,
      enableIpv4: spec.enableIpv4 ?? readIpFamilyOption(options, 4) ?? true,
      enableIpv6: spec.enableIpv6 ?? readIpFamilyOption(options, 6) ?? false,
    }
  }

  /** Nothing is created in the kernel, and no address is in use. */
  private async addConfiguration(spec: NetworkSpec): Promise<Network> {
    checkConfigOnly(spec)
    const config = (spec.ipam?.config ?? []).map(({ subnet = '', gateway = '', auxiliaryAddresses = {}, ipRange }) => ({
      subnet,
      gateway,
      auxiliaryAddresses,
      ...(ipRange && { ipRange }),
    }))
    const { enableIpv4, enableIpv6 } = this.withDefaults(spec)
    // Docker gives it this driver.
    const network: StoredNetwork = { ...this.recordOf(spec, 'null'), enableIpv4, enableIpv6, configOnly: true }
    network.ipam.config = config
    await this.table.add(network)
    return publicNetwork(network)
  }

  private recordOf(spec: NetworkSpec, driver: string): StoredNetwork {
    if (this.table.byName(spec.name)) throw conflict(`network with name ${spec.name} already exists`)
    return {
      id: this.deps.ids.hexId(),
      name: spec.name,
      driver,
      scope: 'local',
      createdMs: this.deps.clock.nowMs(),
      internal: spec.internal ?? false,
      enableIpv4: spec.enableIpv4 ?? true,
      enableIpv6: spec.enableIpv6 ?? false,
      attachable: spec.attachable ?? false,
      ingress: spec.ingress ?? false,
      options: { ...spec.options },
      labels: { ...spec.labels },
      ipam: { driver: spec.ipam?.driver || 'default', options: { ...spec.ipam?.options }, config: [] },
      ...(spec.configFrom && { configFrom: spec.configFrom }),
    }
  }

  private async add(
    spec: NetworkSpec,
    ofCluster?: Pick<StoredNetwork, 'id' | 'createdMs' | 'scope'>,
  ): Promise<Network> {
    const driver = this.driver(spec.driver || 'bridge')
    const facts = driver.examine ? await this.examine(driver.name, spec) : undefined
    // Without plugins, the name is taken at once.
    const planned = builtInAllocators.includes(spec.ipam?.driver ?? '')
      ? undefined
      : await this.planByPlugin(spec, facts)
    let network: StoredNetwork
    let saved: Promise<void>
    try {
      network = { ...this.recordOf(spec, driver.name), ...(facts && { scope: facts.scope }), ...ofCluster }
      if (driver.hasAddresses) this.complete(network, spec, driver, facts, planned)
      // Save the record first, so that a start after a crash knows what was being created.
      saved = this.table.add(network)
    } catch (thrown) {
      if (planned) await this.deps.plugins?.ipam.releasePools(spec.ipam?.driver ?? '', planned)
      throw thrown
    }
    let isRegistered = driver.registerNetwork === undefined
    try {
      this.deps.addresses.addNetwork(network)
      await driver.registerNetwork?.(network)
      isRegistered = true
      await this.make(network)
    } catch (thrown) {
      await saved
      await this.attempt(network, () => (isRegistered ? this.drop(network) : this.forget(network)))
      throw thrown instanceof StatusError
        ? thrown
        : internal(`cannot make network ${spec.name}: ${messageOf(thrown)}`, thrown)
    }
    await saved
    return publicNetwork(network)
  }

  private async examine(name: string, spec: NetworkSpec): Promise<NewNetworkFacts | undefined> {
    if (this.table.byName(spec.name)) throw conflict(`network with name ${spec.name} already exists`)
    try {
      return await this.deps.plugins?.examine(name, spec)
    } catch (thrown) {
      throw kindOf(thrown) === 'notFound' ? this.noDriver(messageOf(thrown)) : thrown
    }
  }

  /** The subnets from the IPAM plugin of the request. */
  private planByPlugin(spec: NetworkSpec, facts: NewNetworkFacts | undefined): Promise<PlannedPools> {
    if (!this.deps.plugins) throw notFound(`plugin ${JSON.stringify(spec.ipam?.driver)} not found`)
    const { onHost, routed } = this.surroundings.listAvoided()
    return this.deps.plugins.ipam.requestPools(spec, {
      taken: [...prefixesOf(this.all()), ...onHost, ...routed],
      withoutGateway: facts?.withoutGateway ?? [],
    })
  }

  private complete(
    network: StoredNetwork,
    spec: NetworkSpec,
    driver: NetworkDriver,
    facts: NewNetworkFacts | undefined,
    planned: PlannedPools | undefined,
  ): void {
    if (!network.enableIpv4 && !network.enableIpv6)
      throw invalid(`cannot make network ${network.name}: IPv4 or IPv6 must be enabled`)
    const present = this.drivers.has(driver.name) ? this.claimDevice(network) : undefined
    if (planned) {
      network.ipam.config = planned.config
      network.pools = planned.pools
      return
    }
    if (network.ipam.driver === 'null') {
      if (driver === this.bridgeDriver) throw invalid(`cannot make network ${network.name}: ipv4 pool is empty`)
      if (spec.ipam?.config?.some(({ subnet }) => subnet))
        throw invalid('null ipam driver does not handle specific address pool requests: leave out the subnet')
      return
    }
    network.ipam.config = planSubnets({
      config: spec.ipam?.config ?? [],
      enableIpv4: network.enableIpv4,
      enableIpv6: network.enableIpv6,
      hasGateway: (family) => !facts?.withoutGateway.includes(family) && (driver.hasGateway?.(network, family) ?? true),
      pools: this.deps.options.defaultAddressPools ?? defaultAddressPools,
      inUse: prefixesOf(this.all().filter(({ configOnly }) => !configOnly)),
      ...this.surroundings.listAvoided(this.isOwn(network) ? present?.name : undefined),
      uniqueLocalBits: () => (BigInt(this.deps.rng.below(0x100)) << 32n) | BigInt(this.deps.rng.below(0x1_0000_0000)),
    })
  }

  /** Checks that no other network has the device of this one, and returns it if it exists. Throws `conflict`. */
  private claimDevice(network: StoredNetwork): Link | undefined {
    const device = this.deviceOf(network)
    const kindOfDevice = (name: string): string => (this.parentDrivers.has(name) ? 'parent' : name)
    const same = this.table
      .all()
      .filter((other) => kindOfDevice(other.driver) === kindOfDevice(network.driver))
      .find((other) => this.deviceOf(other) === device)
    if (same)
      throw conflict(`cannot make network ${network.name}: ${mention.network(same.name)} is already using ${device}`)
    const present = this.deps.kernel.links.find(device)
    if (present && network.driver === this.bridgeDriver.name && present.kind !== 'bridge') {
      throw conflict(
        `cannot make network ${network.name}: a device ${device} exists and is not a bridge; choose another name`,
      )
    }
    if (present && !this.isOwn(network)) network.adoptedDevice = true
    // Without a device of the host, the network has no outside connection.
    if (this.parentDrivers.get(network.driver)?.hasParent(network) === false) network.internal = true
    return present
  }

  /** The bridge of a network, or the device that its containers are on. */
  private deviceOf(network: StoredNetwork): string {
    return this.parentDrivers.get(network.driver)?.parentOf(network) ?? this.bridgeDriver.options(network).device
  }

  /** The user's own bridge (`--bridge`) determines the subnet of the default network by its address. */
  private withAddressOfBridge(options: NetworkOptions): NetworkOptions {
    const { links } = this.deps.kernel
    const index = options.bridge === undefined ? undefined : links.find(options.bridge)?.index
    if (index === undefined) return options
    const own = links.addresses().find((one) => one.index === index && familyOf(one.address) === 4)
    return own ? { ...options, bip: `${own.address}/${own.prefixLength}` } : options
  }

  /** The bridge of a local network which only skep makes. */
  private isOwn(network: StoredNetwork): boolean {
    return network.driver === this.bridgeDriver.name && isOwnDevice(this.deviceOf(network), this.deps.options)
  }

  private driver(name: string): NetworkDriver {
    const driver = this.drivers.get(name) ?? this.deps.plugins?.driver(name)
    if (!driver) throw this.noDriver(`plugin ${JSON.stringify(name)} not found`)
    return driver
  }

  private noDriver(reason: string): StatusError {
    return notFound(`${reason}: the network drivers here are ${[...this.drivers.keys()].join(', ')}`)
  }
}

/** IPAM drivers without a plugin. With `null`, the network gives no addresses. */
const builtInAllocators: readonly string[] = ['', 'default', 'null']

function nameTakenError(name: string): StatusError {
  return conflict(
    `network ${name} of the swarm cannot be used here: this host has a network of that name; rename or remove it`,
  )
}

/** Whether a stored default network matches these options. */
function matchesSpec(network: StoredNetwork, spec: NetworkSpec): boolean {
  const options = Object.entries(spec.options ?? {}).every(([name, value]) => network.options[name] === value)
  const ranges = (spec.ipam?.config ?? []).every((wanted) =>
    network.ipam.config.some(
      (one) =>
        one.subnet === wanted.subnet &&
        (!wanted.gateway || one.gateway === wanted.gateway) &&
        (!wanted.ipRange || one.ipRange === wanted.ipRange) &&
        deepEqual(one.auxiliaryAddresses, wanted.auxiliaryAddresses ?? {}),
    ),
  )
  return options && ranges && network.enableIpv6 === (spec.enableIpv6 ?? false)
}

/** A copy of a network without internal data. */
export function publicNetwork(network: StoredNetwork): Network {
  const { adoptedDevice: _, pools: _pools, ...rest } = network
  return structuredClone(rest)
}
