import type { NodeId } from '../ids.js'
import type { Meta } from '../object.js'
import { pacedPeriodMaxMs, periodMsOf } from './copy-pace.js'

/** The standby copy of local volumes. Volumes that one task uses share a record, and are copied as of one moment. */
export interface VolumeStandby {
  id: string
  meta: Meta
  /** Sorted. */
  volumes: string[]
  /** The node on which the volumes are in use. It changes in the transaction that gives them another place. */
  primaryId: NodeId
  primaryName: string
  /** The time between two copies. 0 once no label asks for them, until the nodes have cleaned up. */
  everyMs: number
  /** Set if no label gives that time, so that copies come less often where they cost too much. See `periodMsOf`. */
  isPaced?: boolean
  /** Set if nobody has asked for the copy. On both nodes, it then gives its room to all other data. */
  isDefault?: boolean
  /** The node that gets the next copy. Empty if no node can take it. */
  targetId: NodeId | ''
  targetName: string
  /** It is on another node than the target until the first copy there is complete. */
  last?: StandbyCopy
  /** When a promotion last used up the copy. The next one is not overdue for the time before. */
  promotedAtMs?: number
  /** The nodes that may have a copy or a part of one. */
  holderIds: NodeId[]
  /** Why the last copy failed, or why none can be made. Otherwise empty. */
  error: string
  /** The `ErrorCode` of that error, if it has one. */
  errorCode?: string
  /** Says where a copy was kept aside, because it may be the only one of its data. Otherwise empty. */
  notice: string
  /** Stored so that its event comes once. */
  isOverdue: boolean
  /** The last restore of one of the volumes, by the clock of its node. Only a change of it matters. */
  restoredAtMs?: number
  /** Set from a round whose freeze ran into its limit until the next good one. */
  overrun?: FreezeOverrun
  /** The primary, while all tasks that use the volumes there are fenced. It outlasts the records of those tasks. */
  fencedNodeId?: NodeId
}

export interface FreezeOverrun {
  primaryId: NodeId
  atMs: number
  /** The rounds in a row that have ended like this. */
  count: number
  /** The limit of that round. 0 if no container runs with the volumes any more. */
  pauseMaxMs: number
}

/** The last good copy, as far as the store knows. Its node may have a newer one, but never an older one. */
export interface StandbyCopy {
  nodeId: NodeId
  nodeName: string
  volumes: string[]
  /** The copy has all writes from before this time, by the clock of the leader that ordered it. */
  momentMs: number
  /** See `CopyStamp`. A copy without one cannot be compared with its volume. */
  stamp?: string
  /** The id of the primary's `HostStop`, if the copy began after its containers had stopped. */
  hostStopId?: string
  /** Set if a volume has been restored since, so that a promotion would undo the restore. */
  isBeforeRestore?: boolean
  /** Set if the primary has worked on for so long after this copy that it is not promoted unasked. */
  isFarBehind?: boolean
  /** What the last full comparison has found, and repaired, that earlier rounds had missed. */
  mismatch?: string
  /** The freezes of the latest rounds to this node, with this copy's own at the end. */
  freezes: { recent: { momentMs: number; pauseMs: number }[] }
  pace: CopyPace
}

/** What the latest rounds to one node have shown. */
export interface CopyPace {
  /** The duration of the last round. */
  roundMs: number
  /** From its moment until its end. */
  lagMs: number
  /** How much of their tasks' time the latest rounds have cost, the oldest first. */
  costsMs: number[]
  /** For how long the last round had to wait for those of other volumes. */
  waitMs?: number
}

/** A volume whose own labels ask for a standby copy, as its node reports it. */
export interface CopiedVolume {
  name: string
  everyMs: number
}

/** How many of those a node reports. */
export const copiedVolumesMax = 200

/** A volume whose data a restore has replaced, as its node reports it. */
export interface RestoredVolume {
  name: string
  atMs: number
}

/** A node reports only the latest of those. */
export const restoredVolumesMax = 32

/** The copy that outlives the primary. Undefined before the first one, and after the volumes have gone to its node. */
export function goodCopyOf({ last, primaryId }: VolumeStandby): StandbyCopy | undefined {
  return last?.nodeId === primaryId ? undefined : last
}

const overdueGraceMs = 30_000

/** A copy is overdue when the one after it is due too. */
export function copyOverdueAtMs(record: VolumeStandby): number {
  return (
    (record.last?.momentMs ?? record.promotedAtMs ?? record.meta.createdAtMs) +
    2 * promisedPeriodMsOf(record) +
    overdueGraceMs
  )
}

/** The time between two copies that a label gives, or else the one that their cost allows, up to a limit. */
export function promisedPeriodMsOf(record: VolumeStandby): number {
  return record.isPaced ? Math.min(periodMsOf(record), pacedPeriodMaxMs) : record.everyMs
}
