import { ExpiryClock } from '#base/clock-watch.js'
import { groupBy } from '#base/group.js'
import type { ClusterEvent } from '#model/control.js'
import { categoryOf, historyAgeMaxMs, type EventCategory } from '#model/monitoring/history.js'
import { batch } from '../store/batch.js'
import { runSteps, type Steps } from '../store/steps.js'
import type { ReadTx } from '../store/store.js'
import { StoreLoop, type LoopDeps, type LoopHandler, type StoreChange } from '../store/store-loop.js'

export const historyBytesMax = 4 * 1024 * 1024
/** A full history is cut to this size, so that not every new event causes a removal. */
const trimmedBytes = historyBytesMax * 0.9
/** An object with more events of one category is noisy. */
const subjectShareBytes = historyBytesMax / 64
/** Readers skip expired events, so those of a whole day are removed together. */
const expiryDelayMs = 24 * 3_600_000

/** At least the size of the event's row in a snapshot. */
function bytesOf({ id, name, attributes }: ClusterEvent): number {
  let bytes = 128 + Buffer.byteLength(id) + Buffer.byteLength(name)
  for (const [key, text] of Object.entries(attributes)) bytes += 8 + key.length + Buffer.byteLength(text)
  return bytes
}

/** What the choice of events to remove depends on. */
interface Entry {
  id: string
  bytes: number
  category: EventCategory
  /** The object, within the category. */
  subject: string
}

const sumBytes = (entries: readonly Entry[]): number => entries.reduce((sum, { bytes }) => sum + bytes, 0)

/** The ids of the events that have expired, and of the others that have no room. */
function* findRemovals(tx: ReadTx, expiries: ExpiryClock): Steps<{ expired: string[]; excess: string[] }> {
  const expired: string[] = []
  const entries: Entry[] = []
  for (const part of tx.listInParts('event')) {
    for (const { id, event } of part) {
      const category = categoryOf(event)
      if (expiries.hasPassed(event.timeMs + historyAgeMaxMs)) expired.push(id)
      else entries.push({ id, bytes: bytesOf(event), category, subject: `${category} ${event.table} ${event.name}` })
    }
    yield
  }
  return { expired, excess: [...findExcess(entries)].map(({ id }) => id) }
}

/**
 * The events to remove for lack of room. Noisy objects lose their oldest ones first, and then the largest category does.
 * So a job that runs every minute does not push out its own deployments, nor do a thousand nodes push out the problems.
 */
function findExcess(entries: readonly Entry[]): Set<Entry> {
  const excess = new Set<Entry>()
  let totalBytes = sumBytes(entries)
  if (totalBytes <= historyBytesMax) return excess
  const trimLargest = (keyOf: (entry: Entry) => string, shareBytes: number): void => {
    const newestFirst = entries.filter((entry) => !excess.has(entry)).reverse()
    const groups = [...groupBy(newestFirst, keyOf).values()]
      .map((members) => ({ members, bytes: sumBytes(members) }))
      .filter(({ bytes }) => bytes > shareBytes)
    while (totalBytes > trimmedBytes && groups.length > 0) {
      const largest = groups.reduce((a, b) => (b.bytes > a.bytes ? b : a))
      const oldest = largest.bytes > shareBytes ? largest.members.pop() : undefined
      if (!oldest) return
      excess.add(oldest)
      largest.bytes -= oldest.bytes
      totalBytes -= oldest.bytes
    }
  }
  trimLargest(({ subject }) => subject, subjectShareBytes)
  trimLargest(({ category }) => category, 0)
  return excess
}

/** Keeps the stored events within their bounds. It has no timer, so a swarm at rest writes nothing. */
class EventReaper implements LoopHandler {
  readonly name = 'event reaper'
  readonly ignoresTasks = true
  private bytes = 0
  private readonly expiries: ExpiryClock

  constructor(private readonly deps: LoopDeps) {
    this.expiries = new ExpiryClock(deps.clock)
  }

  reset(): void {
    this.bytes = 0
  }

  *read(tx: ReadTx): Steps {
    for (const part of tx.listInParts('event')) {
      for (const { event } of part) this.bytes += bytesOf(event)
      yield
    }
  }

  observe({ table, action, object }: StoreChange): void {
    if (table === 'event') this.bytes += action === 'remove' ? -bytesOf(object.event) : bytesOf(object.event)
  }

  async run(): Promise<void> {
    const { store, clock, log } = this.deps
    const view = store.view()
    const [first] = view.byIdPrefix('event', '', 1)
    const endMs = (first?.event.timeMs ?? Infinity) + historyAgeMaxMs
    const isOld = this.expiries.hasPassed(endMs) && clock.nowMs() > endMs + expiryDelayMs
    if (!first || (this.bytes <= historyBytesMax && !isOld)) return
    const { expired, excess } = await runSteps(findRemovals(view, this.expiries), clock, () => store.nextTurn())
    await batch(store, [...expired, ...excess], (tx, id) => tx.get('event', id) && tx.remove('event', id))
    if (excess.length > 0) log.info('removed events early, because the history is full', { count: excess.length })
  }
}

/** The loop that removes old events. Start it while leading. */
export function eventReaperLoop(deps: LoopDeps): StoreLoop {
  return new StoreLoop(deps, EventReaper)
}
