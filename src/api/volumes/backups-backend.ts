import type { Labels } from '#model/data/backup-labels.js'
import type { BackupStatus, VolumeBackupStatus } from '#model/data/backup-status.js'
import type { RepositoryAccess, RestoredVolumes, VolumeBackups } from '#model/data/volume-backup.js'

/** What a manager adds to backups. It reads its own copy of the store, so most of it works without a leader. */
export interface ClusterBackups {
  ownNodeId: string
  /** The content of a secret, by its name or id. */
  readSecret(ref: string): string
  /** The name of a secret, by its name or id. */
  nameSecret(ref: string): string
  /** The repositories and secrets of the schedules of volumes of this name, or else of their last backups. With a stack, only those of its services. */
  findRepositories(volume: string, stack?: string): { nodeId: string; repository: string; secret: string }[]
  /** The nodes on which the stack's services have used the volume. */
  findStackHomes(volume: string, stack: string): string[]
  /** The last good backup of each volume, scheduled or made by hand with a secret. */
  listLastBackups(): { volume: string; nodeId: string; timeMs: number; secret?: string }[]
  /** The command that stops the services which use the volume. Undefined if there are none. */
  findStopCommand(volume: string): string | undefined
  /** The other local volumes that the services with this volume on that node write to. */
  findVolumesBeside(volume: string, nodeId: string): string[]
  /** Whether the last recorded backup of a volume of this name is of that series. */
  hasSeries(volume: string, series: string): boolean
  /** Throws `notFound`. */
  findNode(ref: string): VolumeNode
  /** The nodes on which services use the volume, else this one if it has the volume, else those that have it. */
  locateVolume(volume: string): Promise<VolumeNode[]>
  /** Whether a service uses the volume, or has used it. */
  isOfService(volume: string): boolean
  /** Whether tasks have to be led to the node after this restore. Throws `conflict` if that is impossible. */
  checkTakeOver(restored: RestoredVolumes): boolean
}

export interface VolumeNode {
  id: string
  name: string
  isDown: boolean
}

/** The backups that labels ask for. */
export interface BackupSchedules {
  /** Undefined unless this host has a schedule for the volume. */
  statusOf(volume: string): BackupStatus | undefined
  /** Has the volume's own schedule try again at once, if it has failed and a user's backup has reached its repository. */
  noteManualBackup(volume: string, made: { repository: string; timeMs: number }): Promise<void>
  /** The schedules of this host, and on a manager those of all services. */
  list(): VolumeBackupStatus[]
  /** Throws `invalid` unless these labels of a volume of this host, and the credentials that they name, can be used. */
  checkLabels(volume: string, labels: Labels): Promise<void>
  /** Replaces the labels of the volume that are about backups. */
  applyLabels(volume: string, labels: Labels): Promise<void>
  /** What the labels of this host's volume name. */
  findAccess(volume: string): Promise<RepositoryAccess | undefined>
}

/** Needs of the endpoints for backups of volumes. */
export interface BackupsBackend {
  here: Omit<VolumeBackups, 'forget'>
  schedules: BackupSchedules
  /** Undefined unless this host is a manager. */
  cluster(): ClusterBackups | undefined
}
