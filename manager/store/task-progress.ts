import type { Task, TaskStatus } from '#model/task.js'
import { storedTask } from './stored-task.js'

/*
 * Most writes are a step of a task: it gets its node, a status or another desired state. The log then has only these
 * fields, and not the task's spec and networks again.
 */

/** An update of a task in which all other fields stay. */
export interface TaskProgress extends Pick<Task, 'desiredState'> {
  updatedAtMs: number
  nodeId?: Task['nodeId'] | undefined
  status?: TaskStatus | undefined
}

/** The task's new node, status and desired state. Undefined if the log needs the whole task, as when another field has changed. */
export function progressSince(old: Task, task: Task): TaskProgress | undefined {
  if (task.meta.createdAtMs !== old.meta.createdAtMs || !keepsRest(old, task) || !keepsRest(task, old)) return undefined
  return {
    updatedAtMs: task.meta.updatedAtMs,
    desiredState: task.desiredState,
    nodeId: task.nodeId === old.nodeId ? undefined : task.nodeId,
    status: task.status === old.status ? undefined : task.status,
  }
}

/** The task after the step, with version 0 as all objects in the log. */
export function withProgress(old: Task, progress: TaskProgress): Task {
  const { updatedAtMs, desiredState, nodeId = old.nodeId, status = old.status } = progress
  const meta = { version: 0, createdAtMs: old.meta.createdAtMs, updatedAtMs }
  return storedTask({ ...old, desiredState, nodeId, status }, meta, old)
}

/** Whether `b` has the very same values in the fields of `a` that no step changes. */
function keepsRest(a: Task, b: Task): boolean {
  for (const name in a) {
    const isOfStep = name === 'meta' || name === 'status' || name === 'desiredState' || name === 'nodeId'
    if (!isOfStep && a[name as keyof Task] !== b[name as keyof Task]) return false
  }
  return true
}
