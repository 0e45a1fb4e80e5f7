import { mkdirSync } from 'node:fs'
import { dirname } from 'node:path'
import { LinkBatch, Links } from '../../../kernel/link.js'
import { createNetns, deleteNetns, Netns } from '../../../kernel/netns.js'
import { writeSysctlIfPresent } from '../../../kernel/sysctl.js'
import { NamespaceState } from '../../namespace-state.js'

/** RT_TABLE_MAIN. */
const mainTable = 254

/**
 * The namespace inside the tunnels. It contains only WireGuard interfaces and the VXLAN sockets of encrypted networks.
 * The interfaces exchange their encrypted packets in the host's namespace. So packets reach these VXLAN sockets only
 * through a tunnel, and never leave them unencrypted, whatever the host's routes and firewall are.
 */
export class TunnelSpace implements Disposable {
  readonly links: Links
  private readonly state: NamespaceState
  private constructor(readonly netns: Netns) {
    this.links = netns.run(() => Links.open())
    this.state = netns.run(() => new NamespaceState(this.links))
  }

  /** Opens the namespace, and creates it if necessary. */
  static open(path: string): TunnelSpace {
    mkdirSync(dirname(path), { recursive: true, mode: 0o700 })
    createNetns(path)
    const netns = Netns.open(path)
    netns.run(() => {
      // This namespace forwards nothing, and its addresses are unique by construction.
      for (const name of ['ipv4/ip_forward', 'ipv6/conf/all/forwarding', 'ipv6/conf/default/forwarding'])
        writeSysctlIfPresent(`net/${name}`, '0')
      for (const name of ['accept_ra', 'accept_dad', 'accept_redirects', 'disable_ipv6'])
        writeSysctlIfPresent(`net/ipv6/conf/default/${name}`, '0')
      for (const name of ['all', 'lo']) writeSysctlIfPresent(`net/ipv6/conf/${name}/disable_ipv6`, '0')
    })
    return new TunnelSpace(netns)
  }

  /** Sets the address of an interface that was moved here, and brings it up. */
  bringUp(name: string, address: string): void {
    const index = this.links.find(name)?.index
    if (index === undefined) throw new Error(`the interface ${name} does not exist`)
    this.links.apply(
      new LinkBatch()
        .setLink(index, { linkLocalIpv6: false })
        .addAddress({ index, address, prefixLength: 128 })
        .setLink(index, { up: true }),
    )
  }

  /** Routes packets for a remote address through an interface, with the source address that the other end expects. */
  route(destination: string, name: string, source: string): void {
    const index = this.links.find(name)?.index
    if (index === undefined) return
    this.links.apply(new LinkBatch().setRoute({ family: 6, destination: `${destination}/128`, index, source }))
  }

  /** The remote addresses with routes, including routes that an earlier daemon set. */
  routed(): string[] {
    // Routes that the kernel adds for the interfaces' own addresses have no source.
    return this.links
      .routes()
      .flatMap(({ destination, source, table }) =>
        table === mainTable && source !== undefined && destination.endsWith('/128')
          ? [destination.slice(0, -'/128'.length)]
          : [],
      )
  }

  /** Describes the first difference in an interface, its MTU, its address, or its routes to these remote addresses. */
  findDrift(name: string, mtu: number, address: string, destinations: readonly string[]): string | undefined {
    const present = this.state.read()
    const link = present.devices.get(name)
    if (link && link.mtu !== mtu) return `device ${name} has an MTU of ${link.mtu} instead of ${mtu}`
    return present.findDeviceDrift({
      name,
      addresses: [{ address, prefixLength: 128 }],
      routes: destinations.map((destination) => ({ family: 6, destination: `${destination}/128` })),
    })
  }

  /**
   * Gives an interface this MTU. False if it has to be made again for that: wireguard-go pads packets by the MTU that it
   * has read before the interface moved here.
   */
  resize(name: string, mtu: number): boolean {
    const link = this.links.find(name)
    if (link?.kind !== 'wireguard') return link?.mtu === mtu
    this.links.apply(new LinkBatch().setLink(link.index, { mtu }))
    return true
  }

  unroute(destination: string): void {
    this.links.apply(new LinkBatch().deleteRoute({ family: 6, destination: `${destination}/128` }))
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

/** Removes the namespace with its contents, if it exists. */
export function removeTunnelSpace(path: string): void {
  deleteNetns(path)
}
