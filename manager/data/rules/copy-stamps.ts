import { volumeLocationId } from '#model/data/volume-location.js'
import type { CopyStamp } from '#model/data/volume-stamp.js'
import type { ReadTx } from '../../store/store.js'

/**
 * The stamps of the last standby copies and backups of a node's volumes. Those of another node's volume of the same
 * name are left out, because hosts that were cloned from one image take each other's stamps for their own.
 */
export function listCopyStamps(tx: ReadTx, nodeId: string, volumes: readonly string[]): CopyStamp[] {
  return volumes.flatMap((volume) => {
    const locations = tx.byIdPrefix('volumeLocation', volumeLocationId(volume), Infinity)
    const hasAnother = (id: string): boolean => id !== nodeId && locations.some((one) => one.nodeId === id)
    const standbys = tx
      .standbysOfVolume(volume)
      .filter(({ last, primaryId }) => last?.volumes.includes(volume) && !hasAnother(primaryId))
    const backups = tx
      .byIdPrefix('volumeBackup', volumeLocationId(volume), Infinity)
      .filter((record) => !hasAnother(record.nodeId))
    return [...standbys, ...backups].flatMap(({ last }) => (last?.stamp ? { volume, stamp: last.stamp } : []))
  })
}
