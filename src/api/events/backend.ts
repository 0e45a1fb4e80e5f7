import type { EventMessage } from '#model/engine-api/system.js'

/** Needs of `GET /events`: events of this engine and, on a manager, of the cluster. */
export interface EventsBackend {
  /** Remembered events since `sinceMs`, oldest first. */
  listSince(sinceMs: number): readonly EventMessage[]
  /**
   * Events from now on, until the signal is aborted. It subscribes during the call, not at the first read. Called right
   * after `listSince`, it neither loses nor repeats events. `wantsPast` adds old events that this node learns of later.
   */
  live(signal: AbortSignal, wantsPast: boolean): AsyncIterable<EventMessage>
}
