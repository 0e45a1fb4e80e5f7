import type { BackupSettings } from './backup-settings.js'
import type { Meta } from '../object.js'

/** What a swarm knows about the backups of a volume. A record with a backup outlives the service and the node. */
export interface BackupRecord {
  /** The id of the volume's location: see `volumeLocationId`. */
  id: string
  meta: Meta
  volume: string
  /** The node that runs the schedule, or that has made the last backup. */
  nodeId: string
  nodeName: string
  /** The last good backup, scheduled or made by hand with a secret. */
  last?: LastBackup
  /** The last backup in each other repository, and those made with a file of credentials. The newest is first. */
  others?: { backups: LastBackup[] }
  /** Set while a service asks for backups. */
  schedule?: ScheduleState
  /** Why the managers cannot have the schedule run. Empty if they can. */
  problem: string
}

export interface LastBackup {
  repository: string
  /** The name of the secret. Empty if the credentials came from a file. */
  secret: string
  series: string
  id: string
  timeMs: number
  /** See `CopyStamp`. */
  stamp?: string
  /** For how long a scheduled backup has frozen containers. */
  pauseMs?: number
  /** When the repository was created, if that is known. Older backups that are recorded for it are lost. */
  repositoryCreatedMs?: number
}

/** A backup that was made by hand. */
export interface ManualBackup {
  nodeId: string
  volume: string
  last: LastBackup
}

/** The codes of the errors that show a repository's backups to be of no use. */
export const repositoryFaults = ['repository-gone', 'repository-password', 'repository-damaged'] as const
export type RepositoryFault = (typeof repositoryFaults)[number]

export interface UnusableRepository {
  /** The settings may have changed since the run. */
  repository: string
  /** Each is a `RepositoryFault`. */
  faults: string[]
}

/** How far the schedule of a volume has come. */
export interface ScheduleState {
  settings: BackupSettings
  /** The id of the secret's version. New credentials are a reason to try again at once. */
  secretId: string
  /** When the last run ended, or the schedule was set. */
  endedMs: number
  /** When the last good run ended, or the schedule was set, and how long that run took. */
  goodMs: number
  tookMs: number
  /** The runs since the last scheduled time. */
  tries: number
  /** Empty if the last run succeeded. */
  error: string
  /** Set if the error means that the repository cannot be used. Read it with `hasRepositoryFault`. */
  unusable?: UnusableRepository
  /** Stored so that its event comes once. */
  isOverdue: boolean
}

/** A volume that services want backed up on this node. */
export interface BackupOrder {
  volume: string
  /** As the store has it, which matters after a move. */
  state: ScheduleState
  last?: LastBackup
  /** The secret's content. With it, the node may start the backup now if it is due. */
  credentials?: string
  /** If it is set, all volumes of the backup must belong to this stack. */
  stack?: string
}

/** What the leader takes from a node about a volume. */
export interface BackupReport {
  volume: string
  state: Pick<ScheduleState, 'endedMs' | 'goodMs' | 'tookMs' | 'tries' | 'error' | 'unusable'>
  last?: Omit<LastBackup, 'secret'>
  isRunning: boolean
}

export interface BackupReports {
  reports: BackupReport[]
  /** The time until the next backup is due. 0 while one runs or waits. */
  idleMs: number
}
