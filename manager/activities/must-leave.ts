import type { Service } from '#model/service.js'
import type { Task } from '#model/task.js'
import { staysForMove, stopsForMove } from '../data/rules/moving-volumes.js'
import { exclusionReason } from '../orchestrator/global/reconcile.js'
import { isGlobal, isInvalidNode } from '../orchestrator/slots.js'
import type { ReadTx } from '../store/store.js'

/** Whether a task that no orchestrator looks after, that of a scheduled run or a one-off, cannot stay on its node. */
export function mustLeave(tx: ReadTx, service: Service, task: Task): boolean {
  if (task.rejection !== undefined || stopsForMove(tx, task)) return true
  if (task.nodeId === '') return false
  const node = tx.get('node', task.nodeId)
  return isGlobal(service)
    ? exclusionReason({ service }, node) !== undefined
    : isInvalidNode(node) && !staysForMove(tx, task)
}
