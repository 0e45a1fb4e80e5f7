import type { ConfirmedLoss } from '#model/data/volume-loss.js'
import type { Volume, VolumeCreateOptions } from '#model/engine-api/volume.js'
import type { DataFate } from '#model/data/removed-volume.js'

/** Needs of the volume endpoints. */
export interface VolumesBackend {
  /** `usage` adds `UsageData`: the size, and the number of containers that use it. */
  list(options: { usage: boolean }): Promise<Volume[]>
  /** Throws `notFound`: "no such volume: x". */
  inspect(name: string): Promise<Volume>
  /** Returns the existing volume if it has the same name and driver. An empty name creates an anonymous volume. */
  create(options: Pick<VolumeCreateOptions, 'Name' | 'Driver' | 'DriverOpts' | 'Labels'>): Promise<Volume>
  /** Throws `conflict` while a container uses it. With `force`, a missing volume is ignored. `purge` keeps no data. */
  remove(name: string, force: boolean, purge?: boolean): Promise<DataFate>
  readonly removed: {
    /** Deletes the kept data of the removed volumes whose labels match. */
    purgeMatching(matches: (labels: Record<string, string>) => boolean): Promise<{ name: string; bytes: number }[]>
  }
  /** Accepts that a volume has vanished, or has lost most of its content. Throws `notFound` and `conflict`. */
  confirmLoss(name: string, isDryRun: boolean): Promise<ConfirmedLoss>
  /** The containers of each volume by its name, running or not, for the filter `dangling` and for pruning. */
  users(): Promise<ReadonlyMap<string, readonly string[]>>
  /** Publishes an event for pruned volumes with their total size. */
  publishPruneEvent(bytes: number): void
  /** Whether a volume was created without a name. */
  isAnonymous(volume: Volume): boolean
}
