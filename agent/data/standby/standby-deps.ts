import type { Bucket } from '#base/key-value.js'
import type { CaptureDeps } from '#engine/volume/capture/capturer.js'
import type { TreeSize } from '#engine/volume/tree-size.js'
import type { VolumeMoments } from '#engine/volume/volume-moments.js'
import type { RunningUser } from '#engine/volume/volume-record.js'
import type { VolumeStore } from '#engine/volume/volume-store.js'
import type { VolumeMark } from '#model/data/volume-standby-steps.js'
import type { Peers } from '#wire/peer/peers.js'

/** The primary's description of a volume, as of the moment. */
export interface CopyDetails extends VolumeMark, TreeSize {
  labels: Record<string, string>
  /** These two are those of the `Moment`. */
  version: string
  isFullyCompared: boolean
  /** See `CopyStamp`. Empty if the primary's disk refuses it. */
  stamp: string
  /** The earlier identities of the volume that rollbacks have replaced, and whose data the primary keeps. */
  replacedMs?: number[]
}

/** One of the two directories with a copy of each volume. */
export type GenerationName = 'a' | 'b'

export interface Generation {
  name: GenerationName
  volumes: CopyDetails[]
  /** By this node's clock, and never later than the true moment. */
  momentMs: number
  roundId: string
  primaryId?: string
  /** See `VolumeStandby`. */
  isDefault?: boolean
}

/** A node stores this for each standby copy, under the id of the swarm's record. */
export interface CopyRecord {
  /** Nothing writes to it. The other generation is the spare one. */
  good?: Generation
  /** A former good generation, with those of its volumes that have yet to be kept aside. */
  leaving?: Generation
  /** The promotion that takes, or has taken, the good generation into use. */
  adoption?: { moveId: string; isDone: boolean; digests?: Record<string, string> }
  /** The volumes that were made by keeping copies aside. */
  kept: string[]
}

/** The service of `Peers` that sends a volume of a moment. Its request is a `MomentRequest` and a `WantedCopy`. */
export const momentService = 'volume-moment'

/** In place of `momentService` and the leader's steps, while the primary is cut off. See `LastMoments`. */
export const lastMomentService = 'volume-last-moment'

/** The service of `Peers` that accepts an `OriginalsRequest` only if the primary still has all those volumes. */
export const originalsService = 'volume-originals'

export interface OriginalsRequest {
  standbyId: string
  volumes: Pick<VolumeMark, 'name' | 'createdMs'>[]
}

export interface MomentRequest {
  standbyId: string
  roundId: string
  volume: string
}

export interface StandbyDeps extends CaptureDeps {
  volumes: VolumeStore
  moments: Pick<VolumeMoments, 'capture' | 'kept'>
  records: Bucket<CopyRecord>
  peers: Peers
  runningUsers(volume: string): RunningUser[]
  /** Whether no manager answers this node. */
  isCutOff(): boolean
  /** Called when copies have become volumes. */
  onAdopted(volumes: readonly string[]): Promise<void>
}
