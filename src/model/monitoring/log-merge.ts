import type { Clock } from '#base/clock.js'
import { Heap } from '#base/heap.js'
import { RecentMap } from '#base/recent-map.js'
import type { LogMessage } from '../control.js'
import { rememberedTasksMax } from './log-positions.js'

/** A source with this much in the merge waits until half of it was read. */
const sourceBytesMax = 256 * 1024
/** Fits into one message between nodes, even with a long line at its end. */
const batchBytesMax = 256 * 1024
/** About what a line needs besides its text. */
const headBytes = 512

interface Source {
  bytes: number
  isAwaited: boolean
  wakeWriters: (() => void)[]
}

interface Entry {
  line: LogMessage
  source: Source
  /** The latest time of the task's lines so far, so that a task keeps its order when its clock is set back. */
  time: string
  /** Breaks ties by arrival. */
  ordinal: number
  /** When the line stops waiting for earlier lines of sources that are not awaited, in monotonic milliseconds. */
  dueMs: number
}

/**
 * Merges the lines of several sources by time, for one reader. No line is given out while an awaited source has none
 * here, so sources that are sorted give a sorted result. Sources that follow a log may be quiet for ever and cannot be
 * awaited: their lines are held for `holdMs` instead, in which earlier ones can overtake them.
 *
 * The memory grows with the number of sources, not with their lines: writers wait for the reader.
 */
export class LogMerge<Key> {
  private readonly entries = new Heap<Entry>((a, b) => (a.time === b.time ? a.ordinal < b.ordinal : a.time < b.time))
  private readonly sources = new Map<Key, Source>()
  private readonly timeByTask = new RecentMap<string, string>(rememberedTasksMax)
  private awaitedCount = 0
  /** Awaited sources without a line here. */
  private emptyCount = 0
  /** Sources whose writers wait. */
  private fullCount = 0
  private nextOrdinal = 0
  private isClosed = false
  private wake: (() => void) | undefined

  constructor(
    private readonly clock: Clock,
    private readonly holdMs = 0,
  ) {}

  /** Whether no source is awaited, and every line was read. */
  get isCaughtUp(): boolean {
    return this.awaitedCount === 0 && !this.entries.first
  }

  /** Whether it was closed, and every line was read. */
  get isDone(): boolean {
    return this.isClosed && !this.entries.first
  }

  setAwaited(key: Key, isAwaited: boolean): void {
    const source = this.sourceOf(key)
    if (source.isAwaited === isAwaited) return
    source.isAwaited = isAwaited
    const change = isAwaited ? 1 : -1
    this.awaitedCount += change
    if (source.bytes === 0) this.emptyCount += change
    this.wakeReader()
  }

  /** Adds the lines at once, and resolves when the source may send more. False if the merge is closed. */
  async send(key: Key, lines: readonly LogMessage[]): Promise<boolean> {
    if (this.isClosed) return false
    if (lines.length === 0) return true
    const source = this.sourceOf(key)
    const dueMs = source.isAwaited || this.holdMs === 0 ? -Infinity : this.clock.monotonicMs() + this.holdMs
    if (source.isAwaited && source.bytes === 0) this.emptyCount--
    for (const line of lines) {
      const before = this.timeByTask.get(line.taskId) ?? ''
      const time = line.timestamp > before ? line.timestamp : before
      this.timeByTask.set(line.taskId, time)
      this.entries.add({ line, source, time, ordinal: this.nextOrdinal++, dueMs })
      source.bytes += bytesOf(line)
    }
    this.wakeReader()
    if (source.bytes >= sourceBytesMax) {
      if (source.wakeWriters.length === 0) this.fullCount++
      await new Promise<void>((resolve) => source.wakeWriters.push(resolve))
    }
    return !this.isClosed
  }

  /** Accepts no more lines. The reader gets the remaining ones without delay. */
  close(): void {
    this.isClosed = true
    for (const source of this.sources.values()) this.releaseWriters(source)
    this.wakeReader()
  }

  /** The next lines, as many as fit into a message. Empty if none can be given out now. */
  take(): LogMessage[] {
    const lines: LogMessage[] = []
    const nowMs = this.clock.monotonicMs()
    // Holding lines must not slow down a busy source.
    const isHolding = this.fullCount === 0
    for (let bytes = 0, entry = this.entries.first; entry && bytes < batchBytesMax; entry = this.entries.first) {
      if (!this.isClosed && (this.emptyCount > 0 || (isHolding && entry.dueMs > nowMs))) break
      const { line, source } = entry
      this.entries.removeFirst()
      lines.push(line)
      bytes += bytesOf(line)
      source.bytes -= bytesOf(line)
      if (source.isAwaited && source.bytes === 0) this.emptyCount++
      if (source.bytes <= sourceBytesMax / 2) this.releaseWriters(source)
    }
    return lines
  }

  /** For a reader that `take` gave nothing: resolves when that may have changed, or after `timeoutMs`. */
  async waitForChange(timeoutMs = Infinity): Promise<void> {
    const dueMs = this.emptyCount > 0 ? Infinity : (this.entries.first?.dueMs ?? Infinity)
    const waitMs = Math.max(0, Math.min(timeoutMs, dueMs - this.clock.monotonicMs()))
    const timer = waitMs === Infinity ? undefined : this.clock.setTimer(waitMs, () => this.wakeReader())
    await new Promise<void>((resolve) => (this.wake = resolve))
    timer?.cancel()
  }

  /** Ends `waitForChange`. */
  wakeReader(): void {
    this.wake?.()
    this.wake = undefined
  }

  private releaseWriters(source: Source): void {
    if (source.wakeWriters.length === 0) return
    this.fullCount--
    for (const wake of source.wakeWriters.splice(0)) wake()
  }

  private sourceOf(key: Key): Source {
    let source = this.sources.get(key)
    if (!source) {
      source = { bytes: 0, isAwaited: false, wakeWriters: [] }
      this.sources.set(key, source)
    }
    return source
  }
}

function bytesOf({ data, details = '' }: LogMessage): number {
  return data.length + details.length + headBytes
}
