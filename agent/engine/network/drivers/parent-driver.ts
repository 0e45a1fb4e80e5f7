import { conflict, internal, invalid } from '#base/errors.js'
import { mtuMax, mtuMin, mtuOption } from '#model/network.js'
import { LinkBatch } from '../../kernel/link.js'
import type { LinkKind } from '../../kernel/netlink-route.js'
import type { NetworkDriver, OpenSandbox } from '../driver.js'
import { addressesOf } from '../endpoint.js'
import type { Endpoint, StoredNetwork } from '../endpoint.js'
import type { HostKernel } from '../host-kernel.js'
import { switchIpv6 } from '../interface-ipv6.js'
import type { NetworkSpec } from '../types.js'

const parentOption = 'parent'
/** IFNAMSIZ without the zero byte. */
const deviceNameLengthMax = 15
const vlanMax = 4094

/** The requested parent: a device of the host, or one of its VLANs (`eth0.50`). */
interface Parent {
  device: string
  /** The device that carries the VLAN, and its number. Undefined for a plain device. */
  vlan: { device: string; id: number } | undefined
}

/** The kind of the containers' devices. */
export interface ChildDevice {
  kind: LinkKind
  /** Whether each device has the MAC address of its endpoint. Otherwise it has the parent's. */
  ownMac: boolean
  /** Whether it needs a device of the host. */
  needsParent: boolean
}

/**
 * Connects containers to the host's own network: each has a device on top of one of the host's. The host itself cannot
 * reach them that way, which is a property of such devices. Without a parent, the network has no outside connection.
 */
export abstract class ParentDriver implements NetworkDriver {
  abstract readonly name: 'macvlan' | 'ipvlan'
  readonly hasAddresses = true
  /** The prefix, before the network's id, of the device that replaces a missing parent. */
  protected abstract readonly standIn: string

  constructor(protected readonly kernel: HostKernel) {}

  /** Parses the options, and ignores unknown ones. Throws `invalid` with the option's name. */
  protected abstract childOf(options: Readonly<Record<string, string>>): ChildDevice

  /** Checks that the kernel supports this network's devices before a container needs one. Throws if it does not. */
  protected abstract check(network: StoredNetwork, parent: number): void

  validate(spec: NetworkSpec): void {
    this.readOptions(spec.options ?? {})
  }

  deviceNames(_network: StoredNetwork, endpointId: string): { containerPrefix: string; host: string } {
    // There is no device on the host. The name only shows that the endpoint has one.
    return { containerPrefix: 'eth', host: `skm${endpointId.slice(0, 12)}` }
  }

  /** The device that the network's containers are on. */
  parentOf(network: StoredNetwork): string {
    return this.readOptions(network.options).parent?.device ?? `${this.standIn}-${network.id.slice(0, 12)}`
  }

  hasParent(network: StoredNetwork): boolean {
    return this.readOptions(network.options).parent !== undefined
  }

  createNetwork(network: StoredNetwork): void {
    const { parent } = this.readOptions(network.options)
    const { links } = this.kernel
    const device = this.parentOf(network)
    if (!links.find(device)) {
      const batch = new LinkBatch()
      if (!parent) batch.addLink({ name: device }, { kind: 'dummy' })
      else if (!parent.vlan)
        throw invalid(
          `cannot make network ${network.name}: this host has no device ${device}: give another with -o parent=`,
        )
      else {
        const lower = links.find(parent.vlan.device)
        if (!lower)
          throw invalid(
            `cannot make network ${network.name}: this host has no device ${parent.vlan.device} for the VLAN ${device}`,
          )
        batch.addLink({ name: device, lower: lower.index }, { kind: 'vlan', id: parent.vlan.id })
      }
      links.apply(batch)
    }
    const made = links.find(device)
    if (!made) throw internal(`the device ${device} vanished while it was made`)
    // The administrator decides whether the host's own device is up.
    if (!network.adoptedDevice) links.apply(new LinkBatch().setLink(made.index, { up: true }))
    this.check(network, made.index)
  }

