// The other side of unix sockets that keep message boundaries. Each reads only when the test says so.
import { closeSync, rmSync } from 'node:fs'
import { errnoOf } from '#base/errors.js'
import { syscall } from '#engine/kernel/ffi.js'
import { nativeU16 } from '#engine/kernel/netlink-message.js'
import { openUnixSocket, receive, send } from '#engine/kernel/unix-socket.js'

const bind = syscall<[number, Uint8Array, number]>('int bind(int fd, const void *address, unsigned int length)')
const listen = syscall<[number, number]>('int listen(int fd, int backlog)')
const accept = syscall<[number, null, null, number]>('int accept4(int fd, void *address, void *length, int flags)')
/** SOCK_NONBLOCK and SOCK_CLOEXEC */
const flags = 0o4000 | 0o2000000
const types = { datagram: 2, seqpacket: 5 }

export class PacketPeer implements Disposable {
  private readonly packets: Buffer[] = []
  private readonly buffer = Buffer.alloc(256 * 1024)
  /** Whether `read` has met the end of the other side's packets. */
  hasEnded = false

  private constructor(private fd: number) {}

  /** Takes over the path, like a server that starts again. */
  static bind(type: keyof typeof types, path: string): PacketPeer {
    rmSync(path, { force: true })
    const fd = openUnixSocket(types[type] | flags)
    const address = Buffer.concat([nativeU16(1), Buffer.from(`${path}\0`)])
    bind(fd, address, address.length)
    if (type === 'seqpacket') listen(fd, 128)
    return new PacketPeer(fd)
  }

  /** Throws unless a client has connected. */
  accept(): PacketPeer {
    return new PacketPeer(accept(this.fd, null, null, flags))
  }

  /** Reads what has arrived, and returns all packets so far. */
  read(): Buffer[] {
    unlessBlocked(() => {
      while (!this.hasEnded) {
        const size = receive(this.fd, this.buffer, this.buffer.length, 0)
        if (size === 0) this.hasEnded = true
        else this.packets.push(Buffer.from(this.buffer.subarray(0, size)))
      }
    })
    return this.packets
  }

  /** Returns false if the socket is full. */
  write(text: string): boolean {
    return unlessBlocked(() => send(this.fd, Buffer.from(text), Buffer.byteLength(text), 0))
  }

  close(): void {
    if (this.fd >= 0) closeSync(this.fd)
    this.fd = -1
  }
  [Symbol.dispose](): void {
    this.close()
  }
}

function unlessBlocked(act: () => void): boolean {
  try {
    act()
    return true
  } catch (thrown) {
    if (errnoOf(thrown) !== 'EAGAIN') throw thrown
    return false
  }
}
