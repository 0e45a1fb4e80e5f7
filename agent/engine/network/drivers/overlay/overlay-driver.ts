import { mtuMax, mtuMin, mtuOption, vniOption } from '#model/network.js'
import { join } from 'node:path'
import { internal, invalid, kindOf, messageOf, StatusError, unavailable } from '#base/errors.js'
import type { Logger } from '#base/log.js'
import { anyAddress, familyOf } from '#base/ip-family.js'
import { hasIpv6, LinkBatch } from '../../../kernel/link.js'
import { listNetns, Netns } from '../../../kernel/netns.js'
import { hostLinkPrefix } from '../bridge/bridge-driver.js'
import type { NetworkDriver, OpenSandbox } from '../../driver.js'
import { macOfHex } from '../../endpoint.js'
import type { Endpoint, StoredNetwork } from '../../endpoint.js'
import { ingressDevice } from '../../firewall/ingress-marks.js'
import type { HostKernel } from '../../host-kernel.js'
import { switchIpv6 } from '../../interface-ipv6.js'
import type { Family, NetworkSpec } from '../../types.js'
import { changeoverOf, sendsEncrypted, usesTunnels } from '#model/networks/encrypted-option.js'
import { effectiveMtu } from '#model/networks/path-mtu.js'
import { httpDevice, isHttpNetwork } from '#model/http/http-network.js'
import type { Encryption } from '../wireguard/encryption.js'
import { tunnelMtu } from '../wireguard/tunnel.js'
import { defaultMtu, hasAddress, hostBridgeEnd } from './data-path.js'
import type { DataPath } from './data-path.js'
import type { Reachable } from './forwarding.js'
import type { ForwardingTable } from './forwarding-table.js'
import { hostPortNameOf, listOutboundAddresses, type HostBridges, type HostPort } from './host-bridges.js'
import { InterfaceMtu, mtuMinOf, networkMtuOf, type NetworkMtu } from './network-mtu.js'
import { removeSegment, Segment } from './segment.js'
import type { SegmentSettings, Way } from './segment-devices.js'
import { limitSegmentSize, removeSegmentLimit } from './segment-size.js'
import type { TaskIsolation } from './task-isolation.js'

/** A network while it has devices on this host. */
interface Active {
  segment: Segment
  table: ForwardingTable
  network: StoredNetwork
  /** Only on the ingress network and the network of the HTTP proxies. */
  isolation: TaskIsolation | undefined
  /** The largest packet of its containers' TCP connections. */
  tcpMtu: number
  /** The ids of the endpoints that have yet to follow a change of the MTU. */
  unresized: Set<string>
}

/**
 * Networks across hosts: each has a namespace with VXLAN to the other nodes, which is created for its first user here
 * and removed after the last.
 */
export class OverlayDriver implements NetworkDriver {
  readonly name = 'overlay'
  readonly hasAddresses = true
  private readonly active = new Map<string, Active>()
  /** The managers' data about networks, including those without devices here. Their options say which way `remotes` lead. */
  private readonly known = new Map<string, { network: StoredNetwork; remotes: Map<string, Reachable> }>()
  private dataPath: DataPath | undefined
  private readonly interfaceMtu: InterfaceMtu

  constructor(
    private readonly kernel: HostKernel,
    /** The directory of the networks' namespaces, which must be empty after a reboot. */
    private readonly folder: string,
    readonly encryption: Encryption,
    private readonly log: Logger,
    readonly hostBridges: HostBridges,
  ) {
    this.interfaceMtu = new InterfaceMtu(kernel)
  }

  /** The largest packet that this node sends to others. Undefined while the host lacks its address. */
  get pathMtu(): number | undefined {
    const interfaceMtu = this.dataPath && this.interfaceMtu.read(this.dataPath.address)
    return interfaceMtu && effectiveMtu(interfaceMtu, this.dataPath?.mtu)
  }

  /** The largest packet inside the tunnels. Undefined like `pathMtu`. */
  get tunnelMtu(): number | undefined {
    const { pathMtu, dataPath } = this
    return pathMtu && dataPath && tunnelMtu(pathMtu, dataPath.address)
  }

  validate(_spec: NetworkSpec): void {
    throw unavailable(
      'This node is not a swarm manager. Use "docker swarm init" or "docker swarm join" to connect this node to swarm and try again.',
    )
  }

  setDataPath(dataPath: DataPath | undefined): void {
    const moved = dataPath?.address !== this.dataPath?.address
    this.dataPath = dataPath
    if (moved) for (const { segment, network } of this.active.values()) this.updateSource(segment, network)
  }

