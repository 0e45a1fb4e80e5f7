import { readFile } from 'node:fs/promises'
import { Socket } from 'node:net'
import type { Clock } from '#base/clock.js'
import { errnoOf } from '#base/errors.js'
import { familyOf } from '#base/ip-family.js'
import { formatAddress } from './address-bytes.js'
import { nativeU32, readU32 } from './netlink-message.js'
import { AddressFamily } from './netlink-route.js'
import { NetlinkProtocol, NetlinkSocket } from './netlink-socket.js'
import { inNetns } from './netns.js'
import { openSocket } from './socket.js'

/** States of TCP sockets (include/net/tcp_states.h). */
export const TcpState = {
  established: 1,
  synSent: 2,
  synReceived: 3,
  finWait1: 4,
  finWait2: 5,
  closeWait: 8,
  listen: 10,
} as const

/** IPv4 addresses of IPv6 sockets are given as IPv4 addresses. */
export interface TcpSocket {
  address: string
  port: number
  remoteAddress: string
  /** For a listener, the connections that its program has not accepted yet. */
  queued: number
}

/** A local connection is accepted or refused at once, unless the listener's queue is full or a firewall drops it. */
const connectTimeoutMs = 500

/** The TCP sockets with one of these states in a process's network namespace (proc_net_tcp). None if it has ended. */
export async function readTcpSockets(pid: number, states: readonly number[]): Promise<TcpSocket[]> {
  const sockets: TcpSocket[] = []
  for (const table of ['tcp', 'tcp6']) {
    const text = await readFile(`/proc/${pid}/net/${table}`, 'latin1').catch((thrown: unknown) => {
      // The kernel has no IPv6, or the process has ended.
      if (['ENOENT', 'ESRCH', 'EINVAL'].includes(errnoOf(thrown) ?? '')) return ''
      throw thrown
    })
    const rows = text.matchAll(/: (\w+):(\w+) (\w+):\w+ (\w+) \w+:(\w+) /g)
    for (const [, local = '', port = '', remote = '', state = '', queued = ''] of rows)
      if (states.includes(parseInt(state, 16)))
        sockets.push({
          address: decodeAddress(local),
          port: parseInt(port, 16),
          remoteAddress: decodeAddress(remote),
          queued: parseInt(queued, 16),
        })
  }
  return sockets
}

/** The offsets in struct inet_diag_msg (linux/inet_diag.h). Its ports are in network order, and its attributes follow it. */
export const diagHeader = {
  family: 0,
  port: 4,
  address: 8,
  remoteAddress: 24,
  addressesEnd: 40,
  unread: 56,
  unacknowledged: 60,
  end: 72,
} as const

/**
 * The listening TCP sockets of a network namespace that has this process. None if both are gone. Each read of /proc walks
 * the connection table of the whole host, which takes milliseconds, so it serves only where the kernel has no other way.
 */
export async function readListeners(netns: string, pid: number): Promise<TcpSocket[]> {
  let payloads: Uint8Array[] | undefined
  try {
    payloads = tryDump(netns, [TcpState.listen], [])
  } catch (thrown) {
    // The namespace has just been removed.
    if (!['ENOENT', 'EINVAL'].includes(errnoOf(thrown) ?? '')) throw thrown
  }
  return payloads?.map(decodeSocket) ?? readTcpSockets(pid, [TcpState.listen])
}

function decodeSocket(payload: Uint8Array): TcpSocket {
  const bytes = Buffer.from(payload)
  const length = bytes[diagHeader.family] === AddressFamily.ipv4 ? 4 : 16
  const addressAt = (offset: number): string => formatUnmapped(bytes.subarray(offset, offset + length))
  return {
    address: addressAt(diagHeader.address),
    port: bytes.readUInt16BE(diagHeader.port),
    remoteAddress: addressAt(diagHeader.remoteAddress),
    queued: readU32(payload, diagHeader.unread),
  }
}

