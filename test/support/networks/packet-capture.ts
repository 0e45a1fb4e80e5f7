import { closeSync } from 'node:fs'
import koffi from 'koffi'
import { nativeU16, nativeU32 } from '#engine/kernel/netlink-message.js'
import { syscall, SystemCallError } from '#engine/kernel/ffi.js'
import { inNetns } from '#engine/kernel/netns.js'

const socket = syscall<[number, number, number]>('int socket(int domain, int type, int protocol)')
const setsockopt = syscall<[number, number, number, Uint8Array, number]>(
  'int setsockopt(int fd, int level, int name, const void *value, unsigned int length)',
)
const recv = syscall<[number, Uint8Array, number, number]>('ssize_t recv(int fd, void *data, size_t length, int flags)')

const packetFamily = 17
const rawNonBlocking = 3 | 0o4000 | 0o2000000
/** ETH_P_ALL in network byte order. */
const everything = 0x0300
const solSocket = 1
const receiveBufferForce = 33
const attachFilter = 26
/** The kernel takes only as much as is unread. */
const bufferBytes = 512 * 1024 * 1024
const solPacket = 263
const packetStatistics = 6

/** An instruction of classic BPF, as `struct sock_filter` in linux/filter.h has it. */
export type FilterInstruction = readonly [code: number, skipIfTrue: number, skipIfFalse: number, value: number]

/**
 * Captures the packets on all devices of a network namespace from its creation on (packet(7)): all, or those that a
 * filter accepts. The kernel buffers them until they are read.
 */
export class PacketCapture implements Disposable {
  private readonly fd: number
  /** With segmentation offload, a frame has 64 KiB and its header. */
  private readonly frame = new Uint8Array(2 * 65_536)

  constructor(netns: string, filter?: readonly FilterInstruction[]) {
    this.fd = inNetns(netns, () => socket(packetFamily, rawNonBlocking, everything))
    setsockopt(this.fd, solSocket, receiveBufferForce, nativeU32(bufferBytes), 4)
    if (filter) this.attach(filter)
  }

  /**
   * Returns the complete frames since the last call. Throws if the kernel dropped some, because no conclusion would be
   * reliable.
   */
  take(): Buffer[] {
    const frames: Buffer[] = []
    for (;;) {
      try {
        frames.push(Buffer.from(this.frame.subarray(0, recv(this.fd, this.frame, this.frame.length, 0))))
      } catch (thrown) {
        if (!(thrown instanceof SystemCallError) || thrown.code !== 'EAGAIN') throw thrown
        const dropped = this.dropped()
        if (dropped > 0) throw new Error(`${dropped} packets were not captured`)
        return frames
      }
    }
  }

  /** Whether a packet since the last call contains this text. */
  holds(text: string): boolean {
    return this.take().some((frame) => frame.includes(text, 0, 'latin1'))
  }

  [Symbol.dispose](): void {
    closeSync(this.fd)
  }

  private attach(filter: readonly FilterInstruction[]): void {
    const code = Buffer.from(filter.flatMap(([op, yes, no, value]) => [...nativeU16(op), yes, no, ...nativeU32(value)]))
    // `struct sock_fprog`
    const program = new Uint8Array(BigUint64Array.of(BigInt(filter.length), koffi.address(code)).buffer)
    setsockopt(this.fd, solSocket, attachFilter, program, program.length)
    // These have arrived before the filter.
    this.take()
  }

  private dropped(): number {
    const statistics = new Uint8Array(8)
    getsockopt(this.fd, solPacket, packetStatistics, statistics, nativeU32(8))
    return new DataView(statistics.buffer).getUint32(4, true)
  }
}

const getsockopt = syscall<[number, number, number, Uint8Array, Uint8Array]>(
  'int getsockopt(int fd, int level, int name, void *value, void *length)',
)
