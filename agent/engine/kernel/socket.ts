import { closeSync } from 'node:fs'
import { errnoOf } from '#base/errors.js'
import { nativeU16, nativeU32 } from './netlink-message.js'
import { parseAddress } from './address-bytes.js'
import { familyOf } from '#base/ip-family.js'
import { syscall, withDetail } from './ffi.js'

const setsockopt = syscall<[number, number, number, Uint8Array, number]>(
  'int setsockopt(int fd, int level, int name, const void *value, unsigned int length)',
)

/** SOL_SOCKET and its options (asm-generic/socket.h). */
export const solSocket = 1
export const SocketOption = {
  reuseAddress: 2,
  sendBuffer: 7,
  receiveBuffer: 8,
  receiveTimeout: 20,
  sendTimeout: 21,
  sendBufferForce: 32,
  receiveBufferForce: 33,
  mark: 36,
} as const

/** Sets an option of a socket. `value` has the kernel's byte order. Throws `SystemCallError`. */
export function setSocketOption(fd: number, level: number, name: number, value: Uint8Array): void {
  setsockopt(fd, level, name, value, value.length)
}

/** Sets the size of a socket's buffer. Without root, the host's limits apply (net.core.wmem_max and rmem_max). */
export function setBufferSize(fd: number, kind: 'send' | 'receive', bytes: number): void {
  try {
    setSocketOption(fd, solSocket, SocketOption[`${kind}BufferForce`], nativeU32(bytes))
  } catch (thrown) {
    if (errnoOf(thrown) !== 'EPERM') throw thrown
    setSocketOption(fd, solSocket, SocketOption[`${kind}Buffer`], nativeU32(bytes))
  }
}

const socket = syscall<[number, number, number]>('int socket(int domain, int type, int protocol)')
const bind = syscall<[number, Uint8Array, number]>('int bind(int fd, const void *address, unsigned int length)')
const listen = syscall<[number, number]>('int listen(int fd, int backlog)')
const shutdown = syscall<[number, number]>('int shutdown(int fd, int how)')
const sendto = syscall<[number, Uint8Array, number, number, Uint8Array, number]>(
  'long sendto(int fd, const void *data, size_t size, int flags, const void *address, unsigned int length)',
)
const fcntl = syscall<[number, number, number]>('int fcntl(int fd, int command, long argument)')

const inet = 2
const inet6 = 10
/** F_DUPFD_CLOEXEC */
const duplicateCloexec = 1030
/** SHUT_RD */
const shutReading = 0
const servingBacklog = 511
const solIp = 0
/** IP_FREEBIND of ip(7), which also applies to IPv6 sockets. */
const freeBind = 15
/** IP_MTU_DISCOVER and IP_PMTUDISC_DONT (ip(7)). */
const mtuDiscovery = 10
const neverDiscover = 0
const solIpv6 = 41
const ipv6Only = 26
const closeOnExec = 0o2000000
/** SOCK_RAW | SOCK_NONBLOCK */
const rawNonBlocking = 3 | 0o4000
const kinds = {
  tcp: { type: 1, protocol: 6 },
  udp: { type: 2, protocol: 17 },
  sctp: { type: 1, protocol: 132 },
  icmpv6: { type: 2, protocol: 58 },
} as const

/** The properties of a new socket. */
interface SocketRequest {
  protocol: keyof typeof kinds
  family: 4 | 6
  /** Without it, the socket is not bound. Port 0 is any. With `isAwaited`, the host need not have the address yet. */
  bind?: { address: string; port: number; reuseAddress?: boolean; isAwaited?: boolean }
  /** The length of the queue for a listening socket. Without it, the socket does not listen. */
  backlog?: number
  /** The mark of its packets (SO_MARK), for policy routing. */
  mark?: number
  /** Whether routers may fragment its packets. With IPv6 they never do. */
  mayFragment?: boolean
}

/**
 * Opens a socket in the thread's namespace and returns its descriptor. The socket stays in that namespace, so Node.js
 * can use it afterwards (`server.listen({ fd })`, `dgram.bind({ fd })`, `new net.Socket({ fd })`). Throws
 * `SystemCallError`: EADDRINUSE, EADDRNOTAVAIL, EACCES, EPROTONOSUPPORT. IPv6 sockets accept only IPv6.
 */
