/* Decides whether a rollback gives data to another version than the one that has it. */
import { groupBy } from '#base/group.js'
import { isJobMode, type Service, type ServiceSpec } from '#model/service.js'
import { TaskState } from '#model/task-state.js'
import { hasStarted, writtenSources, type Task } from '#model/task.js'
import { isOfVersion } from './members.js'
import type { ReadTx } from '../../store/store.js'

/**
 * `before` is the store without the rollback. A rollback runs no job. What is stopped starts later, without another change.
 * Its version may also be the one that has the data now, but each replica may have data of its own.
 */
export function startsOtherVersion(before: ReadTx, { id, spec, runs, startOrder }: Service): boolean {
  if (startOrder?.skipsRun || (isJobMode(spec.mode) && !runs)) return false
  const started = before.tasksByService(id).filter(hasStarted)
  const writers = started.filter((task) => writtenSources(task).length > 0)
  const replicas = groupBy(writers, ({ slot, nodeId }) => slot || nodeId).values()
  return [started, ...replicas].some((tasks) => !isLastOrRunning(spec, tasks))
}

function isLastOrRunning(spec: ServiceSpec, tasks: readonly Task[]): boolean {
  const last = tasks.toSorted((a, b) => a.meta.createdAtMs - b.meta.createdAtMs).at(-1)
  return tasks.some((task) => (task === last || task.status.state === TaskState.running) && isOfVersion(task, spec))
}
