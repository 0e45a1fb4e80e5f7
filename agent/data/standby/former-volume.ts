import type { VolumeStore } from '#engine/volume/volume-store.js'
import { isAsideName, originalNameOf } from '#model/data/kept-volume.js'
import type { VolumeMark } from '#model/data/volume-standby-steps.js'

/**
 * The directory with the data that this node had of the volume before that went to another node: its newest old copy, or
 * the volume itself until the leader has it set aside.
 */
export function findFormerVolume(volumes: VolumeStore, { name, createdMs }: VolumeMark): string | undefined {
  if (volumes.isPlainFolder(name) && volumes.createdMsOf(name) === createdMs) return volumes.folder(name)
  const newest = [...volumes.listLabels().keys()]
    .filter((one) => isAsideName(one) && originalNameOf(one) === name && volumes.isPlainFolder(one))
    .sort((a, b) => volumes.createdMsOf(a) - volumes.createdMsOf(b))
    .at(-1)
  return newest === undefined ? undefined : volumes.folder(newest)
}
