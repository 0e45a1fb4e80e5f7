import type { Labels } from '#model/data/backup-labels.js'
import type { StandbyStatus, VolumeStandbyStatus } from '#model/data/standby-status.js'

/** The standby copies that labels ask for. Only a manager knows how they fare, from its own copy of the store. */
export interface StandbysBackend {
  list(): VolumeStandbyStatus[]
  /** Of this host's volume. */
  statusOf(volume: string): StandbyStatus | undefined
  /** Throws unless a volume of this host can have these labels. `isPlain` is about a volume that does not exist yet. */
  checkLabels(volume: string, labels: Labels, isPlain: boolean): Promise<void>
  /** Replaces the labels of the volume that are about copies. */
  applyLabels(volume: string, labels: Labels): Promise<void>
}
