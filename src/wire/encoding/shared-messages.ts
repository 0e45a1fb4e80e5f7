import { keptCopy } from './kept-copy.js'
import { MessageWriter } from './message-writer.js'

/** Longer messages are rarely repeated, and would fill the memory. */
const bytesMax = 8 * 1024
/**
 * Each message type has a cache of decoded messages, which is emptied when it reaches one of these limits. They leave
 * room for the specs of all services of a large swarm.
 */
const cachedMessagesMax = 20_000
const cachedBytesMax = 8 * 1024 * 1024

/** The parts of the library's reader that this file uses. */
interface Reader {
  buf: Uint8Array
  pos: number
  len: number
}
/** The part of a generated message type of `gen/skep.js` that is replaced. */
interface SharedType {
  prototype: object
  encode: unknown
  decode: unknown
}
type Encode = (message: object, writer: unknown, depth?: number) => unknown
type Decode = (reader: Reader, length?: number, end?: number, depth?: number, target?: object) => object

/**
 * Makes a type of message cheap that many others contain, as thousands of tasks contain the spec of their service. An
 * object that is encoded again is copied from the first time. Equal messages are decoded once and become one object, so
 * that the memory of a task does not include them. This relies on nobody changing them, as the store does for its
 * objects' versions: so it is not for types that have one.
 */
export function shareMessages(type: SharedType): void {
  shareEncoding(type)
  type.decode = sharedDecoder(type.decode as Decode)
  sharedTypes.add(type.prototype)
}

/** As `shareMessages`, for messages that many receivers get, but each of them once. */
export function shareEncoding(type: Pick<SharedType, 'encode'>): void {
  type.encode = sharedEncoder(type.encode as Encode)
}

const sharedTypes = new Set<object>()

/** Whether equal messages of this type are one object. */
export const isShared = (prototype: object): boolean => sharedTypes.has(prototype)

function sharedEncoder(encode: Encode): Encode {
  /** Undefined for objects that were encoded once: most never are again. */
  const known = new WeakMap<object, Uint8Array | undefined>()
  return (message, writer, depth) => {
    if (!(writer instanceof MessageWriter)) return encode(message, writer, depth)
    const bytes = known.get(message)
    if (bytes) return writer.raw(bytes)
    const isRepeated = known.has(message)
    const mark = writer.mark()
    encode(message, writer, depth)
    known.set(message, isRepeated ? writer.since(mark, bytesMax) : undefined)
    return writer
  }
}

function sharedDecoder(decode: Decode): Decode {
  /** By the hash of their bytes. Of two contents with the same hash, the later one stays. */
  const known = new Map<number, { bytes: Uint8Array; message: object }>()
  let knownBytes = 0
  return (reader, length, end, depth, target) => {
    const { buf, pos } = reader
    if (length === undefined || length > bytesMax || target || pos + length > reader.len)
      return decode(reader, length, end, depth, target)
    const hash = hashOf(buf, pos, pos + length)
    const seen = known.get(hash)
    if (seen?.bytes.length === length && standsAt(seen.bytes, buf, pos)) {
      reader.pos = pos + length
      return seen.message
    }
    const message = decode(reader, length, end, depth, target)
    if (known.size >= cachedMessagesMax || knownBytes >= cachedBytesMax) {
      known.clear()
      knownBytes = 0
    }
    knownBytes += length
    known.set(hash, { bytes: keptCopy(buf.subarray(pos, pos + length)), message })
    return message
  }
}

/**
 * FNV-1a, cut to a small integer, which V8 keeps without an object. Contents such as `web-1` and `web-2` differ in a few
 * bits only, and must not take each other's place.
 */
function hashOf(buf: Uint8Array, start: number, end: number): number {
  let hash = 0x811c9dc5 | 0
  for (let at = start; at < end; at++) hash = Math.imul(hash ^ (buf[at] as number), 0x01000193)
  return (hash << 1) >> 1
}

function standsAt(bytes: Uint8Array, buf: Uint8Array, start: number): boolean {
  for (let at = 0; at < bytes.length; at++) if (bytes[at] !== buf[start + at]) return false
  return true
}
