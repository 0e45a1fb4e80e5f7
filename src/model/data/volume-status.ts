import type { BackupStatus } from './backup-status.js'
import type { StandbyStatus } from './standby-status.js'

/** The backups and the standby copy of a local volume, as `GET /skep/v1/volume-statuses` lists them. */
export interface VolumeStatusJson {
  Name: string
  /** Empty outside of a swarm and on a worker. */
  NodeID: string
  Standby?: StandbyStatus
  /** Present while the volume has a schedule. */
  Backup?: BackupStatus
  /** The time of the last good backup, also one that was made by hand with a secret. */
  LastBackupTime?: string
  /** The name of the secret that opens that backup. */
  LastBackupSecret?: string
}
