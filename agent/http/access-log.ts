import { appendFileSync, closeSync, openSync, readSync, statfsSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { rfc3339 } from '#base/clock.js'
import { errnoOf } from '#base/errors.js'
import { TimeSlice } from '#base/time-slice.js'
import { freeRange } from '#engine/kernel/files.js'
import type { HttpLogEntry, HttpLogPage, HttpLogQuery } from '#model/http/http-log.js'
import { completeEntry, gapLine, parseGap, parseRequest } from './access-log-format.js'

/** Relative to the proxy's directory. */
export const accessLogDirectory = 'log'
export const accessLogFile = `${accessLogDirectory}/access.log`
/** The size of the log's file system. The log grows beyond `keptBytes` only while the daemon is away. */
export const accessLogBytesMax = 64 * 1024 * 1024

const mebibyte = 1024 * 1024
const chunkBytes = 64 * 1024
/** A page ends with the chunk in which it reaches this many entries. */
const pageEntries = 1_000

/**
 * The file to which all of HAProxy's workers append. A write to memory wakes no reader and waits for none, and unlike a
 * ring of HAProxy's, the file outlasts a reload. HAProxy cannot reopen it, so old lines become a hole, and an offset is
 * a lasting position.
 */
export class AccessLog {
  private readonly path: string
  private readonly buffer = Buffer.allocUnsafeSlow(chunkBytes)
  private freedBytes = 0

  constructor(
    directory: string,
    private readonly keptBytes = 16 * mebibyte,
  ) {
    this.path = join(directory, accessLogFile)
  }

  get size(): number {
    return statSync(this.path, { throwIfNoEntry: false })?.size ?? 0
  }

  get isFull(): boolean {
    return statfsSync(this.path).bavail === 0
  }

  /** The next whole lines before `end`, a character for each byte. Empty if the next line is still being written. */
  readLines(start: number, end: number): string {
    const length = this.withFile('r', (fd) => readSync(fd, this.buffer, 0, Math.min(chunkBytes, end - start), start))
    const whole = this.buffer.subarray(0, length).lastIndexOf('\n') + 1
    // A chunk without a line break is a hole.
    return this.buffer.toString('latin1', 0, whole === 0 && length === chunkBytes ? length : whole)
  }

  /** Frees the memory of the lines that are more than `keptBytes` before a position. */
  trim(position: number): void {
    const bytes = Math.floor((position - this.keptBytes) / chunkBytes) * chunkBytes
    if (bytes <= this.freedBytes) return
    this.withFile('r+', (fd) => freeRange(fd, this.freedBytes, bytes - this.freedBytes))
    this.freedBytes = bytes
  }

  /** Returns false if the log has no room for the mark. */
  markGap(timeMs: number, reason: string): boolean {
    try {
      appendFileSync(this.path, gapLine(timeMs, reason))
      return true
    } catch (thrown) {
      if (errnoOf(thrown) === 'ENOSPC') return false
      throw thrown
    }
  }

  async readPage(query: HttpLogQuery): Promise<HttpLogPage> {
    const slice = new TimeSlice()
    const end = this.size
    const oldest = this.findOldest(end)
    const page: HttpLogPage = { Entries: [], Warnings: [], Next: oldest, End: end }
    const { from, tail } = query
    // A position beyond the end belongs to the log of an earlier proxy.
    if (from !== undefined && from >= oldest && from <= end) page.Next = from
    else if (from === undefined && tail !== undefined) page.Next = await this.findTail(query, tail, oldest, end)
    if (from !== undefined && from < oldest) page.Warnings.push('lines were overwritten before they were read')
    const wantsOlder = from === undefined && query.sinceMs !== undefined && oldest > 0 && page.Next === oldest
    const oldestMs = wantsOlder ? parseRequest(this.readLines(oldest, end), 0)?.timeMs : undefined
    if (oldestMs !== undefined && oldestMs > (query.sinceMs ?? 0))
      page.Warnings.push(`the lines before ${rfc3339(oldestMs)} are no longer kept`)
    while (page.Next < end && page.Entries.length < pageEntries) {
      const text = this.readLines(page.Next, end)
      if (text === '') return { ...page, End: page.Next }
      page.Next += text.length
      for (const line of text.split('\n')) addLine(page, line, query)
      await slice.pause()
    }
    return page
  }

  /** The position of the oldest whole line that is kept. */
  private findOldest(end: number): number {
    const start = end - this.keptBytes
    return start <= 0 ? 0 : start + this.readLines(start, end).indexOf('\n') + 1
  }

  /** The position from which the log has `tail` entries of the query. */
  private async findTail(query: HttpLogQuery, tail: number, oldest: number, end: number): Promise<number> {
    const slice = new TimeSlice()
    const counted = query.counted === undefined ? undefined : new Set(query.counted.split(','))
    let position = end
    for (let found = 0; position > oldest; await slice.pause()) {
      const start = Math.max(oldest, position - chunkBytes)
      const text = this.readLines(start, position)
      // The first line may have begun before the chunk.
      const lines = text.split('\n').slice(start === oldest ? 0 : 1, -1)
      if (lines.length === 0) return oldest
      position = start + text.length
      for (const line of lines.reverse()) {
        if (found === tail) return position
        position -= line.length + 1
        const entry = selectEntry(line, query)
        if (entry && (counted?.has(entry.ServiceID) ?? true)) found++
      }
    }
    return oldest
  }

  private withFile<T>(flags: string, use: (fd: number) => T): T {
    const fd = openSync(this.path, flags)
    try {
      return use(fd)
    } finally {
      closeSync(fd)
    }
  }
}

function addLine(page: HttpLogPage, line: string, query: HttpLogQuery): void {
  const entry = selectEntry(line, query)
  if (entry) return void page.Entries.push(entry)
  const gap = parseGap(line)
  if (gap && gap.timeMs >= (query.sinceMs ?? 0)) page.Warnings.push(`before ${rfc3339(gap.timeMs)}, ${gap.reason}`)
}

function selectEntry(line: string, query: HttpLogQuery): HttpLogEntry | undefined {
  const { serviceId, name, sinceMs = 0, untilMs = Infinity } = query
  const request = parseRequest(line, 0)
  if (!request || request.timeMs < sinceMs || request.timeMs > untilMs) return undefined
  if (serviceId !== undefined && !request.target.endsWith(`,${serviceId}`)) return undefined
  if (name !== undefined && !line.includes(name)) return undefined
  const entry = completeEntry(request, line)
  return name === undefined || entry.Host === name || `${entry.Route}/`.startsWith(`${name}/`) ? entry : undefined
}
