import { TarError } from './header.js'

/**
 * Sparse files in the formats of GNU tar (its manual, "Storing Sparse Files"): the archive holds only parts of a file,
 * and between them are zeros.
 */
export interface SparseMap {
  parts: { offset: number; bytes: number }[]
  /** The size of the whole file. */
  fileBytes: number
}

const partsMax = 1_000_000
/** The digits of the largest number with 64 bits. */
const digitsMax = 20
const zeros = Buffer.alloc(1024 * 1024)

/** Whether a chunk of a file's content stands for a hole, which need not be written. */
export function isHole(chunk: Buffer): boolean {
  return chunk.buffer === zeros.buffer
}

/** The map in PAX records, version 0.1. Undefined if the content starts with it, as in version 1.0. */
export function paxSparseMap(records: ReadonlyMap<string, Buffer>): SparseMap | undefined {
  const text = (key: string): string | undefined => records.get(`GNU.sparse.${key}`)?.toString('latin1')
  const map = text('map')
  return map === undefined
    ? undefined
    : { parts: partsOf(map.split(',').map(Number)), fileBytes: Number(text('realsize') ?? text('size')) }
}

/** Reads the map at the start of the content: the number of parts, then offset and size of each, one a line. */
export async function leadingSparseParts(block: () => Promise<Buffer>): Promise<SparseMap['parts']> {
  const numbers: number[] = []
  let text = ''
  for (;;) {
    text += (await block()).toString('latin1')
    const lines = text.split('\n')
    text = lines.pop() ?? ''
    for (const line of lines) {
      numbers.push(Number(line))
      const [count = 0] = numbers
      if (!(count <= partsMax)) throw new TarError(`a sparse file of more than ${partsMax} parts`)
      // The rest of the block is padding.
      if (numbers.length === 1 + 2 * count) return partsOf(numbers.slice(1))
    }
    if (text.length > digitsMax) throw new TarError('damaged map of a sparse file')
  }
}

/** The map of the old format, from the header and the blocks that follow it. */
export async function oldSparseMap(header: Buffer, block: () => Promise<Buffer>): Promise<SparseMap> {
  const numbers: number[] = []
  const number = (from: Buffer, at: number): number => {
    if ((from[at] ?? 0) & 0x80) return Number(from.readBigUInt64BE(at + 4))
    return parseInt(
      from
        .toString('latin1', at, at + 12)
        .replace(/\0.*$/s, '')
        .trim() || '0',
      8,
    )
  }
  const take = (from: Buffer, start: number, count: number): boolean => {
    for (let at = start; at < start + count * 24 && from[at] !== 0; at += 24)
      numbers.push(number(from, at), number(from, at + 12))
    return from[start + count * 24] !== 0
  }
  for (let more = take(header, 386, 4); more; more = take(await block(), 0, 21))
    if (numbers.length > 2 * partsMax) throw new TarError(`a sparse file of more than ${partsMax} parts`)
  return { parts: partsOf(numbers), fileBytes: number(header, 483) }
}

function partsOf(numbers: readonly number[]): SparseMap['parts'] {
  return Array.from({ length: Math.ceil(numbers.length / 2) }, (_, n) => ({
    offset: numbers[2 * n] ?? NaN,
    bytes: numbers[2 * n + 1] ?? NaN,
  }))
}

/** The content of a sparse file, with its zeros. */
export class SparseContent {
  private at = 0
  private next = 0

  /** `storedBytes` is the size of all parts in the archive. Throws `TarError` if the map does not fit. */
  constructor(
    readonly map: SparseMap,
    storedBytes: number,
  ) {
    let end = 0
    let stored = 0
    for (const { offset, bytes } of map.parts) {
      if (!(Number.isSafeInteger(offset) && Number.isSafeInteger(bytes) && offset >= end && bytes >= 0))
        throw new TarError('damaged map of a sparse file')
      end = offset + bytes
      stored += bytes
    }
    if (!(Number.isSafeInteger(map.fileBytes) && end <= map.fileBytes) || stored !== storedBytes)
      throw new TarError('the map of a sparse file does not fit its content')
  }

  /** The next chunk. `stored` reads at most so many bytes from the archive. Undefined at the end. */
  async read(stored: (bytesMax: number) => Promise<Buffer | undefined>): Promise<Buffer | undefined> {
    const { parts, fileBytes } = this.map
    for (let part = parts[this.next]; part && this.at >= part.offset + part.bytes; part = parts[this.next]) this.next++
    const part = parts[this.next]
    const chunk =
      part && this.at >= part.offset
        ? await stored(part.offset + part.bytes - this.at)
        : zeros.subarray(0, Math.min(zeros.length, (part?.offset ?? fileBytes) - this.at))
    this.at += chunk?.length ?? 0
    return chunk?.length === 0 ? undefined : chunk
  }
}
