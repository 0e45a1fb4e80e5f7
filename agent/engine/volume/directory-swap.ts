import { lstatSync, type Stats } from 'node:fs'
import { lstat, mkdir, readdir, rename, rmdir } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { conflict, errnoOf } from '#base/errors.js'
import { syncFileSystem } from '../kernel/files.js'
import { isMounted } from '../kernel/mount.js'
import { byteString, osPath, type ByteString } from '../snapshot/paths.js'
import { resolveInRoot } from '../snapshot/resolve-in-root.js'
import { setAttributes } from './capture/apply-changes.js'
import { readAttributes } from './capture/listing.js'
import { runCp } from './tree-links.js'
import { partWithin } from '#model/data/directory-move.js'
import { syncFolder } from '#sys/atomic-file.js'
import { removeTree } from '#sys/remove-tree.js'

/** The directories that restores make at the top of a file system. */
export const restoreFolderPattern = /^\.skep-(restore|old)-[0-9a-f]{12}$/

export const restoreFolderOf = (disk: string, id: string): string => join(disk, `.skep-restore-${id}`)

/** A bound directory or file whose new content is downloaded. */
export interface StagedDirectory {
  name: string
  /** The path as the stack names it, which may have links. */
  path?: string | undefined
  realPath: string
  stagedPath: string
  /** The top of its file system, if the download waits on another one. See `copyToDisks`. */
  disk?: string | undefined
  /** The paths below it that stay where they are, such as shares. */
  excluded: string[]
  /** Set if a volume with `o=bind` leads to it. */
  volume?: { device: string; labels: Record<string, string> }
}

/** One step of a swap, which can be taken back even if it was interrupted. */
export interface Move {
  from: string
  to: string
  /** If set, the directory itself stays, as a mount point must. Its entries move, except for these paths. */
  pinned?: string[]
}

export interface SwapPlan {
  moves: Move[]
  kept: { name: string; keptAs: string }[]
}

/** All present data is moved away first. The new data follows, outer directories before those in them. */
export async function planSwap(directories: readonly StagedDirectory[], id: string): Promise<SwapPlan> {
  const [away, into]: [Move[], Move[]] = [[], []]
  const kept: SwapPlan['kept'] = []
  const outerFirst = directories.toSorted((a, b) => a.realPath.length - b.realPath.length)
  for (const { name, realPath, stagedPath: downloaded, disk, excluded } of outerFirst) {
    const stagedPath = disk === undefined ? downloaded : join(restoreFolderOf(disk, id), name)
    const isTop = isFolder(realPath) && (await isTopOfDisk(realPath))
    const outer = away.find((move) => takesAlong(move, realPath))
    // The paths that the outer directory's swap leaves in place hold live data, so this swap must keep them too.
    const ofOuter = outer?.pinned?.flatMap((path) => partWithin(realPath, outer.from + path) ?? []) ?? []
    const pinned = [...excluded, ...ofOuter.map((part) => `/${part}`), ...(isTop ? ['/lost+found'] : [])]
    const how = pinned.length > 0 ? { pinned } : {}
    const ownPlace = isTop ? join(realPath, `.skep-old-${id}`) : `${realPath}.old-${id}`
    if (exists(realPath)) kept.push({ name, keptAs: outer ? outer.to + realPath.slice(outer.from.length) : ownPlace })
    // The backup of the outer directory has a copy of this one, perhaps from another moment.
    if (outer) into.push({ from: realPath, to: `${stagedPath}.surplus`, ...how })
    else away.push({ from: realPath, to: ownPlace, ...how })
    into.push({ from: stagedPath, to: realPath, ...how })
  }
  return { moves: [...away, ...into], kept }
}

/** Whether the directory itself stays, and only its entries are exchanged. */
export function staysInPlace({ moves }: SwapPlan, realPath: string): boolean {
  return moves.some(({ to, pinned }) => pinned !== undefined && to === realPath)
}

