import type { NetworkEndpoint } from '#model/networks/network-table.js'
import { NodeState } from '#model/node.js'
import { TaskState } from '#model/task-state.js'
import { isPlaced, type Task } from '#model/task.js'
import { othersInSlot } from '../orchestrator/rules/slot-tasks.js'
import type { ReadTx, StoreEvent } from '../store/store.js'

const isOnDownNode = (tx: ReadTx, { nodeId }: Task): boolean => tx.get('node', nodeId)?.status.state === NodeState.down

/** Says in a task's rows that its node is down, so that other nodes can close their connections to it. */
export function markIfNodeIsDown(tx: ReadTx, task: Task, rows: readonly NetworkEndpoint[]): void {
  if (rows.length === 0 || !isOnDownNode(tx, task)) return
  const isReplaced = task.desiredState >= TaskState.shutdown && othersInSlot(tx, task).some(isPlaced)
  for (const row of rows) row.nodeDown = isReplaced ? 'replaced' : 'waiting'
}

/** The tasks of down nodes whose place another task takes by this event. A global task has no successor elsewhere. */
export function listReplaced(tx: ReadTx, event: StoreEvent): Task[] {
  if (event.table !== 'task' || event.object.slot === 0) return []
  const isAssigned = (task: Task | undefined): boolean => task !== undefined && task.status.state >= TaskState.assigned
  if (!isAssigned(event.object) || isAssigned(event.old)) return []
  return othersInSlot(tx, event.object).filter((other) => isOnDownNode(tx, other))
}
