import { RecentMap } from '#base/recent-map.js'
import { rememberedTasksMax } from '#model/monitoring/log-positions.js'
import { hashLine } from '../../log-text.js'
import { streamKey, type JoinedLine, type LogLine } from './line-joiner.js'

/** The lines that wait for the page. Older ones are left out. */
export const backlogLinesMax = 2_000
const backlogCharactersMax = 1_000_000
const warningsMax = 100

/** Lines that are left out, from `time` on. Their number is not always known. */
export interface LogGap {
  time: string
  leftOut: number | 'unknown'
}

export type LogEntry = LogLine | LogGap | { warning: string }

/** The last line that was read of one stream of a task or container. */
export interface StreamPosition extends Pick<LogLine, 'origin' | 'stream' | 'time'> {
  /** The number of lines with this time that were read. The log has more if a `tail` began among them. */
  lines: number
  hash: string
}

export interface LogBatch {
  entries: LogEntry[]
  /** The positions that have changed. */
  positions: StreamPosition[]
}

/** The newest lines that the page does not have yet. `known` says how far an earlier run has come. */
export class Backlog {
  private lines: LogLine[] = []
  /** The lines before this index are left out. */
  private start = 0
  private characters = 0
  private gap: { time: string; leftOut: number } | undefined
  private notes: LogEntry[] = []
  private readonly positions = new RecentMap<string, StreamPosition>(2 * rememberedTasksMax)
  private readonly changed = new Map<string, StreamPosition>()
  /** The known positions that this run has not passed yet. */
  private readonly ahead = new Map<string, StreamPosition>()
  /** The latest known time of each origin that has sent nothing in this run. */
  private readonly silent = new Map<string, string>()

  constructor(known: readonly StreamPosition[]) {
    for (const position of known) {
      this.positions.set(streamKey(position), position)
      this.ahead.set(streamKey(position), { ...position })
      if (position.time > (this.silent.get(position.origin) ?? '')) this.silent.set(position.origin, position.time)
    }
  }

  add({ line, isMatch }: JoinedLine): void {
    const { origin, stream, time } = line
    const key = streamKey(line)
    // A run begins before the known position, unless the log was rotated or has grown too much since.
    const knownTime = this.silent.get(origin)
    this.silent.delete(origin)
    if (knownTime !== undefined && time > knownTime) this.notes.push({ time: knownTime, leftOut: 'unknown' })
    const ahead = this.ahead.get(key)
    if (ahead && time <= ahead.time) {
      if (time === ahead.time && --ahead.lines <= 0 && hashLine(line) === ahead.hash) this.ahead.delete(key)
      return
    }
    this.ahead.delete(key)
    const before = this.positions.get(key)
    const position = { origin, stream, time, lines: before?.time === time ? before.lines + 1 : 1, hash: hashLine(line) }
    this.positions.set(key, position)
    this.changed.set(key, position)
    if (isMatch) this.keepLine(line)
  }

  addWarning(warning: string): void {
    if (this.notes.length < warningsMax) this.notes.push({ warning })
  }

  take(): LogBatch {
    const entries = [...this.notes, ...(this.gap ? [this.gap] : []), ...this.lines.slice(this.start)]
    const positions = [...this.changed.values()]
    this.changed.clear()
    this.notes = []
    this.lines = []
    this.gap = undefined
    this.start = this.characters = 0
    return { entries, positions }
  }

  private keepLine(line: LogLine): void {
    this.lines.push(line)
    this.characters += line.text.length
    while (this.lines.length - this.start > backlogLinesMax || this.characters > backlogCharactersMax) {
      const { time, text } = this.lines[this.start++] ?? line
      this.characters -= text.length
      this.gap ??= { time, leftOut: 0 }
      this.gap.leftOut++
    }
    if (this.start >= backlogLinesMax) {
      this.lines = this.lines.slice(this.start)
      this.start = 0
    }
  }
}
