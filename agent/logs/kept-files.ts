/** The directory of one kept log. It has `task.json`, and the container's files as `log`, `log.1` and so on. */
import {
  closeSync,
  createReadStream,
  linkSync,
  mkdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { rename, rm, stat, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { logTimeMs } from '#engine/log-drivers/log-line.js'
import { headOf, LogSegments } from '#engine/log-drivers/segments.js'
import { complete, count, fraction, maybe, text } from '#model/schema/json-check.js'
import type { RetainedLog } from './retention.js'
import type { LogOrigin } from './task-log.js'

export interface KeptLog extends RetainedLog, LogOrigin {
  /** No line is older. */
  startedMs: number
  /** The text that `--details` adds before each line. */
  details: string
  /** The most files that the log can have. */
  files: number
}

type KeptRecord = Omit<KeptLog, 'bytes'>

const keptRecord = complete<KeptRecord>({
  id: text,
  serviceId: text,
  nodeId: text,
  slot: count,
  jobIteration: maybe(count),
  specVersion: count,
  startedMs: fraction,
  endedMs: fraction,
  quietMs: maybe(fraction),
  details: text,
  files: count,
})

export function segmentsIn(directory: string, files: number): LogSegments {
  return new LogSegments(join(directory, 'log'), { files, compress: false })
}

export function countBytes(segments: LogSegments): number {
  return segments.listPaths().reduce((sum, path) => sum + statSync(path).size, 0)
}

/** The time of the first line. Undefined if it is in a compressed file. */
export function readStartMs(segments: LogSegments): number | undefined {
  const files = segments.open()
  try {
    const head = files[0] && headOf(files[0])
    return (head && logTimeMs(head)) || undefined
  } finally {
    for (const { fd } of files) closeSync(fd)
  }
}

/** Hard links need no room, and leave the container whole if its removal fails. The record comes last. */
export function writeKeptLog(directory: string, record: KeptRecord, from: LogSegments): void {
  rmSync(directory, { recursive: true, force: true })
  mkdirSync(directory, { recursive: true, mode: 0o700 })
  try {
    for (const path of from.listPaths()) linkSync(path, join(directory, `log${path.slice(from.path.length)}`))
    writeFileSync(join(directory, 'task.json'), JSON.stringify(record))
  } catch (thrown) {
    rmSync(directory, { recursive: true, force: true })
    throw thrown
  }
}

/** Throws if the record is missing or damaged. */
export function readKeptLog(directory: string): KeptLog {
  const record = keptRecord(JSON.parse(readFileSync(join(directory, 'task.json'), 'utf8')), '')
  return { ...record, bytes: countBytes(segmentsIn(directory, record.files)) }
}

/** Deletes the oldest lines beyond `bytesMax`. Readers keep the files that they have opened. */
export async function trimLog(segments: LogSegments, bytesMax: number): Promise<void> {
  let leftBytes = bytesMax
  for (const path of segments.listPaths()) {
    const { size } = await stat(path)
    if (size > leftBytes && (leftBytes <= 0 || path.endsWith('.gz'))) await rm(path)
    else if (size > leftBytes) {
      const temporary = `${segments.path}.trimming`
      await writeFile(temporary, readLinesAfter(path, size - leftBytes - 1), { mode: 0o600 })
      await rename(temporary, path)
    }
    leftBytes -= size
  }
}

/** The lines that begin after an offset. */
async function* readLinesAfter(path: string, start: number): AsyncGenerator<Buffer> {
  let hasBegun = false
  for await (const chunk of createReadStream(path, { start }) as AsyncIterable<Buffer>) {
    const from: number = hasBegun ? 0 : chunk.indexOf('\n') + 1
    hasBegun ||= from > 0
    if (hasBegun) yield chunk.subarray(from)
  }
}
