import { randomBytes } from 'node:crypto'
import { closeSync, constants, openSync, readdirSync, renameSync, rmdirSync, unlinkSync, type Dirent } from 'node:fs'
import { readdir, rmdir, unlink } from 'node:fs/promises'
import { errnoOf } from '#base/errors.js'

/**
 * The most calls at once. Node's own recursive removal starts one per file, and thousands of results at a time block
 * the event loop.
 */
const atOnce = 32

/**
 * The most directories open at once. What lies deeper is first moved up, because a tree may be deeper than the longest
 * path.
 */
const deepMax = 64

/**
 * Removes a file, or a directory with its contents, of any size, depth and names. Missing files are ignored. Never
 * follows a link, even if somebody replaces a directory with one.
 */
export function removeTree(path: string | Buffer): Promise<void> {
  return remove(path, { unlink, rmdir, readdir })
}

/**
 * Removes a tree with synchronous calls, which take a fraction of the CPU time. For threads that do nothing else
 * meanwhile.
 */
export function removeTreeHere(path: string | Buffer): Promise<void> {
  return remove(path, { unlink: unlinkSync, rmdir: rmdirSync, readdir: readdirSync })
}

/** The functions of `node:fs` or `node:fs/promises`. */
interface Calls {
  unlink: (path: Buffer) => void | Promise<void>
  rmdir: (path: Buffer) => void | Promise<void>
  readdir: typeof readdir | typeof readdirSync
}

async function remove(path: string | Buffer, calls: Calls): Promise<void> {
  const root = typeof path === 'string' ? Buffer.from(path) : path
  if (await tolerant(calls.unlink, root)) return
  const fd = openFolder(root)
  if (fd === undefined) return
  try {
    const moveToTop = (folder: Buffer): boolean =>
      movedTo(Buffer.concat([insideOf(fd), Buffer.from(`lifted-${randomBytes(12).toString('hex')}`)]), folder)
    while (await empty(fd, deepMax, moveToTop, calls));
  } finally {
    closeSync(fd)
  }
  await tolerant(calls.rmdir, root)
}

/** Removes the contents of a directory. True if some of it was moved up instead. */
async function empty(fd: number, deep: number, lift: (folder: Buffer) => boolean, calls: Calls): Promise<boolean> {
  const folderPath = insideOf(fd)
  const pathInside = ({ name }: Dirent<Buffer>): Buffer => Buffer.concat([folderPath, name])
  const entries = await list(folderPath, calls)
  const files = entries.filter((entry) => !entry.isDirectory())
  for (let at = 0; at < files.length; at += atOnce) {
    await Promise.all(files.slice(at, at + atOnce).map((entry) => tolerant(calls.unlink, pathInside(entry))))
  }
  let lifted = false
  for (const entry of entries) {
    if (!entry.isDirectory()) continue
    if (deep <= 0 && lift(pathInside(entry))) {
      lifted = true
      continue
    }
    const below = openFolder(pathInside(entry))
    if (below === undefined) continue
    try {
      lifted = (await empty(below, deep - 1, lift, calls)) || lifted
    } finally {
      closeSync(below)
    }
    await tolerant(calls.rmdir, pathInside(entry))
  }
  return lifted
}

/** False if directories cannot be moved, as the directories of an overlay's lower layers. */
function movedTo(target: Buffer, folder: Buffer): boolean {
  try {
    renameSync(folder, target)
    return true
  } catch (thrown) {
    if (errnoOf(thrown) === 'EXDEV') return false
    throw thrown
  }
}

/** Paths start at the descriptor, so a replacement under the directory's name is not touched. */
function insideOf(fd: number): Buffer {
  return Buffer.from(`/proc/self/fd/${fd}/`)
}

/** Undefined if it does not exist. Throws `ELOOP` or `ENOTDIR` if something else has replaced it. */
function openFolder(path: Buffer): number | undefined {
  try {
    return openSync(path, constants.O_RDONLY | constants.O_DIRECTORY | constants.O_NOFOLLOW)
  } catch (thrown) {
    if (errnoOf(thrown) === 'ENOENT') return undefined
    throw thrown
  }
}

async function list(folder: Buffer, { readdir }: Calls): Promise<Dirent<Buffer>[]> {
  try {
    return (await readdir(folder, { encoding: 'buffer', withFileTypes: true })) as unknown as Dirent<Buffer>[]
  } catch (thrown) {
    if (errnoOf(thrown) === 'ENOENT') return []
    throw thrown
  }
}

/** True if the call succeeded or there was nothing. False for a directory. */
async function tolerant(call: (path: Buffer) => void | Promise<void>, path: Buffer): Promise<boolean> {
  try {
    await call(path)
    return true
  } catch (thrown) {
    const code = errnoOf(thrown)
    if (code === 'ENOENT') return true
    if (code === 'EISDIR' || code === 'EPERM') return false
    throw thrown
  }
}
