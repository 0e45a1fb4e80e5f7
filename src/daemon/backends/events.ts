import { onAbort } from '#base/abort.js'
import type { EventsBackend } from '#api/events/backend.js'
import { Queue } from '#base/queue.js'
import type { EventMessage } from '#model/engine-api/system.js'
import type { EventLog } from '#engine/containers/view/events.js'
import type { ClusterEventLog } from './cluster-events.js'

/** A client that is further behind is disconnected. */
const eventsMax = 10_000

/** The engine's events and, on a manager, the cluster's, in one stream. */
export function eventsBackend(
  log: Pick<EventLog, 'since' | 'subscribe'>,
  cluster: Pick<ClusterEventLog, 'since' | 'subscribe'>,
): EventsBackend {
  return {
    // Sorted by time. Events of the same time keep their order.
    listSince: (sinceMs) =>
      [...log.since(sinceMs), ...cluster.since(sinceMs)].sort((a, b) => (a.timeNano ?? 0) - (b.timeNano ?? 0)),
    live: (signal) => {
      const queue = new Queue<EventMessage>(eventsMax)
      const sources = [log.subscribe(), cluster.subscribe()]
      onAbort(signal, () => {
        for (const source of sources) source.close()
        queue.close()
      })
      for (const source of sources) void forward(source, queue)
      return queue
    },
  }
}

async function forward(events: AsyncIterable<EventMessage>, queue: Queue<EventMessage>): Promise<void> {
  try {
    for await (const event of events) if (!queue.push(event)) break
    queue.close()
  } catch (thrown) {
    queue.close(thrown instanceof Error ? thrown : undefined)
  }
}
