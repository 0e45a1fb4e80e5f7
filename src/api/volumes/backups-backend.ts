import type { RestoredVolumes, VolumeBackups } from '#model/volume-backup.js'

/** What a manager adds to backups. It reads its own copy of the store, so most of it works without a leader. */
export interface ClusterBackups {
  ownNodeId: string
  /** The content of a secret, by its name or id. */
  readSecret(ref: string): string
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

/** Needs of the endpoints for backups of volumes. */
export interface BackupsBackend {
  here: Omit<VolumeBackups, 'forget'>
  /** Undefined unless this host is a manager. */
  cluster(): ClusterBackups | undefined
}
