import { execFileSync } from 'node:child_process'
import { Socket } from 'node:net'
import { join } from 'node:path'
import { LinkBatch, Links } from '#engine/kernel/link.js'
import { createNetns, deleteNetns, inNetns, Netns } from '#engine/kernel/netns.js'
import { openSocket } from '#engine/kernel/socket.js'
import { writeSysctlIfPresent } from '#engine/kernel/sysctl.js'

/** The addresses of a host on the underlay. */
export const ipv4Of = (n: number): string => `10.77.0.${n}`
export const ipv6Of = (n: number): string => `fd77::${n.toString(16)}`
const gateway = 254
/** The address of a host behind NAT, in the network between it and its router. */
const lanAddressOf = (n: number): string => `192.168.77.${n}`

/** How a host is connected: with both IP families, with IPv6 alone, or with IPv4 behind a router of its own. */
export type Uplink = 'dual-stack' | 'ipv6' | 'nat'

/** A home router: it translates what leaves, and admits only the answers. */
const routerRules = `table ip router {
  chain input { type filter hook input priority filter; iifname "eth0" drop; }
  chain forward { type filter hook forward priority filter; iifname "eth0" ct state != { established, related } drop; }
  chain postrouting { type nat hook postrouting priority srcnat; oifname "eth0" masquerade; }
}`

/** Opens a TCP connection from a network namespace to an IP address. */
export function connectFrom(netns: string, address: string, port: number): Socket {
  const fd = inNetns(netns, () => openSocket({ protocol: 'tcp', family: address.includes(':') ? 6 : 4 }))
  return new Socket({ fd }).connect(port, address)
}

/**
 * The switch between the hosts: a bridge in its own namespace. The peer of each host's `eth0` is a port of it. The
 * machine's own namespace is not changed.
 */
export class Underlay {
  private constructor(private readonly folder: string) {}

  static create(folder: string): Underlay {
    const underlay = new Underlay(folder)
    createNetns(underlay.path)
    using links = inNetns(underlay.path, () => Links.open())
    quietIpv6(underlay.path)
    sayUnreachable(underlay.path)
    links.apply(new LinkBatch().addLink({ name: 'br0' }, { kind: 'bridge', multicastSnooping: false }))
    const index = indexOf(links, 'br0')
    const batch = new LinkBatch().addAddress({ index, address: ipv4Of(gateway), prefixLength: 24 })
    links.apply(batch.addAddress({ index, address: ipv6Of(gateway), prefixLength: 64 }).setLink(index, { up: true }))
    return underlay
  }

  /** Creates the namespace of a host, connected and with a default route. */
  plug(n: number, netns: string, uplink: Uplink = 'dual-stack'): void {
    createHostNetns(netns)
    if (uplink === 'nat') {
      this.plugBehindRouter(n, netns)
      return
    }
    using host = Netns.open(netns)
    using ports = inNetns(this.path, () => Links.open())
    using links = host.run(() => Links.open())
    ports.apply(
      new LinkBatch().addLink(
        { name: portOf(n), master: indexOf(ports, 'br0') },
        { kind: 'veth', peer: { name: 'eth0', netnsFd: host.fd } },
      ),
    )
    this.setPort(n, true)
    const index = indexOf(links, 'eth0')
    const batch = new LinkBatch()
      .addAddress({ index, address: ipv6Of(n), prefixLength: 64 })
      .setLink(index, { up: true })
      .setRoute({ family: 6, destination: '::/0', gateway: ipv6Of(gateway), index })
    if (uplink === 'dual-stack')
      batch
        .addAddress({ index, address: ipv4Of(n), prefixLength: 24 })
        .setRoute({ family: 4, destination: '0.0.0.0/0', gateway: ipv4Of(gateway), index })
    links.apply(batch)
  }

  /** Removes the namespace of a host that has no router. */
  unplug(n: number, netns: string): void {
    using ports = inNetns(this.path, () => Links.open())
    ports.apply(new LinkBatch().deleteLink(indexOf(ports, portOf(n))))
    deleteNetns(netns)
  }

  /** The router of a host behind NAT: its namespace, and its address on the host's side. */
  routerOf(n: number): { netns: string; ipv4: string } {
    return { netns: join(this.folder, `router${n}.net`), ipv4: lanAddressOf(gateway) }
  }

  /** Connects or disconnects a host. */
  setPort(n: number, up: boolean): void {
    using ports = inNetns(this.path, () => Links.open())
    ports.apply(new LinkBatch().setLink(indexOf(ports, portOf(n)), { up }))
  }

  /** The router takes the host's place on the underlay. */
  private plugBehindRouter(n: number, netns: string): void {
    const router = this.routerOf(n).netns
    this.plug(n, router)
    using host = Netns.open(netns)
    using ports = inNetns(router, () => Links.open())
    using links = host.run(() => Links.open())
    ports.apply(new LinkBatch().addLink({ name: 'lan0' }, { kind: 'veth', peer: { name: 'eth0', netnsFd: host.fd } }))
    const lan = indexOf(ports, 'lan0')
    ports.apply(
      new LinkBatch()
        .addAddress({ index: lan, address: lanAddressOf(gateway), prefixLength: 24 })
        .setLink(lan, { up: true }),
    )
    inNetns(router, () => {
      writeSysctlIfPresent('net/ipv4/ip_forward', '1')
      execFileSync('nft', [routerRules])
    })
    const index = indexOf(links, 'eth0')
    links.apply(
      new LinkBatch()
        .addAddress({ index, address: lanAddressOf(n), prefixLength: 24 })
        .setLink(index, { up: true })
        .setRoute({ family: 4, destination: '0.0.0.0/0', gateway: lanAddressOf(gateway), index }),
    )
  }

  private get path(): string {
    return join(this.folder, 'underlay')
  }
}

const portOf = (n: number): string => `host${n}`

function createHostNetns(netns: string): void {
  createNetns(netns)
  quietIpv6(netns)
  // Bridges in another network namespace do not inherit these settings, so set them as on most hosts.
  inNetns(netns, () => {
    for (const family of ['ip', 'ip6']) writeSysctlIfPresent(`net/bridge/bridge-nf-call-${family}tables`, '0')
  })
}

function indexOf(links: Links, name: string): number {
  const link = links.find(name)
  if (!link) throw new Error(`no link ${name}`)
  return link.index
}

/**
 * The gateway leads nowhere and answers at once, so that a registry look-up does not wait. All addresses behind it are
 * its own, without an open port, because every program understands closed ports. UDP sockets get no error for
 * unreachable networks.
 */
function sayUnreachable(netns: string): void {
  inNetns(netns, () => {
    writeSysctlIfPresent('net/ipv4/icmp_ratelimit', '0')
    writeSysctlIfPresent('net/ipv6/icmp/ratelimit', '0')
    for (const family of ['-4', '-6']) {
      execFileSync('ip', ['link', 'set', 'lo', 'up'])
      execFileSync('ip', [family, 'route', 'add', 'local', 'default', 'dev', 'lo'])
    }
  })
}

/** Addresses in the lab are unique, so checking for duplicates would only delay them. */
function quietIpv6(netns: string): void {
  inNetns(netns, () => writeSysctlIfPresent('net/ipv6/conf/default/accept_dad', '0'))
}
