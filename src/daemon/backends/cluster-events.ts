import { kindOf } from '#base/errors.js'
import type { Logger } from '#base/log.js'
import { WatchQueue, type Subscription } from '#base/watch-queue.js'
import type { ClusterEvent } from '#model/control.js'
import type { EventMessage } from '#model/engine-api/system.js'

/** Past events kept for `events --since`, as many as the engine's. */
const historyMax = 1024

/** The manager on this node. */
export interface WatchedManager {
  /** Resolves once a leader is known. Rejects if the signal is aborted. */
  leaderKnown(signal: AbortSignal): Promise<void>
  /** Changes of the cluster's objects from now on, until the signal is aborted. */
  watch(signal: AbortSignal): AsyncIterable<ClusterEvent>
}

/** The cluster's events for the Engine API: new ones, and those that this node saw as a manager. */
export class ClusterEventLog {
  private readonly history: EventMessage[] = []
  private readonly queue = new WatchQueue<EventMessage>()

  constructor(private readonly log: Logger) {}

  /** Records events from now on while this node is this manager, until the signal is aborted. */
  async follow(manager: WatchedManager, signal: AbortSignal): Promise<void> {
    // Skip the replay of its own log at the start. It is outdated, and removals would get the current time.
    await manager.leaderKnown(signal).catch(() => undefined)
    while (!signal.aborted) {
      try {
        for await (const event of manager.watch(signal)) this.add(encodeClusterEvent(event))
        return
      } catch (thrown) {
        this.log.debug('events of the cluster were lost', { err: thrown })
        // Only a reader that was too slow continues.
        if (kindOf(thrown) !== 'exhausted') return
      }
    }
  }

  /** Past events since a moment, oldest first. */
  since(sinceMs: number): EventMessage[] {
    return this.history.filter((event) => (event.timeNano ?? 0) >= sinceMs * 1e6)
  }

  subscribe(): Subscription<EventMessage> {
    return this.queue.subscribe()
  }

  private add(event: EventMessage): void {
    this.history.push(event)
    if (this.history.length > historyMax) this.history.shift()
    this.queue.publish(event)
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
