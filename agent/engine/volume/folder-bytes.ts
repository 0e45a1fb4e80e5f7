import { constants } from 'node:fs'
import { lstat, open, readdir, type FileHandle } from 'node:fs/promises'
import { errnoOf } from '#base/errors.js'

/** The path of something in an open directory. */
export function pathInFolder(folder: FileHandle, name: Buffer): Buffer {
  return Buffer.concat([Buffer.from(`/proc/self/fd/${folder.fd}/`), name])
}

/** Opens a directory for `act`. Rejects with `ELOOP` or `ENOTDIR` for a link. */
export async function inFolder<T>(path: Buffer, act: (folder: FileHandle) => Promise<T>): Promise<T> {
  const folder = await open(path, constants.O_RDONLY | constants.O_DIRECTORY | constants.O_NOFOLLOW)
  try {
    return await act(folder)
  } finally {
    await folder.close()
  }
}

/** Opens the directories for a list of names, one after another. */
export function withPathBelow<T>(
  folder: FileHandle,
  [name = Buffer.from('.'), ...rest]: readonly Buffer[],
  act: (path: Buffer) => Promise<T>,
): Promise<T> {
  const path = pathInFolder(folder, name)
  return rest.length === 0 ? act(path) : inFolder(path, (next) => withPathBelow(next, rest, act))
}

/** Each level keeps a directory open. */
const levelsMax = 256

/**
 * The size of all files below a directory, each inode once. Containers may change them at the same time: links have no
 * effect, and files that disappear are not counted, like those below the 256th level.
 */
export async function folderBytes(folder: string): Promise<number> {
  const root = await ignoreVanished(open(folder, constants.O_RDONLY | constants.O_DIRECTORY), undefined)
  if (!root) return 0
  try {
    return await bytesIn(root, new Set(), levelsMax)
  } finally {
    await root.close()
  }
}

async function bytesIn(folder: FileHandle, seen: Set<string>, levels: number): Promise<number> {
  let total = 0
  for (const name of await ignoreVanished(readdir(pathInFolder(folder, Buffer.from('.')), 'buffer'), [])) {
    const path = pathInFolder(folder, name)
    const stat = await ignoreVanished(lstat(path), undefined)
    if (stat?.isDirectory() && levels > 0)
      total += await ignoreVanished(
        inFolder(path, (below) => bytesIn(below, seen, levels - 1)),
        0,
      )
    if (!stat?.isFile()) continue
    const inode = `${stat.dev}:${stat.ino}`
    if (stat.nlink > 1 && seen.has(inode)) continue
    if (stat.nlink > 1) seen.add(inode)
    total += stat.size
  }
  return total
}

export async function ignoreVanished<T, U>(work: Promise<T>, otherwise: U): Promise<T | U> {
  try {
    return await work
  } catch (thrown) {
    if (['ENOENT', 'ENOTDIR', 'ELOOP'].includes(errnoOf(thrown) ?? '')) return otherwise
    throw thrown
  }
}
