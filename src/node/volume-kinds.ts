import type { VolumeStore } from '#engine/volume/volume-store.js'
import type { VolumeKind } from '#model/data/volume-location.js'

/** What this host has under the name. */
export function volumeKindOf(volumes: Pick<VolumeStore, 'has' | 'isPlainFolder'>, name: string): VolumeKind {
  if (!volumes.has(name)) return 'missing'
  return volumes.isPlainFolder(name) ? 'local' : 'mounted'
}
