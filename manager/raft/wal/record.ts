import { crc32 } from 'node:zlib'
import { StatusError } from '#base/errors.js'
import { EntryKind, type Entry, type HardState } from '../core/message.js'
import type { Sealer, SealingKey } from './encryption.js'
import { findFlippedBit } from './flipped-bit.js'
import { joinShort, totalBytes, type Parts } from './byte-parts.js'

/**
 * The frame of everything that the log and the snapshots write, little-endian, at a multiple of 8:
 *
 *     0  u32  CRC-32 of the 12 header bytes that follow and of the payload
 *     4  u32  payload length
 *     8  u32  how much of this file was synced before this record was written
 *    12  u16  0x6b73 ("sk")
 *    14  u8   kind
 *    15  u8   1 when the payload is sealed, 2 when it is and names its key
 *    16       payload, then zeros up to a multiple of 8
 *
 * A payload that names its key begins with a byte 2, which programs that know nothing of named keys take for
 * the format of a segment and refuse, and the key's id (u32); what is sealed follows.
 *
 * The synced length tells a torn tail from damage: a bad record that a later good one calls synced
 * was whole once.
 */
export const RecordKind = { header: 1, hardState: 2, entry: 3, snapshot: 4, chunk: 5, end: 6 } as const
export type RecordKind = (typeof RecordKind)[keyof typeof RecordKind]

const Seal = { none: 0, unnamed: 1, named: 2 } as const
const headerBytes = 16
const keyNameBytes = 5
const magic = 0x6b73
const align = 8
/** Larger than any entry or chunk. A greater length means damage. */
const recordBytesMax = 64 * 1024 * 1024

export interface FileRecord {
  readonly kind: RecordKind
  readonly payload: Uint8Array
  /** The key that encrypted it. Absent for plain text. */
  readonly keyId: number | undefined
  /** How much of the file was synced before this record was written. */
  readonly synced: number
  /** Where the next record starts. */
  readonly end: number
}

const padded = (length: number): number => Math.ceil(length / align) * align

/** A record's position, to which an encrypted record is tied. */
function sealContext(file: string, position: number, kind: RecordKind): Uint8Array {
  return Buffer.from(`${file}:${position}:${kind}`)
}

/** Encodes one record for `position` of the file named `file`. A long payload is not copied, only encrypted. */
export function recordParts(
  kind: RecordKind,
  payload: Parts,
  location: { file: string; position: number; synced: number },
  key?: SealingKey,
): Uint8Array[] {
  const sealed = key?.seal(joinShort(payload), sealContext(location.file, location.position, kind))
  const body = !key || !sealed ? payload : joinShort(key.id === 0 ? sealed : [keyName(key.id), ...sealed])
  const length = totalBytes(body)
  const header = Buffer.alloc(headerBytes)
  header.writeUInt32LE(length, 4)
  header.writeUInt32LE(location.synced, 8)
  header.writeUInt16LE(magic, 12)
  header.writeUInt8(kind, 14)
  header.writeUInt8(!key ? Seal.none : key.id === 0 ? Seal.unnamed : Seal.named, 15)
  let checksum = crc32(header.subarray(4))
  // For an empty part without memory, zlib returns its initial value instead of the running checksum (`crc32` in zlib.h).
  for (const part of body) if (part.length > 0) checksum = crc32(part, checksum)
  header.writeUInt32LE(checksum, 0)
  return [header, ...body, Buffer.alloc(padded(headerBytes + length) - headerBytes - length)]
}

function keyName(id: number): Buffer {
  const out = Buffer.alloc(keyNameBytes)
  out.writeUInt8(Seal.named)
  out.writeUInt32LE(id, 1)
  return out
}

/**
 * The record at `position` of `data`, which starts at `base` in the file. Undefined if there is no complete, undamaged
 * one.
 */
export function decodeRecord(
  data: Buffer,
  position: number,
  file: string,
  sealer?: Sealer,
  base = 0,
): FileRecord | undefined {
  const header = checkRecord(data, position)
  if (!header) return undefined
  const { kind, length, seal, synced } = header
  const end = position + padded(headerBytes + length)
  const body = data.subarray(position + headerBytes, position + headerBytes + length)
  if (seal === Seal.none) return { kind, payload: body, keyId: undefined, synced, end }
  if (seal > Seal.named)
    throw new StatusError(
      'internal',
      `${file} is sealed in a way that this program does not know: it was written by a newer one`,
    )
  if (!sealer)
    throw new StatusError('forbidden', `${file} is encrypted and no data key was given: unlock the manager first`)
  const keyId = seal === Seal.named ? body.readUInt32LE(1) : 0
  const payload = sealer.open(
    seal === Seal.named ? body.subarray(keyNameBytes) : body,
    sealContext(file, base + position, kind),
    keyId,
  )
  return { kind, payload, keyId, synced, end }
}

/**
 * As `decodeRecord`, for a record that is damaged. If the damage is one flipped bit, flips it back in `data`. Undefined
 * if there is more damage, as after a write that a crash interrupted. Encryption proves that the result is right, so
 * for plain text this throws `damaged` instead.
 */
export function repairRecord(
  data: Buffer,
  position: number,
  file: string,
  sealer: Sealer | undefined,
  damaged: () => Error,
  base = 0,
): FileRecord | undefined {
  const flipped = flippedBit(data, position)
  if (!flipped) return undefined
  flip(data, flipped)
  if (data.readUInt8(position + 15) === Seal.none) throw damaged()
  try {
    return decodeRecord(data, position, file, sealer, base)
  } catch {
    flip(data, flipped)
    return undefined
  }
}

