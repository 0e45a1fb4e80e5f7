import { statSync } from 'node:fs'
import { basename, dirname, resolve } from 'node:path'
import { pipeline, Transform, type Readable } from 'node:stream'
import { humanSize } from '#base/byte-size.js'
import { invalid, notFound } from '#base/errors.js'
import type { Context } from '../context.js'

interface Source {
  isFolder: boolean
  /** The first part of the names in the archive. `.` for the content of a directory. */
  name: string
  /** Its name if the destination is a directory: the name of the link that was followed. */
  newName?: string
}

/**
 * The destination of an archive on this host, and its new name, by the rules of docker's manual for `cp`. Throws
 * `invalid` and `notFound`.
 */
export function localDestination(
  destination: string,
  source: Source,
): { folder: string; rename?: { from: string; to: string } } {
  const path = resolve(destination)
  const asserted = /(?:^|\/)\.?$/.test(destination)
  const present = statSync(path, { throwIfNoEntry: false })
  if (present?.isDirectory()) {
    return {
      folder: path,
      ...(source.newName !== undefined &&
        source.newName !== source.name && { rename: { from: source.name, to: source.newName } }),
    }
  }
  if (present && source.isFolder) throw invalid('cannot copy directory')
  if (present && asserted) throw invalid('not a directory')
  if (!present && !source.isFolder && asserted) throw notFound('no such directory')
  const folder = dirname(path)
  if (!statSync(folder, { throwIfNoEntry: false })?.isDirectory())
    throw invalid(`invalid output path: directory ${JSON.stringify(folder)} does not exist`)
  return { folder, rename: { from: source.name, to: basename(path) } }
}

export function countedStream(
  source: Readable,
  onCount?: (bytes: number) => void,
): { stream: Readable; bytes: () => number } {
  let bytes = 0
  const stream = new Transform({
    transform(chunk: Buffer, _encoding, done) {
      bytes += chunk.length
      onCount?.(bytes)
      done(null, chunk)
    },
  })
  // The reader of the stream gets the failure.
  pipeline(source, stream, () => undefined)
  return { stream, bytes: () => bytes }
}

export function printSuccess(
  { stderr }: Context,
  { quiet }: { quiet: boolean },
  bytes: number,
  destination: string,
): void {
  if (!quiet) stderr.write(`Successfully copied ${humanSize(bytes)} to ${destination}\n`)
}
