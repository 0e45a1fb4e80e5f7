/** On the location of a volume in a restored swarm or an automatic failover, until a node is known to have its data. */
export interface PendingRestore {
  /** When the swarm's backup was made, or the failover began. */
  backupTimeMs: number
  /** The node that was asked for the volume last. Empty before the first. */
  targetId: string
  /** Why the volume's tasks wait, with the remedy if there is a fault. */
  status: string
  /** How a user can end the wait. May be empty. */
  remedy?: string
  /** Set if an automatic failover has asked for it, and not the restore of the swarm. */
  isFailover?: boolean
}

/** Has a node provide volumes that tasks use together. */
export interface RestoreOrder {
  volumes: string[]
  /** The node that had the volumes when the swarm's backup was made, and the time of that backup. */
  sourceId: string
  backupTimeMs: number
  /** The node that is asked, which may be the source. */
  targetId: string
  sources: BackupSource[]
  /** Set in a recovery. The leader has then compared all copies, so the old node keeps what it has. */
  recovery?: RecoveryBounds
}

export interface RecoveryBounds {
  /** The time of the volumes' last backup that the swarm's state records, or 0. */
  knownMs: number
  /** Set if the user has chosen a moment, as they must if two swarms have written. */
  untilMs?: number
}

/**
 * Whether a backup is from after the chosen moment, or of a twin of the swarm. A twin's backups of volumes differ only in
 * their node: had this swarm moved the volume there, its state would know.
 */
export function isRuledOut(
  { timeMs, nodeId }: { timeMs: number; nodeId: string },
  { sourceId, backupTimeMs, recovery }: Pick<RestoreOrder, 'sourceId' | 'backupTimeMs' | 'recovery'>,
): boolean {
  if (!recovery) return false
  const { knownMs, untilMs } = recovery
  if (timeMs > (untilMs ?? Infinity)) return true
  return nodeId !== sourceId && timeMs > knownMs && timeMs <= (untilMs ?? backupTimeMs)
}

/** Where a volume has backups. They may hold other volumes of the order too. */
export interface BackupSource {
  volume: string
  repository: string
  credentials: string
  /** Absent if the swarm knew of no backup yet. */
  series?: string
  /** Set for a repository that no schedule writes to: the time of the last backup that the swarm knew there. */
  lastMs?: number
}

export interface RestoreReport {
  isDone: boolean
  /** Once done: the volumes that the node neither has nor finds a backup of. */
  lacking?: string[]
  /** Once done: the node has all writes from before this time. */
  momentMs?: number
}

/** A node is about to replace these volumes, and asks the leader to stop the members of clusters that use them. */
export interface MemberStop {
  volumes: string[]
  /** Only checks that they may stop. */
  isDryRun: boolean
}

export interface StoppedMembers {
  taskIds: string[]
}

/** How long a restore waits for them. */
export const memberStopMaxMs = 600_000
