import type { VolumeStandby } from '#model/data/volume-standby.js'
import { Availability, NodeState, type Node } from '#model/node.js'
import type { WantedStandby } from './plan.js'
import { GroupPlacer } from '../../data/moves/group-placer.js'
import { findPathProblem, groupsOn, groupWith, joinGroups } from '../../data/moves/groups.js'
import type { ReadTx } from '../../store/store.js'

const isOlder = (a: VolumeStandby, b: VolumeStandby): boolean =>
  a.meta.createdAtMs === b.meta.createdAtMs ? a.id < b.id : a.meta.createdAtMs < b.meta.createdAtMs

/**
 * Whether the copy's tasks could start on the node after the loss of their own. The primary's other copies fail over at the
 * same time. Only the older ones count, so that two copies never keep making way for each other. A node that is paused or
 * reconnects is judged as it will be afterwards.
 */
export function couldTakeOver(tx: ReadTx, { group }: WantedStandby, record: VolumeStandby, node: Node): boolean {
  if (findPathProblem(group, node) !== undefined) return false
  if (group.slots.length === 0) return true
  const rivals = tx
    .list('volumeStandby')
    .filter(({ primaryId, targetId, everyMs }) => primaryId === record.primaryId && targetId === node.id && everyMs > 0)
    .filter((other) => isOlder(other, record) && !other.volumes.some((name) => group.volumes.includes(name)))
  const onPrimary = rivals.length > 0 ? groupsOn(tx, record.primaryId) : []
  const arriving = joinGroups([group, ...rivals.map(({ volumes }) => groupWith(onPrimary, volumes))])
  const working = {
    ...node,
    spec: { ...node.spec, availability: Availability.active },
    status: { ...node.status, state: NodeState.ready },
  }
  return new GroupPlacer(tx).findRefusal(arriving, working) === undefined
}
