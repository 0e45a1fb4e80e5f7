import { closeSync } from 'node:fs'
import { errnoOf } from '#base/errors.js'
import { formatAddress, parseAddress } from './address-bytes.js'
import type { FlowTuple } from './conntrack.js'
import { decodeAttributes, nativeU32, type NetlinkWriter } from './netlink-message.js'
import { NetlinkProtocol, NetlinkSocket } from './netlink-socket.js'
import { openRawTcpSocket, sendDatagram } from './socket.js'
import { TcpState } from './tcp-sockets.js'

/** A connection as its socket sees it. IPv4 addresses of IPv6 sockets are given as IPv4 addresses. */
export interface TcpConnection extends Omit<FlowTuple, 'protocol'> {
  uid: number
  mark: number
}

/* Messages and structures: sock_diag(7), linux/sock_diag.h and linux/inet_diag.h. */
const byFamily = 20
const destroy = 21
const markAttribute = 15
const [inet, inet6, tcp] = [2, 10, 6]
const socketIdBytes = 48
const messageBytes = 72
const { established, synSent, finWait1, finWait2 } = TcpState
/** In these states a program may wait for the other side. */
const waitingStates = [established, synSent, finWait1, finWait2].reduce((bits, state) => bits | (1 << state), 0)

/** The TCP sockets of the namespace in which the thread opened this. Another thread reads them, so nothing blocks. */
export class TcpConnections implements Disposable {
  private readonly socket = NetlinkSocket.open(NetlinkProtocol.socketDiagnostics)

  /**
   * Aborts the connections that `isMeant` selects: their programs get ECONNABORTED, and their peers a reset. Returns them.
   * A kernel without CONFIG_INET_DIAG_DESTROY aborts none.
   */
  async abort(isMeant: (connection: TcpConnection) => boolean): Promise<TcpConnection[]> {
    const aborted: TcpConnection[] = []
    try {
      for (const family of [inet, inet6]) {
        const list = { what: 'list TCP sockets', type: byFamily, flags: 0, body: requestFor(family) }
        for (const { payload } of await this.socket.dumpElsewhere(list)) {
          const connection = decodeConnection(payload)
          if (!isMeant(connection)) continue
          // The id has a cookie, so no other socket with these addresses is hit.
          const body = requestFor(family, payload.subarray(4, 4 + socketIdBytes))
          this.socket.request({
            what: 'abort a connection',
            type: destroy,
            flags: 0,
            body,
            tolerate: ['ENOENT', 'ESTALE'],
          })
          aborted.push(connection)
        }
      }
    } catch (thrown) {
      if (!['ENOENT', 'EOPNOTSUPP', 'ENOTSUP'].includes(errnoOf(thrown) ?? '')) throw thrown
    }
    return aborted
  }

  [Symbol.dispose](): void {
    this.socket.close()
  }
}

/** `struct inet_diag_req_v2`. */
function requestFor(family: number, id: Uint8Array = new Uint8Array(socketIdBytes)): (writer: NetlinkWriter) => void {
  return (writer) => {
    writer.u8(family).u8(tcp).u16(0).u32(waitingStates)
    for (const byte of id) writer.u8(byte)
  }
}

/** `struct inet_diag_msg`. */
function decodeConnection(payload: Uint8Array): TcpConnection {
  const bytes = Buffer.from(payload)
  const addressAt = (at: number): string => {
    if (bytes[0] === inet) return formatAddress(bytes.subarray(at, at + 4))
    const isMapped = bytes.toString('hex', at, at + 12) === '00000000000000000000ffff'
    return formatAddress(bytes.subarray(isMapped ? at + 12 : at, at + 16))
  }
  const readU32 = (word: Uint8Array): number => new Uint32Array(Uint8Array.from(word).buffer)[0] ?? 0
  return {
    sourcePort: bytes.readUInt16BE(4),
    destinationPort: bytes.readUInt16BE(6),
    source: addressAt(8),
    destination: addressAt(24),
    uid: readU32(bytes.subarray(64, 68)),
    mark: readU32(decodeAttributes(payload, messageBytes).get(markAttribute) ?? nativeU32(0)),
  }
}

/**
 * Ends a connection that a client elsewhere has to an address of the thread's namespace, where it has neither a socket nor
 * a tracked flow. A reset needs a sequence number that only the client knows. So this sends a segment outside its window,
 * which it must acknowledge (RFC 9293, section 3.10.7.4), and the kernel answers that with the right reset.
 */
export function provokeReset({ source, sourcePort, destination, destinationPort }: FlowTuple): void {
  const segment = Buffer.alloc(20)
  segment.writeUInt16BE(destinationPort, 0)
  segment.writeUInt16BE(sourcePort, 2)
  // A header of five words, and the flag ACK.
  segment.writeUInt16BE(0x5010, 12)
  segment.writeUInt16BE(0xffff, 14)
  // The pseudo headers of both families have the same sum.
  const pseudoHeader = [parseAddress(destination), parseAddress(source), Uint8Array.of(0, tcp, 0, segment.length)]
  segment.writeUInt16BE(checksumOf(Buffer.concat([...pseudoHeader, segment])), 16)
  const fd = openRawTcpSocket(destination)
  try {
    sendDatagram(fd, segment, source, 0)
  } finally {
    closeSync(fd)
  }
}

/** RFC 1071, for an even number of bytes. */
function checksumOf(bytes: Buffer): number {
  let sum = 0
  for (let at = 0; at < bytes.length; at += 2) sum += bytes.readUInt16BE(at)
  while (sum > 0xffff) sum = (sum & 0xffff) + (sum >>> 16)
  return ~sum & 0xffff
}
