import { localVolumesOf, volumeUserOf } from '#model/data/local-volumes.js'
import { keepsData } from '#model/data/task-data.js'
import { volumeLocationId, type VolumeLocation } from '#model/data/volume-location.js'
import type { Service } from '#model/service.js'
import { stackLabel } from '#model/stacks/stack.js'
import { replicasShareData } from '#model/stacks/task-groups.js'
import { holdersMax } from './volume-homes.js'
import { matchesPlacement } from '../../orchestrator/rules/placement.js'
import type { ReadTx } from '../../store/store.js'

/**
 * The records on other nodes of a volume that is meant to be the same as this record's. Services whose constraints keep
 * them apart are meant to have one each.
 */
export function listSplitLocations(tx: ReadTx, record: VolumeLocation): VolumeLocation[] {
  const service = findSharingService(tx, record)
  if (!service) return []
  return tx.byIdPrefix('volumeLocation', volumeLocationId(record.volume), holdersMax).filter((other) => {
    const theirs = other.nodeId === record.nodeId ? undefined : findSharingService(tx, other)
    if (!theirs || theirs.spec.labels[stackLabel] !== service.spec.labels[stackLabel]) return false
    return [record, other].some(({ nodeId }) => {
      const node = tx.get('node', nodeId)
      return node !== undefined && [service, theirs].every(({ spec }) => matchesPlacement(spec.task.placement, node))
    })
  })
}

/** A job follows the data of others, so its record says only where it has run last. */
function findSharingService(tx: ReadTx, { serviceId, slot, volume, kind }: VolumeLocation): Service | undefined {
  const service = kind === 'mounted' ? undefined : tx.get('service', serviceId)
  if (!service || !replicasShareData(service.spec) || !keepsData(service.spec)) return undefined
  return localVolumesOf(volumeUserOf(service, slot)).some(({ name }) => name === volume) ? service : undefined
}
