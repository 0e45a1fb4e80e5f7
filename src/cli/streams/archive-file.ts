import { randomBytes } from 'node:crypto'
import { createReadStream, createWriteStream, openSync, renameSync, rmSync, statSync } from 'node:fs'
import type { Readable } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import { errnoOf, invalid, messageOf } from '#base/errors.js'

/**
 * Throws `invalid`, starting with `what`, if an archive cannot replace what is at the path: a directory, device or
 * pipe.
 */
export function refuseIrregular(path: string, what: string): void {
  const there = statSync(path, { throwIfNoEntry: false })
  if (there?.isDirectory()) throw invalid(`${what}: "${path}" is a directory`)
  if (there && !there.isFile())
    throw invalid(`${what}: invalid output path: "${path}" must be a directory or a regular file`)
}

/**
 * Writes an archive to a file, completely or not at all, because a part would look like an archive. `mode` is the mode
 * of the new file.
 */
export async function writeArchiveFile(path: string, archive: Readable, mode = 0o600): Promise<void> {
  const partial = `${path}.part-${randomBytes(8).toString('hex')}`
  try {
    // Create the file here: where others may write, nobody can have replaced it with a link.
    const fd = openSync(partial, 'wx', mode)
    await pipeline(archive, createWriteStream(partial, { fd }))
    renameSync(partial, path)
  } catch (thrown) {
    archive.destroy()
    rmSync(partial, { force: true })
    throw thrown
  }
}

/** Throws if the file cannot be opened, before anything is sent. */
export function fileStream(path: string): Readable {
  try {
    statSync(path)
  } catch (thrown) {
    throw invalid(
      `open ${path}: ${errnoOf(thrown) === 'ENOENT' ? 'no such file or directory' : messageOf(thrown)}`,
      thrown,
    )
  }
  return createReadStream(path)
}
