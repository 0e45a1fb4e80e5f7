/* A stack that says nothing has a standby copy too, wherever another node could go on with it. */
import type { VolumeLocation } from '#model/data/volume-location.js'
import { volumeUserOf } from '#model/data/local-volumes.js'
import { Availability, NodeState } from '#model/node.js'
import type { Service } from '#model/service.js'
import type { VolumeGroup } from '../../data/moves/groups.js'
import { listPossibleHomes } from '../../data/moves/stack-standbys.js'
import { healsWithoutVolumes } from '../../data/rules/left-volumes.js'
import { stackOf } from '../../stacks/rules/members.js'
import { sealOf } from '../../stacks/rules/seal.js'
import { explainOlderNodes } from '../../store/releases.js'
import type { ReadTx } from '../../store/store.js'

/** By then, a task has said whether it writes to the volumes of its image, and a database has made its files. */
const firstCopyAfterMs = 20_000

/** Returns a test for the volumes of `listDefaultCopyMounts`. */
export function wantsDefaultCopy(tx: ReadTx, nowMs: number): (service: Service, location: VolumeLocation) => boolean {
  // The previous release would keep the copy's room.
  const mayBegin = tx.count('node') > 1 && explainOlderNodes(tx) === undefined
  return (service, { volume, nodeId, slot, restore, meta }) => {
    if (sealOf(tx, stackOf(service) ?? '') || healsWithoutVolumes(tx, service, volumeUserOf(service, slot)))
      return false
    if (tx.standbysOfVolume(volume).some(({ primaryId, everyMs }) => primaryId === nodeId && everyMs > 0)) return true
    return mayBegin && !restore && Math.abs(nowMs - meta.createdAtMs) >= firstCopyAfterMs
  }
}

/** The time until a new volume is old enough for `wantsDefaultCopy`. Infinite if none is new. */
export function nextDefaultCopyInMs(tx: ReadTx, nowMs: number): number {
  return tx
    .list('volumeLocation')
    .map(({ meta }) => meta.createdAtMs + firstCopyAfterMs - nowMs)
    .reduce((leastMs, inMs) => (inMs > 0 ? Math.min(leastMs, inMs) : leastMs), Infinity)
}

/** Whether another node has the group's copy, or could take it now. Otherwise nothing is missing that anybody expects. */
export function hasPlaceForCopy(tx: ReadTx, primaryId: string, group: VolumeGroup): boolean {
  const holderIds: string[] = group.volumes.flatMap((name) => tx.standbysOfVolume(name)).flatMap((one) => one.holderIds)
  return listPossibleHomes(tx, primaryId, group).some(
    ({ id, spec, status }) =>
      holderIds.includes(id) || (status.state === NodeState.ready && spec.availability === Availability.active),
  )
}
