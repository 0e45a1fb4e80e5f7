import { constants } from 'node:fs'
import type { ByteString } from '../../snapshot/paths.js'
import { typeOf } from '../capture/changes.js'
import type { Range } from '../watch/watch.js'
import { cutExtents, toExtent, toRange, type Extent } from './extents.js'
import { isReplacedBy, type Patch, type PatchedFile, type PatchEntry } from './patch-format.js'

export interface CombinedFile extends PatchedFile {
  /** The file of the base that has its other bytes. Without one, they are zeros. */
  basePath: ByteString | undefined
}

/** One patch with the effect of several in their order. Its blocks are theirs, laid end to end. */
export class CombinedPatch {
  /** A directory comes before its content. */
  readonly entries = new Map<ByteString, { isReplaced: boolean; file?: CombinedFile | undefined }>()
  /** For each patch, the place of its blocks. */
  readonly places: Range[] = []

  add(patch: Patch): void {
    const { entries, places } = this
    const start = places.at(-1)?.[1] ?? 0
    let end = start
    const move = ({ at, ...extent }: Extent): Extent => {
      if (at === undefined) return extent
      end = Math.max(end, start + at + extent.length)
      return { ...extent, at: start + at }
    }
    this.removeReplaced(patch)
    for (const [path, entry] of patch) {
      const { isReplaced, file, firstName } = entry
      const old = entries.get(path)
      if (firstName !== undefined) entries.set(path, { isReplaced, file: entries.get(firstName)?.file })
      else if (file) {
        const combined = this.combine(path, entry, { ...file, extents: file.extents.map(move) })
        entries.set(path, { isReplaced: isReplaced || old?.isReplaced === true, file: combined })
      } else if (!old) entries.set(path, { isReplaced })
    }
    places.push([start, end])
  }

  private removeReplaced(patch: Patch): void {
    let mayHaveContent = false
    for (const [path, { isReplaced }] of patch) {
      const old = isReplaced ? this.entries.get(path) : undefined
      if (!old) continue
      mayHaveContent ||= !old.file || typeOf(old.file.attributes) === constants.S_IFDIR
      this.entries.delete(path)
    }
    if (mayHaveContent) for (const path of this.entries.keys()) if (isReplacedBy(patch, path)) this.entries.delete(path)
  }

  private combine(path: ByteString, { isReplaced }: PatchEntry, file: PatchedFile): CombinedFile {
    const old = this.entries.get(path)?.file
    if (!old) return { ...file, basePath: isReplaced || isReplacedBy(this.entries, path) ? undefined : path }
    // Behind the file's earlier end, the base may have bytes from a time when it was longer.
    const earlier = [...old.extents, toExtent([old.size, file.size])]
    const kept = cutExtents(earlier, file.extents.map(toRange), file.size)
    return { ...file, extents: [...kept, ...file.extents].sort((a, b) => a.offset - b.offset), basePath: old.basePath }
  }
}
