import type { OutsideNetwork } from './outside-network.js'
import { underlayMtu } from './drivers/overlay/data-path.js'
import type { HeldPort, HoldPort } from './ports/port-allocator.js'
import { PortSocket } from '../kernel/socket.js'
import { deleteFlows } from '../kernel/conntrack.js'
import { LinkBatch, LinkRemover, Links } from '../kernel/link.js'
import type { Address, Rule } from '../kernel/netlink-route.js'
import { inNetns, Netns } from '../kernel/netns.js'
import { Nft } from '../kernel/nft.js'
import { readSysctl } from '../kernel/sysctl.js'
import { NamespaceState } from './namespace-state.js'

/** IPPROTO_UDP. */
const udp = 17
/** RTPROT_KERNEL. */
const kernelOrigin = 2

/**
 * The host's network namespace: the daemon's own, or the namespace in the given file. Kernel sockets are opened there
 * once and stay in it.
 */
export class HostKernel implements Disposable {
  readonly links: Links
  readonly state: NamespaceState
  readonly nft: Nft
  readonly remover: LinkRemover
  private readonly netns: Netns | undefined

  constructor(
    hostNetns?: string,
    /** See `NetworkOptions`. */
    private readonly outside?: OutsideNetwork,
  ) {
    this.netns = hostNetns === undefined ? undefined : Netns.open(hostNetns)
    this.links = this.run(() => Links.open())
    this.state = this.run(() => new NamespaceState(this.links))
    this.nft = this.run(() => Nft.open())
    this.remover = this.run(() => new LinkRemover())
  }

  /** Runs `act` synchronously in the host's namespace. */
  run<T>(act: () => T): T {
    return this.netns ? inNetns(this.netns, act) : act()
  }

  /**
   * Adds the routing rules that are missing. They are marked as the kernel's, because systemd-networkd removes all other
   * foreign rules (networkd.conf(5), ManageForeignRoutingPolicyRules).
   */
  ensureRules(rules: readonly Rule[]): void {
    const present = this.state.read()
    const batch = new LinkBatch()
    // The kernel would add a second rule beside one that differs only in its origin.
    for (const rule of rules) if (!present.hasRule(rule)) batch.addRule({ ...rule, origin: kernelOrigin })
    this.links.apply(batch)
  }

  /** Adds these addresses of a device again if their routes are gone, which the kernel then adds too. */
  restoreAddressRoutes(device: string, addresses: readonly Omit<Address, 'index'>[]): void {
    const link = this.links.find(device)
    if (!link?.up) return
    const present = this.state.read()
    const batch = new LinkBatch()
    for (const address of addresses.map((one) => ({ ...one, index: link.index })))
      if (present.findAddressRouteDrift(link, [address]) !== undefined) batch.deleteAddress(address).addAddress(address)
    this.links.apply(batch)
  }

  /** Describes the first parameter that exists and has another value. */
  findSysctlDrift(wanted: Readonly<Record<string, string>>): string | undefined {
    for (const [name, value] of Object.entries(wanted)) {
      const present = this.run(() => readSysctl(name)) ?? value
      if (present !== value) return `${name.replaceAll('/', '.')} is ${present} instead of ${value}`
    }
    return undefined
  }

  /** Whether clients connect to published ports outside of this namespace. */
  get publishesElsewhere(): boolean {
    return this.outside !== undefined
  }

  get holdPort(): HoldPort {
    if (this.outside) return this.outside.hold
    return (protocol, hostIp, port, isAwaited) => this.run(() => PortSocket.hold(protocol, hostIp, port, isAwaited))
  }

  /** Lets other hosts reach a socket of this namespace, which they do anyway unless the daemon runs without root. */
  expose(protocol: 'tcp' | 'udp', hostIp: string, port: number): HeldPort | undefined {
    return this.outside?.forward(protocol, hostIp, port)
  }

  /** Whether the address is one of the host's that this namespace does not have. */
  isOutside(address: string): boolean {
    return this.outside?.mtuAt(address) !== undefined
  }

  /** The address in this namespace that stands for one of the host. */
  localAddress(address: string): string {
    return this.outside && this.isOutside(address) ? this.outside.insideAddress : address
  }

  /** The MTU of the host's device with this address. */
  underlayMtu(address: string): number {
    return this.outside?.mtuAt(address) ?? underlayMtu(this.links, address)
  }

  /**
   * Removes tracked UDP flows to these ports of the host. UDP has no connections, so a client that keeps sending would
   * keep reaching the old target.
   */
  forgetUdpFlows(hostPorts: ReadonlySet<number>): void {
    if (hostPorts.size === 0) return
    this.run(() => deleteFlows(({ original }) => original.protocol === udp && hostPorts.has(original.destinationPort)))
  }

  [Symbol.dispose](): void {
    this.state.close()
    this.links.close()
    this.remover[Symbol.dispose]()
    this.nft.close()
    this.netns?.close()
  }
}
