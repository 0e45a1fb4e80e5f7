import { findPathGap } from '#model/data/bound-paths.js'
import type { VolumeUser } from '#model/data/local-volumes.js'
import { explainGap, type PathGap } from '#model/data/path-gap.js'
import { Availability, nodeName, NodeState, type Node } from '#model/node.js'
import type { Task } from '#model/task.js'
import type { ReadTx } from '../../store/store.js'

/** Finds a node other than `ownId` that lacks the task's paths, with the reason. A node that takes tasks comes first. */
export function findLackingNode(tx: ReadTx, task: VolumeUser, ownId: string): { node: Node; gap: PathGap } | undefined {
  const { mounts = [], devices = [] } = task.spec.container ?? {}
  if (mounts.length + devices.length === 0) return undefined
  const found = tx.list('node').flatMap((node) => {
    const gap = node.id === ownId ? undefined : findPathGap(node, task)
    return gap ? { node, gap } : []
  })
  const takesTasks = ({ spec, status }: Node): boolean =>
    spec.availability === Availability.active && status.state === NodeState.ready
  return found.find(({ node }) => takesTasks(node)) ?? found[0]
}

/** Returns the reason why the task cannot leave its node, and the remedy. Undefined if its paths keep it from no other node. */
export function explainHold(tx: ReadTx, task: Task): [string, string] | undefined {
  const found = findLackingNode(tx, task, task.nodeId)
  return found && explainGap(task.serviceAnnotations.name, nodeName(found.node), found.gap)
}
