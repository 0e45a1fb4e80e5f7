import type { LogBatch, LogEntry, StreamPosition } from '../../server/logs/backlog.js'

export const keptEntriesMax = 5_000
const keptCharactersMax = 4_000_000

/** The newest entries of a log. */
export interface LogWindow {
  entries: readonly LogEntry[]
  /** The number of older entries that are no longer kept, which is also the ordinal of the first one. */
  dropped: number
}

/** Collects the batches of all runs of one stream, in bounded memory. */
export class LogBuffer {
  /** Replaced by each batch, never changed. */
  window: LogWindow = { entries: [], dropped: 0 }
  /** Whether no batch has arrived yet. */
  isNew = true
  private readonly positions = new Map<string, StreamPosition>()

  add(batch: LogBatch): void {
    this.isNew = false
    for (const position of batch.positions) this.positions.set(position.origin + position.stream, position)
    if (batch.entries.length === 0) return
    const all = [...this.window.entries, ...batch.entries]
    let start = all.length
    for (let characters = 0; start > 0 && all.length - start < keptEntriesMax && characters < keptCharactersMax;) {
      const entry = all[--start]
      if (entry && 'text' in entry) characters += entry.text.length
    }
    this.window = { entries: all.slice(start), dropped: this.window.dropped + start }
  }

  /** Where the next run continues. The positions of tasks and containers that are gone are forgotten. */
  listPositions(exists: (origin: string) => boolean): StreamPosition[] {
    for (const [key, { origin }] of this.positions) if (!exists(origin)) this.positions.delete(key)
    return [...this.positions.values()]
  }
}
