import type { Service, TaskSpec } from '#model/service.js'
import { TaskState } from '#model/task-state.js'
import type { WriteTx } from '../../store/store.js'

/**
 * Changes all that the service's next tasks may be made from: its spec, the one for a rollback, and the tasks that no node
 * has got yet. It makes no version and starts no update, so the caller must have stopped the other tasks.
 */
export function replaceTaskSpecs(tx: WriteTx, service: Service, change: (task: TaskSpec) => TaskSpec): void {
  const { spec, previousSpec } = service
  tx.update('service', {
    ...service,
    spec: { ...spec, task: change(spec.task) },
    ...(previousSpec && { previousSpec: { ...previousSpec, task: change(previousSpec.task) } }),
  })
  for (const task of tx.tasksByService(service.id))
    if (task.status.state < TaskState.assigned) tx.update('task', { ...task, spec: change(task.spec) })
}
