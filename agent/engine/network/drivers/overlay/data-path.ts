import { httpDevice } from '#model/http/http-network.js'
import { pathMtuMax } from '#model/networks/path-mtu.js'
import { parseAddress } from '../../../kernel/address-bytes.js'
import { formatMac } from '../../../kernel/address-bytes.js'
import type { Links } from '../../../kernel/link.js'
import type { Address } from '../../../kernel/netlink-route.js'
import { ingressDevice } from '../../firewall/ingress-marks.js'

/** Where this node receives packets of overlay networks. */
export interface DataPath {
  nodeId: string
  /** One of this host's addresses. */
  address: string
  /** The address that other nodes send to, if a router translates it into `address`. */
  publicAddress?: string
  /** Whether the host has had `address`. Networks then work within the host while it lacks it, as when a VPN is down. */
  mayLackAddress?: boolean
  /** The UDP port. */
  port: number
  /** The swarm's setting for the largest packet between its hosts. */
  mtu?: number | undefined
}

/** The length of the headers that VXLAN adds to a frame: outer IP, UDP, VXLAN and inner Ethernet. */
const overheadBytes = { ipv4: 50, ipv6: 70 }
/** The MTU of Ethernet, and of most paths through the internet. */
export const defaultMtu = 1500
/** RFC 8200: the kernel has no IPv6 on a device with a smaller MTU. */
export const ipv6MtuMin = 1280

/** The MTU of overlay networks over a device with this MTU and address. */
export function overlayMtu(deviceMtu: number, address: string): number {
  return deviceMtu - (address.includes(':') ? overheadBytes.ipv6 : overheadBytes.ipv4)
}

/** The MTU of the device with this address. */
export function underlayMtu(links: Links, address: string): number {
  const at = hostAddresses(links).find((one) => one.address === address)
  const mtu = (at && links.findIndex(at.index)?.mtu) ?? defaultMtu
  // Loopback devices, in a test lab or with a /32 address, have a larger MTU than the wire.
  return Math.min(mtu, pathMtuMax)
}

/** The MTU of overlay networks inside encrypted tunnels, where outer packets are IPv6. */
export function encryptedOverlayMtu(tunnelMtu: number): number {
  return tunnelMtu - overheadBytes.ipv6
}

/** The end of the host's own veth pair on the bridge of a network. */
export const hostBridgeEnd = 'host'

/** The addresses of this host, without those of its devices on overlay networks. */
export function hostAddresses(links: Links): Address[] {
  const inner = [ingressDevice, httpDevice].map((name) => links.find(name)?.index)
  return links.addresses().filter(({ index }) => !inner.includes(index))
}

/** Whether this host has the address. Loopback has all of 127.0.0.0/8, and lists one address. */
export function hasAddress(links: Links, address: string): boolean {
  return address.startsWith('127.') || hostAddresses(links).some((one) => one.address === address)
}

/**
 * The MAC address of a node on the ingress network: `06:42` and four bytes from its data path address, so every node
 * can calculate it. On the network of the HTTP proxies, the bytes are its address there.
 */
export function macOfNode(address: string): string {
  return formatMac(Uint8Array.from([0x06, 0x42, ...fourBytes(address)]))
}

/**
 * A node's number for marks and routing tables. It follows from its data path address, so it is the same on all nodes
 * and after restarts.
 */
export function markOfNode(address: string): number {
  const [a = 0, b = 0, c = 0, d = 0] = fourBytes(address)
  const mark = ((a << 24) | (b << 16) | (c << 8) | d) >>> 0
  // The first numbers are the kernel's own tables.
  return mark < 256 ? mark + 0x0100_0000 : mark
}

/** Connection tracking zones: 0 is the kernel's default, 1 stands for a task's own host. */
const firstNodeZone = 2

/**
 * The 16-bit connection tracking zone for flows that come in through a node. It is unique within a /16 network, and
 * nearly always elsewhere.
 */
export function zoneOfNode(address: string): number {
  const [a = 0, b = 0, c = 0, d = 0] = fourBytes(address)
  const zone = ((a << 8) | b) ^ ((c << 8) | d)
  return zone < firstNodeZone ? zone + 0x8000 : zone
}

/** The IPv4 address itself. For IPv6, an FNV-1a hash. */
function fourBytes(address: string): number[] {
  const bytes = parseAddress(address)
  if (bytes.length === 4) return [...bytes]
  let hash = 0x811c9dc5
  for (const byte of bytes) hash = Math.imul(hash ^ byte, 0x01000193) >>> 0
  return [hash >>> 24, (hash >>> 16) & 0xff, (hash >>> 8) & 0xff, hash & 0xff]
}
