import { internal } from '#base/errors.js'
import { DeviceAttributes } from '../../../kernel/device-attribute.js'
import { LinkBatch, Links } from '../../../kernel/link.js'
import { createNetns, deleteNetns, isNetns, Netns } from '../../../kernel/netns.js'
import { Nft } from '../../../kernel/nft.js'
import { writeSysctlIfPresent } from '../../../kernel/sysctl.js'
import { macOfHex } from '../../endpoint.js'
import { NamespaceState, type NamespaceSnapshot } from '../../namespace-state.js'
import { hostBridgeEnd, ipv6MtuMin } from './data-path.js'
import { presentEntries } from './forwarding.js'
import type { Reachable } from './forwarding.js'
import { ForwardingTable } from './forwarding-table.js'
import { TaskIsolation } from './task-isolation.js'

/** The settings of a network's devices. */
export interface SegmentSettings {
  vni: number
  /** UDP port of the data path. */
  port: number
  /** This node's source address for outer packets. With `::`, the route decides. */
  local: string
  mtu: number
  /** The namespace of the outer packets: the host's own, or the namespace of the encrypted tunnels. */
  outer: Links
}

const bridgeName = 'br0'
const vxlanName = 'vxlan0'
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
  private vxlan: number
  /** The last snapshot in which all entries were there. */
  private verified: NamespaceSnapshot | undefined

  private constructor(
    readonly path: string,
    public mtu: number,
    private readonly id: string,
  ) {
    this.netns = Netns.open(path)
    this.links = this.netns.run(() => Links.open())
    const bridge = this.links.find(bridgeName)
    const vxlan = this.links.find(vxlanName)
    if (!bridge || !vxlan)
      throw internal(
        `the devices of network ${id} are not complete: stop its containers on this node to have them made again`,
      )
    this.bridge = bridge.index
    this.vxlan = vxlan.index
    this.state = this.netns.run(() => new NamespaceState(this.links, ['links', 'neighbours']))
  }

  /** Adopts the devices of an earlier daemon unchanged. Undefined if they are incomplete. */
  static adopt(path: string, id: string): Segment | undefined {
    if (!isNetns(path)) return undefined
    using netns = Netns.open(path)
    using links = netns.run(() => Links.open())
    const vxlan = links.find(vxlanName)
    if (!vxlan?.up || !links.find(bridgeName)?.up) return undefined
    return new Segment(path, vxlan.mtu, id)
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
      return new Segment(path, settings.mtu, id)
    } catch (thrown) {
      removeSegment(path)
      throw thrown
    }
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
    this.links.apply(new LinkBatch().setLink(this.bridge, { mtu }).setLink(this.vxlan, { mtu }))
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
      attributes.write(vxlanName, 'gro_flush_timeout', String(gatherNs))
    })
  }

  /** From now on, containers can send only to hosts. Throws the kernel's error. */
  isolateTasks(): TaskIsolation {
    return new TaskIsolation(
      this.netns.run(() => Nft.open()),
      [vxlanName, hostBridgeEnd],
    )
  }

  /** Sets this node's source address for outer packets. Throws the kernel's error. */
  sendFrom(address: string): void {
    this.links.apply(new LinkBatch().setVxlanSource(this.vxlan, address))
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
    const devices = { vxlan: this.vxlan, ipv6: this.mtu >= ipv6MtuMin }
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
    for (const name of [vxlanName, ...withHostPort(ports, present)])
      drift ??= present.findDeviceDrift({ name, bridge: bridgeName })
    if (drift !== undefined || present === this.verified) return drift
    const [entry] = table.findMissing(indexesOf(present))
    if (entry) return `the ${entry.bridge ? 'forwarding' : 'neighbour'} entry of ${entry.mac} is missing`
    this.verified = present
    return undefined
  }

  /** Restores all that `findDrift` compares, except deleted ports, whose names it returns. Throws the kernel's error. */
  repair(ports: readonly string[], table: ForwardingTable, settings: SegmentSettings): Set<string> {
    const { bridge, vxlan } = ensureDevices(this.netns, this.id, { ...settings, mtu: this.mtu })
    this.bridge = bridge
    this.vxlan = vxlan
    table.replaceVxlan(vxlan)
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
    const vxlan = links.find(vxlanName)
    if (vxlan) links.apply(new LinkBatch().deleteLink(vxlan.index))
  }
  deleteNetns(path)
}

/** Creates the devices that are missing, brings both up, and returns their indexes. */
function ensureDevices(
  netns: Netns,
  id: string,
  { vni, port, local, mtu, outer }: SegmentSettings,
): { bridge: number; vxlan: number } {
  using links = netns.run(() => Links.open())
  netns.run(() => {
    // This namespace only bridges: no IP stack takes part.
    writeSysctlIfPresent('net/ipv6/conf/default/accept_ra', '0')
    // A device whose MTU grows to IPv6's minimum starts over with these defaults. 1 makes no link-local address.
    writeSysctlIfPresent('net/ipv6/conf/default/addr_gen_mode', '1')
    for (const family of ['ip', 'ip6', 'arp']) writeSysctlIfPresent(`net/bridge/bridge-nf-call-${family}tables`, '0')
  })
  if (!links.find(bridgeName))
    links.apply(
      new LinkBatch().addLink(
        { name: bridgeName, mtu, mac: macOfHex(hexOf(id)) },
        { kind: 'bridge', multicastSnooping: false },
      ),
    )
  const bridge = links.find(bridgeName)?.index ?? 0
  // Created in the namespace of the outer packets, then moved into the network's.
  const settings = { name: vxlanName, mtu, mac: macOfHex(hexOf(id), '06:42'), netnsFd: netns.fd }
  if (!links.find(vxlanName))
    outer.apply(
      new LinkBatch().addLink(settings, {
        kind: 'vxlan',
        vni,
        port,
        local,
        learning: false,
        proxy: true,
        ...(local === '::' && { ipv6WithoutChecksum: true }),
      }),
    )
  const vxlan = links.find(vxlanName)?.index ?? 0
  links.apply(
    new LinkBatch()
      .setLink(vxlan, { master: bridge })
      .setBridgePort(vxlan, {
        learning: false,
        flood: false,
        multicastFlood: true,
        broadcastFlood: true,
        isolated: false,
      })
      .setLink(bridge, { linkLocalIpv6: false, up: true })
      .setLink(vxlan, { linkLocalIpv6: false, up: true }),
  )
  return { bridge, vxlan }
}

/** 8 hexadecimal digits of an id that is written in base 36. */
function hexOf(id: string): string {
  let hash = 0x811c9dc5
  for (const character of id) hash = Math.imul(hash ^ character.charCodeAt(0), 0x01000193) >>> 0
  return hash.toString(16).padStart(8, '0')
}
