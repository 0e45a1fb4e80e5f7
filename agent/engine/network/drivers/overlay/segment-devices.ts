/** The bridge and the VXLAN devices in the namespace of an overlay network. */
import { LinkBatch, Links } from '../../../kernel/link.js'
import type { Link } from '../../../kernel/netlink-route.js'
import type { Netns } from '../../../kernel/netns.js'
import { writeSysctlIfPresent } from '../../../kernel/sysctl.js'
import { macOfHex } from '../../endpoint.js'

export const bridgeName = 'br0'
/** A network has two VXLAN devices while it changes over to encryption. */
export const vxlanNames = ['vxlan0', 'vxlan1']

/** How outer packets travel. */
export interface Way {
  isTunnelled: boolean
  /** This node's source address. Inside the tunnels it is a wildcard, because the route decides. */
  local: string
  /** The host's own namespace, or that of the tunnels. */
  outer: Links
}

/** The settings of a network's devices. */
export interface SegmentSettings {
  vni: number
  /** UDP port of the data path. */
  port: number
  mtu: number
  /** The first one sends. */
  ways: readonly [Way, ...Way[]]
}

export function findVxlan(links: Links, isTunnelled: boolean): Link | undefined {
  return vxlanNames.map((name) => links.find(name)).find((link) => link && !link.hasSource === isTunnelled)
}

/** Creates the devices that are missing, and brings all up. A device for another way stays. */
export function ensureDevices(netns: Netns, id: string, settings: SegmentSettings): void {
  using links = netns.run(() => Links.open())
  const { mtu, vni, port, ways } = settings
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
  for (const { isTunnelled, local, outer } of ways) {
    const name = vxlanNames.find((one) => !links.find(one)) ?? ''
    // Created in the namespace of the outer packets, then moved into the network's.
    if (!findVxlan(links, isTunnelled))
      outer.apply(
        new LinkBatch().addLink(
          { name, mtu, mac: macOfHex(hexOf(id), '06:42'), netnsFd: netns.fd },
          {
            kind: 'vxlan',
            vni,
            port,
            local,
            learning: false,
            proxy: true,
            ...(local === '::' && { ipv6WithoutChecksum: true }),
          },
        ),
      )
    const vxlan = findVxlan(links, isTunnelled)?.index ?? 0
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
  }
}

/** 8 hexadecimal digits of an id that is written in base 36. */
function hexOf(id: string): string {
  let hash = 0x811c9dc5
  for (const character of id) hash = Math.imul(hash ^ character.charCodeAt(0), 0x01000193) >>> 0
  return hash.toString(16).padStart(8, '0')
}
