import type { VolumeDriver } from '#model/data/volume-driver.js'
import type { Volume } from '#model/engine-api/volume.js'

/** The volumes of this host. */
export interface KnownVolumes {
  has(name: string): boolean
  inspect(name: string): Promise<Pick<Volume, 'Driver' | 'Options'>>
}

/** Null if this host has no such volume. */
export async function findVolumeDriver(volumes: KnownVolumes, name: string): Promise<VolumeDriver | null> {
  const volume = volumes.has(name) ? await volumes.inspect(name) : undefined
  return volume ? { name: volume.Driver ?? '', options: volume.Options ?? {} } : null
}
