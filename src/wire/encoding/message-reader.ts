import protobuf from 'protobufjs/minimal.js'

/** Ids, names and states are at most this long. */
const shortBytesMax = 64
/** A power of two, with room for the ids of 10,000 nodes. */
const recentCount = 1 << 15

/** Short texts that were read lately, each in the place that its hash gives. */
const recent = Array<string>(recentCount).fill('')

/** The names of actions and states are at most this long. */
const wordBytesMax = 7

/**
 * Reads a protobuf message, and makes equal words one string. The reader of the library builds each short text from
 * fragments, which stay in memory as such.
 */
export class MessageReader extends protobuf.BufferReader {
  /**
   * With `sharesIds`, equal ids and names become one string too: thousands of tasks name the same service and node. To
   * find them costs more than it saves unless they are kept.
   */
  constructor(
    bytes: Buffer,
    private readonly sharesIds = false,
  ) {
    super(bytes)
  }

  override stringVerify(): string {
    const buf = this.buf as Buffer
    const length = buf[this.pos] ?? Infinity
    const start = this.pos + 1
    const end = start + length
    if (length > shortBytesMax || end > this.len) return super.stringVerify()
    let hash = length
    let bits = 0
    for (let at = start; at < end; at++) {
      const byte = buf[at] as number
      bits |= byte
      hash = (Math.imul(hash, 31) + byte) | 0
    }
    // It is not ASCII.
    if (bits > 127) return super.stringVerify()
    this.pos = end
    if (length > wordBytesMax && !this.sharesIds) return buf.toString('latin1', start, end)
    const index = (hash ^ (hash >>> 15)) & (recentCount - 1)
    const known = recent[index] as string
    return spells(buf, start, length, known) ? known : (recent[index] = buf.toString('latin1', start, end))
  }
}

function spells(buf: Uint8Array, start: number, length: number, text: string): boolean {
  if (text.length !== length) return false
  for (let at = 0; at < length; at++) if (text.charCodeAt(at) !== buf[start + at]) return false
  return true
}
