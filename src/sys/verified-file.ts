import { randomBytes } from 'node:crypto'
import { createReadStream, rmSync } from 'node:fs'
import { open, rename, rm, writeFile } from 'node:fs/promises'
import { dirname } from 'node:path'
import type { Readable } from 'node:stream'
import { syncFolder } from './atomic-file.js'

/** The end of the name of a file that is being written, or that a crash has left. */
export const partialSuffix = /\.part-[0-9a-f]{16}$/

/**
 * Writes a file that only its owner can read: beside `path`, then synced, read back by `verify`, and renamed. A failure
 * leaves what was at the path. Returns the result of `verify`.
 */
export async function writeVerifiedFile<T>(
  path: string,
  content: () => AsyncIterable<Uint8Array> | Promise<AsyncIterable<Uint8Array>>,
  verify: (written: Readable) => Promise<T>,
  signal: AbortSignal,
): Promise<T> {
  const partial = `${path}.part-${randomBytes(8).toString('hex')}`
  // A command that is interrupted exits before any `await` continues.
  const removeAtOnce = (): void => rmSync(partial, { force: true })
  const file = await open(partial, 'wx', 0o600)
  process.once('exit', removeAtOnce)
  try {
    try {
      await writeFile(file, await content(), { signal })
      await file.sync()
    } finally {
      await file.close()
    }
    const result = await readFileWith(partial, verify)
    await rename(partial, path)
    await syncFolder(dirname(path))
    return result
  } catch (thrown) {
    await rm(partial, { force: true })
    throw thrown
  } finally {
    process.off('exit', removeAtOnce)
  }
}

/** Closes the file, however much of it `read` has taken. */
export async function readFileWith<T>(path: string, read: (content: Readable) => Promise<T>): Promise<T> {
  const content = createReadStream(path, { fd: await open(path) })
  try {
    return await read(content)
  } finally {
    content.destroy()
  }
}
