import { mkdirSync, statfsSync } from 'node:fs'
import { join } from 'node:path'
import { creatingFor } from '../../kernel/file-owner.js'
import { mountMapped } from '../../kernel/mapped-mount.js'
import { mount, unmountAll } from '../../kernel/mount.js'
import type { FileUsers } from '../../snapshot/snapshotter.js'

/** OVERLAYFS_SUPER_MAGIC (linux/magic.h). */
const overlayMagic = 0x794c7630

/**
 * Mounts the files in `root` so that changes go into the directory `base`, which is empty. Returns the mount point,
 * which the caller unmounts. With `users`, the files belong to the users of a user namespace, also if they do in `root`
 * already.
 */
export function mountDiscarding(root: string, base: string, users: FileUsers | undefined): string {
  for (const name of ['changes', 'lower', 'merged']) mkdirSync(join(base, name))
  for (const name of ['upper', 'work']) mkdirSync(join(base, 'changes', name))
  const [changes, lower, merged] = [join(base, 'changes'), join(base, 'lower'), join(base, 'merged')]
  try {
    // An overlay was mounted with these owners. Newer kernels would map them a second time.
    const needsMapping = users && statfsSync(root).type !== overlayMagic
    if (needsMapping) mountMapped(root, lower, users.fd)
    const below = needsMapping ? lower : root
    if (users) mountMapped(changes, changes, users.fd)
    const folders = { lowerdir: below, upperdir: join(changes, 'upper'), workdir: join(changes, 'work') }
    const data = Object.entries(folders).map(([name, path]) => `${name}=${path.replace(/[\\:,]/g, '\\$&')}`)
    creatingFor(users?.root, () => mount({ source: 'overlay', target: merged, type: 'overlay', data: data.join(',') }))
    return merged
  } finally {
    // The new mount has its own references to them.
    for (const path of [lower, changes]) unmountAll(path)
  }
}