  deviceNames(_network: StoredNetwork, endpointId: string): { containerPrefix: string; host: string } {
    return { containerPrefix: 'eth', host: `${hostLinkPrefix}${endpointId.slice(0, 12)}` }
  }

  forwards(network: StoredNetwork): Family[] {
    return this.hostBridges.forwards(network)
  }

  /** Nothing but the host's bridge is created before the network has a user. */
  createNetwork(network: StoredNetwork): void {
    this.hostBridges.ensure(network)
    if (this.active.has(network.id)) this.plugHostBridge(network)
  }

  /** Rejects with `unsupported` and the reason if the network is encrypted and this host cannot encrypt. */
  async prepare(network: StoredNetwork): Promise<void> {
    if (!usesTunnels(network.options)) return
    if (!this.dataPath) this.ownDataPath(network)
    try {
      await this.useTunnels()
    } catch (thrown) {
      if (!sendsEncrypted(network.options)) return
      throw new StatusError(
        kindOf(thrown),
        `network ${network.name} is encrypted, which this node cannot do: ${messageOf(thrown)}`,
        { cause: thrown },
      )
    }
  }

  /** Tunnels need no certain address, and must be adopted also by a daemon that has yet to learn of a new one. */
  async useTunnels(): Promise<void> {
    if (this.dataPath) await this.encryption.use(this.tunnelMtu ?? tunnelMtu(defaultMtu, this.dataPath.address))
  }

  async removeNetwork(network: StoredNetwork): Promise<void> {
    this.takeDown(network.id)
    await this.hostBridges.remove(network)
  }

  join(network: StoredNetwork, endpoint: Endpoint, sandbox: OpenSandbox): void {
    const active = this.activate(network)
    const { segment } = active
    active.isolation?.admit(endpoint)
    const port = segment.plug(endpoint.hostLink, macOfHex(endpoint.endpointId, '06:42'), {
      links: sandbox.links,
      netns: sandbox.netns,
      name: endpoint.interfaceName,
      mac: endpoint.macAddress,
    })
    const link = sandbox.links.find(endpoint.interfaceName)
    if (!link)
      throw new StatusError(
        'internal',
        `network ${network.name}: the interface ${endpoint.interfaceName} vanished from the container`,
      )
    const { index } = link
    const batch = new LinkBatch()
    // Every published port needs the ingress network, even on hosts without IPv6.
    const ipv6Address = network.ingress && !hasIpv6() ? '' : endpoint.ipv6Address
    switchIpv6(sandbox, endpoint.interfaceName, ipv6Address !== '' || endpoint.outboundIpv6Address !== undefined)
    const addresses: [string, number][] = [
      [endpoint.ipv4Address, endpoint.ipv4PrefixLength],
      [ipv6Address, endpoint.ipv6PrefixLength],
    ]
    for (const [address, prefixLength] of addresses)
      if (address !== '') batch.addAddress({ index, address, prefixLength })
    batch.setLink(index, { up: true })
    // All subnets of the network share one segment.
    for (const { subnet } of network.ipam.config) {
      const family = familyOf(subnet)
      if ((family === 4 ? endpoint.ipv4Address : ipv6Address) !== '')
        batch.setRoute({ family, destination: subnet, index })
    }
    sandbox.links.apply(batch)
    if (active.tcpMtu < segment.mtu) limitSegmentSize(sandbox, endpoint.interfaceName, active.tcpMtu)
    else if (active.unresized.has(endpoint.endpointId)) removeSegmentLimit(sandbox, endpoint.interfaceName)
    active.unresized.delete(endpoint.endpointId)
    const reachable: Reachable = {
      mac: endpoint.macAddress,
      addresses: [...addresses.flatMap(([address]) => address || []), ...listOutboundAddresses(network, endpoint)],
      via: { port },
    }
    active.table.setLocal(endpoint.endpointId, reachable)
    if (!active.table.hasLocal(hostBridgeEnd)) this.plugHostBridge(network)
    this.settle(network.id, active)
  }

  findDrift(network: StoredNetwork, endpoints: readonly Endpoint[]): string | undefined {
    const active = this.active.get(network.id)
    if (!active) return endpoints.length > 0 ? 'its devices are missing' : this.hostBridges.findDrift(network, false)
    if (!hasWays(active)) return 'its encryption has to change'
    const changed = this.changedMtu(active)
    if (changed) return `its MTU has to change to ${changed.tcp}`
    if (endpoints.some(({ endpointId }) => active.unresized.has(endpointId))) return 'a container has its former MTU'
    const ports = endpoints.map(({ hostLink }) => hostLink)
    return active.segment.findDrift(ports, active.table) ?? this.hostBridges.findDrift(network, true)
  }

