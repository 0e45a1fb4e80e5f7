import { defaults } from '../defaults.js'
import { httpRoutesOf } from '../http/http-route.js'
import { RestartCondition, type ServiceSpec, type TaskSpec } from '../service.js'
import { TaskState } from '../task-state.js'
import { isWanted, type Task } from '../task.js'

/** How long a replacement waits before it starts. */
export function restartDelayMs(task: Pick<Task, 'spec'>): number {
  return (task.spec.restart?.delayNs ?? defaults.restartDelayNs) / 1e6
}

/** Whether exit code 0 is a proper end for the program, which is then not started again. */
export function mayEnd({ restart }: TaskSpec): boolean {
  return (restart?.condition ?? RestartCondition.any) !== RestartCondition.any
}

/**
 * Whether a service that has ended with code 0 has done its work. In a stack of `skep deploy`, a server without `restart`
 * stays ended too, but its clients miss it.
 */
export function mayEndWell({ task, defaults: record, labels, endpoint }: ServiceSpec): boolean {
  if (!record || record.role === 'job' || task.restart?.condition !== RestartCondition.onFailure) return mayEnd(task)
  return httpRoutesOf(labels).length === 0 && !endpoint?.ports.length && record.mention !== 'addressed'
}

/**
 * Whether the task of a service that is no job should run, or has ended and is about to be replaced. `isWanted` alone does
 * not tell: the node reports a task's end, and the orchestrator gives the task up in a later transaction.
 */
export function runsOrRestarts(task: Task): boolean {
  if (!isWanted(task)) return false
  if (task.status.state <= TaskState.running || task.desiredState < TaskState.running) return true
  const maxAttempts = task.spec.restart?.maxAttempts ?? 0
  const attempts = (task.attempts ?? 0) + (task.status.restarts ?? 0)
  return conditionAllows(task, false) && (maxAttempts === 0 || attempts < maxAttempts)
}

/** Whether the condition allows a replacement, regardless of the attempts. */
export function conditionAllows(task: Pick<Task, 'spec'> & { status: { state: TaskState } }, job: boolean): boolean {
  switch (task.spec.restart?.condition ?? RestartCondition.any) {
    case RestartCondition.none:
      return false
    case RestartCondition.onFailure:
      return task.status.state !== TaskState.complete
    case RestartCondition.any:
      // Repeating a completed task of a job would never end.
      return !job || task.status.state !== TaskState.complete
  }
}
