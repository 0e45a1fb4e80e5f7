import {
  closeSync,
  constants,
  createReadStream,
  fstatSync,
  openSync,
  readlinkSync,
  readSync,
  type BigIntStats,
} from 'node:fs'
import { errnoOf } from '#base/errors.js'
import { unpackDevice } from '../kernel/mknod.js'
import type { IdMapping } from '#model/containers/id-mapping.js'
import { packedXattrs } from './entry-xattrs.js'
import { entryInside } from './mapped-entries.js'
import { osPath, type ByteString } from './paths.js'
import { TarType, type TarEntry } from '#base/tar/header.js'
import { encodeHeader, paddingFor } from '#base/tar/writer.js'

const inlineReadBytesMax = 128 * 1024

/** The entry of a file, and an open descriptor if content follows it. The caller closes that. */
export interface OpenedEntry {
  entry: TarEntry
  fd?: number
}

/**
 * The entry of anything but a directory. `linked` finds the first name of a file with several. Undefined if it
 * disappeared or changed its type since `stat`. `users` as in `entryOf`.
 */
export function openEntry(
  name: ByteString,
  full: ByteString,
  stat: BigIntStats,
  linked: Map<string, ByteString>,
  users?: IdMapping,
): OpenedEntry | undefined {
  const key = stat.nlink > 1n ? `${stat.dev}:${stat.ino}` : undefined
  const first = key === undefined ? undefined : linked.get(key)
  const entry = ignoreVanished(() => entryOf(name, full, stat, users))
  if (!entry) return undefined
  if (first !== undefined)
    return { entry: { ...entry, type: TarType.link, linkName: first, size: 0, xattrs: new Map() } }
  const opened = entry.type === TarType.file ? withContent(entry, full) : { entry }
  if (opened && key !== undefined) linked.set(key, name)
  return opened
}

function withContent(entry: TarEntry, full: ByteString): OpenedEntry | undefined {
  // Without blocking, because it may have become a FIFO.
  const fd = ignoreVanished(() =>
    openSync(osPath(full), constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK),
  )
  if (fd === undefined) return undefined
  let opened: OpenedEntry | undefined
  try {
    const now = fstatSync(fd)
    entry.size = now.size
    if (now.isFile()) opened = { entry, fd }
    return opened
  } finally {
    if (!opened) closeSync(fd)
  }
}

/** The header and content of an entry, if there is one. Takes ownership of the descriptor. */
export async function* packEntry(
  opened: OpenedEntry | undefined,
  encode: (entry: TarEntry) => Buffer = encodeHeader,
): AsyncGenerator<Buffer, void, undefined> {
  if (!opened) return
  const { entry, fd } = opened
  if (fd === undefined) return yield encode(entry)
  let own = true
  try {
    const { size } = entry
    yield encode(entry)
    let left = size
    if (size > 0 && size <= inlineReadBytesMax) {
      const whole = Buffer.allocUnsafe(size)
      // The file may have become shorter.
      whole.fill(0, readSync(fd, whole, 0, size, 0))
      left = 0
      yield whole
    } else if (size > 0) {
      own = false
      for await (const chunk of createReadStream('', {
        fd,
        start: 0,
        end: size - 1,
        highWaterMark: 256 * 1024,
      }) as AsyncIterable<Buffer>) {
        left -= chunk.length
        yield chunk
      }
    }
    for (; left > 0; left -= 64 * 1024) yield Buffer.alloc(Math.min(left, 64 * 1024))
    yield paddingFor(size)
  } finally {
    if (own) closeSync(fd)
  }
}

/** Undefined if it disappeared or changed its type since it was listed. */
export function ignoreVanished<T>(read: () => T): T | undefined {
  try {
    return read()
  } catch (thrown) {
    const code = errnoOf(thrown)
    if (code === 'ENOENT' || code === 'ENOTDIR' || code === 'ELOOP' || code === 'ENXIO' || code === 'EINVAL')
      return undefined
    throw thrown
  }
}

/**
 * The header for `full`, with the name `path`. Undefined for a socket, which archives cannot contain. With `users`, it
 * has the owner that they see.
 */
export function entryOf(
  path: ByteString,
  full: ByteString,
  stat: BigIntStats,
  users?: IdMapping,
): TarEntry | undefined {
  const type = typeOf(stat)
  if (type === undefined) return undefined
  const isDevice = type === TarType.character || type === TarType.block
  const entry: TarEntry = {
    name: path,
    linkName: type === TarType.symlink ? readlinkSync(osPath(full), 'buffer').toString('latin1') : '',
    type,
    mode: Number(stat.mode) & 0o7777,
    uid: Number(stat.uid),
    gid: Number(stat.gid),
    size: type === TarType.file ? Number(stat.size) : 0,
    mtimeSeconds: Number(stat.mtimeNs / 1_000_000_000n),
    device: isDevice ? unpackDevice(Number(stat.rdev)) : { major: 0, minor: 0 },
    xattrs: packedXattrs(full),
  }
  return users ? entryInside(entry, users) : entry
}

function typeOf(stat: BigIntStats): TarType | undefined {
  if (stat.isFile()) return TarType.file
  if (stat.isDirectory()) return TarType.directory
  if (stat.isSymbolicLink()) return TarType.symlink
  if (stat.isCharacterDevice()) return TarType.character
  if (stat.isBlockDevice()) return TarType.block
  return stat.isFIFO() ? TarType.fifo : undefined
}
