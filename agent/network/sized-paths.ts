import { familyOf } from '#base/ip-family.js'
import { openSocket } from '#engine/kernel/socket.js'
import { writeSysctl } from '#engine/kernel/sysctl.js'
import type { NetworkController } from '#engine/network/controller.js'
import { tunnelOverheadBytes } from '#engine/network/drivers/wireguard/tunnel.js'
import type { NetworkPeer } from '#model/networks/network-table.js'
import { listProbedPeers, peersPerKind } from './probed-paths.js'
import type { ClusterTables } from './tables/cluster-tables.js'
import { sizedProbes } from './probe/data-path-probe.js'
import type { EchoTarget } from './probe/echo.js'
import type { SizedPath } from './size-probe.js'

const ipHeaderBytes = { 4: 20, 6: 40 }
const udpHeaderBytes = 8

/** The echo of ICMPv6 (RFC 4443, section 4). The kernel fills in the checksum and the identifier. */
const echoRequest = 128
const echoReply = 129
const sequenceAt = 6
const pings: Pick<EchoTarget, 'port' | 'bytesMin' | 'request' | 'numberOf'> = {
  // The kernel ignores the port, but Node.js wants one.
  port: 1,
  bytesMin: 8,
  request(number, bytes) {
    const request = Buffer.alloc(bytes)
    request[0] = echoRequest
    request.writeUInt16BE(number, sequenceAt)
    return request
  },
  numberOf: (answer) => (answer[0] === echoReply ? answer.readUInt16BE(sequenceAt) : undefined),
}

/** The paths whose sizes this node measures. An answer is as long as its request, so each covers both directions. */
export function listSizedPaths(controller: NetworkController, tables: ClusterTables): SizedPath[] {
  const { dataPath: own } = controller
  const peers = own ? listProbedPeers(own.nodeId, tables) : []
  if (!own || peers.length === 0) return []
  return [plainPaths, encryptedPaths].flatMap((list) => list(controller, own.address, peers).slice(0, peersPerKind))
}

/** These lead to the port of the data path's probes. Routers may fragment them, as they may the packets of VXLAN. */
function plainPaths({ kernel, networks }: NetworkController, own: string, peers: readonly NetworkPeer[]): SizedPath[] {
  const mtu = networks.overlayDriver.pathMtu
  const family = familyOf(own)
  const bind = { address: kernel.localAddress(own), port: 0 }
  const open = (): number => kernel.run(() => openSocket({ protocol: 'udp', family, bind, mayFragment: true }))
  return peers.flatMap(({ nodeId, address, probePort: port }) => {
    if (mtu === undefined || port === undefined) return []
    const target = { ...sizedProbes(nodeId), address, port, openSocket: open }
    return [{ kind: 'vxlan', nodeId, mtu, headersBytes: ipHeaderBytes[family] + udpHeaderBytes, target }]
  })
}

/** Inside the tunnels the other node's kernel answers. */
function encryptedPaths(
  { encryption, networks }: NetworkController,
  own: string,
  peers: readonly NetworkPeer[],
): SizedPath[] {
  const { tunnelMtu } = networks.overlayDriver
  if (tunnelMtu === undefined || !encryption.announcement) return []
  const { netns } = encryption.inside().space
  const overheadBytes = tunnelOverheadBytes(own)
  const sizes = { mtu: tunnelMtu + overheadBytes, headersBytes: ipHeaderBytes[6] + overheadBytes }
  return peers.flatMap(({ nodeId }) => {
    const address = encryption.addressOf(nodeId)
    if (address === undefined) return []
    const target = { ...pings, address, openSocket: () => netns.run(openPingSocket) }
    return [{ kind: 'wireguard', nodeId, ...sizes, target }]
  })
}

/** No group may ping in a new namespace, not even root's. The parameter holds for IPv6 too (icmp(7)). */
function openPingSocket(): number {
  const group = process.getegid?.() ?? 0
  writeSysctl('net/ipv4/ping_group_range', `${group}\t${group}`)
  return openSocket({ protocol: 'icmpv6', family: 6 })
}