  repair(network: StoredNetwork, endpoints: readonly Endpoint[]): readonly Endpoint[] {
    const active = this.active.get(network.id)
    if (!active) {
      this.hostBridges.ensure(network)
      return endpoints
    }
    const ports = endpoints.map(({ hostLink }) => hostLink)
    this.updateWays(active)
    const deleted = active.segment.repair(ports, active.table)
    const changed = this.changedMtu(active)
    if (changed) this.resize(active, changed, endpoints)
    this.createNetwork(network)
    return endpoints.filter(({ hostLink, endpointId }) => deleted.has(hostLink) || active.unresized.has(endpointId))
  }

  /** Resolves when all endpoints of the network can be reached from here. */
  async waitUntilReachable(network: StoredNetwork): Promise<void> {
    await this.active.get(network.id)?.table.settle()
  }

  async leave(network: StoredNetwork, endpoint: Endpoint): Promise<void> {
    this.active.get(network.id)?.segment.unplug(endpoint.hostLink)
    this.cleanUpEndpoint(network, endpoint)
  }

  /** The endpoint's namespace is gone. The network's devices are removed with its last endpoint. */
  cleanUpEndpoint(network: StoredNetwork, endpoint: Endpoint): void {
    this.active.get(network.id)?.isolation?.remove(endpoint)
    this.deleteLocalEntry(network.id, endpoint.endpointId)
    const table = this.active.get(network.id)?.table
    if (this.hostBridges.has(network) && table?.localCount === 1 && table.hasLocal(hostBridgeEnd))
      this.takeDown(network.id)
  }

  /** Adds a port for the host itself, under its own name. May be repeated, also with other addresses. */
  plugHost(network: StoredNetwork, port: HostPort): void {
    const active = this.activate(network)
    using netns = this.kernel.run(() => Netns.current())
    const index = active.segment.plug(hostBridgeEnd, macOfHex('00000001', '06:42'), {
      links: this.kernel.links,
      netns,
      name: port.name,
      mac: port.mac,
    })
    active.table.setLocal(hostBridgeEnd, {
      mac: port.bridgeMac ?? port.mac,
      addresses: port.addresses,
      via: { port: index },
    })
    this.settle(network.id, active)
  }

  unplugHost(networkId: string): void {
    const active = this.active.get(networkId)
    if (!active) return
    active.segment.unplug(hostBridgeEnd)
    this.deleteLocalEntry(networkId, hostBridgeEnd)
  }

  /**
   * Sets the remote endpoints, and the way to them that the network's options name. Resolves when they can be reached.
   * Rejects with the kernel's error.
   */
  async setRemotes(network: StoredNetwork, endpoints: readonly Reachable[]): Promise<void> {
    const remotes = new Map(endpoints.map((reachable) => [reachable.mac, reachable]))
    this.known.set(network.id, { network, remotes })
    const active = this.active.get(network.id)
    if (!active) return
    active.network = network
    if (!hasWays(active)) this.updateWays(active)
    active.table.setRemotes(remotes)
    await active.table.settle()
  }

  /** Some remote endpoints changed. */
  async changeRemotes(network: StoredNetwork, gone: readonly Reachable[], come: readonly Reachable[]): Promise<void> {
    const remotes = this.known.get(network.id)?.remotes
    if (!remotes) return this.setRemotes(network, come)
    for (const { mac } of gone) remotes.delete(mac)
    for (const reachable of come) remotes.set(reachable.mac, reachable)
    const active = this.active.get(network.id)
    active?.table.touch([...gone, ...come].map(({ mac }) => mac))
    await active?.table.settle()
  }

  forgetRemotes(networkId: string): void {
    this.known.delete(networkId)
  }

  /** Removes networks of an earlier daemon without users. The host itself may use the networks in `keep`. */
  removeLeftovers(keep: ReadonlySet<string>): void {
    for (const id of listNetns(this.folder))
      if (!this.active.has(id) && !keep.has(id)) removeSegment(join(this.folder, id))
  }