/** Brings the downloads that wait on another file system to their own. No container may write there until the swap has ended. */
export async function copyToDisks(
  directories: readonly StagedDirectory[],
  id: string,
  environment: NodeJS.ProcessEnv,
  signal: AbortSignal,
): Promise<void> {
  for (const disk of listDisks(directories)) {
    if (hasLinks(disk)) throw conflict(`a symbolic link is in the way to ${disk}`)
    const folder = restoreFolderOf(disk, id)
    await mkdir(folder, { mode: 0o700 })
    for (const { name, stagedPath } of directories.filter((one) => one.disk === disk))
      await runCp(['--reflink=auto', '--preserve=links', stagedPath, join(folder, name)], environment, signal)
    await syncFileSystem(folder)
  }
}

/** Removes what is left of `copyToDisks`. */
export async function removeDiskCopies(directories: readonly StagedDirectory[], id: string): Promise<void> {
  for (const disk of listDisks(directories)) await removeTree(restoreFolderOf(disk, id))
}

const listDisks = (directories: readonly StagedDirectory[]): Set<string> =>
  new Set(directories.flatMap(({ disk }) => disk ?? []))

function takesAlong({ from, pinned = [] }: Move, path: string): boolean {
  return partWithin(from, path) !== undefined && pinned.every((part) => partWithin(from + part, path) === undefined)
}

export async function applyMove(move: Move): Promise<void> {
  const { from, to, pinned } = move
  const linked = findLinkedPath(move)
  if (linked !== undefined) throw conflict(`a symbolic link is in the way to ${linked}`)
  if (!exists(from)) return
  const firstCreated = await mkdir(dirname(to), { recursive: true, mode: 0o755 })
  if (pinned) await moveEntries(byteString(from), byteString(to), pinned.map(byteString))
  else await rename(from, to)
  if (pinned || firstCreated !== undefined) await syncFileSystem(pinned ? to : dirname(to))
  else for (const path of [from, to]) await syncFolder(dirname(path))
}

/** May be repeated, and does nothing for a move that has not begun. */
export async function undoMove(move: Move): Promise<void> {
  const { from, to, pinned } = move
  if (findLinkedPath(move) !== undefined || (!pinned && exists(from))) return
  await applyMove({ ...move, from: to, to: from })
  // This only succeeds for the directory that was to keep the old data.
  if (pinned) await rmdir(to).catch(() => undefined)
}

function findLinkedPath({ from, to, pinned }: Move): string | undefined {
  return [from, to].map((path) => (pinned ? path : dirname(path))).find(hasLinks)
}

export function hasLinks(path: string): boolean {
  try {
    return resolveInRoot('/', path) !== path
  } catch {
    // A loop of links, or a file in the place of a directory, is in the way just as well.
    return true
  }
}

async function moveEntries(from: ByteString, to: ByteString, pinned: readonly ByteString[]): Promise<void> {
  if (!isFolder(osPath(to))) await mkdir(osPath(to), { mode: 0o700 })
  for (const name of await readdir(osPath(from), 'latin1')) {
    if (pinned.includes(`/${name}`) || restoreFolderPattern.test(name)) continue
    const [source, target] = [`${from}/${name}`, `${to}/${name}`]
    const below = pinned.flatMap((path) => (path.startsWith(`/${name}/`) ? path.slice(name.length + 1) : []))
    if (below.length > 0 && isFolder(osPath(source))) await moveEntries(source, target, below)
    else await rename(osPath(source), osPath(target))
  }
}

/** Gives `to` the owner, mode, times and extended attributes of `from`. */
export function copyAttributes(from: string, to: string): void {
  setAttributes(to, readAttributes(from, lstatSync(from, { bigint: true })))
}

/** A link counts, wherever it leads. */
export const exists = (path: string): boolean => findEntry(path) !== undefined
export const isFolder = (path: string | Buffer): boolean => findEntry(path)?.isDirectory() === true

function findEntry(path: string | Buffer): Stats | undefined {
  try {
    return lstatSync(path, { throwIfNoEntry: false })
  } catch (thrown) {
    if (errnoOf(thrown) === 'ENOTDIR') return undefined
    throw thrown
  }
}

/** Whether the directory is a mount point or a subvolume of btrfs. No rename leads into or out of those. */
export async function isTopOfDisk(folder: string): Promise<boolean> {
  return folder === '/' || isMounted(folder) || (await lstat(folder)).dev !== (await lstat(dirname(folder))).dev
}
