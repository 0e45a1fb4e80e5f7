/*
 * A program may keep a part of a file's state beside it, as a database does with its write-ahead log. If the file is
 * mounted alone, these companions are in the container's layer. This reads and places them.
 */
import {
  closeSync,
  constants,
  fchmodSync,
  fchownSync,
  fstatSync,
  fsync,
  lstatSync,
  mkdirSync,
  openSync,
  renameSync,
  unlinkSync,
  type Stats,
} from 'node:fs'
import { copyFile } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import { promisify } from 'node:util'
import { must } from '#base/assert.js'
import { conflict } from '#base/errors.js'
import { hostId, type FileOwner, type IdMapping } from '#model/containers/id-mapping.js'
import { syncFolder } from '#sys/atomic-file.js'
import { creatingFor } from '../../kernel/file-owner.js'
import { folderBelow, HeldFolder } from '../../snapshot/held-folder.js'
import { byteString, osPath } from '../../snapshot/paths.js'
import { BlockReader, fileBaseline } from '../../volume/capture/blocks.js'
import { hold, type Held } from '../../volume/shipped/held-paths.js'

/**
 * A companion has the mounted file's name and this suffix, as in `app.db-wal`. Other extensions do not count, or `bot.db`
 * would be taken for a companion of a mounted program `bot`.
 */
const suffixPattern = /^(-\w+|\.wal)$/
/** SQLite's index of its log. Readers write to it too, and it has no data of its own. */
const indexSuffix = '-shm'
const stalePrefix = '.stale-'

/** The mounted root of a container that does not run. */
export interface IdleRoot {
  folder: string
  users?: { mapping: IdMapping; root: FileOwner } | undefined
}

/** The companions in a layer or a volume. Their directory is open, so it may be renamed meanwhile. */
export class Companions implements Disposable {
  private readonly folder: HeldFolder | undefined
  private readonly name: string
  readonly suffixes: string[]

  /** `path` is the mounted file's in the container, without links. */
  constructor(upper: string, path: string) {
    using root = HeldFolder.open(upper)
    const folder = folderBelow(root, byteString(dirname(path).slice(1)))
    const name = byteString(basename(path))
    this.folder = folder
    this.name = name
    this.suffixes = (folder?.names() ?? [])
      .flatMap((one) => (one.startsWith(name) ? one.slice(name.length) : []))
      .filter((suffix) => suffixPattern.test(suffix) && this.statOf(suffix)?.isFile())
  }

  /** Whether one of them has data, and was written at or after this time. */
  hasLog(sinceMs = -Infinity): boolean {
    return this.suffixes.some((suffix) => {
      const stat = suffix === indexSuffix ? undefined : this.statOf(suffix)
      return stat !== undefined && stat.size > 0 && stat.mtimeMs >= sinceMs
    })
  }

  async equals(other: Companions): Promise<boolean> {
    if (this.suffixes.toSorted().join() !== other.suffixes.toSorted().join()) return false
    const reader = new BlockReader(new AbortController().signal)
    for (const suffix of this.suffixes) {
      using ours = this.open(suffix)
      using theirs = other.open(suffix)
      if (!(await haveSameBytes(reader, ours, theirs))) return false
    }
    return true
  }

  open(suffix: string): Held {
    return holdFile(this.pathOf(suffix), constants.O_RDONLY)
  }

  /** Hides them from the program, under names by which a person still finds them. `root` shows this layer. */
  setAside(root: IdleRoot, path: string): void {
    const file = join(root.folder, path)
    const hidden = join(dirname(file), stalePrefix + basename(file))
    for (const suffix of this.suffixes) creatingFor(root.users?.root, () => renameSync(file + suffix, hidden + suffix))
  }

  /** Resolves when the copies are on the disk, beside `path`. They replace the image's files of these names. */
  async copyTo({ folder, users }: IdleRoot, path: string): Promise<void> {
    const file = join(folder, path)
    for (const suffix of this.suffixes) {
      using source = this.open(suffix)
      const { uid, gid, mode } = fstatSync(source.fd)
      const fd = creatingFor(users?.root, () => createAnew(file + suffix))
      try {
        await copyFile(`/proc/self/fd/${source.fd}`, `/proc/self/fd/${fd}`, constants.COPYFILE_FICLONE)
        if (!users) fchownSync(fd, uid, gid)
        else fchownSync(fd, hostId(users.mapping.uids, uid) ?? -1, hostId(users.mapping.gids, gid) ?? -1)
        fchmodSync(fd, mode & 0o777)
        await promisify(fsync)(fd)
      } finally {
        closeSync(fd)
      }
    }
    if (this.suffixes.length > 0) await syncFolder(dirname(file))
  }

  [Symbol.dispose](): void {
    this.folder?.[Symbol.dispose]()
  }

  private statOf(suffix: string): Stats | undefined {
    return lstatSync(this.pathOf(suffix), { throwIfNoEntry: false })
  }

  private pathOf(suffix: string): string | Buffer {
    return osPath(must(this.folder, 'a companion has a directory').child(this.name + suffix))
  }
}

/** Opens a regular file. A container may have put a device in its place, for which this throws `conflict`. */
export function holdFile(path: Buffer | string, flags: number): Held {
  const file = hold(path, flags, 0o600)
  if (fstatSync(file.fd).isFile()) return file
  file[Symbol.dispose]()
  throw conflict('a file beside a mounted file was replaced while it was copied')
}

async function haveSameBytes(reader: BlockReader, a: Held, b: Held): Promise<boolean> {
  const { size } = fstatSync(a.fd)
  if (size !== fstatSync(b.fd).size) return false
  for await (const _ of reader.compare(a.fd, 0, size, fileBaseline(b.fd))) return false
  return true
}

/** The image may have a link of that name, which must not be followed. */
function createAnew(path: string): number {
  mkdirSync(dirname(path), { recursive: true, mode: 0o755 })
  if (lstatSync(path, { throwIfNoEntry: false })) unlinkSync(path)
  return openSync(path, 'wx', 0o600)
}