  async removeNetwork(network: StoredNetwork): Promise<void> {
    const { parent } = this.readOptions(network.options)
    const device = this.parentOf(network)
    const kind = this.kernel.links.find(device)?.kind
    // Remove only a device that was created for the network, and only if its kind is still the same.
    if (!network.adoptedDevice && kind === (parent ? 'vlan' : 'dummy')) await this.kernel.remover.remove([device])
  }

  join(network: StoredNetwork, endpoint: Endpoint, sandbox: OpenSandbox): void {
    const { child, mtu } = this.readOptions(network.options)
    const { links } = this.kernel
    const device = this.parentOf(network)
    const parent = links.find(device)
    if (!parent)
      throw conflict(
        `network ${network.name}: this host has no device ${device} any more; restart the daemon when it is back`,
      )
    if (!sandbox.links.find(endpoint.interfaceName)) {
      // Kernels before 6.15 refuse a name that a device of the host has, such as eth0, although this one is made in the
      // sandbox.
      const settings = {
        name: endpoint.hostLink,
        lower: parent.index,
        netnsFd: sandbox.netns.fd,
        mtu: mtu ?? parent.mtu,
        ...(child.ownMac && { mac: endpoint.macAddress }),
      }
      links.apply(new LinkBatch().addLink(settings, child.kind))
      const made = sandbox.links.find(endpoint.hostLink)
      if (made) sandbox.links.apply(new LinkBatch().setLink(made.index, { name: endpoint.interfaceName }))
    }
    const link = sandbox.links.find(endpoint.interfaceName)
    if (!link)
      throw internal(`network ${network.name}: the interface ${endpoint.interfaceName} vanished from the container`)
    switchIpv6(sandbox, endpoint.interfaceName, endpoint.ipv6Address !== '')
    const batch = new LinkBatch()
    for (const [address, prefixLength] of addressesOf(endpoint))
      batch.addAddress({ index: link.index, address, prefixLength })
    sandbox.links.apply(batch.setLink(link.index, { up: true }))
  }

  /** Frees its MAC address, which no other interface on the same device can use while this one is up. */
  release({ interfaceName }: Endpoint, { links }: OpenSandbox): void {
    const link = links.find(interfaceName)
    if (link?.kind === this.name) links.apply(new LinkBatch().setLink(link.index, { up: false }))
  }

  async leave(
    _network: StoredNetwork,
    endpoint: Endpoint,
    inSandbox: (act: (sandbox: OpenSandbox) => void) => void,
  ): Promise<void> {
    inSandbox(({ links }) => {
      const link = links.find(endpoint.interfaceName)
      if (link?.kind === this.name) links.apply(new LinkBatch().deleteLink(link.index))
    })
  }

  private readOptions(options: Readonly<Record<string, string>>): {
    parent: Parent | undefined
    child: ChildDevice
    mtu: number | undefined
  } {
    const child = this.childOf(options)
    const mtuText = options[mtuOption] || undefined
    const mtu = mtuText === undefined ? undefined : Number(mtuText)
    if (mtu !== undefined && (!Number.isInteger(mtu) || mtu < mtuMin || mtu > mtuMax))
      throw invalid(`invalid ${mtuOption}: "${String(mtuText)}"`)
    const parent = options[parentOption] || undefined
    if (parent === undefined && child.needsParent)
      throw invalid('a network in the mode passthru needs a device of the host: -o parent=')
    return { parent: parent === undefined ? undefined : this.readParent(parent), child, mtu }
  }

  private readParent(device: string): Parent {
    if (device === 'lo') throw invalid(`loopback interface is not a valid ${this.name} parent link`)
    if (!/^[^\s/:]+$/.test(device) || device.length > deviceNameLengthMax)
      throw invalid(`invalid ${parentOption}: "${device}" is not the name of a device`)
    const split = /^(.+)\.(\d{1,4})$/.exec(device)
    const id = Number(split?.[2])
    return { device, vlan: split?.[1] !== undefined && id >= 1 && id <= vlanMax ? { device: split[1], id } : undefined }
  }
}
