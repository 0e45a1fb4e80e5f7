/** The archive of a shipped path. Its bytes depend on names, modes and contents, and are the same for every clone. */
import { createHash } from 'node:crypto'
import { closeSync, constants, fstatSync, openSync, readSync, type Stats } from 'node:fs'
import { ArchiveChunks } from '#base/tar/archive-chunks.js'
import { TarType, type TarEntry } from '#base/tar/header.js'
import { tarEntry } from '#base/tar/writer.js'
import { privateOwnerId, shippedMtimeSeconds, shippedSubpath } from '#model/images/shipped-image.js'
import { archiveModeOf } from '#sys/portable-files.js'
import {
  attempt,
  changedWhileRead,
  localPathOf,
  shownPathOf,
  textOf,
  type ShippedFile,
  type ShippedTree,
} from './shipped-tree.js'

/** The ids that files get without anybody's choice: those of the project's directory, and of the user who deploys. */
export interface UsualOwners {
  uids: readonly number[]
  gids: readonly number[]
}

export function digestArchive(tree: ShippedTree, owners: UsualOwners): string {
  const hash = createHash('sha256')
  for (const chunk of archiveChunks(tree, owners)) hash.update(chunk)
  return `sha256:${hash.digest('hex')}`
}

/** Throws `invalid` if a file cannot be read, or is no longer the one that was found. */
export function* archiveChunks(tree: ShippedTree, owners: UsualOwners): Generator<Buffer, void, undefined> {
  const archive = new ArchiveChunks()
  for (const file of tree.files) {
    archive.header(entryOf(file, owners))
    if (file.stat.isFile()) yield* addContent(archive, tree, file)
    yield* archive.take()
  }
  yield* archive.end()
}

function entryOf({ name, linkName, stat }: ShippedFile, owners: UsualOwners): TarEntry {
  const type = stat.isFile() ? TarType.file : stat.isDirectory() ? TarType.directory : TarType.symlink
  // The other bits depend on the umask and on the directory above the clone, and mean nothing in a read-only mount.
  const mode = type === TarType.symlink ? 0o777 : archiveModeOf(stat) & 0o755
  return tarEntry({
    name: name === '' ? shippedSubpath : `${shippedSubpath}/${name}`,
    linkName,
    type,
    mode,
    size: type === TarType.file ? stat.size : 0,
    mtimeSeconds: shippedMtimeSeconds,
    ...ownerOf(stat, mode, owners),
  })
}

/**
 * An owner matters only for a file that others may not read or run. Nodes give such a file to the container's user,
 * unless somebody has chosen its owner, as PostgreSQL and MongoDB ask for their keys.
 */
function ownerOf({ uid, gid }: Stats, mode: number, { uids, gids }: UsualOwners): { uid: number; gid: number } {
  const isPrivate = ((mode >> 6) & ~mode & 0o5) !== 0
  if (!isPrivate) return { uid: 0, gid: 0 }
  return uids.includes(uid) && gids.includes(gid) ? { uid: privateOwnerId, gid: privateOwnerId } : { uid, gid }
}

function* addContent(
  archive: ArchiveChunks,
  tree: ShippedTree,
  { name, stat }: ShippedFile,
): Generator<Buffer, void, undefined> {
  const shown = shownPathOf(tree, textOf(name))
  // It may have become a FIFO, which would block.
  const fd = attempt(shown, () => openSync(localPathOf(tree, name), constants.O_RDONLY | constants.O_NONBLOCK))
  const checkUnchanged = (): void => {
    const now = fstatSync(fd)
    if (now.ino !== stat.ino || now.size !== stat.size || now.mtimeMs !== stat.mtimeMs) throw changedWhileRead(shown)
  }
  try {
    checkUnchanged()
    for (let left = stat.size; left > 0; ) {
      const bytes = archive.fill(left, (target, from, to) => readSync(fd, target, from, to - from, null))
      if (bytes === 0) throw changedWhileRead(shown)
      left -= bytes
      yield* archive.take()
    }
    checkUnchanged()
    archive.pad(stat.size)
  } finally {
    closeSync(fd)
  }
}
