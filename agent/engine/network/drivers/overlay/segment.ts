import { internal } from '#base/errors.js'
import { DeviceAttributes } from '../../../kernel/device-attribute.js'
import { LinkBatch, Links } from '../../../kernel/link.js'
import type { Link } from '../../../kernel/netlink-route.js'
import { createNetns, deleteNetns, isNetns, Netns } from '../../../kernel/netns.js'
import { Nft } from '../../../kernel/nft.js'
import { NamespaceState, type NamespaceSnapshot } from '../../namespace-state.js'
import { hostBridgeEnd, ipv6MtuMin } from './data-path.js'
import { presentEntries } from './forwarding.js'
import type { Reachable } from './forwarding.js'
import { ForwardingTable } from './forwarding-table.js'
import { bridgeName, ensureDevices, findVxlan, vxlanNames, type SegmentSettings } from './segment-devices.js'
import { TaskIsolation } from './task-isolation.js'

/** About the time of some packets in a fast stream, and too short to matter elsewhere. */
const gatherNs = 50_000

/**
 * One overlay network on this host: a namespace with a bridge, a VXLAN device and the host ends of its containers' veth
 * pairs. Nothing is learned or flooded. Broadcasts and multicasts reach only the VXLAN device, which answers ARP and
 * neighbour discovery itself and drops the rest.
 */
export class Segment implements Disposable {
  private readonly netns: Netns
  private readonly links: Links
  private readonly state: NamespaceState
  private bridge: number
  /** The device that sends. */
  private vxlan: Link
  /** The names of those that receive. */
  private receivers: string[]
  /** The last snapshot in which all entries were there. */
  private verified: NamespaceSnapshot | undefined

  private constructor(
    readonly path: string,
    public mtu: number,
    private readonly id: string,
    isTunnelled: boolean,
  ) {
    this.netns = Netns.open(path)
    this.links = this.netns.run(() => Links.open())
    const bridge = this.links.find(bridgeName)
    const vxlan = findVxlan(this.links, isTunnelled) ?? findVxlan(this.links, !isTunnelled)
    if (!bridge || !vxlan)
      throw internal(
        `the devices of network ${id} are not complete: stop its containers on this node to have them made again`,
      )
    this.bridge = bridge.index
    this.vxlan = vxlan
    this.receivers = this.listVxlans().map(({ name }) => name)
    this.state = this.netns.run(() => new NamespaceState(this.links, ['links', 'neighbours']))
  }

  /** Adopts the devices of an earlier daemon unchanged, and sends the wanted way if they have it. Undefined if they are incomplete. */
  static adopt(path: string, id: string, isTunnelled: boolean): Segment | undefined {
    if (!isNetns(path)) return undefined
    using netns = Netns.open(path)
    using links = netns.run(() => Links.open())
    const vxlan = findVxlan(links, isTunnelled) ?? findVxlan(links, !isTunnelled)
    if (!vxlan?.up || !links.find(bridgeName)?.up) return undefined
    return new Segment(path, vxlan.mtu, id, isTunnelled)
  }

  /**
   * Creates the namespace and its devices, after removing what an interrupted attempt left. Throws the kernel's error.
   */
  static create(path: string, id: string, settings: SegmentSettings): Segment {
    removeSegment(path)
    createNetns(path)
    try {
      using netns = Netns.open(path)
      ensureDevices(netns, id, settings)
      return new Segment(path, settings.mtu, id, settings.ways[0].isTunnelled)
    } catch (thrown) {
      removeSegment(path)
      throw thrown
    }
  }

  /** Whether it sends into the tunnels. */
  get isTunnelled(): boolean {
    return !this.vxlan.hasSource
  }

  /** The number of ways by which it receives. */
  get wayCount(): number {
    return this.receivers.length
  }

  /** Adds the devices that are missing, and sends by the first way. If that changes, it needs a new `forwarding`. */
  addWays(settings: SegmentSettings): void {
    ensureDevices(this.netns, this.id, { ...settings, mtu: this.mtu })
    this.bridge = this.links.find(bridgeName)?.index ?? 0
    this.vxlan = findVxlan(this.links, settings.ways[0].isTunnelled) ?? this.vxlan
    this.receivers = this.listVxlans().map(({ name }) => name)
  }

  /** Receives only by the device that sends. */
  removeOtherWays(): void {
    for (const { index } of this.listVxlans())
      if (index !== this.vxlan.index) this.links.apply(new LinkBatch().deleteLink(index))
    this.receivers = [this.vxlan.name]
  }

  /** Adds a veth pair from the bridge into another namespace, or gives it the MTU. Returns the index of the bridge end. */
  plug(name: string, mac: string, other: { links: Links; netns: Netns; name: string; mac: string }): number {
    const existing = this.links.find(name)
    if (existing?.master !== this.bridge || !other.links.find(other.name)) {
      const batch = new LinkBatch()
      if (existing) batch.deleteLink(existing.index)
      const peer = { name: other.name, mac: other.mac, mtu: this.mtu, netnsFd: other.netns.fd }
      this.links.apply(batch.addLink({ name, master: this.bridge, mtu: this.mtu, mac }, { kind: 'veth', peer }))
    } else this.resizePair(name, other)
    const link = this.links.find(name)
    if (!link) throw internal(`the interface ${name} vanished while it was made`)
    this.links.apply(
      new LinkBatch().setBridgePort(link.index, silentPort).setLink(link.index, { linkLocalIpv6: false, up: true }),
    )
    return link.index
  }

