import { deepEqual, taskSpecsEqual, withoutCredentials } from '#model/equality.js'
import { isJobMode, type Service, type ServiceSpec, type TaskSpec } from '#model/service.js'
import { TaskState } from '#model/task-state.js'
import type { ReadTx } from '../store/store.js'

/**
 * Whether an update to `next` leaves the spec that a rollback restores as it is: nothing changes, or the current spec
 * did not work. So a rollback leads to the last version that worked, however many attempts followed it.
 */
export function keepsPrevious(tx: ReadTx, service: Service, next: ServiceSpec): boolean {
  if (!service.previousSpec) return false
  const toComparable = (spec: ServiceSpec): ServiceSpec => ({ ...spec, task: withoutCredentials(spec.task) })
  return deepEqual(toComparable(service.spec), toComparable(next)) || !hasWorked(tx, service)
}

/**
 * Whether the current spec was rolled out, or runs somewhere at least. An update that is paused has failed, and a
 * canary has yet to be promoted.
 */
function hasWorked(tx: ReadTx, { id, spec, updateStatus, canary }: Service): boolean {
  if (canary || updateStatus?.state === 'paused') return false
  if (isJobMode(spec.mode) || (updateStatus && updateStatus.state !== 'updating')) return true
  const wanted = tx.tasksByService(id).filter((task) => task.desiredState <= TaskState.running)
  // Tasks of one version have one spec, so each version is compared once.
  const running = new Map(
    wanted.filter((task) => task.status.state === TaskState.running).map((task) => [task.specVersion, task.spec]),
  )
  // A changed placement replaces no task whose node still fits.
  const isCurrent = (task: TaskSpec): boolean => taskSpecsEqual(task, spec.task)
  return wanted.length === 0 || [...running.values()].some(isCurrent)
}
