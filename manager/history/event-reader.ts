import { onAbort } from '#base/abort.js'
import type { Clock } from '#base/clock.js'
import type { ClusterEvent } from '#model/control.js'
import { historyAgeMaxMs, type StoredEvent } from '#model/monitoring/history.js'
import type { Store } from '../store/store.js'

/** Events have the leader's time, which may be this far behind. */
const clockSkewMaxMs = 300_000

/** The manager on this node. */
export interface WatchedManager {
  readonly store: Store
  readonly hasLeader: boolean
}

interface Listener {
  /** The id of the newest stored event that it has got, or that is from before its subscription. */
  lastId: string
  readonly wantsPast: boolean
  readonly receive: (events: ClusterEvent[]) => void
}

/**
 * Reads the swarm's events from the store of this node's manager, so it needs no leader. Subscriptions outlast a change
 * of the node's role.
 */
export class EventReader {
  private store: Store | undefined
  private readonly listeners = new Set<Listener>()

  constructor(private readonly clock: Clock) {}

  /** Reads from this manager until the signal is aborted. */
  follow(manager: WatchedManager, signal: AbortSignal): void {
    const { store } = manager
    const startMs = this.clock.nowMs()
    // A manager replays its own log before it knows a leader. A new one then gets the swarm's whole past.
    let hasHadLeader = false
    const isNew = ({ timeMs }: ClusterEvent): boolean => hasHadLeader && timeMs >= startMs - clockSkewMaxMs
    let rows: StoredEvent[] = []
    // The filter sees each change as it is applied, so `since` and the listeners always agree.
    const watch = store.watch((change) => {
      if (change.table === 'event' && change.action === 'create') rows.push(change.object)
      else if (change.table === 'commit' || change.table === 'restore') {
        hasHadLeader ||= manager.hasLeader
        if (change.table === 'restore') rows = store.view().list('event')
        if (rows.length > 0) this.publishStored(rows, isNew)
        rows = []
      }
      return false
    })
    this.store = store
    this.publishStored(store.view().list('event'), isNew)
    onAbort(signal, () => {
      watch.close()
      if (this.store === store) this.store = undefined
    })
  }

  /** Past events from a moment on, in the order of their commits. */
  since(sinceMs: number): ClusterEvent[] {
    const fromMs = Math.max(sinceMs, this.clock.nowMs() - historyAgeMaxMs)
    const rows = this.store?.view().list('event') ?? []
    return rows.map(({ event }) => event).filter(({ timeMs }) => timeMs >= fromMs)
  }

  /**
   * Calls `receive` with the events that `since` does not return yet. With `wantsPast`, these include the old ones that
   * this node learns of only later.
   */
  subscribe(wantsPast: boolean, receive: Listener['receive']): Disposable {
    const listener = { lastId: this.store?.view().last('event')?.id ?? '', wantsPast, receive }
    this.listeners.add(listener)
    return { [Symbol.dispose]: () => void this.listeners.delete(listener) }
  }

  private publishStored(rows: readonly StoredEvent[], isNew: (event: ClusterEvent) => boolean): void {
    for (const listener of this.listeners) {
      const unseen = rows.filter(({ id }) => id > listener.lastId)
      listener.lastId = unseen.at(-1)?.id ?? listener.lastId
      const events = unseen.map(({ event }) => event).filter((event) => listener.wantsPast || isNew(event))
      if (events.length > 0) listener.receive(events)
    }
  }
}
