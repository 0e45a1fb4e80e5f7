import type { ScheduleState } from '../data/backup-record.js'
import type { Meta } from '../object.js'
import type { BackupRemoval } from './backup-removal.js'
import type { LooseBackup } from './loose-data.js'
import type { LeftOut, LeftOutReason, SavedGroup, SavedImage, SavedLayer } from './stack-backup.js'
import type { Authored } from './twin-swarms.js'

/** Stands for the swarm's state and the services outside stacks, wherever a stack is named. No stack has this name. */
export const wholeSwarm = '.swarm'

/** How often a stack's changes go to the repository. */
export const incrementalEveryMs = 5 * 60_000

export type IncrementalDelay = 'turns' | 'check' | 'unwatched' | 'slow'

export const titleOf = (stack: string): string => (stack === wholeSwarm ? 'the swarm' : stack)

/** The repository has the backups of the swarm's state under an empty name. */
export const recordStackOf = (stack: string): string => (stack === wholeSwarm ? '' : stack)

/** How the backups of a stack fare. It exists while the swarm has a place for backups, and the stack wants them. */
export interface StackBackupRecord {
  /** The stack's name, or `wholeSwarm`. */
  id: string
  meta: Meta
  /** Its schedule lists those of the stack and of its mounts, with `;` between them. */
  schedule: ScheduleState
  /** The last backup in the present repository, apart from incremental ones. */
  last?: LastStackBackup
  /** The last incremental backup, if it is newer than that. */
  incremental?: LastStackBackup
  /** How many incremental backups have failed in a row, and why the last has. */
  incrementalFailure?: { count: number; error: string }
  /** Why they are much further apart than they should be, although none fails. */
  incrementalDelay?: IncrementalDelay
  /** Counts the requests of users. A run serves those that came before its start. */
  requested: number
  served: number
  /** Only for a run that a user waits for. */
  progress?: RunProgress

  // The other fields are only for the swarm.
  /** The open requests are for the swarm's state, and not for the data of services outside stacks. */
  isStateOnly?: boolean
  /** Set while the state is saved, so that the state itself names the data of its own backup. */
  pending?: Pick<LastStackBackup, 'data' | 'readOnlyData' | 'layers' | 'images'>
  /** It is written before the state is saved, so that the state itself names this data of its own backup. */
  loose?: LooseBackup
  /** When the repository was last checked, and old backups were removed. 0 makes that due at once. */
  checkedMs?: number
  /** Why that has failed. It is also the schedule's error, unless the last run has its own. */
  checkError?: string
  /** The last backup that a twin of the swarm has made, as far as this swarm has seen. */
  twin?: Authored
  /** The credentials did not allow the last removal of old backups. The backups themselves are fine. */
  isExpiryRefused?: boolean
  /** Those that users have asked for, until they have succeeded. */
  removals?: { list: BackupRemoval[] }
}

export const newestBackupOf = (record: StackBackupRecord | undefined): LastStackBackup | undefined =>
  record?.incremental ?? record?.last

export function withoutIncremental(record: StackBackupRecord): StackBackupRecord {
  const { incremental: _backup, incrementalFailure: _failure, incrementalDelay: _delay, ...rest } = record
  return rest
}

export function isRequested({ requested, served }: Pick<StackBackupRecord, 'requested' | 'served'>): boolean {
  return requested > served
}

export interface LastStackBackup {
  id: string
  timeMs: number
  revision: number
  bytes: number
  /** The longest time for which it has frozen containers. */
  pauseMs: number
  /** A digest of what it has saved besides data. */
  fingerprint: string
  data: SavedGroup[]
  readOnlyData: SavedGroup[]
  layers?: SavedLayer[] | undefined
  images: SavedImage[]
  /** The sources that their nodes have left out. */
  skipped: SkippedSource[]
  leftOut: LeftOut[]
  /** The snapshots that must not expire, because a volume has lost their data since. */
  heldIds: string[]
  /** Only in a partial backup: the time of the last whole one, or 0. */
  wholeAtMs?: number
}

export interface SkippedSource {
  nodeId: string
  /** The source's name, or `NAME/PATH` for a part of a saved directory. */
  name: string
  reason: LeftOutReason
}

export interface RunProgress {
  /** Such as `saving shop_db on host2`. */
  step: string
  doneBytes: number
  /** 0 if it is not known. */
  totalBytes: number
}
