import { StatusError } from '#base/errors.js'
import type { Bucket } from '#base/key-value.js'
import type { CaptureDeps } from '#engine/volume/capture/capturer.js'
import type { TreeSize } from '#engine/volume/tree-size.js'
import type { VolumeMoments } from '#engine/volume/volume-moments.js'
import type { RunningUser } from '#engine/volume/volume-record.js'
import type { VolumeStore } from '#engine/volume/volume-store.js'
import type { ContentHistory } from '#model/data/volume-loss.js'
import type { Departure } from '#model/data/volume-move-steps.js'
import type { Peers } from '#wire/peer/peers.js'
import type { HostPaths } from '../path-states.js'

/**
 * A move's state on one node. A source goes from `held` to `setAside` or `released`. A target goes from `prepared`
 * through `copied` (the first pass), `complete` (the last pass) and `adopting` to `adopted`, or to `discarded`.
 */
export type MoveState =
  'held' | 'setAside' | 'released' | 'prepared' | 'copied' | 'complete' | 'adopting' | 'adopted' | 'discarded'

/** A volume as the source describes it to the target. */
export interface VolumeDetails extends TreeSize {
  name: string
  labels: Record<string, string>
  createdMs: number
  /** Absent if the source has never measured the volume. */
  history?: ContentHistory
}

/** A node stores this under the id of a move. It outlives the move, so that a former leader's step is refused. */
export interface MoveRecord {
  state: MoveState
  volumes: string[]
  /** Only on the target. */
  details?: VolumeDetails[]
  /** Only on the source. It keeps the record until the volumes have come back: see `Departures`. */
  departure?: Departure
  changedMs: number
}

export function isOver(record: MoveRecord | undefined): boolean {
  return record !== undefined && ['setAside', 'released', 'adopted', 'discarded'].includes(record.state)
}

export function outOfOrder(moveId: string, step: string, record: MoveRecord | undefined): Error {
  const state = record ? `it is in the state "${record.state}"` : 'it is unknown'
  const message = `the step "${step}" does not fit move ${moveId}: ${state} on this node; move the volume again`
  return new StatusError('conflict', message, { errorCode: record ? undefined : 'unknown-move' })
}

/** The service of `Peers` that sends a volume. Its request is a `CopyRequest` and a `WantedCopy`. */
export const copyService = 'volume-copy'

export interface CopyRequest {
  moveId: string
  volume: string
  isLast: boolean
}

export interface MoveDeps extends CaptureDeps {
  moments: Pick<VolumeMoments, 'beginMove' | 'newVersion' | 'sweep'>
  volumes: VolumeStore
  records: Bucket<MoveRecord>
  peers: Peers
  runningUsers(volume: string): RunningUser[]
  /** The running containers that have a directory of the host, or a path in it, for writing. */
  directoryWriters(directory: string): RunningUser[]
  files: HostPaths
  /** Called when old copies have got the labels of a takeover. */
  onSuperseded?(): void
  /** How long an old copy is kept. 0 keeps it until it is removed by hand. */
  keepMs: number
}

/** When a copy that is set aside now is removed. */
export function keptUntilMs({ keepMs, clock }: MoveDeps): number | undefined {
  return keepMs > 0 ? clock.nowMs() + keepMs : undefined
}