  /** Ends encryption, unless a network here, or one that the host itself may use, needs it. */
  async removeEncryptionLeftovers(kept: readonly StoredNetwork[]): Promise<void> {
    const encrypted = kept.filter(({ options }) => usesTunnels(options))
    // After a boot the keys stay, because the other nodes learn new ones only from a leader.
    if (!encrypted.some(({ id }) => listNetns(this.folder).includes(id)))
      await this.encryption.removeLeftovers({ keepsKeys: encrypted.length > 0 })
  }

  /** Closes sockets. The devices stay. */
  close(): void {
    for (const active of this.active.values()) closeActive(active)
    this.active.clear()
  }

  private plugHostBridge(network: StoredNetwork): void {
    const port = this.hostBridges.portOf(network)
    if (!port) return
    this.plugHost(network, port)
    this.hostBridges.attach(network)
  }

  private deleteLocalEntry(networkId: string, key: string): void {
    const active = this.active.get(networkId)
    if (active?.table.deleteLocal(key) && active.table.localCount === 0) this.takeDown(networkId)
  }

  private takeDown(networkId: string): void {
    const active = this.active.get(networkId)
    if (active) closeActive(active)
    this.active.delete(networkId)
    removeSegment(join(this.folder, networkId))
    this.encryption.release(networkId)
  }

  private activate(given: StoredNetwork): Active {
    const present = this.active.get(given.id)
    if (present) return present
    const { network = given, remotes } = this.known.get(given.id) ?? {}
    const path = join(this.folder, network.id)
    const segment = this.adoptSegment(path, network) ?? this.createSegment(path, network)
    const active: Active = {
      segment,
      network,
      isolation: network.ingress || isHttpNetwork(network) ? isolateTasks(segment, network, this.log) : undefined,
      table: segment.forwarding(remotes ?? new Map<string, Reachable>(), remotes !== undefined),
      tcpMtu: Math.min(segment.mtu, this.wantedMtu(network)?.tcp ?? Infinity),
      unresized: new Set(),
    }
    this.active.set(network.id, active)
    if (remotes && !hasWays(active)) this.updateWays(active)
    else this.holdEncryption(active)
    return active
  }

  /** Makes the VXLAN devices that the network's options ask for, and moves its traffic to the one that has to send. */
  private updateWays(active: Active): void {
    const { segment, network, table } = active
    const wasTunnelled = segment.isTunnelled
    segment.addWays(this.settingsOf(network))
    this.holdEncryption(active)
    if (segment.isTunnelled !== wasTunnelled) {
      const remotes = this.known.get(network.id)?.remotes
      table.close()
      active.table = segment.forwarding(remotes ?? new Map<string, Reachable>(), remotes !== undefined)
      active.table.copyLocals(table)
      this.settle(network.id, active)
    }
    if (changeoverOf(network.options) === undefined) segment.removeOtherWays()
  }

  private holdEncryption({ segment, network }: Active): void {
    if (usesTunnels(network.options)) this.encryption.hold(network.id)
    if (segment.isTunnelled) this.enableGro(segment, network)
  }

  /** Decrypted packets arrive one by one, which is slower without GRO. */
  private enableGro(segment: Segment, network: StoredNetwork): void {
    try {
      segment.enableGro()
    } catch (err) {
      this.log.debug('cannot enable GRO on an encrypted network', { network: network.name, err })
    }
  }

  private ownDataPath(network: StoredNetwork): DataPath {
    const { dataPath } = this
    if (!dataPath)
      throw unavailable(`network ${network.name} cannot be used here yet: this node is waiting for the managers`)
    if (!dataPath.mayLackAddress && !hasAddress(this.kernel.links, this.kernel.localAddress(dataPath.address))) {
      throw new StatusError(
        'unavailable',
        `network ${network.name} cannot be used on this node: its data path address ${dataPath.address} is none of this host's; run "skep swarm join --data-path-addr ADDRESS MANAGER" there`,
      )
    }
    return dataPath
  }

  private adoptSegment(path: string, network: StoredNetwork): Segment | undefined {
    const segment = Segment.adopt(path, network.id, sendsEncrypted(network.options))
    if (!segment) return undefined
    // No container can have joined devices that are too small for the network's IPv6, so they are made anew.
    if (segment.mtu < mtuMinOf(network)) {
      segment.close()
      return undefined
    }
    this.updateSource(segment, network)
    return segment
  }

  /** Devices outlast the address that the host had when they were made. */
  private updateSource(segment: Segment, network: StoredNetwork): void {
    if (!this.dataPath) return
    try {
      segment.sendFrom(this.kernel.localAddress(this.dataPath.address))
    } catch (err) {
      this.log.error('a network keeps the old address of this host until its containers here have stopped', {
        network: network.name,
        err,
      })
    }
  }

