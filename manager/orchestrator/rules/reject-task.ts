import type { Task, TaskStatus } from '#model/task.js'
import { TaskState } from '#model/task-state.js'
import { errorFields } from '#model/monitoring/failure-message.js'
import type { WriteTx } from '../../store/store.js'

/**
 * Ends a task that may not stay where it is. Its desired state belongs to the orchestrator, which then stops and replaces
 * it. A task that may have started keeps its state, and so its slot, volumes and room, until its node has stopped it.
 */
export function rejectTask(tx: WriteTx, task: Task, rejection: NonNullable<Task['rejection']>, nowMs: number): void {
  if (task.rejection || task.desiredState > TaskState.complete || task.status.state > TaskState.running) return
  if (task.desiredState >= TaskState.running && task.serviceId !== '') return tx.update('task', { ...task, rejection })
  const status = {
    ...task.status,
    ...statusFieldsOf(rejection),
    state: TaskState.rejected,
    timestampMs: nowMs,
    appliedAtMs: nowMs,
  }
  tx.update('task', { ...task, status })
}

/** The status to record for a node's report: a rejected task that has stopped shows why. */
export function withRejection({ rejection }: Task, reported: TaskStatus): TaskStatus {
  if (!rejection || reported.state !== TaskState.shutdown) return reported
  return { ...reported, ...statusFieldsOf(rejection), state: TaskState.rejected }
}

function statusFieldsOf({
  message,
  err,
}: NonNullable<Task['rejection']>): Pick<TaskStatus, 'message' | 'err' | 'failure'> {
  return { message, ...errorFields({ kind: 'error', detail: err }) }
}
