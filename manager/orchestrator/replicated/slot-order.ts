import { eachSlot, isDefaultVolume } from '#model/data/default-volumes.js'
import { lastingSourceOf, localVolumeMounts, volumeUserOf } from '#model/data/local-volumes.js'
import { clusterOf } from '#model/services/service-cluster.js'
import type { ServiceView } from '../plan.js'

/** The default volumes of so many slots are looked for. */
const searchedSlotsMax = 100

/**
 * All slots, in the order in which they are filled. A replica that is older than its default volumes may be the only one,
 * in any slot. So the slots with such volumes come first, and no new one is below them, where it would outlast them.
 */
export function* slotsToFill(view: ServiceView): Generator<number, never> {
  const withData = listSlotsWithDefaultVolumes(view)
  yield* withData
  for (let slot = withData[0] ?? 1; ; slot++) if (!withData.includes(slot)) yield slot
}

/** Empty if the file counts on the slots from 1, as for a cluster or its own volume for each slot. */
function listSlotsWithDefaultVolumes({ service, hasHadVolume }: ServiceView): number[] {
  const { spec } = service
  const user = volumeUserOf(service, 1)
  const mounts = localVolumeMounts(spec.task).filter(({ source }) => lastingSourceOf(user, source)?.isPerSlot)
  if (!hasHadVolume || mounts.length === 0 || clusterOf(spec)) return []
  if (!mounts.every((mount) => isDefaultVolume(spec.name, mount))) return []
  return Array.from({ length: searchedSlotsMax }, (_, at) => at + 1).filter((slot) =>
    mounts.some(({ source }) => hasHadVolume(source.replace(eachSlot, String(slot)))),
  )
}
