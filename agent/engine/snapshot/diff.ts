import { lstatSync, readdirSync, readlinkSync, type BigIntStats } from 'node:fs'
import { errnoOf } from '#base/errors.js'
import { TimeSlice } from '#base/time-slice.js'
import { ChangingTree } from './changing-tree.js'
import { hasWhiteoutFile, hidesLower, isOpaque, isWhiteout, markedByFile } from './overlay-marks.js'
import { ignoreVanished } from './pack-file.js'
import { byteString, osPath, textOf, type ByteString } from './paths.js'
import type { LayerView } from './snapshotter.js'

/** The numbers in the output of `docker diff`. */
const ChangeKind = { modified: 0, added: 1, deleted: 2 } as const
type ChangeKind = (typeof ChangeKind)[keyof typeof ChangeKind]

export interface Change {
  /** An absolute path in the container. */
  path: string
  kind: ChangeKind
}

/** A directory that is being compared. */
interface ComparedFolder {
  /** Relative to the root, which is ''. */
  path: ByteString
  /** The directories of lower layers that are visible at the same path. */
  lowers: ByteString[]
}

/**
 * The changes of a container to its file system, ordered by path. This compares the upper directory of its overlay with
 * the layers below. A directory counts as modified if its content or its own attributes changed. Empty files and
 * directories at `mountPoints` (absolute) only exist for mounts and are left out, like a link there to the mount table.
 * The container may run.
 */
export async function changesOf(view: LayerView, mountPoints: ReadonlySet<ByteString> = noPaths): Promise<Change[]> {
  const changes = new Map<ByteString, ChangeKind>()
  const slice = new TimeSlice()
  using upper = new ChangingTree(view.upper)
  const todo: ComparedFolder[] = [{ path: '', lowers: view.lowers.map(byteString) }]
  for (let compared = todo.pop(); compared; compared = todo.pop()) {
    const folder = compared.path === '' ? undefined : upper.hostPath(compared.path)
    const opaque = folder !== undefined && ignoreVanished(() => hidesLower(folder))
    const names = upper.names(compared.path)
    const pathOf = (name: ByteString): ByteString => (compared.path === '' ? name : `${compared.path}/${name}`)
    if (opaque) {
      const kept = new Set(names)
      for (const name of lowerNames(compared.lowers))
        if (!kept.has(name)) mark(changes, pathOf(name), ChangeKind.deleted)
    }
    for (const name of names) {
      const hidden = markedByFile(name)
      if (hidden !== undefined) {
        if (!names.includes(hidden) && lookUp(compared.lowers, hidden))
          mark(changes, pathOf(hidden), ChangeKind.deleted)
        continue
      }
      const path = pathOf(name)
      const stat = upper.stat(path)
      if (!stat) continue
      const below = lookUp(compared.lowers, name)
      if (!below && isMountPoint(upper, path, stat, mountPoints)) continue
      if (isWhiteout(stat)) {
        if (below) mark(changes, path, ChangeKind.deleted)
      } else if (stat.isDirectory()) {
        if (!below?.stat.isDirectory()) mark(changes, path, below ? ChangeKind.modified : ChangeKind.added)
        else if (!sameFolder(stat, below.stat)) mark(changes, path, ChangeKind.modified)
        todo.push({ path, lowers: below?.folders ?? [] })
      } else {
        mark(changes, path, below ? ChangeKind.modified : ChangeKind.added)
      }
      const pause = slice.pause()
      if (pause) await pause
    }
  }
  return [...changes].sort(([a], [b]) => (a < b ? -1 : 1)).map(([path, kind]) => ({ path: `/${textOf(path)}`, kind }))
}

export const noPaths: ReadonlySet<ByteString> = new Set()

/** The target of a container's `/etc/mtab`. */
export const mountTable = '/proc/mounts'

