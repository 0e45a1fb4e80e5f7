import { volumeLocationId } from '#model/data/volume-location.js'
import type { CopyStamp } from '#model/data/volume-stamp.js'
import type { ReadTx } from '../../store/store.js'

/** The stamps of the last standby copies and backups of the volumes with these names. A node picks out its own. */
export function listCopyStamps(tx: ReadTx, volumes: readonly string[]): CopyStamp[] {
  return volumes.flatMap((volume) => {
    const standbys = tx.standbysOfVolume(volume).filter(({ last }) => last?.volumes.includes(volume))
    const backups = tx.byIdPrefix('volumeBackup', volumeLocationId(volume), Infinity)
    return [...standbys, ...backups].flatMap(({ last }) => (last?.stamp ? { volume, stamp: last.stamp } : []))
  })
}