/** TCPDIAG_GETSOCK of linux/inet_diag.h, which lists the sockets of both families. */
const getTcpSockets = 18

/**
 * The messages about the TCP sockets with these states in a network namespace (sock_diag(7)), with these attributes.
 * Empty if the kernel cannot list them. Throws if there is no namespace.
 */
export function dumpTcpSockets(
  netns: string,
  states: readonly number[],
  attributes: readonly number[] = [],
): Uint8Array[] {
  return tryDump(netns, states, attributes) ?? []
}

/** Undefined if the kernel cannot list the sockets. */
function tryDump(netns: string, states: readonly number[], attributes: readonly number[]): Uint8Array[] | undefined {
  const maskOf = (bits: readonly number[]): number => bits.reduce((mask, bit) => mask | (1 << bit), 0)
  using socket = inNetns(netns, () => NetlinkSocket.open(NetlinkProtocol.socketDiagnostics))
  try {
    const messages = socket.dump({
      what: 'list TCP sockets',
      type: getTcpSockets,
      flags: 0,
      // struct inet_diag_req: a word that ends with the attributes, 12 that could select sockets, the states, and an unused word.
      body: (writer) => {
        writer
          .u8(0)
          .u8(0)
          .u8(0)
          .u8(maskOf(attributes) >> 1)
        for (let word = 0; word < 12; word++) writer.u32(0)
        writer.u32(maskOf(states)).u32(0)
      },
    })
    return messages.map(({ payload }) => payload)
  } catch (thrown) {
    if (['ENOENT', 'EOPNOTSUPP', 'ENOTSUP'].includes(errnoOf(thrown) ?? '')) return undefined
    throw thrown
  }
}

/**
 * The TCP ports on which programs in a network namespace listen. Unlike /proc, this does not walk the connections of the
 * whole host. Empty if the kernel cannot list them. Throws if there is no namespace.
 */
export function listListeningPorts(netns: string, family?: 4 | 6): Set<number> {
  const all = dumpTcpSockets(netns, [TcpState.listen])
  const wanted = all.filter((payload) => !family || payload[diagHeader.family] === AddressFamily[`ipv${family}`])
  return new Set(wanted.map((payload) => Buffer.from(payload).readUInt16BE(diagHeader.port)))
}

/** The addresses at which programs in a network namespace listen on a TCP port. Throws if there is no namespace. */
export function listListeningAddresses(netns: string, port: number): string[] {
  // In struct inet_diag_msg, the local address follows the two ports.
  return dumpTcpSockets(netns, [TcpState.listen])
    .filter((payload) => Buffer.from(payload).readUInt16BE(4) === port)
    .map((payload) => formatAddress(payload.subarray(8, payload[0] === AddressFamily.ipv4 ? 12 : 24)))
}

/** Connects to a port from inside a network namespace, and closes the connection. Throws if there is no namespace. */
export function acceptsConnection(clock: Clock, netns: string, address: string, port: number): Promise<boolean> {
  const socket = new Socket({ fd: inNetns(netns, () => openSocket({ protocol: 'tcp', family: familyOf(address) })) })
  return new Promise((resolve) => {
    const finish = (isAccepted: boolean): void => {
      timer.cancel()
      socket.destroy()
      resolve(isAccepted)
    }
    const timer = clock.setTimer(connectTimeoutMs, () => finish(false))
    // A socket that happens to get the port as its own connects to itself.
    socket.on('error', () => finish(false)).connect(port, address, () => finish(socket.localPort !== port))
  })
}

/** The kernel prints an address as words of 32 bits in the host's byte order. */
export function decodeAddress(hex: string): string {
  return formatUnmapped(Buffer.concat((hex.match(/.{8}/g) ?? []).map((word) => nativeU32(parseInt(word, 16)))))
}

function formatUnmapped(bytes: Buffer): string {
  const isMapped = bytes.toString('hex').startsWith('00000000000000000000ffff')
  return formatAddress(isMapped ? bytes.subarray(12) : bytes)
}
