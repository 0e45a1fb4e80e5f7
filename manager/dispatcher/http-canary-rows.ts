import { canaryRowKey, canarySettingsOf, isCanaryTask, type CanaryRow } from '#model/services/canary.js'
import type { Service } from '#model/service.js'
import { TaskState } from '#model/task-state.js'
import type { ReadTx } from '../store/store.js'
import type { HttpRowSource } from './http-rows.js'

/** Tells the proxies which tasks are a canary with a weight. They learn of a task when it is created, before it serves. */
export const canaryRows: HttpRowSource = {
  *all(tx) {
    for (const service of tx.list('service')) {
      const row = rowOf(tx, service)
      if (row !== undefined) yield [canaryRowKey(service.id), row]
    }
  },
  changed(tx, event) {
    if (event.table === 'service')
      return [[canaryRowKey(event.object.id), rowOf(tx, tx.get('service', event.object.id))]]
    if (event.table !== 'task' || event.action !== 'create') return []
    const service = tx.get('service', event.object.serviceId)
    return service && isCanaryTask(service, event.object) ? [[canaryRowKey(service.id), rowOf(tx, service)]] : []
  },
}

function rowOf(tx: ReadTx, service: Service | undefined): string | undefined {
  const weight = service?.canary && canarySettingsOf(service.spec)?.weight
  if (!service || weight === undefined) return undefined
  const tasks = tx
    .tasksByService(service.id)
    .filter((task) => isCanaryTask(service, task) && task.status.state <= TaskState.running)
  return JSON.stringify({ weight, taskIds: tasks.map(({ id }) => id).sort() } satisfies CanaryRow)
}
