import { hash } from 'node:crypto'
import { fstatSync, read, readSync } from 'node:fs'
import { promisify } from 'node:util'
import { TimeSlice } from '#base/time-slice.js'
import { findDataStart } from '../../kernel/files.js'
import type { BlockChange } from './changes.js'

const readInPool = promisify(read)

export const pageBytes = 4096
/** How much is read at once, and the most that one change writes. */
export const chunkBytes = 1024 * 1024
/** For a smaller read or write, the way through the thread pool costs more than the call. */
export const pooledBytesMin = 64 * 1024

const zeros = Buffer.alloc(chunkBytes)

/** Tells which blocks of a file the copy already has. */
export interface Baseline {
  /** A power of two, up to `chunkBytes`. */
  blockBytes: number
  /** False only if the copy surely has nothing but zeros there. */
  mayHaveData(start: number, end: number): Promise<boolean> | boolean
  /** Called before the blocks of this range are asked for. */
  load?(offset: number, length: number): Promise<void>
  has(block: Buffer, offset: number): boolean
}

/** A copy of which nothing is known. */
export const unknownBaseline: Baseline = { blockBytes: pageBytes, mayHaveData: () => true, has: () => false }
/** A copy that has just been created. */
export const emptyBaseline: Baseline = { blockBytes: pageBytes, mayHaveData: () => false, has: isZero }

/** The hashes of a file's blocks by their offsets. Blocks of zeros have none. */
export type BlockHashes = Map<number, string>

/** A copy on another node, of which `before` is known. Fills `after` for the next pass. */
export function hashBaseline(before: BlockHashes | undefined, after: BlockHashes, blockBytes: number): Baseline {
  return {
    blockBytes,
    mayHaveData: () => before !== undefined,
    has(block, offset) {
      if (!isZero(block)) after.set(offset, hash('sha256', block, 'binary'))
      return before?.get(offset) === after.get(offset)
    },
  }
}

/** Compares files block by block, one at a time. */
export class BlockReader {
  private readonly chunk = Buffer.allocUnsafe(chunkBytes)
  private readonly oldChunk = Buffer.allocUnsafe(chunkBytes)
  private readonly slice = new TimeSlice()

  constructor(private readonly signal: AbortSignal) {}

  /** A copy in an open file of this host. */
  fileBaseline(fd: number): Baseline {
    let loadedAt = 0
    return {
      blockBytes: pageBytes,
      mayHaveData: async (start, end) => (await findDataStart(fd, start)) < end,
      load: (offset, length) => {
        loadedAt = offset
        return fill(this.oldChunk.subarray(0, length), fd, offset)
      },
      has: (block, offset) => block.compare(this.oldChunk, offset - loadedAt, offset - loadedAt + block.length) === 0,
    }
  }

  /** The blocks in a range of a file that the copy lacks. Long holes are not read. */
  async *compare(fd: number, start: number, end: number, baseline: Baseline): AsyncGenerator<BlockChange> {
    const mayHaveHoles = end - start > chunkBytes && isSparse(fd)
    for (let offset = start; offset < end; ) {
      await this.slice.pause()
      this.signal.throwIfAborted()
      const dataStart = mayHaveHoles ? await findDataStart(fd, offset) : offset
      const holeEnd = Math.min(end, Math.floor(dataStart / chunkBytes) * chunkBytes)
      if (holeEnd > offset) {
        if (await baseline.mayHaveData(offset, holeEnd)) yield { kind: 'zero', offset, length: holeEnd - offset }
        offset = holeEnd
        continue
      }
      const chunk = this.chunk.subarray(0, Math.min(chunkBytes, end - offset))
      // Both reads have to end before an error lets the caller close the files.
      for (const result of await Promise.allSettled([fill(chunk, fd, offset), baseline.load?.(offset, chunk.length)]))
        if (result.status === 'rejected') throw result.reason
      yield* findChanges(chunk, offset, baseline)
      offset += chunk.length
    }
  }
}

/** Neighbouring blocks share a change. */
function findChanges(chunk: Buffer, chunkOffset: number, baseline: Baseline): BlockChange[] {
  const runs: { kind: BlockChange['kind']; start: number; end: number }[] = []
  for (let start = 0; start < chunk.length; start += baseline.blockBytes) {
    const block = chunk.subarray(start, start + baseline.blockBytes)
    if (baseline.has(block, chunkOffset + start)) continue
    const kind = isZero(block) ? 'zero' : 'write'
    const last = runs.at(-1)
    if (last?.kind === kind && last.end === start) last.end += block.length
    else runs.push({ kind, start, end: start + block.length })
  }
  return runs.map(({ kind, start, end }) => {
    const [offset, length] = [chunkOffset + start, end - start]
    return kind === 'zero' ? { kind, offset, length } : { kind, offset, length, data: chunk.subarray(start, end) }
  })
}

function isZero(block: Buffer): boolean {
  return block.compare(zeros, 0, block.length) === 0
}

function isSparse(fd: number): boolean {
  const { blocks, size } = fstatSync(fd)
  return blocks * 512 < size / 2
}

/** Bytes beyond the end of the file read as zeros. */
async function fill(buffer: Buffer, fd: number, offset: number): Promise<void> {
  let done = 0
  while (done < buffer.length) {
    const length = buffer.length - done
    const count =
      length < pooledBytesMin
        ? readSync(fd, buffer, done, length, offset + done)
        : (await readInPool(fd, buffer, done, length, offset + done)).bytesRead
    if (count === 0) break
    done += count
  }
  buffer.fill(0, done)
}
