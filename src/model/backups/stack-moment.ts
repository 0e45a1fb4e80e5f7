/* The moments to which a stack can return, wherever their data is kept. */
import type { Actor } from '../access/actor.js'
import type { UnaskedPlace } from '../data/volume-copy.js'
import type { StackDescription } from './stack-backup.js'
import type { SnapshotState } from './stack-snapshot.js'

/**
 * A `replaced` moment is what a restore has taken out of use. An `old-copy` has only the volumes that were set aside or removed.
 * A `standby` moment has the volumes of one node, and moves on with each copy.
 */
export type MomentKind = 'snapshot' | 'replaced' | 'backup' | 'removal' | 'old-copy' | 'standby'

export interface StackMoment {
  /** `before-12`, `removal`, `old-…`, `standby-…`, or 12 hexadecimal digits. */
  id: string
  kind: MomentKind
  /** A list has only moments that are `kept`. */
  state: SnapshotState
  /** Why it has failed or is gone, what it waits for, or what it lacks for want of room. */
  error: string
  timeMs: number
  /** As `before revision 12` or `hourly`. */
  reason: string
  isIncremental?: boolean
  /** The revision whose code it has. It is 0 if that is unknown. */
  revision: number
  /** The names of its nodes, or `repository`. */
  places: string[]
  bytes: number
  /** The volumes and directories that it has, and those of the stack that it lacks. Both are empty if they are unknown. */
  data: string[]
  lacks: string[]
  /** It is 0 without a fixed end. */
  expiresAtMs: number
}

/** A moment with all that it contains. On the nodes, each of its sources says where it is `heldAs`. */
export interface ReadableMoment {
  id: string
  kind: MomentKind
  description: StackDescription
}

export interface MomentList {
  /** The newest first. */
  moments: StackMoment[]
  /** The nodes and repositories that may have more. */
  unasked: { place: string; reason: string }[]
  isRemoved: boolean
}

export interface MomentControl {
  listMoments(stack: string, actor?: Actor): Promise<MomentList>
  /** Begins a snapshot, which the leader then takes. */
  requestSnapshot(stack: string, actor?: Actor): Promise<StackMoment>
  /** Finds a snapshot in any state, and asks no node. */
  getSnapshot(request: { stack: string; id: string }, actor?: Actor): Promise<StackMoment>
}

/** A `StackMoment` in the API's JSON. Times are in RFC 3339. */
export interface StackMomentJson {
  ID: string
  Kind: MomentKind
  State: SnapshotState
  Error: string
  Time: string
  Reason: string
  /** Set for a backup of those that are made every five minutes. */
  Incremental?: boolean
  /** The revision whose code it has, or 0. */
  Revision: number
  Places: string[]
  Bytes: number
  Data: string[]
  Lacks: string[]
  ExpiresAt?: string
}

export interface MomentListJson {
  /** The newest first. */
  Moments: StackMomentJson[]
  Unasked: UnaskedPlace[]
  /** Whether the stack has no services at present. */
  IsRemoved: boolean
}

export const removalMomentId = 'removal'
export const removalReason = 'when the stack was removed'
export const describeBackupReason = ({
  isScheduled,
  isIncremental,
}: {
  isScheduled: boolean
  isIncremental?: boolean | undefined
}): string => (isIncremental ? 'incremental backup' : isScheduled ? 'scheduled backup' : 'backup on request')
export const momentIdBefore = (revision: number): string => `before-${revision}`

/** Undefined unless the id is one of `momentIdBefore`. */
export function parseRevisionAfter(id: string): number | undefined {
  const digits = /^before-([1-9]\d{0,14})$/.exec(id)?.[1]
  return digits === undefined ? undefined : Number(digits)
}

/** The ids of the moments of kind `old-copy` begin with it. */
export const oldCopyIdPrefix = 'old-'

export const standbyIdPrefix = 'standby-'

/** Whether only the nodes know the moment, because no snapshot records it. */
export const isHeldMomentId = (id: string): boolean =>
  id === removalMomentId || id.startsWith(oldCopyIdPrefix) || id.startsWith(standbyIdPrefix)

export const isOldCopyId = (id: string): boolean => /^old-[0-9a-f]{8}$/.test(id)

/** The id has to come from a moment that exists. On the managers, `findWayBack` sees to that. */
export const restoreCommand = (stack: string, id: string): string => `skep restore ${stack} --at ${id}`

/** The advice where skep knows no moment that would help. It is a clause. */
export const adviseChoice = (stack: string, what: 'moment' | 'backup' = 'moment'): string =>
  `choose a ${what} from "skep restore ${stack}"`

export function encodeMoment(moment: StackMoment): StackMomentJson {
  return {
    ID: moment.id,
    Kind: moment.kind,
    State: moment.state,
    Error: moment.error,
    Time: new Date(moment.timeMs).toISOString(),
    Reason: moment.reason,
    ...(moment.isIncremental && { Incremental: true }),
    Revision: moment.revision,
    Places: moment.places,
    Bytes: moment.bytes,
    Data: moment.data,
    Lacks: moment.lacks,
    ...(moment.expiresAtMs > 0 && { ExpiresAt: new Date(moment.expiresAtMs).toISOString() }),
  }
}

export function encodeMomentList({ moments, unasked, isRemoved }: MomentList): MomentListJson {
  return {
    Moments: moments.map(encodeMoment),
    Unasked: unasked.map(({ place, reason }) => ({ Place: place, Reason: reason })),
    IsRemoved: isRemoved,
  }
}
