import { groupBy } from '#base/group.js'
import { categoryOf, historyAgeMaxMs, type StoredEvent } from '#model/history.js'
import { batch } from '../store/batch.js'
import type { ReadTx } from '../store/store.js'
import { StoreLoop, type LoopDeps, type LoopHandler, type StoreChange } from '../store/store-loop.js'

export const historyBytesMax = 4 * 1024 * 1024
/** A full history is cut to this size, so that not every new event causes a removal. */
const trimmedBytes = historyBytesMax * 0.9
/** An object with more events of one category is noisy. */
const subjectShareBytes = historyBytesMax / 64
/** Readers skip expired events, so those of a whole day are removed together. */
const expiryDelayMs = 24 * 3_600_000

/** At least the size of the row in a snapshot. */
function bytesOf({ event: { id, name, attributes } }: StoredEvent): number {
  let bytes = 128 + Buffer.byteLength(id) + Buffer.byteLength(name)
  for (const [key, text] of Object.entries(attributes)) bytes += 8 + key.length + Buffer.byteLength(text)
  return bytes
}

const sumBytes = (rows: readonly StoredEvent[]): number => rows.reduce((sum, row) => sum + bytesOf(row), 0)

/**
 * The events to remove for lack of room. Noisy objects lose their oldest ones first, and then the largest category does.
 * So a job that runs every minute does not push out its own deployments, nor do a thousand nodes push out the problems.
 */
function findExcess(rows: readonly StoredEvent[]): Set<StoredEvent> {
  const excess = new Set<StoredEvent>()
  let totalBytes = sumBytes(rows)
  if (totalBytes <= historyBytesMax) return excess
  const trimLargest = (keyOf: (row: StoredEvent) => string, shareBytes: number): void => {
    const newestFirst = rows.filter((row) => !excess.has(row)).reverse()
    const groups = [...groupBy(newestFirst, keyOf).values()]
      .map((members) => ({ members, bytes: sumBytes(members) }))
      .filter(({ bytes }) => bytes > shareBytes)
    while (totalBytes > trimmedBytes && groups.length > 0) {
      const largest = groups.reduce((a, b) => (b.bytes > a.bytes ? b : a))
      const oldest = largest.bytes > shareBytes ? largest.members.pop() : undefined
      if (!oldest) return
      excess.add(oldest)
      const bytes = bytesOf(oldest)
      largest.bytes -= bytes
      totalBytes -= bytes
    }
  }
  trimLargest(({ event }) => `${categoryOf(event)} ${event.table} ${event.name}`, subjectShareBytes)
  trimLargest(({ event }) => categoryOf(event), 0)
  return excess
}

/** Keeps the stored events within their bounds. It has no timer, so a swarm at rest writes nothing. */
class EventReaper implements LoopHandler {
  readonly name = 'event reaper'
  readonly ignoresTasks = true
  private bytes = 0

  constructor(private readonly deps: LoopDeps) {}

  reset(tx: ReadTx): void {
    this.bytes = sumBytes(tx.list('event'))
  }

  observe({ table, action, object }: StoreChange): void {
    if (table === 'event') this.bytes += action === 'remove' ? -bytesOf(object) : bytesOf(object)
  }

  async run(): Promise<void> {
    const { store, clock, log } = this.deps
    const view = store.view()
    const oldestMs = clock.nowMs() - historyAgeMaxMs
    const [first] = view.byIdPrefix('event', '', 1)
    if (!first || (this.bytes <= historyBytesMax && first.event.timeMs >= oldestMs - expiryDelayMs)) return
    const rows = view.list('event')
    const excess = findExcess(rows.filter(({ event }) => event.timeMs >= oldestMs))
    const removed = rows.filter((row) => row.event.timeMs < oldestMs || excess.has(row))
    await batch(store, removed, (tx, { id }) => tx.get('event', id) && tx.remove('event', id))
    if (excess.size > 0) log.info('removed events early, because the history is full', { count: excess.size })
  }
}

/** The loop that removes old events. Start it while leading. */
export function eventReaperLoop(deps: LoopDeps): StoreLoop {
  return new StoreLoop(deps, EventReaper)
}
