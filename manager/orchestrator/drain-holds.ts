import { findingOf } from '#model/data/bound-paths.js'
import type { Node } from '#model/node.js'
import { isPlaced, type Task } from '#model/task.js'
import { isOver } from './slots.js'
import { findLackingNode } from '../data/rules/path-holds.js'
import { NodeInfo } from '../scheduler/node-info.js'
import { Pipeline } from '../scheduler/pipeline.js'
import type { ReadTx } from '../store/store.js'

/**
 * Whether a drain leaves the task running: its paths keep it from some nodes, and none that is known to have them can take
 * it. A node that has just joined has not been asked yet, so it does not count.
 */
export function staysForPaths(tx: ReadTx, task: Task): boolean {
  if (task.slot === 0 || isOver(task) || !findLackingNode(tx, task, task.nodeId)) return false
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
