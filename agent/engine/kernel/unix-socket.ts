import { closeSync, constants, openSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { syscall, withDetail } from './ffi.js'
import { nativeU16 } from './netlink-message.js'

const openSocket = syscall<[number, number, number]>('int socket(int domain, int type, int protocol)')
const connect = syscall<[number, Uint8Array, number]>('int connect(int fd, const void *address, unsigned int length)')
export const receive = syscall<[number, Uint8Array, number, number]>(
  'ssize_t recv(int fd, void *data, size_t length, int flags)',
)
export const send = syscall<[number, Uint8Array, number, number]>(
  'ssize_t send(int fd, const void *data, size_t length, int flags)',
)
const shutdown = syscall<[number, number]>('int shutdown(int fd, int how)')

/** MSG_NOSIGNAL */
export const noSignal = 0x4000
/** SHUT_WR */
const writing = 1
const unixFamily = 1
/** `sun_path` has 108 bytes with the zero at its end. */
const socketPathBytesMax = 107

/** Returns the descriptor of a new socket. `type` includes flags, as in socket(2). */
export function openUnixSocket(type: number): number {
  return openSocket(unixFamily, type, 0)
}

/** Connects a socket to a path, which may be longer than a socket address allows. */
export function connectTo(fd: number, path: string): void {
  const isTooLong = Buffer.byteLength(path) > socketPathBytesMax
  const folder = isTooLong ? openSync(dirname(path), constants.O_RDONLY | constants.O_DIRECTORY) : undefined
  try {
    const reachable = folder === undefined ? path : join('/proc/self/fd', String(folder), basename(path))
    const address = Buffer.concat([nativeU16(unixFamily), Buffer.from(reachable), Buffer.alloc(1)])
    withDetail(path, () => connect(fd, address, address.length))
  } finally {
    if (folder !== undefined) closeSync(folder)
  }
}

/** Closes our direction of a connection. The other side reads the end, and can continue sending. */
export function endWriting(fd: number): void {
  shutdown(fd, writing)
}
