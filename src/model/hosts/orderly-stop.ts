/** In the description of a node whose host shuts down. The next daemon's description has none. */
export interface HostStop {
  /** Tells this shutdown from every other. */
  id: string
  /** Set once no container runs on the host, and none can start. A copy that begins later has all writes. */
  hasStoppedContainers: boolean
}

/**
 * Why a node that is away may have stopped in order, although its description has no `HostStop`.
 *
 * - `daemon`: its skepd has said goodbye, so nothing there can report a shutdown of the host.
 * - `unheard`: it went away while a manager was stopped, so there may have been no quorum to record its notice.
 */
export type OrderlyStop = 'daemon' | 'unheard'

/** What the leader knows of a node's shutdown. */
export interface Handover {
  /** The id of the `HostStop` that the store has. Empty if it has none. */
  hostStopId: string
  /** The node's volumes that can get a last copy, and have none yet. */
  volumes: string[]
  /** Whether the last copy of another node needs this one, as its target or as a manager. */
  isNeeded: boolean
}
