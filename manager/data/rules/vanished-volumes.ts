import {
  volumeLocationId,
  type KnownVolume,
  type MissingVolume,
  type VolumeData,
  type VolumeLocation,
} from '#model/data/volume-location.js'
import { byCreation } from '#model/data/volume-move.js'
import { suggestCopies } from './promotion-hint.js'
import type { ReadTx, WriteTx } from '../../store/store.js'

/** Whether the node has reported that the volume is gone, though nobody has removed it. */
export function hasVanished(tx: ReadTx, nodeId: string, volume: string): boolean {
  return locationsOn(tx, nodeId, volume).some(({ data }) => data?.hasVanished)
}

/** A task needs a volume that its node lacks. Returns what the swarm knows of it. */
export function recordMissingVolume(tx: WriteTx, nodeId: string, { volume, data }: MissingVolume): KnownVolume {
  const records = locationsOn(tx, nodeId, volume)
  for (const record of records) {
    const next = data ? withVolumeData(record, data) : record
    if (next !== record) tx.update('volumeLocation', next)
  }
  const known = records.find((record) => record.data)?.data
  const last = tx.movesOfVolume(volume).sort(byCreation).at(-1)
  const startsEmpty = last?.takeover?.startsEmpty === true && last.targetId === nodeId
  const share = tx
    .byIdPrefix('volumeLocation', volumeLocationId(volume), Infinity)
    .find(({ kind, serviceId }) => kind === 'mounted' && tx.get('service', serviceId))
  return {
    ...(share && { shareNode: share.nodeName }),
    ...(known && { data: known }),
    ...(startsEmpty && { startsEmpty }),
    copies: suggestCopies(tx, nodeId, volume),
  }
}

/** The record to store, or the given one if there is no news. Sizes change all the time, so up to a tenth is no news. */
export function withVolumeData(record: VolumeLocation, data: VolumeData): VolumeLocation {
  const { data: old } = record
  const isSame = old?.createdMs === data.createdMs && old.hasVanished === data.hasVanished
  if (isSame && Math.abs(old.bytes - data.bytes) <= old.bytes / 10) return record
  return { ...record, data }
}

function locationsOn(tx: ReadTx, nodeId: string, volume: string): VolumeLocation[] {
  return tx.byIdPrefix('volumeLocation', volumeLocationId(volume), Infinity).filter((one) => one.nodeId === nodeId)
}
