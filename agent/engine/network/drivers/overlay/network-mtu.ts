import { isHttpNetwork } from '#model/http/http-network.js'
import { mtuMin, mtuOption } from '#model/network.js'
import { sendsEncrypted } from '#model/networks/encrypted-option.js'
import { effectiveMtu } from '#model/networks/path-mtu.js'
import { hasIpv6 } from '../../../kernel/link.js'
import type { StoredNetwork } from '../../endpoint.js'
import type { HostKernel } from '../../host-kernel.js'
import type { NamespaceSnapshot } from '../../namespace-state.js'
import { paddedTunnelMtu, tunnelMtu } from '../wireguard/tunnel.js'
import { defaultMtu, encryptedOverlayMtu, hasAddress, ipv6MtuMin, overlayMtu, type DataPath } from './data-path.js'

/** The sizes of a network's packets on this host. */
export interface NetworkMtu {
  /** The MTU of its devices. */
  device: number
  /** The largest packet of a TCP connection. It is never above `device`. */
  tcp: number
}

/** Reads the MTU of the interface with the data path's address. At rest it asks the kernel nothing. */
export class InterfaceMtu {
  private last: { snapshot: NamespaceSnapshot; address: string; mtu: number | undefined } | undefined

  constructor(private readonly kernel: HostKernel) {}

  /** Undefined while the host lacks the address, as when its VPN is down. */
  read(address: string): number | undefined {
    const { kernel } = this
    const snapshot = kernel.state.read()
    if (this.last?.snapshot !== snapshot || this.last.address !== address) {
      const mtu = hasAddress(kernel.links, kernel.localAddress(address)) ? kernel.underlayMtu(address) : undefined
      this.last = { snapshot, address, mtu }
    }
    return this.last.mtu
  }
}

/** The sizes with which a network's outer packets fit the path between the hosts. */
export function networkMtuOf(
  network: StoredNetwork,
  { address, mtu: setting }: Pick<DataPath, 'address' | 'mtu'>,
  interfaceMtu = defaultMtu,
): NetworkMtu {
  const pathMtu = effectiveMtu(interfaceMtu, setting)
  const isTunnelled = sendsEncrypted(network.options)
  const largest = isTunnelled ? encryptedOverlayMtu(tunnelMtu(pathMtu, address)) : overlayMtu(pathMtu, address)
  const asked = Number(network.options[mtuOption] || 0)
  const fitting = asked === 0 ? largest : effectiveMtu(asked, setting || isTunnelled ? largest : undefined)
  const device = Math.max(fitting, mtuMinOf(network))
  if (setting || pathMtu <= defaultMtu || !isHttpNetwork(network)) return { device, tcp: fitting }
  // Jumbo frames seldom leave a cloud's region, so routes use them only if the swarm's setting says that they pass. The
  // devices still accept them: connections that were opened under another setting go on sending them.
  const safe = isTunnelled ? encryptedOverlayMtu(paddedTunnelMtu(defaultMtu, address)) : overlayMtu(defaultMtu, address)
  return { device, tcp: Math.min(fitting, safe) }
}

/** A link that cannot carry IPv6's smallest MTU has to send such packets in fragments (RFC 8200, section 5). */
export function mtuMinOf({ enableIpv6 }: StoredNetwork): number {
  return enableIpv6 && hasIpv6() ? ipv6MtuMin : mtuMin
}
