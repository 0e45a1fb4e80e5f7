import { onAbort } from '#base/abort.js'
import type { EventsBackend } from '#api/events/backend.js'
import { Queue } from '#base/queue.js'
import type { EventReader } from '#manager/history/event-reader.js'
import type { ClusterEvent } from '#model/control.js'
import type { EventMessage } from '#model/engine-api/system.js'
import type { EventLog } from '#engine/containers/view/events.js'

/** A client that is further behind is disconnected. The swarm's whole history, which may come at once, is shorter. */
const eventsMax = 40_000

/** The engine's events and, on a manager, the cluster's, in one stream. */
export function eventsBackend(
  log: Pick<EventLog, 'since' | 'subscribe'>,
  cluster: Pick<EventReader, 'since' | 'subscribe'>,
): EventsBackend {
  return {
    // Sorted by time. Events of the same time keep their order.
    listSince: (sinceMs) =>
      [...log.since(sinceMs), ...cluster.since(sinceMs).map(encodeClusterEvent)].sort(
        (a, b) => (a.timeNano ?? 0) - (b.timeNano ?? 0),
      ),
    live: (signal, wantsPast) => {
      const queue = new Queue<EventMessage>(eventsMax)
      const ofEngine = log.subscribe()
      const ofCluster = cluster.subscribe(wantsPast, (events) => {
        if (!events.every((event) => queue.push(encodeClusterEvent(event)))) queue.close()
      })
      onAbort(signal, () => {
        ofEngine.close()
        ofCluster[Symbol.dispose]()
        queue.close()
      })
      void forward(ofEngine, queue)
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

function encodeClusterEvent({ table, action, id, name, timeMs, attributes }: ClusterEvent): EventMessage {
  return {
    Type: table,
    Action: action,
    Actor: { ID: id, Attributes: { name, ...attributes } },
    scope: 'swarm',
    time: Math.floor(timeMs / 1000),
    timeNano: Math.round(timeMs * 1e6),
  }
}
