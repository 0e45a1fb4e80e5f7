import { localVolumesOf, volumeUserOf } from '#model/data/local-volumes.js'
import type { Service } from '#model/service.js'
import { countSleepingSlots } from '#model/services/sleep.js'
import { membersOf } from './members.js'
import { ownLocation } from '../../data/rules/volume-homes.js'
import type { ReadTx } from '../../store/store.js'

export const majorityOf = (size: number): number => Math.floor(size / 2) + 1

/** How many members the service is meant to have. */
export function sizeOf(tx: ReadTx, service: Service): number {
  const { spec } = service
  return spec.mode.kind === 'replicated' ? spec.mode.replicas + countSleepingSlots(spec) : membersOf(tx, service).length
}

/** A service that was scaled down, as its volumes remember it. */
export interface FormerSize {
  /** The highest slot whose volume still has data, or else the present size. */
  size: number
  /** The volumes of the slots that were removed. */
  volumes: string[]
}

/**
 * skep cannot see whether a cluster's software still counts on the members that were removed. Their volumes stand for that:
 * a user who has left them for good removes those.
 */
export function formerSizeOf(tx: ReadTx, service: Service): FormerSize {
  const former: FormerSize = { size: sizeOf(tx, service), volumes: [] }
  if (service.spec.mode.kind !== 'replicated') return former
  for (let slot = former.size + 1; ; slot++) {
    const records = localVolumesOf(volumeUserOf(service, slot))
      .flatMap(({ name, isPerSlot }) => (isPerSlot && ownLocation(tx, service, name)) || [])
      .filter((record) => record.slot === slot)
    if (records.length === 0) return former
    const kept = records.filter(({ data, nodeId }) => data && !data.hasVanished && tx.get('node', nodeId))
    if (kept.length > 0) former.size = slot
    former.volumes.push(...kept.map(({ volume }) => volume))
  }
}
