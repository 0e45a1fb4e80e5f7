import { invalid } from '#base/errors.js'
import type { BuiltFile } from '#model/builds/built-file.js'
import { endOfArchive } from '#base/tar/writer.js'

/** Files of a result. */
export interface ResultFiles extends AsyncDisposable {
  entries(): AsyncGenerator<BuiltFile, void, undefined>
  read(path: string): AsyncGenerator<Uint8Array, void, undefined>
  hasFile(path: string): boolean
  /** The last chunk contains the end of the archive. */
  archive(): AsyncGenerator<Uint8Array, void, undefined>
}

/** The files of one platform. */
interface Part {
  /** `linux/arm64` */
  platform: string
  files: ResultFiles
  /** Whether these files replace other files of the same name. */
  replace?: boolean
}

interface Cursor {
  part: Part
  entries: AsyncGenerator<BuiltFile, void, undefined>
  next: BuiltFile
}

/** The files of a result for one platform or several, as one tree. */
export class PlatformFiles implements AsyncDisposable {
  private readonly parts: Part[] = []

  private constructor() {}

  /**
   * Opens the files of each platform. Throws `invalid` if two of them have a file of the same name, which they cannot if
   * each has a directory of its own.
   */
  static async open(
    parts: readonly { platform: string; open: () => Promise<{ files: ResultFiles; added?: ResultFiles }> }[],
    ownFolders: boolean,
  ): Promise<PlatformFiles> {
    const all = new PlatformFiles()
    try {
      for (const { platform, open } of parts) {
        const { files, added } = await open()
        all.parts.push({ platform, files })
        if (added) all.parts.push({ platform, files: added, replace: true })
      }
      // Nothing should be sent before it is clear that everything can be.
      if (parts.length > 1 && !ownFolders) for await (const _file of all.entries());
      return all
    } catch (thrown) {
      await all[Symbol.asyncDispose]()
      throw thrown
    }
  }

  /** All files, in the order of `ImageFiles.entries`. */
  async *entries(): AsyncGenerator<BuiltFile, void, undefined> {
    const cursors: Cursor[] = []
    const advance = async (cursor: Pick<Cursor, 'part' | 'entries'>): Promise<void> => {
      const { value } = await cursor.entries.next()
      if (value) cursors.push({ ...cursor, next: value })
    }
    for (const part of this.parts) await advance({ part, entries: part.files.entries() })
    try {
      for (;;) {
        const order = ({ part }: Cursor): number => this.parts.indexOf(part) - (part.replace ? this.parts.length : 0)
        cursors.sort((a, b) => comparePaths(a.next.path, b.next.path) || order(a) - order(b))
        const first = cursors.shift()
        if (!first) return
        const { next, part } = first
        yield next
        const same = cursors.filter((other) => other.next.path === next.path)
        for (const other of same) {
          if (!part.replace && (next.kind !== 'directory' || other.next.kind !== 'directory'))
            throw invalid(
              `cannot overwrite ${next.path} from ${part.platform} with ${other.part.platform} when split option is disabled`,
            )
          cursors.splice(cursors.indexOf(other), 1)
          await advance(other)
        }
        await advance(first)
      }
    } finally {
      for (const { entries } of cursors) await entries.return()
    }
  }

  /** The content of a file, by its path from `entries`. */
  async *read(path: string): AsyncGenerator<Uint8Array, void, undefined> {
    const found =
      this.parts.find(({ files, replace }) => replace && files.hasFile(path)) ??
      this.parts.find(({ files }) => files.hasFile(path))
    if (found) return yield* found.files.read(path)
    throw invalid(`${path} is not a file`)
  }

  /** All files as one tar archive. */
  async *archive(): AsyncGenerator<Uint8Array, void, undefined> {
    const end = endOfArchive()
    for (const { files } of this.parts) {
      let last: Uint8Array | undefined
      for await (const chunk of files.archive()) {
        if (last) yield last
        last = chunk
      }
      // The end of one archive would hide the others.
      if (last) yield last.subarray(0, last.length - end.length)
    }
    yield end
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const { files } of this.parts) await files[Symbol.asyncDispose]()
  }
}

/** `linux/arm/v7` as `linux_arm_v7`. The only variant of 64-bit ARM is left out. */
export function platformFolder(platform: string): string {
  return platform.replace(/\/arm64\/v8$/, '/arm64').replaceAll('/', '_')
}

/** Directories before their content, and names by their bytes. */
function comparePaths(a: string, b: string): number {
  return Buffer.compare(Buffer.from(a.replaceAll('/', '\0')), Buffer.from(b.replaceAll('/', '\0')))
}