  /** Undefined while the host lacks its address. Networks then keep the sizes that they have. */
  private wantedMtu(network: StoredNetwork): NetworkMtu | undefined {
    const { dataPath } = this
    const interfaceMtu = dataPath && this.interfaceMtu.read(dataPath.address)
    return dataPath && interfaceMtu !== undefined ? networkMtuOf(network, dataPath, interfaceMtu) : undefined
  }

  /** The wanted sizes, if the network has others. */
  private changedMtu({ network, segment, tcpMtu }: Active): NetworkMtu | undefined {
    const wanted = this.wantedMtu(network)
    return wanted?.device === segment.mtu && wanted.tcp === tcpMtu ? undefined : wanted
  }

  /** Changes the network's own devices and the host's. Containers follow when they join again. */
  private resize(active: Active, { device, tcp }: NetworkMtu, endpoints: readonly Endpoint[]): void {
    const { segment, network } = active
    for (const { endpointId } of endpoints) active.unresized.add(endpointId)
    segment.resize(device, active.table)
    segment.resizePair(hostBridgeEnd, { links: this.kernel.links, name: hostDeviceOf(network) })
    active.tcpMtu = tcp
    this.log.info('the MTU of a network has changed', { network: network.name, mtu: tcp })
  }

  private createSegment(path: string, network: StoredNetwork): Segment {
    const settings = this.settingsOf(network)
    this.log.debug('making the devices of a network', { network: network.name, vni: settings.vni, mtu: settings.mtu })
    return Segment.create(path, network.id, settings)
  }

  private settingsOf(network: StoredNetwork): SegmentSettings {
    const { address, port } = this.ownDataPath(network)
    const vni = Number(network.options[vniOption])
    if (!Number.isInteger(vni) || vni < 1) throw invalid(`network ${network.name} has no VXLAN network identifier`)
    const { device: mtu, tcp } = this.wantedMtu(network) ?? networkMtuOf(network, { ...this.dataPath, address })
    if (!Number.isInteger(tcp) || tcp < mtuMin || tcp > mtuMax)
      throw invalid(`invalid ${mtuOption}: "${String(network.options[mtuOption])}"`)
    const wayOf = (isTunnelled: boolean): Way =>
      isTunnelled
        ? { isTunnelled, outer: this.encryption.inside().space.links, local: anyAddress[hasIpv6() ? 6 : 4] }
        : { isTunnelled, outer: this.kernel.links, local: this.kernel.localAddress(address) }
    const isTunnelled = sendsEncrypted(network.options)
    const others = changeoverOf(network.options) === undefined ? [] : [wayOf(!isTunnelled)]
    return { vni, port, mtu, ways: [wayOf(isTunnelled), ...others] }
  }

  /**
   * Updates the entries of remote endpoints in the background. Callers that wait for them get the error; otherwise it
   * is logged.
   */
  private settle(networkId: string, { table }: Active): void {
    table
      .settle()
      .catch((err: unknown) =>
        this.log.warn('cannot reach some endpoints of a network yet', { network: networkId, err }),
      )
  }
}

/**
 * If that fails, it closes the segment and throws, except for the ingress network. Published ports have to work on such a
 * kernel too, and each task's own rules still refuse the tasks that do not forge a MAC address.
 */
function isolateTasks(segment: Segment, { name, ingress }: StoredNetwork, log: Logger): TaskIsolation | undefined {
  try {
    return segment.isolateTasks()
  } catch (err) {
    const message = `cannot keep the tasks of network ${name} apart, which needs nftables for bridges in the kernel (CONFIG_NF_TABLES_BRIDGE)`
    if (ingress) {
      log.warn(message, { err })
      return undefined
    }
    segment.close()
    throw internal(`${message}: ${messageOf(err)}`, err)
  }
}

/** Whether its VXLAN devices are those that its options ask for. */
function hasWays({ segment, network: { options } }: Active): boolean {
  return segment.isTunnelled === sendsEncrypted(options) && segment.wayCount === (changeoverOf(options) ? 2 : 1)
}

function hostDeviceOf(network: StoredNetwork): string {
  if (network.ingress) return ingressDevice
  return isHttpNetwork(network) ? httpDevice : hostPortNameOf(network)
}

function closeActive({ segment, table, isolation }: Active): void {
  isolation?.close()
  table.close()
  segment.close()
}