  /** Sets the MTU of the bridge and the VXLAN device. Each pair follows with `resizePair`. Throws the kernel's error. */
  resize(mtu: number, table: ForwardingTable): void {
    const batch = new LinkBatch().setLink(this.bridge, { mtu })
    for (const { index } of this.listVxlans()) batch.setLink(index, { mtu })
    this.links.apply(batch)
    this.mtu = mtu
    if (mtu < ipv6MtuMin) table.dropIpv6()
  }

  /** The bridge end tells whether the pair has the MTU, and so comes last: a container may change its own end on purpose. */
  resizePair(name: string, other: { links: Links; name: string }): void {
    const { mtu } = this
    const port = this.links.find(name)
    if (!port || port.mtu === mtu) return
    const end = other.links.find(other.name)
    if (end) other.links.apply(new LinkBatch().setLink(end.index, { mtu }))
    this.links.apply(new LinkBatch().setLink(port.index, { mtu }))
  }

  /**
   * Combines packets of a stream that arrive one by one, as from a program that decrypts them, into larger ones for the
   * bridge and the containers. A packet waits up to this time for the next. The last packet of a message does not wait,
   * and datagrams neither. Throws the reason if the kernel cannot do this.
   */
  enableGro(): void {
    this.netns.run(() => {
      using attributes = DeviceAttributes.open()
      attributes.write(this.vxlan.name, 'gro_flush_timeout', String(gatherNs))
    })
  }

  /** From now on, containers can send only to hosts. Throws the kernel's error. */
  isolateTasks(): TaskIsolation {
    return new TaskIsolation(
      this.netns.run(() => Nft.open()),
      [...vxlanNames, hostBridgeEnd],
    )
  }

  /** Sets this node's source address for outer packets. Inside of tunnels, the route decides. Throws the kernel's error. */
  sendFrom(address: string): void {
    const plain = findVxlan(this.links, false)
    if (plain) this.links.apply(new LinkBatch().setVxlanSource(plain.index, address))
  }

  /** Removes the pair, and waits until the kernel has. */
  unplug(name: string): void {
    const link = this.links.find(name)
    if (link) this.links.apply(new LinkBatch().deleteLink(link.index))
  }

  /**
   * The entries of this network, starting with the existing ones. `informed` tells whether the remote endpoints are
   * complete.
   */
  forwarding(remotes: Map<string, Reachable>, informed: boolean): ForwardingTable {
    const devices = { vxlan: this.vxlan.index, ipv6: this.mtu >= ipv6MtuMin }
    const ports = new Set(
      this.links
        .list()
        .filter(({ master }) => master === this.bridge)
        .map(({ index }) => index),
    )
    return new ForwardingTable(this.links, devices, presentEntries(this.links, devices, ports), remotes, informed)
  }

  /** Describes the first difference in the devices, in these ports of containers, or in the table's entries. */
  findDrift(ports: readonly string[], table: ForwardingTable): string | undefined {
    const present = this.state.read()
    let drift = present.findDeviceDrift({ name: bridgeName })
    for (const name of [...this.receivers, ...withHostPort(ports, present)])
      drift ??= present.findDeviceDrift({ name, bridge: bridgeName })
    if (drift !== undefined || present === this.verified) return drift
    const [entry] = table.findMissing(indexesOf(present))
    if (entry) return `the ${entry.bridge ? 'forwarding' : 'neighbour'} entry of ${entry.mac} is missing`
    this.verified = present
    return undefined
  }

  /** After `addWays`, restores all that `findDrift` compares, except deleted ports, whose names it returns. Throws the kernel's error. */
  repair(ports: readonly string[], table: ForwardingTable): Set<string> {
    const { bridge } = this
    table.replaceVxlan(this.vxlan.index)
    const present = this.state.read()
    for (const name of withHostPort(ports, present)) {
      const link = present.devices.get(name)
      if (!link || (link.up && link.master === bridge)) continue
      const { index } = link
      this.links.apply(
        new LinkBatch()
          .setLink(index, { master: bridge })
          .setBridgePort(index, silentPort)
          .setLink(index, { up: true }),
      )
    }
    table.restore(indexesOf(present))
    return new Set(ports.filter((name) => !present.devices.has(name)))
  }

  close(): void {
    this.state.close()
    this.links.close()
    this.netns.close()
  }
  [Symbol.dispose](): void {
    this.close()
  }

  private listVxlans(): Link[] {
    return vxlanNames.flatMap((name) => this.links.find(name) ?? [])
  }
}

/** Adds the host's port if it exists. The owner of the host's device notices when that pair is deleted. */
function withHostPort(ports: readonly string[], { devices }: NamespaceSnapshot): readonly string[] {
  return devices.has(hostBridgeEnd) ? [hostBridgeEnd, ...ports] : ports
}

function indexesOf({ devices }: NamespaceSnapshot): Set<number> {
  return new Set([...devices.values()].map(({ index }) => index))
}

/** Drops frames with an unknown destination. */
const silentPort = {
  learning: false,
  flood: false,
  multicastFlood: false,
  broadcastFlood: false,
  isolated: false,
  hairpin: false,
}

/** Removes a network's devices and namespace, if they exist. */
export function removeSegment(path: string): void {
  if (isNetns(path)) {
    using netns = Netns.open(path)
    using links = netns.run(() => Links.open())
    // The kernel removes the namespace later. Until then, its VXLAN identifier would be taken.
    // So would the name of the host's device.
    for (const { index } of [...vxlanNames, hostBridgeEnd].flatMap((name) => links.find(name) ?? []))
      links.apply(new LinkBatch().deleteLink(index))
  }
  deleteNetns(path)
}
