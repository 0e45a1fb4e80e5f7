import type { NetworkEndpoint } from '#model/networks/network-table.js'
import { getsTraffic, isPrimary, trafficCheckOf } from '#model/services/traffic.js'
import type { Task } from '#model/task.js'
import { findPrimary, hasLiveNode, listClaimants } from './primary-claims.js'
import type { ReadTx, StoreEvent } from '../store/store.js'

/** Takes a task out of traffic in its rows if it fails its check, if its node is down, or if another is the primary. */
export function applyTrafficCheck(tx: ReadTx, task: Task, rows: readonly NetworkEndpoint[]): void {
  const check = trafficCheckOf(task)
  if (!check) return
  const isAlive = hasLiveNode(tx, task)
  const isChosen = check.selectsPrimary
    ? isPrimary(task) && findPrimary(tx, listClaimants(tx, task.serviceId))?.id === task.id
    : getsTraffic(task)
  for (const row of rows) {
    // Members look for each other under `tasks.NAME`, so it stays there.
    if (row.serving && isAlive && !isChosen) row.starting = true
    row.serving &&= isAlive && isChosen
    if (check.selectsPrimary) row.role = isChosen ? 'primary' : 'replica'
  }
}

/** The tasks that may become the primary, or stop being it, by this change of another task or of its node. */
export function listRivals(tx: ReadTx, event: StoreEvent): Task[] {
  if (event.table === 'task')
    return isPrimary(event.object) || (event.old && isPrimary(event.old))
      ? listClaimants(tx, event.object.serviceId)
      : []
  if (event.table !== 'node' || (event.action === 'update' && event.old.status.state === event.object.status.state))
    return []
  return tx.tasksByNode(event.object.id).flatMap((task) => (isPrimary(task) ? listClaimants(tx, task.serviceId) : []))
}
