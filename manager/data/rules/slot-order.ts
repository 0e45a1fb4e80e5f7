import { eachSlot, isDefaultVolume } from '#model/data/default-volumes.js'
import { lastingSourceOf, localVolumeMounts, volumeUserOf } from '#model/data/local-volumes.js'
import { volumeLocationId } from '#model/data/volume-location.js'
import type { Service } from '#model/service.js'
import { clusterOf } from '#model/services/service-cluster.js'
import type { ReadTx } from '../../store/store.js'

type Slotted = Pick<Service, 'id' | 'spec'>

/** The default volumes of so many slots are looked for. */
const searchedSlotsMax = 100

/**
 * The next `count` slots that get a task, besides those that are `taken`. A replica that is older than its default volumes may be
 * the only one, in any slot. So the slots with such volumes come first, and no new one is below them and would outlast them.
 */
export function chooseFreeSlots(withData: readonly number[], taken: ReadonlySet<number>, count: number): number[] {
  const chosen = new Set(withData.filter((slot) => !taken.has(slot)).slice(0, Math.max(0, count)))
  for (let slot = withData[0] ?? 1; chosen.size < count; slot++) if (!taken.has(slot)) chosen.add(slot)
  return [...chosen]
}

/** The `count` slots that the service is going to have, if it has the `taken` ones now. */
export function foreseeSlots(tx: ReadTx, service: Slotted, taken: ReadonlySet<number>, count: number): number[] {
  if (taken.size >= count) return [...taken].slice(0, count)
  return [...taken, ...chooseFreeSlots(listSlotsWithDefaultVolumes(tx, service), taken, count - taken.size)]
}

/** Also those of a removed service of this name. Empty if the file counts on the slots from 1, as a cluster does. */
export function listSlotsWithDefaultVolumes(tx: ReadTx, service: Slotted): number[] {
  const { spec } = service
  const user = volumeUserOf(service, 1)
  const mounts = localVolumeMounts(spec.task).filter(({ source }) => lastingSourceOf(user, source)?.isPerSlot)
  if (mounts.length === 0 || clusterOf(spec)) return []
  if (!mounts.every((mount) => isDefaultVolume(spec.name, mount))) return []
  return Array.from({ length: searchedSlotsMax }, (_, at) => at + 1).filter((slot) =>
    mounts.some(({ source }) =>
      tx.get('volumeLocation', volumeLocationId(source.replace(eachSlot, String(slot)), spec.name)),
    ),
  )
}
