import { closeSync, constants, openSync, type BigIntStats } from 'node:fs'
import {
  chmod,
  copyFile,
  lchown,
  link,
  lstat,
  lutimes,
  mkdir,
  open,
  readdir,
  readlink,
  rmdir,
  symlink,
  unlink,
  type FileHandle,
} from 'node:fs/promises'
import { errnoOf } from '#base/errors.js'
import { makeNode, NodeKind, unpackDevice } from '../kernel/mknod.js'
import { openPathOnly } from '../kernel/files.js'
import { getXattr, listXattrs, overlayXattrPrefix, setXattr } from '../kernel/xattr.js'
import { ignoreVanished, withPathBelow, inFolder, pathInFolder } from './folder-bytes.js'

const slash = Buffer.from('/')

/**
 * Copies the content of a directory that nobody changes into another one, with owners, modes, times, hard links,
 * devices and extended attributes, and gives the target the source's attributes. Links are copied, not followed. Others
 * may write to the target: existing files stay, and its directories are kept open, so that links have no effect. If the
 * copy fails, its files are removed, but not the files of others, or the directories that contain them.
 *
 * With `only`, it copies these relative paths, with one character for each byte, also into directories that exist. Those
 * keep their attributes.
 */
export async function copyTree(source: string, target: string, only?: ReadonlySet<string>): Promise<void> {
  const root = await open(target, constants.O_RDONLY | constants.O_DIRECTORY)
  const copy: Copy = { root, made: [], linked: new Map(), only }
  try {
    await copyFolder(copy, Buffer.from(source), root, [], only ? undefined : await lstat(source, { bigint: true }))
  } catch (thrown) {
    await removeMade(copy)
    throw thrown
  } finally {
    await root.close()
  }
}

/**
 * Does the same if the target is empty, and else nothing. The target is at the relative path `part` in `folder`.
 * Rejects with `ELOOP` or `ENOTDIR` if there is a link on that path.
 */
export async function copyIntoEmpty(source: string, folder: string, part: string): Promise<void> {
  const names = part.split('/').filter((name) => name !== '')
  const root = await open(folder, constants.O_RDONLY | constants.O_DIRECTORY)
  try {
    await withPathBelow(
      root,
      names.map((name) => Buffer.from(name)),
      (path) =>
        inFolder(path, async (target) => {
          const targetPath = pathInFolder(target, Buffer.from('.')).toString()
          if ((await readdir(targetPath)).length === 0) await copyTree(source, targetPath)
        }),
    )
  } finally {
    await root.close()
  }
}

interface Copy {
  root: FileHandle
  /** The files that the copy created in the target, in order. */
  made: Made[]
  /** The first copied name of a file with several, by its inode. */
  linked: Map<string, readonly Buffer[]>
  only: ReadonlySet<string> | undefined
}

interface Made {
  at: readonly Buffer[]
  /** Another inode means that somebody else has replaced it. */
  inode: bigint
  /** The time set on a complete file. If it differs, somebody has written to the file. */
  modifiedNs?: bigint
}

/** Times are numbers of seconds, which are not exact. */
const timeErrorNs = 1_000_000n

async function removeMade({ root, made }: Copy): Promise<void> {
  for (const one of made.reverse()) {
    // The directory is not empty, or is gone, because others use it too.
    await withPathBelow(root, one.at, async (path) => {
      const present = await lstat(path, { bigint: true })
      if (present.ino !== one.inode) return
      if (present.isDirectory()) return rmdir(path)
      const later = present.mtimeNs - (one.modifiedNs ?? present.mtimeNs)
      if (later > -timeErrorNs && later < timeErrorNs) await unlink(path)
    }).catch(() => undefined)
  }
}

async function copyFolder(
  copy: Copy,
  source: Buffer,
  target: FileHandle,
  at: readonly Buffer[],
  stat: BigIntStats | undefined,
): Promise<void> {
  for (const name of await readdir(source, 'buffer')) {
    if (copy.only?.has([...at, name].map((part) => part.toString('latin1')).join('/')) === false) continue
    const from = Buffer.concat([source, slash, name])
    const to = pathInFolder(target, name)
    const entry = await lstat(from, { bigint: true })
    await createIfMissing(async () => {
      if (!entry.isDirectory()) return copyEntry(copy, from, to, [...at, name], entry)
      if (copy.only && (await ignoreVanished(lstat(to), undefined))?.isDirectory())
        return inFolder(to, (folder) => copyFolder(copy, from, folder, [...at, name], undefined))
      await mkdir(to)
      await inFolder(to, async (folder) => {
        recordCreated(copy, [...at, name], await folder.stat({ bigint: true }))
        await copyFolder(copy, from, folder, [...at, name], entry)
      })
    })
  }
  if (!stat) return
  await takeAttributes(target, stat)
  copyXattrs(source, pathInFolder(target, Buffer.from('.')))
}

