import { deepEqual } from '#model/schema/equality.js'
import type { Service } from '#model/service.js'
import type { Task } from '#model/task.js'
import { TaskState } from '#model/task-state.js'
import { tryWriteSpec, type Origin } from '../../specs/write-spec.js'
import type { WriteTx } from '../../store/store.js'

/** When the command of a job has ended, or undefined while it may still run. Its task can be removed with its node. */
export function findEndMs(job: Service, [task]: readonly Task[]): number | undefined {
  if (!task) return job.meta.updatedAtMs
  // The node's own time for the status may be wrong.
  return task.status.state > TaskState.running ? task.status.appliedAtMs || task.meta.updatedAtMs : undefined
}

/** A job that stays only for its result must not keep anybody from removing a secret, config, network or volume. */
export function releaseReferences(tx: WriteTx, job: Service, owner: Service, origin: Origin): void {
  const { task } = job.spec
  if (!task.container) return
  const released = { ...task, networks: [], container: { ...task.container, secrets: [], configs: [], mounts: [] } }
  if (!deepEqual(released, task))
    tryWriteSpec(tx, { cause: 'job-ended', service: job, spec: { ...job.spec, task: released }, owner }, origin)
}
