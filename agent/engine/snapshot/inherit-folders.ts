import { chmodSync, lchownSync, lstatSync, utimesSync, type Stats } from 'node:fs'
import { TimeSlice } from '#base/time-slice.js'
import { copyXattrs } from './entry-xattrs.js'
import { hasWhiteoutFile, hidesLower } from './overlay-marks.js'
import { byteString, osPath, type ByteString } from './paths.js'

/** A directory of a layer on disk. */
interface Found {
  path: ByteString
  stat: Stats
}

/**
 * Gives directories that a layer's archive did not list the owner, mode, time and attributes of the same directories in
 * the layers below, because overlayfs takes them from the topmost layer. `unlisted` are paths in the layer's `folder`
 * ('' is the directory itself), parents first. `lowers` are the directories of the layers below, topmost first. Links
 * are not followed.
 */
export async function inheritFolders(
  folder: string,
  unlisted: readonly ByteString[],
  lowers: readonly string[],
): Promise<void> {
  const own = byteString(folder)
  const merged = new Map<ByteString, Found[]>([
    ['', lowers.map((lower) => statEntry(byteString(lower))).filter(isFolder)],
  ])
  const slice = new TimeSlice()

  /** The directories of lower layers that are visible at `path`, topmost first. */
  const findInLowers = (path: ByteString): readonly Found[] => {
    const known = merged.get(path)
    if (known) return known
    const slash = path.lastIndexOf('/')
    const above = path.slice(0, Math.max(0, slash))
    const visible: Found[] = []
    for (const parent of hidesLower(above === '' ? own : `${own}/${above}`) ? [] : findInLowers(above)) {
      const here = statEntry(`${parent.path}/${path.slice(slash + 1)}`)
      // A file, link or whiteout hides what is below it.
      if (here ? !here.stat.isDirectory() : hasWhiteoutFile(parent.path, path.slice(slash + 1))) break
      if (here) visible.push(here)
      if (hidesLower(parent.path)) break
    }
    merged.set(path, visible)
    return visible
  }

  for (const path of unlisted) {
    const [from] = findInLowers(path)
    if (from) copyAttributes(from, path === '' ? own : `${own}/${path}`)
    const pause = slice.pause()
    if (pause) await pause
  }
}

function statEntry(path: ByteString): Found | undefined {
  const stat = lstatSync(osPath(path), { throwIfNoEntry: false })
  return stat && { path, stat }
}

function isFolder(one: Found | undefined): one is Found {
  return one?.stat.isDirectory() === true
}

function copyAttributes({ path, stat }: Found, to: ByteString): void {
  const target = osPath(to)
  lchownSync(target, stat.uid, stat.gid)
  chmodSync(target, stat.mode & 0o7777)
  copyXattrs(path, target)
  utimesSync(target, stat.atime, stat.mtime)
}
