import { constants } from 'node:fs'
import { open, type FileHandle } from 'node:fs/promises'
import { must } from '#base/assert.js'
import { chunkBytes, readAt } from '#engine/volume/capture/blocks.js'
import { cutExtents, toExtent, toRange, type Extent } from '#engine/volume/patch/extents.js'
import { damagedPatch, type PatchedFile } from '#engine/volume/patch/patch-format.js'
import { makeRoom } from '#engine/volume/room.js'
import { countBytes, uniteRanges } from '#engine/volume/watch/ranges.js'
import type { Range } from '#engine/volume/watch/watch.js'

/** `__O_TMPFILE` of fcntl.h. With `O_DIRECTORY`, it makes a file without a name, which no crash can leave behind. */
const withoutName = 0o20_000_000

/** The part of some patches' blocks that some of their files need. restic can only print them from their start. */
export class FetchedBlocks implements AsyncDisposable {
  private constructor(private readonly file: FileHandle | undefined) {}

  /** `places` says where the blocks of each patch lie among all, and `dump` gets its position. Throws `NoRoomError`. */
  static async fetch(
    extents: readonly Extent[],
    places: readonly Range[],
    dump: (position: number) => AsyncIterable<Uint8Array>,
    scratch: string,
  ): Promise<FetchedBlocks> {
    const stored = extents.flatMap(({ at, length }): Range[] => (at === undefined ? [] : [[at, at + length]]))
    const wanted = uniteRanges(Infinity, stored)
    if (wanted.length === 0) return new FetchedBlocks(undefined)
    await makeRoom(scratch, { bytes: countBytes(wanted), inodes: 1 })
    const file = await open(scratch, withoutName | constants.O_DIRECTORY | constants.O_RDWR, 0o600)
    try {
      for (const [position, [start, end]] of places.entries()) {
        const own = cutExtents(wanted.map(toExtent), [[0, start]], end).map(toRange)
        if (own.length > 0) await copyRanges(dump(position), start, own, file)
      }
    } catch (thrown) {
      await file.close()
      throw thrown
    }
    return new FetchedBlocks(file)
  }

  /** The content of a file, from that in its base, which may be shorter or longer. */
  async *patch(
    { size, extents }: PatchedFile,
    base: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
  ): AsyncGenerator<Uint8Array> {
    let [offset, next] = [0, 0]
    const patchChunk = async (chunk: Buffer): Promise<Buffer> => {
      const end = offset + chunk.length
      for (let extent = extents[next]; extent && extent.offset < end; extent = extents[++next]) {
        for (const { offset: start, length, at } of cutExtents([extent], [[0, offset]], end)) {
          const part = chunk.subarray(start - offset, start - offset + length)
          if (at === undefined) part.fill(0)
          else await readAt(part, must(this.file, 'its blocks were fetched').fd, at)
        }
        if (extent.offset + extent.length > end) break
      }
      offset = end
      return chunk
    }
    for await (const chunk of base)
      if (offset < size) yield await patchChunk(Buffer.from(chunk.subarray(0, size - offset)))
    while (offset < size) yield await patchChunk(Buffer.alloc(Math.min(chunkBytes, size - offset)))
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.file?.close()
  }
}

async function copyRanges(
  chunks: AsyncIterable<Uint8Array>,
  firstOffset: number,
  ranges: readonly Range[],
  file: FileHandle,
): Promise<void> {
  let [offset, next] = [firstOffset, 0]
  for await (const chunk of chunks) {
    const end = offset + chunk.length
    for (let range = ranges[next]; range && range[0] < end; range = ranges[++next]) {
      const [start, stop] = [Math.max(offset, range[0]), Math.min(end, range[1])]
      for (let at = start; at < stop;) at += (await file.write(chunk, at - offset, stop - at, at)).bytesWritten
      if (range[1] > end) break
    }
    if (next === ranges.length) return
    offset = end
  }
  throw damagedPatch('its blocks are cut off')
}
