import { withoutBackupLabels } from '#model/data/backup-labels.js'
import { withoutCopyLabels } from '#model/data/copy-labels.js'
import { volumeLocationId, type VolumeLocation } from '#model/data/volume-location.js'
import type { ReadTx } from '../../store/store.js'
import { listMountLabels } from '../../data/rules/protection-gaps.js'

export function findLocation(tx: ReadTx, volume: string, nodeId: string): VolumeLocation | undefined {
  return tx.byIdPrefix('volumeLocation', volumeLocationId(volume), Infinity).find((one) => one.nodeId === nodeId)
}

/** The labels that a task would have created the volume with, such as its stack's. Schedules stay the service's. */
export function findTaskLabels(tx: ReadTx, volume: string, nodeId: string): Record<string, string> {
  const location = findLocation(tx, volume, nodeId)
  const entries = (location ? listMountLabels(tx, location) : []).flatMap((labels) => Object.entries(labels))
  return withoutCopyLabels(withoutBackupLabels(Object.fromEntries(entries)))
}