interface Bit {
  readonly at: number
  readonly mask: number
}

function flip(data: Buffer, { at, mask }: Bit): void {
  data.writeUInt8(data.readUInt8(at) ^ mask, at)
}

/** The bit without whose change there is an intact record at `position`. */
function flippedBit(data: Buffer, position: number): Bit | undefined {
  if (position + headerBytes > data.length) return undefined
  const repairs = (bit: Bit): boolean => {
    flip(data, bit)
    const isIntact = checkRecord(data, position) !== undefined
    flip(data, bit)
    return isIntact
  }
  // The checksum and the length come first: with a wrong length, `findFlippedBit` now and then blames another bit.
  for (let at = position; at < position + 8; at++)
    for (let mask = 1; mask < 256; mask <<= 1) if (repairs({ at, mask })) return { at, mask }
  const checked = 12 + data.readUInt32LE(position + 4)
  if (position + 4 + checked > data.length) return undefined
  const difference = crc32(data.subarray(position + 4, position + 4 + checked)) ^ data.readUInt32LE(position)
  const found = findFlippedBit(difference, checked)
  const bit = found && { at: position + 4 + found.at, mask: found.mask }
  return bit && repairs(bit) ? bit : undefined
}

/**
 * The key of the record that starts with these bytes (`recordKeyBytes`). Undefined for plain text, or if there is no
 * record.
 */
export function recordKey(head: Buffer): number | undefined {
  if (head.length < recordKeyBytes || head.readUInt16LE(12) !== magic) return undefined
  const seal = head.readUInt8(15)
  return seal === Seal.none ? undefined : seal === Seal.unnamed ? 0 : head.readUInt32LE(headerBytes + 1)
}
export const recordKeyBytes = headerBytes + keyNameBytes

function checkRecord(
  data: Buffer,
  position: number,
): { kind: RecordKind; length: number; seal: number; synced: number } | undefined {
  if (position + headerBytes > data.length || data.readUInt16LE(position + 12) !== magic) return undefined
  const length = data.readUInt32LE(position + 4)
  if (length > recordBytesMax || position + headerBytes + length > data.length) return undefined
  if (crc32(data.subarray(position + 4, position + headerBytes + length)) !== data.readUInt32LE(position))
    return undefined
  return {
    kind: data.readUInt8(position + 14) as RecordKind,
    length,
    seal: data.readUInt8(position + 15),
    synced: data.readUInt32LE(position + 8),
  }
}

/** The total length that the header at `position` announces, so that a reader knows how much to read. */
export function recordLength(header: Buffer): number | undefined {
  if (header.length < headerBytes || header.readUInt16LE(12) !== magic) return undefined
  const length = header.readUInt32LE(4)
  return length > recordBytesMax ? undefined : padded(headerBytes + length)
}
export const recordHeaderBytes = headerBytes

/** Whether an intact later record says that `position` was synced. Then the damage happened later. */
export function wasSynced(data: Buffer, position: number): boolean {
  for (let at = position + align; at + headerBytes <= data.length; at += align) {
    const header = checkRecord(data, at)
    if (header && header.synced > position) return true
  }
  return false
}

export function encodeHardState(state: HardState): Uint8Array {
  const out = Buffer.alloc(24)
  out.writeBigUInt64LE(BigInt(state.term), 0)
  out.writeBigUInt64LE(BigInt(state.vote), 8)
  out.writeBigUInt64LE(BigInt(state.commit), 16)
  return out
}

export function decodeHardState(payload: Uint8Array): HardState {
  const view = viewOf(payload)
  return { term: u64(view, 0), vote: u64(view, 8), commit: u64(view, 16) }
}

/** In parts, so that its data is not copied. */
export function encodeEntry(entry: Entry): Uint8Array[] {
  const head = Buffer.allocUnsafe(17)
  head.writeBigUInt64LE(BigInt(entry.index), 0)
  head.writeBigUInt64LE(BigInt(entry.term), 8)
  head.writeUInt8(entry.kind, 16)
  return [head, entry.data]
}

export function decodeEntry(payload: Uint8Array): Entry {
  const view = viewOf(payload)
  const kind = view.getUint8(16) === EntryKind.confChange ? EntryKind.confChange : EntryKind.normal
  // Copy, because the payload is part of a whole segment, which would stay in memory with it.
  return { index: u64(view, 0), term: u64(view, 8), kind, data: new Uint8Array(payload.subarray(17)) }
}

/** The position of a snapshot that covers the log. */
export interface SnapshotMark {
  readonly index: number
  readonly term: number
}

export function encodeMark(mark: SnapshotMark): Uint8Array {
  const out = Buffer.alloc(16)
  out.writeBigUInt64LE(BigInt(mark.index), 0)
  out.writeBigUInt64LE(BigInt(mark.term), 8)
  return out
}

export function decodeMark(payload: Uint8Array): SnapshotMark {
  const view = viewOf(payload)
  return { index: u64(view, 0), term: u64(view, 8) }
}

const viewOf = (payload: Uint8Array): DataView => new DataView(payload.buffer, payload.byteOffset, payload.byteLength)
const u64 = (view: DataView, position: number): number => Number(view.getBigUint64(position, true))
