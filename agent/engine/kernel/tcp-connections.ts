import { decodeAttributes, readU32 } from './netlink-message.js'
import { diagHeader as header, dumpTcpSockets, TcpState } from './tcp-sockets.js'

/** The kernel's figures for the traffic of a connection. Before any data, the times count from its beginning. */
export interface TcpConnection {
  /** Identifies the connection by its addresses and ports. */
  id: string
  /** The local port. */
  port: number
  /** Whether both ends have the same address. */
  isLocal: boolean
  hasReceived: boolean
  hasSent: boolean
  receivedAgoMs: number
  sentAgoMs: number
  /** The bytes that the program has not read, and those that the other end has not acknowledged. */
  queuedBytes: number
}

/** INET_DIAG_INFO, and the offsets in its struct tcp_info (linux/tcp.h). */
const infoAttribute = 2
const info = { lastDataSent: 44, lastDataReceived: 52, dataSegmentsIn: 152, dataSegmentsOut: 156, end: 160 }

/** The connections in a network namespace that are being opened, or on which the program can still send. */
export function listConnections(netns: string): TcpConnection[] {
  const states = [TcpState.synReceived, TcpState.established, TcpState.closeWait]
  return dumpTcpSockets(netns, states, [infoAttribute]).map((payload) => {
    const bytes = Buffer.from(payload)
    const hex = (from: number, to: number): string => bytes.toString('hex', from, to)
    // A connection that is being opened has no figures yet.
    const figures = decodeAttributes(payload, header.end).get(infoAttribute)
    const read = (offset: number): number => (figures && figures.length >= info.end ? readU32(figures, offset) : 0)
    return {
      id: hex(header.port, header.addressesEnd),
      port: bytes.readUInt16BE(header.port),
      isLocal: hex(header.address, header.remoteAddress) === hex(header.remoteAddress, header.addressesEnd),
      hasReceived: read(info.dataSegmentsIn) > 0,
      hasSent: read(info.dataSegmentsOut) > 0,
      receivedAgoMs: read(info.lastDataReceived),
      sentAgoMs: read(info.lastDataSent),
      queuedBytes: readU32(payload, header.unread) + readU32(payload, header.unacknowledged),
    }
  })
}
