import { closeSync, lstatSync, openSync, symlinkSync, utimesSync } from 'node:fs'
import { join } from 'node:path'
import { errnoOf } from '#base/errors.js'
import { mountTable } from '../../snapshot/diff.js'

/**
 * Adds files that programs expect in containers, unless the image has them: `/.dockerenv`, which identifies a
 * container, and `/etc/mtab`, where Java reads the mounts. They do not count as changes of the container
 * (`mountPoints`). Call it before any process runs in the root.
 */
export function completeRoot(rootfs: string): void {
  createIfMissing(() => closeSync(openSync(join(rootfs, '.dockerenv'), 'wx', 0o755)))
  const etc = join(rootfs, 'etc')
  // A link could lead out of the root.
  const folder = lstatSync(etc, { throwIfNoEntry: false })
  if (!folder?.isDirectory()) return
  const made = createIfMissing(() => symlinkSync(mountTable, join(etc, 'mtab')))
  // Restore the directory's time, because it becomes part of layers.
  if (made) utimesSync(etc, folder.atime, folder.mtime)
}

function createIfMissing(make: () => void): boolean {
  try {
    make()
    return true
  } catch (thrown) {
    if (errnoOf(thrown) !== 'EEXIST') throw thrown
    return false
  }
}
