import {
  chmodSync,
  closeSync,
  constants,
  createReadStream,
  existsSync,
  fstatSync,
  lchownSync,
  linkSync,
  lstatSync,
  mkdirSync,
  openSync,
  readlinkSync,
  symlinkSync,
  unlinkSync,
  writeFileSync,
  type BigIntStats,
} from 'node:fs'
import { copyFile, mkdir, stat, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import type { Clock } from '#base/clock.js'
import { errnoOf, messageOf } from '#base/errors.js'
import { removeTree } from '#sys/remove-tree.js'
import { TimeSlice } from '#sys/time-slice.js'
import { setTimes } from '../kernel/files.js'
import { makeNode, NodeKind, unpackDevice } from '../kernel/mknod.js'
import { getXattr, listXattrs, setXattr } from '../kernel/xattr.js'
import { HeldFolder } from '../snapshot/held-folder.js'
import { ignoreVanished } from '../snapshot/pack-file.js'
import { byteString, osPath, type ByteString } from '../snapshot/paths.js'
import { NoRoomError } from './room.js'

/** Far more than the tick by which the kernel stamps files. */
const settleMs = 250
const linesAtOnceMax = 1000
/** Leaves room for the path of the copy within PATH_MAX, and limits the open directories. */
const pathBytesMax = 2048

/** Whether files of `source` can be reflinked into the directory `scratch`, in which this leaves two small files. */
export async function canClone(source: string, scratch: string): Promise<boolean> {
  if ((await stat(source)).dev !== (await stat(scratch)).dev) return false
  const probe = join(scratch, '.probe')
  await writeFile(probe, 'x')
  return copyFile(probe, `${probe}-clone`, constants.COPYFILE_FICLONE_FORCE).then(
    () => true,
    () => false,
  )
}

/** A file cannot be reflinked: on btrfs, one with `chattr +C`. */
export class CloneError extends Error {}

/** A line of the list: a path in the copy with its file in the pool, or a directory with its times. */
type Line = [path: ByteString, key: string] | [path: ByteString, accessedNs: string, modifiedNs: string]

interface Visited {
  /** Relative to the tree, with a slash at the start. */
  path: ByteString
  /** For calls that do not follow links. */
  full: ByteString
  stat: BigIntStats
  /** A directory is visited before its content, and again after it. */
  isAfterContent?: boolean
}

/**
 * Copies a directory with reflinks, which share the blocks of files. Ten thousand reflinks take a second, so most are
 * made while the source is still in use, into a pool where each has the name of its inode and ctime. Only `record`
 * needs a source that nobody changes.
 *
 * The ctime can be trusted here, unlike after a plain copy: a reflink writes the file's dirty pages first and makes
 * their mappings read-only (`generic_remap_file_range_prep` in fs/remap_range.c), so that the next write through mmap
 * faults and sets the ctime.
 */
export class TreeClone {
  private readonly pool: string
  private readonly list: string

  /** Uses the paths `TARGET.pool` and `TARGET.list` too. The caller removes them with the copy. */
  constructor(
    private readonly target: string,
    private readonly clock: Clock,
  ) {
    this.pool = `${target}.pool`
    this.list = `${target}.list`
  }

  /** Reflinks the files of a source that may change meanwhile. Throws `CloneError`. */
  async prepare(source: string, signal: AbortSignal): Promise<void> {
    await mkdir(this.pool)
    for await (const { full, stat: listed } of walk(source, signal)) {
      if (!listed.isFile()) continue
      const fd = ignoreVanished(() =>
        openSync(osPath(full), constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK),
      )
      if (fd === undefined) continue
      try {
        const opened = fstatSync(fd, { bigint: true })
        // A file that has just changed may change again within the same tick.
        if (!opened.isFile() || this.clock.nowMs() - Number(opened.ctimeMs) < settleMs) continue
        const pooled = join(this.pool, keyOf(opened))
        if (existsSync(pooled)) continue
        await cloneFile(`/proc/self/fd/${fd}`, pooled)
        // If the name is another file's by now, this one has a new ctime, and its reflink is not used.
        try {
          copyAttributes(full, pooled, opened)
        } catch {
          // `record` tries again.
          unlinkSync(pooled)
        }
      } finally {
        closeSync(fd)
      }
    }
  }

  /** Copies what the pool lacks, and lists all names. Throws `CloneError`. */
  async record(source: string, signal: AbortSignal): Promise<void> {
    const lines: string[] = []
    const flush = (): void => writeFileSync(this.list, lines.splice(0).join(''), { flag: 'a' })
    const add = (line: Line): void => {
      if (lines.push(`${JSON.stringify(line)}\n`) >= linesAtOnceMax) flush()
    }
    for await (const { path, full, stat: found, isAfterContent } of walk(source, signal)) {
      if (isAfterContent) {
        copyAttributes(full, this.pathOf(path), found)
        add([path, String(found.atimeNs), String(found.mtimeNs)])
      } else if (found.isDirectory()) mkdirSync(this.pathOf(path))
      else if (!found.isSocket()) {
        const key = keyOf(found)
        const pooled = `${this.pool}/${key}`
        if (!existsSync(pooled)) await copyLeaf(full, pooled, found)
        add([path, key])
      }
    }
    flush()
  }

  /** Gives the files their names, without the source. */
  async finish(signal: AbortSignal): Promise<void> {
    const slice = new TimeSlice()
    const input = createReadStream(this.list)
    try {
      for await (const text of createInterface({ input })) {
        signal.throwIfAborted()
        const line = JSON.parse(text) as Line
        if (line.length === 2) linkSync(join(this.pool, line[1]), this.pathOf(line[0]))
        else setTimes(this.pathOf(line[0]), BigInt(line[1]), BigInt(line[2]))
        await slice.pause()
      }
    } finally {
      input.destroy()
    }
    // Its names would count as hard links.
    await removeTree(this.pool)
  }

  private pathOf(path: ByteString): string | Buffer {
    return osPath(`${byteString(this.target)}${path}`)
  }
}

const keyOf = ({ dev, ino, ctimeNs }: BigIntStats): string => `${dev}-${ino}-${ctimeNs}`

/** Directories are kept open, so that a container cannot lead the walk outside with a link. */
async function* walk(root: string, signal: AbortSignal): AsyncGenerator<Visited, void, undefined> {
  const slice = new TimeSlice()
  const levels: { folder: HeldFolder; visited: Visited; names: ByteString[] }[] = []
  const enter = (folder: HeldFolder, path: ByteString): Visited => {
    const full = folder.child('.')
    const level = {
      folder,
      visited: { path, full, stat: lstatSync(full, { bigint: true }) },
      names: [] as ByteString[],
    }
    levels.push(level)
    level.names = ignoreVanished(() => folder.names()) ?? []
    return level.visited
  }
  try {
    yield enter(HeldFolder.open(root), '')
    for (let at = levels.at(-1); at; at = levels.at(-1)) {
      signal.throwIfAborted()
      const pause = slice.pause()
      if (pause) await pause
      const name = at.names.pop()
      if (name === undefined) {
        yield { ...at.visited, isAfterContent: true }
        levels.pop()?.folder[Symbol.dispose]()
        continue
      }
      const [path, full] = [`${at.visited.path}/${name}`, at.folder.child(name)]
      if (path.length > pathBytesMax) throw new CloneError('a path is too long')
      const found = lstatSync(osPath(full), { bigint: true, throwIfNoEntry: false })
      const folder = found?.isDirectory() ? ignoreVanished(() => at.folder.folder(name)) : undefined
      if (folder) yield enter(folder, path)
      else if (found && !found.isDirectory()) yield { path, full, stat: found }
    }
  } finally {
    for (const { folder } of levels) folder[Symbol.dispose]()
  }
}

async function copyLeaf(from: ByteString, to: string, found: BigIntStats): Promise<void> {
  if (found.isFile()) await cloneFile(osPath(from), to)
  else if (found.isSymbolicLink()) symlinkSync(readlinkSync(osPath(from), 'buffer'), to)
  else {
    const kind = found.isFIFO() ? NodeKind.fifo : found.isBlockDevice() ? NodeKind.block : NodeKind.character
    makeNode(to, kind, 0o600, unpackDevice(Number(found.rdev)))
  }
  copyAttributes(from, to, found)
}

async function cloneFile(from: string | Buffer, to: string): Promise<void> {
  try {
    await copyFile(from, to, constants.COPYFILE_FICLONE_FORCE)
  } catch (thrown) {
    if (errnoOf(thrown) === 'ENOSPC') throw new NoRoomError('the disk became full during the copy', thrown)
    throw new CloneError(messageOf(thrown))
  }
}

function copyAttributes(from: ByteString, to: string | Buffer, found: BigIntStats): void {
  lchownSync(to, Number(found.uid), Number(found.gid))
  // After chown, which removes setuid and capabilities.
  if (!found.isSymbolicLink()) chmodSync(to, Number(found.mode) & 0o7777)
  for (const name of listXattrs(osPath(from))) {
    const value = getXattr(osPath(from), name)
    if (value) setXattr(to, name, value)
  }
  setTimes(to, found.atimeNs, found.mtimeNs)
}