async function copyEntry(
  copy: Copy,
  from: Buffer,
  to: Buffer,
  at: readonly Buffer[],
  stat: BigIntStats,
): Promise<void> {
  const inode = `${stat.dev}:${stat.ino}`
  const first = stat.nlink > 1n ? copy.linked.get(inode) : undefined
  if (first) {
    await withPathBelow(copy.root, first, (present) => link(present, to))
    recordCreated(copy, at, await lstat(to, { bigint: true })).modifiedNs = stat.mtimeNs
    return
  }
  if (stat.isFile()) await copyContent(copy, from, to, at, stat)
  else if (stat.isSymbolicLink()) {
    await symlink(await readlink(from, 'buffer'), to)
    recordCreated(copy, at, await lstat(to, { bigint: true }))
    await takeOwner(to, stat)
  } else if (stat.isFIFO() || stat.isCharacterDevice() || stat.isBlockDevice()) {
    const kind = stat.isFIFO() ? NodeKind.fifo : stat.isBlockDevice() ? NodeKind.block : NodeKind.character
    makeNode(to, kind, 0o600, unpackDevice(Number(stat.rdev)))
    recordCreated(copy, at, await lstat(to, { bigint: true }))
    await takeOwner(to, stat)
    await chmodNode(to, modeOf(stat))
  } else return
  if (stat.nlink > 1n) copy.linked.set(inode, at)
  if (!stat.isSymbolicLink()) copyXattrs(from, to)
}

async function copyContent(
  copy: Copy,
  from: Buffer,
  to: Buffer,
  at: readonly Buffer[],
  stat: BigIntStats,
): Promise<void> {
  const file = await open(to, 'wx', 0o600)
  try {
    const made = recordCreated(copy, at, await file.stat({ bigint: true }))
    await copyFile(from, `/proc/self/fd/${file.fd}`, constants.COPYFILE_FICLONE)
    await takeAttributes(file, stat)
    made.modifiedNs = stat.mtimeNs
  } finally {
    await file.close()
  }
}

function recordCreated(copy: Copy, at: readonly Buffer[], { ino }: BigIntStats): Made {
  const made: Made = { at, inode: ino }
  copy.made.push(made)
  return made
}

async function takeAttributes(file: FileHandle, stat: BigIntStats): Promise<void> {
  await file.chown(Number(stat.uid), Number(stat.gid))
  await file.chmod(modeOf(stat))
  await file.utimes(...timesOf(stat))
}

async function takeOwner(path: Buffer, stat: BigIntStats): Promise<void> {
  await lchown(path, Number(stat.uid), Number(stat.gid))
  await lutimes(path, ...timesOf(stat))
}

/** For anything but a link, which `chmod` would follow. */
async function chmodNode(path: Buffer, mode: number): Promise<void> {
  const fd = openSync(path, openPathOnly | constants.O_NOFOLLOW)
  try {
    await chmod(`/proc/self/fd/${fd}`, mode)
  } finally {
    closeSync(fd)
  }
}

function copyXattrs(from: Buffer, to: Buffer): void {
  for (const name of listXattrs(from)) {
    if (name.startsWith(overlayXattrPrefix)) continue
    const value = getXattr(from, name)
    if (value) setXattr(to, name, value)
  }
}

async function createIfMissing(make: () => Promise<void>): Promise<void> {
  try {
    await make()
  } catch (thrown) {
    if (errnoOf(thrown) !== 'EEXIST') throw thrown
  }
}

const modeOf = (stat: BigIntStats): number => Number(stat.mode) & 0o7777
const timesOf = (stat: BigIntStats): [accessed: number, modified: number] => [
  Number(stat.atimeMs) / 1000,
  Number(stat.mtimeMs) / 1000,
]
