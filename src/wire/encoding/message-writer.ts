import protobuf from 'protobufjs/minimal.js'
import { keptCopy } from './kept-copy.js'

/** Longer values are not copied before the message is finished. */
const longBytesMin = 4096

/** A larger buffer is not used for the next message. */
const keptBytesMax = 64 * 1024

/** A long value, and where it follows in the buffer. */
interface LongValue {
  at: number
  readonly bytes: Uint8Array
}

/**
 * Writes a protobuf message without copying long byte fields more than once. The writer of the library copies such a
 * field into a growing buffer, then moves it for the length of every message around it, and copies it for the result.
 */
export class MessageWriter extends protobuf.BufferWriter {
  private long: LongValue[] = []
  private longTotal = 0
  /** The number of long values at each `fork`. */
  private forks: number[] = []

  /** Starts over with the same buffer, unless it has grown too large to keep. */
  restart(): void {
    if (this.buf.length > keptBytesMax) this.buf = Buffer.allocUnsafeSlow(keptBytesMax)
    this.pos = 0
    this.states = null
    this.view = null
    if (this.long.length > 0) this.long = []
    this.longTotal = 0
    if (this.forks.length > 0) this.forks = []
  }

  /** Throws for a negative number, which no reader would accept. An entry of the log must never have one. */
  override uint64(value: number): this {
    if (value < 0) throw new RangeError(`number ${value} is out of range`)
    super.uint64(value)
    return this
  }

  /** A place in the message, for `since`. */
  mark(): number {
    return this.pos
  }

  /** A copy of what was written after the mark. Undefined if it is longer than `bytesMax`, or has long values. */
  since(mark: number, bytesMax: number): Uint8Array | undefined {
    const isWhole = this.long.every(({ at }) => at < mark)
    return isWhole && this.pos - mark <= bytesMax ? keptCopy(this.buf.subarray(mark, this.pos)) : undefined
  }

  override bytes(value: Uint8Array | string): this {
    if (typeof value === 'string' || value.length < longBytesMin) {
      super.bytes(value)
      return this
    }
    this.uint32(value.length)
    this.long.push({ at: this.pos, bytes: value })
    this.longTotal += value.length
    return this
  }

  override fork(): this {
    this.forks.push(this.long.length)
    super.fork()
    return this
  }

  override ldelim(): this {
    const before = this.forks.pop()
    if (before === undefined || before === this.long.length) {
      super.ldelim()
      return this
    }
    const inside = this.long.slice(before)
    // `fork` left one byte for the length, which needs more.
    const start = (this.states as number[]).pop() as number
    const end = this.pos
    const length = varint(end - start - 1 + inside.reduce((sum, { bytes }) => sum + bytes.length, 0))
    const more = length.length - 1
    this.raw(new Uint8Array(more))
    this.buf.copyWithin(start + length.length, start + 1, end)
    this.buf.set(length, start)
    for (const value of inside) value.at += more
    return this
  }

  override finish(): Buffer {
    return Buffer.concat(this.partsWithin(this.buf), this.pos + this.longTotal)
  }

  /** The message in parts that follow one another. Long values are those that were written, not copies. */
  parts(): Uint8Array[] {
    return this.partsWithin(Buffer.from(this.buf.subarray(0, this.pos)))
  }

  private partsWithin(short: Uint8Array): Uint8Array[] {
    const parts: Uint8Array[] = []
    let from = 0
    for (const { at, bytes } of this.long) {
      parts.push(short.subarray(from, at), bytes)
      from = at
    }
    parts.push(short.subarray(from, this.pos))
    return parts
  }
}

function varint(value: number): number[] {
  const out: number[] = []
  let rest = value
  for (; rest > 127; rest >>>= 7) out.push((rest & 127) | 128)
  return [...out, rest]
}
