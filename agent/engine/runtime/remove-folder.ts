import { readdirSync, rmdirSync, unlinkSync } from 'node:fs'
import { join } from 'node:path'
import { errnoOf } from '#base/errors.js'

/**
 * Removes one of our own small directories (state, bundle) with its contents, if it exists. This needs half the system
 * calls of `rmSync`, and the end of every container removes two.
 */
export function removeFolder(folder: string): void {
  try {
    for (const entry of readdirSync(folder, { withFileTypes: true })) {
      const path = join(folder, entry.name)
      if (entry.isDirectory()) removeFolder(path)
      else unlinkSync(path)
    }
    rmdirSync(folder)
  } catch (thrown) {
    if (errnoOf(thrown) !== 'ENOENT') throw thrown
  }
}
