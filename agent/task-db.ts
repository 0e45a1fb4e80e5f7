import type { Bucket, KeyValueStore } from '#base/key-value.js'
import type { Task, TaskStatus } from '#model/task.js'
import { upgradeRow } from '#model/upgrade/upgrade-row.js'

/**
 * This node's tasks and their progress, from which a restarted agent continues before it reaches a manager. The number
 * of assigned tasks limits its size.
 */
export class TaskDb {
  private readonly tasks: Bucket<Task>
  private readonly statuses: Bucket<TaskStatus>

  constructor(store: KeyValueStore) {
    this.tasks = store.bucket('tasks')
    this.statuses = store.bucket('task-statuses')
  }

  /** All tasks with this node's own status. */
  list(): Task[] {
    return this.tasks.list().map(({ value }) => this.withStatus(value))
  }

  get(taskId: string): Task | undefined {
    const task = this.tasks.get(taskId)
    return task && this.withStatus(task)
  }

  /** This node's own status of a task. Undefined if it has not started. */
  status(taskId: string): TaskStatus | undefined {
    const status = this.statuses.get(taskId)
    return status && (this.get(taskId)?.status ?? status)
  }

  async putTask(task: Task): Promise<void> {
    await this.tasks.put(task.id, withoutCredentials(task))
  }

  async putStatus(taskId: string, status: TaskStatus): Promise<void> {
    await this.statuses.put(taskId, status)
  }

  async delete(taskId: string): Promise<void> {
    await Promise.all([this.tasks.delete(taskId), this.statuses.delete(taskId)])
  }

  /** The release before this one may have stored the task, also after the data directory was converted. */
  private withStatus(task: Task): Task {
    const status = this.statuses.get(task.id)
    return upgradeRow('task', status === undefined ? task : { ...task, status })
  }
}

/** Registry credentials stay in memory. The manager sends them again to a node that starts a task. */
function withoutCredentials(task: Task): Task {
  const { container } = task.spec
  if (container?.registryAuth === undefined) return task
  const { registryAuth: _registryAuth, ...kept } = container
  return { ...task, spec: { ...task.spec, container: kept } }
}
