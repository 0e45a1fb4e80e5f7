import { findingOf } from '#model/data/bound-paths.js'
import type { Node } from '#model/node.js'
import { isPlaced, type Task } from '#model/task.js'
import { isOver, isWanted } from './slots.js'
import { findLackingNode } from '../data/rules/path-holds.js'
import { StackGroups } from '../data/rules/stack-groups.js'
import { NodeInfo } from '../scheduler/node-info.js'
import { Pipeline } from '../scheduler/pipeline.js'
import type { ReadTx } from '../store/store.js'

/** Whether a drain leaves the task running, because of its own paths or those of its group. */
export function staysForPaths(tx: ReadTx, task: Task): boolean {
  return findHeldTask(tx, task) !== undefined
}

/** The task itself, or one of its group on the same node, if that cannot leave its paths. */
export function findHeldTask(tx: ReadTx, task: Task): Task | undefined {
  if (task.slot === 0 || isOver(task)) return undefined
  if (isHeld(tx, task)) return task
  const members = new StackGroups(tx).of(task)?.services ?? []
  return members
    .flatMap(
      ({ id }) =>
        tx.tasksByService(id).find((one) => one.nodeId === task.nodeId && isWanted(one) && !isOver(one)) ?? [],
    )
    .find((other) => isHeld(tx, other))
}

/**
 * Whether the task's paths keep it from some nodes, and none that is known to have them can take
 * it. A node that has just joined has not been asked yet, so it does not count.
 */
function isHeld(tx: ReadTx, task: Task): boolean {
  if (!findLackingNode(tx, task, task.nodeId)) return false
  // A task keeps an earlier placement while its node fits the new one.
  const pipeline = new Pipeline({ ...task, spec: tx.get('service', task.serviceId)?.spec.task ?? task.spec })
  const canTake = (node: Node): boolean => {
    if (node.id === task.nodeId || !findingOf(node, task.serviceId)) return false
    const info = new NodeInfo(node)
    for (const other of tx.tasksByNode(node.id)) if (isPlaced(other)) info.add(other)
    return pipeline.accepts(info)
  }
  return !tx.list('node').some(canTake)
}
