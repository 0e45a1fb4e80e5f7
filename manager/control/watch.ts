import { onAbort } from '#base/abort.js'
import type { Clock } from '#base/clock.js'
import type { ClusterEvent } from '#model/control.js'
import { eventsOf, hasEvents } from '../history/events.js'
import type { Store } from '../store/store.js'

/** Changes of the cluster's objects as Docker's event stream shows them, from now on until the signal is aborted. */
export function watchCluster(store: Store, clock: Clock, signal: AbortSignal): AsyncIterable<ClusterEvent> {
  const changes = store.watch(hasEvents)
  const aborted = onAbort(signal, () => changes.close())
  return (async function* () {
    try {
      for await (const change of changes) yield* eventsOf(change, clock.nowMs())
    } finally {
      aborted[Symbol.dispose]()
      changes.close()
    }
  })()
}
