import type { Duplex } from 'node:stream'
import { invalid } from '#base/errors.js'
import { messageBytesMax } from '../encoding/codec.js'
import type { EncodedMessage } from '../encoding/encoded-message.js'

// The frames of a direct call. See proto/raft.proto.

const headBytes = 4
/** In place of a length: the caller has no more messages. */
const endMark = 0xffff_ffff
/** The content of a record of TLS. Joining the parts of a shorter message costs less than writing each. */
const shortBytes = 16 * 1024
/** The socket is not read while the reader has this much left to take. */
const unreadBytesMax = 1024 * 1024

/** How often a manager shows its caller that it is alive. */
export const keepalivePeriodMs = 4_000

/** False if the writer should wait for `drain`. */
export function writeFrame(socket: Duplex, message: EncodedMessage): boolean {
  const parts = message instanceof Uint8Array ? [message] : message
  let length = 0
  for (const part of parts) length += part.length
  const head = Buffer.allocUnsafe(headBytes)
  head.writeUInt32BE(length)
  if (length < shortBytes) return socket.write(Buffer.concat([head, ...parts], headBytes + length))
  socket.cork()
  for (const part of [head, ...parts]) socket.write(part)
  socket.uncork()
  return socket.writableLength === 0 || !socket.writableNeedDrain
}

export function writeEndMark(socket: Duplex): void {
  const head = Buffer.allocUnsafe(headBytes)
  head.writeUInt32BE(endMark)
  socket.write(head)
}

/** The messages of a socket up to the end mark, for one reader. A slow reader slows the sender down. */
export class FrameReader implements AsyncIterableIterator<Uint8Array> {
  private readonly head = Buffer.alloc(headBytes)
  /** The head or the message that is being filled. */
  private target = this.head
  private filled = 0
  private readonly unread: Uint8Array[] = []
  private unreadBytes = 0
  private outcome: 'complete' | Error | undefined
  private wake: (() => void) | undefined

  /** `lost` makes the error for a socket that closes before the end mark. */
  constructor(
    private readonly socket: Duplex,
    lost: (cause?: Error) => Error,
  ) {
    socket.on('data', (bytes: Buffer) => this.receive(bytes))
    socket.on('error', (cause: Error) => this.end(lost(cause)))
    socket.on('close', () => this.end(lost()))
  }

  [Symbol.asyncIterator](): this {
    return this
  }

  async next(): Promise<IteratorResult<Uint8Array, undefined>> {
    for (;;) {
      const value = this.unread.shift()
      if (value) {
        this.unreadBytes -= headBytes + value.length
        if (this.unreadBytes < unreadBytesMax && this.socket.isPaused()) this.socket.resume()
        return { done: false, value }
      }
      if (this.outcome === 'complete') return { done: true, value: undefined }
      if (this.outcome) throw this.outcome
      await new Promise<void>((resolve) => (this.wake = resolve))
    }
  }

  /** Drops all further messages. The socket is still read, or closing it would take back what was written to it. */
  discard(): void {
    this.unread.length = 0
    this.end('complete')
    this.socket.resume()
  }

  private receive(bytes: Buffer): void {
    let at = 0
    while (at < bytes.length && !this.outcome) {
      const count = bytes.copy(this.target, this.filled, at)
      at += count
      this.filled += count
      if (this.filled < this.target.length) return
      if (this.target !== this.head) {
        this.add(this.target)
        continue
      }
      const length = this.head.readUInt32BE()
      if (length === endMark) this.end('complete')
      else if (length > messageBytesMax)
        this.end(invalid(`a message of ${length} bytes is over the limit of ${messageBytesMax}`))
      else if (at + length <= bytes.length) this.add(bytes.subarray(at, (at += length)))
      else {
        this.target = Buffer.allocUnsafe(length)
        this.filled = 0
      }
    }
  }

  private add(message: Uint8Array): void {
    this.target = this.head
    this.filled = 0
    this.unread.push(message)
    this.unreadBytes += headBytes + message.length
    if (this.unreadBytes >= unreadBytesMax) this.socket.pause()
    this.wakeReader()
  }

  private end(outcome: 'complete' | Error): void {
    this.outcome ??= outcome
    this.wakeReader()
  }

  private wakeReader(): void {
    const { wake } = this
    this.wake = undefined
    wake?.()
  }
}
