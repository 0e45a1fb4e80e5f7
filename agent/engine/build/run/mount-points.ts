import { chmodSync, existsSync, lstatSync, mkdirSync, rmdirSync, unlinkSync } from 'node:fs'
import { resolveInRoot } from '../../snapshot/resolve-in-root.js'
import { folderBelow, HeldFolder } from '../../snapshot/held-folder.js'
import { byteString, osPath } from '../../snapshot/paths.js'

/**
 * The mount points that the runtime will create, innermost first. They are not changes of the command. `root` is the
 * file system before the command runs. The paths are absolute within it and without links.
 */
export function findMissingMountPoints(root: string, targets: readonly string[]): string[] {
  const missing = new Set<string>()
  for (const target of targets) {
    const parts = target.split('/').filter((part) => part !== '')
    for (let depth = 1; depth <= parts.length; depth++) {
      const path = resolveInRoot(root, parts.slice(0, depth).join('/'))
      if (!existsSync(path)) missing.add(path.slice(root.length))
    }
  }
  return [...missing].sort((a, b) => b.length - a.length)
}

/** Creates the missing directories that contain mount points: the runtime would set their sticky bit. */
export function makeFoldersAbove(root: string, mountPoints: readonly string[]): void {
  const above = mountPoints.filter((mountPoint) => mountPoints.some((other) => other.startsWith(`${mountPoint}/`)))
  for (const mountPoint of above.sort((a, b) => a.length - b.length)) {
    mkdirSync(`${root}${mountPoint}`)
    chmodSync(`${root}${mountPoint}`, 0o755)
  }
}

/**
 * Removes the empty mount points from a writable layer. Links are not followed, because the command may have created
 * one that leads to a directory of the host.
 */
export function removeEmptyMountPoints(upper: string, mountPoints: readonly string[]): void {
  using root = HeldFolder.open(upper)
  for (const mountPoint of mountPoints) {
    const path = byteString(mountPoint)
    const slash = path.lastIndexOf('/')
    using above = folderBelow(root, path.slice(1, Math.max(1, slash)))
    if (above) removeIfEmpty(osPath(above.child(path.slice(slash + 1))))
  }
}

/**
 * Whether it is an empty directory or an empty file, as the runtime creates for mounts. Anything that the command wrote
 * stays.
 */
function removeIfEmpty(path: string | Buffer): void {
  const stat = lstatSync(path, { throwIfNoEntry: false })
  if (stat?.isFile() && stat.size === 0) unlinkSync(path)
  if (!stat?.isDirectory()) return
  try {
    rmdirSync(path)
  } catch {
    // The command wrote something into it.
  }
}
