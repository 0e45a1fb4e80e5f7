import { closeSync } from 'node:fs'
import koffi from 'koffi'
import { cFunction, syscall } from './ffi.js'
import { nativeU16, nativeU32 } from './netlink-message.js'
import { NetlinkProtocol } from './netlink-socket.js'
import { setBufferSize } from './socket.js'

const socket = syscall<[number, number, number]>('int socket(int domain, int type, int protocol)')
const bind = syscall<[number, Uint8Array, number]>('int bind(int fd, const void *address, unsigned int length)')
const recv = cFunction<[number, null, number, number], number>(
  'ssize_t recv(int fd, void *data, size_t length, int flags)',
)

const netlinkFamily = 16
const rawCloexec = 3 | 0o2000000
const dontWait = 0x40
/** The smallest buffer holds fewer messages than this. */
const readsMax = 16

/** RTNLGRP_* of linux/rtnetlink.h, for both families. Neighbours include forwarding entries. */
const groups = { links: [1], neighbours: [3], addresses: [5, 9], routes: [7, 11], rules: [8, 19] } as const
export type RouteObjects = keyof typeof groups

/**
 * Tells with one system call whether objects have changed in the namespace in which the thread opened this. The
 * kernel's notifications are not decoded, so the buffer is tiny: its overflow (ENOBUFS, netlink(7)) is a change too.
 */
export class RouteChanges {
  private fd = socket(netlinkFamily, rawCloexec, NetlinkProtocol.route)

  constructor(objects: readonly RouteObjects[]) {
    try {
      const mask = objects.flatMap((name) => groups[name]).reduce((bits: number, group) => bits | (1 << (group - 1)), 0)
      // struct sockaddr_nl: the family, padding, any port, and the groups.
      const address = Uint8Array.from([...nativeU16(netlinkFamily), ...new Uint8Array(6), ...nativeU32(mask)])
      setBufferSize(this.fd, 'receive', 0)
      bind(this.fd, address, address.length)
    } catch (thrown) {
      this.close()
      throw thrown
    }
  }

  /** Returns whether anything has changed since the last call. */
  poll(): boolean {
    for (let reads = 0; reads < readsMax; reads++)
      if (recv(this.fd, null, 0, dontWait) < 0 && koffi.errno() === koffi.os.errno['EAGAIN']) return reads > 0
    return true
  }

  close(): void {
    if (this.fd >= 0) closeSync(this.fd)
    this.fd = -1
  }
}