export function openSocket(request: SocketRequest): number {
  const { type, protocol } = kinds[request.protocol]
  const fd = socket(request.family === 6 ? inet6 : inet, type | closeOnExec, protocol)
  try {
    if (request.family === 6) setSocketOption(fd, solIpv6, ipv6Only, nativeU32(1))
    if (request.mark !== undefined) setSocketOption(fd, solSocket, SocketOption.mark, nativeU32(request.mark))
    if (request.mayFragment && request.family === 4) setSocketOption(fd, solIp, mtuDiscovery, nativeU32(neverDiscover))
    if (request.bind) {
      const { address, port, reuseAddress: reuse } = request.bind
      if (reuse) setReuseAddress(fd, true)
      if (request.bind.isAwaited) setSocketOption(fd, solIp, freeBind, nativeU32(1))
      const where = socketAddress(parseAddress(address), port)
      withDetail(`${address}:${port}/${request.protocol}`, () => bind(fd, where, where.length))
    }
    if (request.backlog !== undefined) listen(fd, request.backlog)
    return fd
  } catch (thrown) {
    closeSync(fd)
    throw thrown
  }
}

/** Opens a socket that sends TCP segments of the caller's making from this address (raw(7)). It never blocks. */
export function openRawTcpSocket(address: string): number {
  const fd = socket(familyOf(address) === 6 ? inet6 : inet, rawNonBlocking | closeOnExec, kinds.tcp.protocol)
  try {
    const where = socketAddress(parseAddress(address), 0)
    bind(fd, where, where.length)
    return fd
  } catch (thrown) {
    closeSync(fd)
    throw thrown
  }
}

/**
 * Reserves a port in the thread's namespace with a socket that is bound but does not listen, so that no other program can
 * use it. Connections that no rule redirects are refused at once, instead of waiting in a queue that nobody reads.
 * Throws like `openSocket`.
 */
export class PortSocket implements Disposable {
  private constructor(
    private fd: number,
    private readonly protocol: SocketRequest['protocol'],
  ) {}

  static hold(protocol: 'tcp' | 'udp' | 'sctp', address: string, port: number, isAwaited = false): PortSocket {
    const request = { protocol, family: familyOf(address) }
    try {
      return new PortSocket(openSocket({ ...request, bind: { address, port, isAwaited } }), protocol)
    } catch (thrown) {
      // UDP has no connections that linger, and with address reuse two programs could have the port.
      if (protocol === 'udp' || errnoOf(thrown) !== 'EADDRINUSE') throw thrown
    }
    // With address reuse, connections in TIME_WAIT of an earlier server do not prevent binding. Newer kernels then let
    // others bind too, without a look at the port's sockets, until one of them has listened. So this one listens for a
    // moment.
    const listens = protocol === 'tcp'
    const fd = openSocket({
      ...request,
      bind: { address, port, isAwaited, reuseAddress: true },
      ...(listens && { backlog: 0 }),
    })
    if (listens) shutdown(fd, shutReading)
    setReuseAddress(fd, false)
    return new PortSocket(fd, protocol)
  }

  /** Returns another descriptor of the socket to serve the port after all. A TCP socket then listens. */
  serve(): number {
    if (this.protocol === 'tcp') {
      // Nobody else can bind while it listens, but its connections must not block the next one after its end.
      setReuseAddress(this.fd, true)
      listen(this.fd, servingBacklog)
    }
    return duplicateSocket(this.fd)
  }

  close(): void {
    if (this.fd < 0) return
    closeSync(this.fd)
    this.fd = -1
  }
  [Symbol.dispose](): void {
    this.close()
  }
}

/** Another descriptor of the socket. The caller closes it. */
export function duplicateSocket(fd: number): number {
  return fcntl(fd, duplicateCloexec, 0)
}

/** Sends a datagram from a socket that Node.js must not read. Throws `SystemCallError`. */
export function sendDatagram(fd: number, data: Uint8Array, address: string, port: number): void {
  const target = socketAddress(parseAddress(address), port)
  sendto(fd, data, data.length, 0, target, target.length)
}

function setReuseAddress(fd: number, on: boolean): void {
  setSocketOption(fd, solSocket, SocketOption.reuseAddress, nativeU32(on ? 1 : 0))
}

/** Encodes `struct sockaddr_in` or `sockaddr_in6`. */
export function socketAddress(address: Uint8Array, port: number): Uint8Array {
  const ipv6 = address.length === 16
  const bytes = new Uint8Array(ipv6 ? 28 : 16)
  bytes.set(nativeU16(ipv6 ? inet6 : inet))
  bytes.set([port >> 8, port & 0xff], 2)
  bytes.set(address, ipv6 ? 8 : 4)
  return bytes
}
