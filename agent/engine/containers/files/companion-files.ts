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
} from 'node:fs'
import { copyFile, open } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import { promisify } from 'node:util'
import { must } from '#base/assert.js'
import { hostId, type FileOwner, type IdMapping } from '#model/containers/id-mapping.js'
import { syncFolder } from '#sys/atomic-file.js'
import { creatingFor } from '../../kernel/file-owner.js'
import { folderBelow, HeldFolder } from '../../snapshot/held-folder.js'
import { byteString, osPath } from '../../snapshot/paths.js'

/** What follows the file's name, as in `app.db-wal`. With any extension, `bot.db` would belong to a program `bot`. */
const suffixPattern = /^(-\w+|\.wal)$/
const stalePrefix = '.stale-'

/** The mounted root of a container that does not run. */
export interface IdleRoot {
  folder: string
  users?: { mapping: IdMapping; root: FileOwner } | undefined
}

/** The companions in a layer. Its directory is open, so the layer may be renamed meanwhile. */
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
      .filter((suffix) => suffixPattern.test(suffix) && lstatSync(this.pathOf(suffix)).isFile())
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
      await using source = await open(this.pathOf(suffix), constants.O_RDONLY | constants.O_NOFOLLOW)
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

  private pathOf(suffix: string): string | Buffer {
    return osPath(must(this.folder, 'a companion has a directory').child(this.name + suffix))
  }
}

/** The image may have a link of that name, which must not be followed. */
function createAnew(path: string): number {
  mkdirSync(dirname(path), { recursive: true, mode: 0o755 })
  if (lstatSync(path, { throwIfNoEntry: false })) unlinkSync(path)
  return openSync(path, 'wx', 0o600)
}
