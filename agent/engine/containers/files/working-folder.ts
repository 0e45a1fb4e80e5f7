import { mkdirSync } from 'node:fs'
import { errnoOf, invalid } from '#base/errors.js'
import { resolveInRoot } from '../../snapshot/resolve-in-root.js'

/**
 * Creates a container's working directory if its image lacks it, unless one of the `mounts` (absolute) covers it.
 * Throws `invalid` if the path is another kind of file.
 */
export function makeWorkingFolder(rootfs: string, mounts: readonly string[], folder: string | undefined): void {
  if (!folder || folder === '/') return
  if (mounts.some((mount) => folder === mount || folder.startsWith(`${mount}/`))) return
  try {
    mkdirSync(resolveInRoot(rootfs, folder), { recursive: true })
  } catch (thrown) {
    if (errnoOf(thrown) !== 'EEXIST' && errnoOf(thrown) !== 'ENOTDIR') throw thrown
    throw invalid(`Cannot mkdir: ${folder} is not a directory`, thrown)
  }
}
