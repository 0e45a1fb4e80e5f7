/*
 * A snapshot is a backup of a stack that stays in the swarm: its description is in the store, and its data on the nodes that
 * had it. The same restore brings back both.
 */
import type { Actor } from '../access/actor.js'
import type { Meta } from '../object.js'
import type { StackDescription } from './stack-backup.js'
import type { StackGrants } from '../access/grant.js'
import type { Stack } from '../stacks/stack-record.js'
import type { StackSource } from '../stacks/stack-source.js'

const dayMs = 24 * 3_600_000

export const snapshotKeptForMs = 3 * dayMs
export const removalKeptForMs = 2 * dayMs

/**
 * The snapshot of a `rollback` has the data that it or another restore has replaced. That of a `removal` has no data of its own.
 * Nor has a `choice`, which describes for a single restore what the nodes hold anyway.
 */
export type SnapshotCause = 'deployment' | 'hourly' | 'request' | 'rollback' | 'fork' | 'removal' | 'choice'

/** The longest that a snapshot stays. Hourly ones are thinned out before. */
export function keptForMsOf(cause: SnapshotCause): number {
  if (cause === 'removal') return removalKeptForMs
  return cause === 'hourly' || cause === 'request' ? 7 * dayMs : snapshotKeptForMs
}

/** A snapshot is `gone` once a node has deleted a part of it. */
export type SnapshotState = 'taking' | 'kept' | 'failed' | 'gone'

export interface StackSnapshot {
  id: string
  meta: Meta
  stack: string
  cause: SnapshotCause
  actor: Actor
  /** The revision before which it was taken. It is 0 unless that is a deployment or a restore: a failure action makes none. */
  beforeRevision: number
  state: SnapshotState
  /** Why it has failed or is gone, or what it waits for. */
  error: string
  /** The name under which the nodes keep its data. Each attempt has a new one, so that two moments never mix. */
  keptId: string
  /** Its times and sizes count once it is kept. A group's `snapshotId` only tells it from the other groups. */
  description: StackDescription
  copiedBytes: number
  pauseMs: number
  /** It is 0 once the snapshot is dropped. The row then stays only until the nodes have deleted its data. */
  expiresAtMs: number
  limits: SnapshotLimits[]
  /** Set if a part of the data is better than none. Unless it `isNeeded`, a deployment even goes on without it. */
  isOptional?: boolean
  isNeeded?: boolean
  /** Set once the earlier version of a deployment has stopped. The new one waits while it is `asked`, and the data is saved again. */
  renewal?: 'asked' | 'ended'
  /** The name of the copy that a renewal is making or has replaced, until the nodes were told to delete it. */
  spareId?: string
  /**
   * The volumes that no task had open when it began or was renewed, whose copy has all that the earlier version has written there. That copy
   * has a `keptId` of its own if new versions may have written to other data. It is no moment, and goes with the revision's verdict.
   */
  resting?: { names: string[]; timeMs: number; keptId?: string }
  /** Set if the disk has no room, so that a backup takes its place: the number of the request, and then the backup's id. */
  backup?: { requested: number; id: string }
  removal?: StackRemoval
}

/** The data that a node has to leave out, as in the order of the job `save`. */
export interface SnapshotLimits {
  nodeId: string
  optedOut: string[]
  owner?: string
}

/** The rows that a removed stack had beside its objects, and who may have them back. */
export interface StackRemoval {
  /** When its oldest service was created. Volumes that were removed earlier may be from another stack of this name. */
  sinceMs: number
  /** The names of the users who could deploy it. */
  deployers: string[]
  /** It has no revisions. */
  record?: Stack
  settings?: StackGrants
  source?: StackSource
}