/** Whether a file only exists because something is mounted at one of the `mountPoints` (absolute). */
export function isMountPoint(
  tree: ChangingTree,
  path: ByteString,
  stat: BigIntStats,
  mountPoints: ReadonlySet<ByteString>,
): boolean {
  if (!mountPoints.has(`/${path}`)) return false
  if (stat.isDirectory()) return tree.names(path).length === 0
  if (!stat.isSymbolicLink()) return stat.isFile() && stat.size === 0n
  const hostPath = tree.hostPath(path)
  return hostPath !== undefined && ignoreVanished(() => readlinkSync(osPath(hostPath), 'latin1')) === mountTable
}

/**
 * Whether a top-level directory is in the upper layer only because the runtime created mount points in it. `lowers` are
 * the layers below, topmost first, which have the same directory.
 */
export function holdsMountPointsOnly(
  tree: ChangingTree,
  path: ByteString,
  stat: BigIntStats,
  mountPoints: ReadonlySet<ByteString>,
  lowers: readonly string[],
): boolean {
  if (path.includes('/') || mountPoints.size === 0) return false
  const hostPath = tree.hostPath(path)
  if (hostPath === undefined || ignoreVanished(() => isOpaque(hostPath))) return false
  const isOnlyMountPoint = (name: ByteString): boolean => {
    const inside = tree.stat(`${path}/${name}`)
    return inside !== undefined && isMountPoint(tree, `${path}/${name}`, inside, mountPoints)
  }
  const names = tree.names(path)
  if (names.length === 0 || !names.every(isOnlyMountPoint)) return false
  const below = lookUp(lowers.map(byteString), path)
  return below !== undefined && below.stat.isDirectory() && sameFolder(stat, below.stat)
}

/** Records a change, and marks every directory above as modified. */
function mark(changes: Map<ByteString, ChangeKind>, path: ByteString, kind: ChangeKind): void {
  if (kind !== ChangeKind.modified || !changes.has(path)) changes.set(path, kind)
  for (let at = path.lastIndexOf('/'); at > 0; at = path.lastIndexOf('/', at - 1)) {
    const above = path.slice(0, at)
    if (changes.has(above)) return
    changes.set(above, ChangeKind.modified)
  }
}

/** Looks a name up in the lower layers: the topmost one that has it counts. */
function lookUp(lowers: ByteString[], name: ByteString): { stat: BigIntStats; folders: ByteString[] } | undefined {
  if (markedByFile(name) !== undefined) return undefined
  let top: BigIntStats | undefined
  const folders: ByteString[] = []
  for (const lower of lowers) {
    const path = `${lower}/${name}`
    const stat = statOf(path)
    if (!stat && hasWhiteoutFile(lower, name)) break
    if (!stat) continue
    if (isWhiteout(stat) || (top && !stat.isDirectory())) break
    top ??= stat
    if (!stat.isDirectory()) break
    folders.push(path)
    if (hidesLower(path)) break
  }
  return top && { stat: top, folders }
}

function lowerNames(lowers: ByteString[]): Set<ByteString> {
  const names = new Set(lowers.flatMap(list))
  for (const name of [...names]) if (!lookUp(lowers, name)) names.delete(name)
  return names
}

/** Ignore the time, because overlayfs stores the upper directory's, which changes with its content. */
function sameFolder(a: BigIntStats, b: BigIntStats): boolean {
  return a.mode === b.mode && a.uid === b.uid && a.gid === b.gid
}

function statOf(path: ByteString): BigIntStats | undefined {
  try {
    return lstatSync(osPath(path), { bigint: true, throwIfNoEntry: false })
  } catch (thrown) {
    // A parent is not a directory, so this name does not exist.
    if (errnoOf(thrown) === 'ENOTDIR') return undefined
    throw thrown
  }
}

function list(path: ByteString): ByteString[] {
  try {
    return readdirSync(osPath(path), 'buffer').map((name) => name.toString('latin1'))
  } catch (thrown) {
    if (errnoOf(thrown) === 'ENOENT' || errnoOf(thrown) === 'ENOTDIR') return []
    throw thrown
  }
}
