import { lstatSync, type BigIntStats } from 'node:fs'
import { invalid } from '#base/errors.js'
import { TimeSlice } from '#base/time-slice.js'
import { HeldFolder, type ResolvedPath, type Tree } from './held-folder.js'
import { encodeExactHeader, packExactEntry } from './pack-exact.js'
import { entryOf, openEntry, packEntry, ignoreVanished } from './pack-file.js'
import { osPath, textOf, type ByteString } from './paths.js'
import type { TarEntry } from '#base/tar/header.js'
import { encodeHeader, endOfArchive } from '#base/tar/writer.js'

/** Each directory on the path is an open file. */
const foldersDeepMax = 256
/**
 * The size of chunks. Sending headers, small files and padding one by one would cost the reader more than their
 * content.
 */
const gatheredBytes = 64 * 1024

interface Level {
  folder: HeldFolder
  /** Absolute within the tree. '' for the root. */
  path: ByteString
  /** Its name in the archive. */
  name: ByteString
  names: ByteString[]
}

/**
 * A tar archive of a path and everything below it. `name` is its name in the archive; with '' only its content is
 * included, under its own names. Links stay links. The tree may change: a file has the size that its header says.
 * Entries for which `skip` returns true are omitted with everything below them. With `timeMs`, all files have this time.
 */
export async function* packResolvedPath(
  tree: Tree,
  resolved: ResolvedPath,
  name: ByteString,
  skip?: (name: ByteString) => boolean,
  timeMs?: number,
): AsyncGenerator<Buffer, void, undefined> {
  let room = Buffer.allocUnsafeSlow(gatheredBytes)
  let used = 0
  for await (const chunk of packChunks(tree, resolved, name, skip, timeMs)) {
    if (used + chunk.length > room.length) {
      if (used > 0) yield room.subarray(0, used)
      room = Buffer.allocUnsafeSlow(gatheredBytes)
      used = 0
    }
    if (chunk.length > room.length) yield chunk
    else used += chunk.copy(room, used)
  }
  if (used > 0) yield room.subarray(0, used)
}

async function* packChunks(
  tree: Tree,
  resolved: ResolvedPath,
  name: ByteString,
  skip?: (name: ByteString) => boolean,
  timeMs?: number,
): AsyncGenerator<Buffer, void, undefined> {
  const linked = new Map<string, ByteString>()
  const slice = new TimeSlice()
  const levels: Level[] = []
  const encodeFolder = (entry: TarEntry, folder: HeldFolder, stat: BigIntStats): Buffer =>
    tree.isExact ? encodeExactHeader(entry, folder.child('.'), stat) : encodeHeader(entry)
  const packLeaf = (
    entryName: ByteString,
    full: ByteString,
    stat: BigIntStats,
  ): AsyncGenerator<Buffer, void, undefined> => {
    const opened = openEntry(entryName, full, stat, linked, tree.users)
    return tree.isExact ? packExactEntry(opened, full, stat) : packEntry(opened)
  }
  try {
    if (resolved.folder) {
      const own = name === '' ? undefined : entryOf(name, resolved.folder.child('.'), resolved.stat, tree.users)
      if (own) yield encodeFolder(own, resolved.folder, resolved.stat)
      // A separate descriptor, because this one is closed here, and the other by its owner.
      levels.push(level(resolved.folder.folder('.'), resolved.path === '/' ? '' : resolved.path, name))
    } else if (resolved.leaf !== undefined) {
      yield* packLeaf(name, resolved.leaf, resolved.stat)
    }
    for (let at = levels.at(-1); at; at = levels.at(-1)) {
      const next = at.names.pop()
      if (next === undefined) {
        levels.pop()?.folder[Symbol.dispose]()
        continue
      }
      const pause = slice.pause()
      if (pause) await pause
      const path = `${at.path}/${next}`
      const entryName = at.name === '' ? next : at.name.endsWith('/') ? `${at.name}${next}` : `${at.name}/${next}`
      if (skip?.(entryName)) continue
      const cover = tree.covers.get(path)
      const full = cover === undefined ? at.folder.child(next) : Buffer.from(cover).toString('latin1')
      const stat = lstatSync(osPath(full), { bigint: true, throwIfNoEntry: false })
      if (!stat) continue
      setTime(stat, timeMs)
      if (!stat.isDirectory()) {
        yield* packLeaf(entryName, full, stat)
        continue
      }
      if (levels.length >= foldersDeepMax)
        throw invalid(`${textOf(path)} is more than ${foldersDeepMax} directories deep`)
      const folder = ignoreVanished(() => (cover === undefined ? at.folder.folder(next) : HeldFolder.open(cover)))
      if (!folder) continue
      levels.push(level(folder, path, entryName))
      const folderStat = lstatSync(folder.child('.'), { bigint: true })
      setTime(folderStat, timeMs)
      const entry = entryOf(entryName, folder.child('.'), folderStat, tree.users)
      if (entry) yield encodeFolder(entry, folder, folderStat)
    }
    yield endOfArchive()
  } finally {
    for (const { folder } of levels) folder[Symbol.dispose]()
  }
}

/** Replaces the time of a file, if one is given. */
export function setTime(stat: BigIntStats, timeMs: number | undefined): void {
  if (timeMs !== undefined) stat.mtimeNs = BigInt(timeMs) * 1_000_000n
}

function level(folder: HeldFolder, path: ByteString, name: ByteString): Level {
  return { folder, path, name, names: folder.names().sort().reverse() }
}
