import type { RepositoryAccess } from '../data/volume-backup.js'

/** The secret with the credentials of the swarm's repository. No stack's secret can have this name. */
export const placeSecretName = 'skep.backup'

/** What `skep backup setup` stores in the cluster object. */
export interface BackupSetup {
  repository: string
  /** See `BackupPlace.key`. */
  key: string
  /** Since when the swarm uses this repository. */
  createdMs: number
  /** restic's id of the repository, which tells it from a new one at the same address. */
  repositoryId?: string
  /** As `formatRetention` writes it. Absent for the default. */
  keep?: string
}

/** All that opens the backups of a swarm. A recovery file holds this. Never log it. */
export interface BackupPlace extends RepositoryAccess {
  clusterId: string
  /**
   * 32 random bytes in base64. They encrypt the swarm's state and the descriptions of stacks, because workers get the
   * repository's password and must not read the swarm's keys with it.
   */
  key: string
  /** When the swarm that opens its own place was recovered, or 0. A recovery file lacks it. See `isOfTwin`. */
  recoveredAtMs?: number
  /** See `Authored`. */
  wentBackToMs?: number
}
