import { open, rename, rm } from 'node:fs/promises'
import { dirname, join, basename } from 'node:path'
import { isWindows } from './portable-files.js'

/**
 * Writes a file so that a crash leaves the old content or the new one, never a part: writes a temporary file beside it,
 * then fsync, rename, and fsync of the directory.
 */
export async function writeFileAtomic(path: string, data: string | Uint8Array, mode = 0o600): Promise<void> {
  const folder = dirname(path)
  const temporary = join(folder, `.${basename(path)}.tmp-${process.pid}-${counter++}`)
  try {
    const file = await open(temporary, 'w', mode)
    try {
      await file.writeFile(data)
      await file.sync()
    } finally {
      await file.close()
    }
    await rename(temporary, path)
  } catch (thrown) {
    await rm(temporary, { force: true })
    throw thrown
  }
  await syncFolder(folder)
}

/** Makes renames and new files in a directory durable. */
export async function syncFolder(folder: string): Promise<void> {
  // Windows refuses to sync a directory.
  if (isWindows()) return
  const handle = await open(folder, 'r')
  try {
    await handle.sync()
  } finally {
    await handle.close()
  }
}

let counter = 0
