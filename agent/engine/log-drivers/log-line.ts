import { createHash } from 'node:crypto'

/**
 * conmon's log lines: `2026-11-21T22:27:18.094168192+00:00 stdout F text`, with `P` for a part of a line
 * that goes on in the next entry of the same stream.
 */
export interface LogEntry {
  /** The time as written, with nine digits. */
  time: string
  stream: 'stdout' | 'stderr'
  partial: boolean
  data: Buffer
}

/** Output without a newline is given out in chunks of this size when nothing else is asked for. */
const heldBytesMax = 1024 * 1024
const newline = 0x0a
const space = 0x20

/** One line without its end; undefined for one that is damaged. */
function parseLogLine(line: Buffer): LogEntry | undefined {
  const first = line.indexOf(space)
  const second = line.indexOf(space, first + 1)
  const third = line.indexOf(space, second + 1)
  if (first < 0 || second < 0 || third < 0) return undefined
  const stream = line.toString('latin1', first + 1, second)
  const tag = line.toString('latin1', second + 1, third)
  if ((stream !== 'stdout' && stream !== 'stderr') || (tag !== 'F' && tag !== 'P')) return undefined
  return { time: line.toString('latin1', 0, first), stream, partial: tag === 'P', data: line.subarray(third + 1) }
}

/** A part of a line that is too long to be sent at once, or of one without a newline. */
export interface LinePart {
  /** All parts of a line have this id, also when they are read again. */
  id: string
  /** From 1. */
  ordinal: number
  last: boolean
  /** The time of the line's first part. Receivers get it with every part. */
  firstTime: string
}

/** A line of output put together from its entries; `ended` says that a newline was written. */
export interface LogLine {
  time: string
  stream: 'stdout' | 'stderr'
  data: Buffer
  ended: boolean
  part?: LinePart
}

/** The time that a receiver gets with a line or a part of one. */
export const sentTime = ({ time, part }: LogLine): string => part?.firstTime ?? time

/** Empty lines are not sent to syslog and GELF receivers, which may refuse them. */
export const hasText = ({ data }: LogLine): boolean => data.length > 0

/** Cuts chunks of a log file into lines of output. */
export class LogDecoder {
  private rest: Buffer = Buffer.alloc(0)
  private readonly heldParts = new Map<LogEntry['stream'], { time: string; data: Buffer[]; bytes: number }>()
  /** The last part that was given out of each line that goes on. */
  private readonly lastSentParts = new Map<LogEntry['stream'], LinePart>()

  /** Whether output after `untilMs` was read. That output is omitted. */
  hasPassed = false

  /** Output without a newline is given out in chunks of `chunkBytesMax`. */
  constructor(
    private readonly chunkBytesMax = heldBytesMax,
    private readonly untilMs = Infinity,
  ) {}

  /** Bytes of the file that no line given out covers yet. */
  get heldBytes(): number {
    return this.rest.length
  }

  /** The lines that this chunk completes. */
  decode(chunk: Buffer): LogLine[] {
    this.rest = this.rest.length === 0 ? chunk : Buffer.concat([this.rest, chunk])
    const lines: LogLine[] = []
    let start = 0
    for (let end = this.rest.indexOf(newline, start); end >= 0; end = this.rest.indexOf(newline, start)) {
      const entry = parseLogLine(this.rest.subarray(start, end))
      start = end + 1
      if (!entry) continue
      // A line that was begun before may go on after it.
      this.hasPassed ||= this.untilMs !== Infinity && logTimeMs(entry.time) > this.untilMs
      if (this.hasPassed) return lines
      const held = this.heldParts.get(entry.stream)
      if (entry.partial) {
        const bytes = (held?.bytes ?? 0) + entry.data.length
        const data = [...(held?.data ?? []), entry.data]
        if (bytes < this.chunkBytesMax) {
          this.heldParts.set(entry.stream, { time: held?.time ?? entry.time, data, bytes })
        } else {
          this.heldParts.delete(entry.stream)
          const time = held?.time ?? entry.time
          const part = this.nextPart(entry.stream, time, false)
          lines.push({ time, stream: entry.stream, data: Buffer.concat(data), ended: false, part })
        }
        continue
      }
      this.heldParts.delete(entry.stream)
      const data = held ? Buffer.concat([...held.data, entry.data]) : entry.data
      const time = held?.time ?? entry.time
      const part = this.lastSentParts.has(entry.stream) ? this.nextPart(entry.stream, time, true) : undefined
      lines.push({ time, stream: entry.stream, data, ended: true, ...(part && { part }) })
    }
    // A copy: the chunk's memory is the caller's.
    this.rest = Buffer.from(this.rest.subarray(start))
    return lines
  }

  /** Returns the text after the last newline, once. */
  flush(): LogLine[] {
    const lines = [...this.heldParts].map(([stream, { time, data }]) => ({
      time,
      stream,
      data: Buffer.concat(data),
      ended: false,
      part: this.nextPart(stream, time, false),
    }))
    this.heldParts.clear()
    return lines
  }

  private nextPart(stream: LogEntry['stream'], time: string, last: boolean): LinePart {
    const before = this.lastSentParts.get(stream)
    const id = before?.id ?? createHash('sha256').update(`${time} ${stream}`).digest('hex')
    const part = { id, ordinal: (before?.ordinal ?? 0) + 1, last, firstTime: before?.firstTime ?? time }
    if (last) this.lastSentParts.delete(stream)
    else this.lastSentParts.set(stream, part)
    return part
  }
}

/** The second that was parsed last. Lines come in order, so a busy log has many in the same second. */
let lastSecond = { text: '', zone: '', ms: Number.NaN, utc: '' }

function parseTime(time: string): { second: typeof lastSecond; fraction: string } {
  const match = /^([^.]*)\.(\d{1,9})(.*)$/.exec(time)
  const [text, zone] = [match?.[1] ?? time, match?.[3] ?? '']
  if (text !== lastSecond.text || zone !== lastSecond.zone)
    lastSecond = { text, zone, ms: Date.parse(`${text}${zone}`), utc: '' }
  return { second: lastSecond, fraction: (match?.[2] ?? '').padEnd(9, '0') }
}

/** Milliseconds since the epoch with a fraction, of a time as conmon writes it. */
export function logTimeMs(time: string): number {
  const { second, fraction } = parseTime(time)
  return second.ms + Number(fraction) / 1e6
}

/** The fraction of the second, as nine digits. */
export const logFraction = (time: string): string => (/\.(\d{1,9})/.exec(time)?.[1] ?? '').padEnd(9, '0')

/** As the API prints it: in UTC, with nine digits. */
export function logTimeUtc(time: string): string {
  const { second, fraction } = parseTime(time)
  second.utc ||= new Date(second.ms).toISOString().slice(0, 19)
  return `${second.utc}.${fraction}Z`
}
