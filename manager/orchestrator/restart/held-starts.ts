import type { TaskId } from '#model/ids.js'
import { TaskState } from '#model/task-state.js'
import type { Task } from '#model/task.js'
import { wantedBeside } from '../../store/slot-tasks.js'
import type { ReadTx } from '../../store/store.js'
import { isWanted } from '../slots.js'
import { rolloutConfigOf, startsBesideOld } from '../update/order.js'

/**
 * The predecessor that a rollout has to stop before the task may start. A predecessor that only waits for its own
 * restart counts too, because the new version may turn out to have no image.
 */
export function findBlockingTask(tx: ReadTx, task: Task): Task | undefined {
  const others = wantedBeside(tx, task)
  const service = others.length > 0 ? tx.get('service', task.serviceId) : undefined
  if (!service || startsBesideOld(task, rolloutConfigOf(service))) return undefined
  const isNew = ({ specVersion }: Task): boolean => specVersion === service.specVersion
  return others.find((other) => other.desiredState === TaskState.running || (isNew(task) && !isNew(other)))
}

/**
 * Whether a held task has got its node and may start beside its predecessor, has ended, or has another desired state. Its
 * other steps change nothing.
 */
function mayEndHold(tx: ReadTx, task: Task, old: Task | undefined): boolean {
  const { state } = task.status
  if (state > TaskState.running || task.desiredState !== TaskState.ready) return true
  if (state < TaskState.assigned || (old?.status.state ?? TaskState.new) >= TaskState.assigned) return false
  const service = tx.get('service', task.serviceId)
  return !service || startsBesideOld(task, rolloutConfigOf(service))
}

/** Tasks that may not start yet, because nobody has told their predecessors to stop. */
export class HeldStarts {
  private readonly predecessors = new Map<TaskId, TaskId>()
  private readonly successors = new Map<TaskId, Set<TaskId>>()
  /** Held tasks to look at again. */
  private readonly changed = new Set<TaskId>()

  get hasChanged(): boolean {
    return this.changed.size > 0
  }

  hold(taskId: TaskId, predecessorId: TaskId): void {
    this.release(taskId)
    this.predecessors.set(taskId, predecessorId)
    this.successors.set(predecessorId, (this.successors.get(predecessorId) ?? new Set()).add(taskId))
  }

  release(taskId: TaskId): void {
    const predecessorId = this.predecessors.get(taskId)
    if (predecessorId === undefined) return
    const others = this.successors.get(predecessorId)
    if (others?.delete(taskId) && others.size === 0) this.successors.delete(predecessorId)
    this.predecessors.delete(taskId)
    this.changed.delete(taskId)
  }

  observe(tx: ReadTx, task: Task, old: Task | undefined, removed: boolean): void {
    if ((removed || mayEndHold(tx, task, old)) && this.predecessors.has(task.id)) this.changed.add(task.id)
    if (removed || !isWanted(task)) for (const id of this.successors.get(task.id) ?? []) this.changed.add(id)
  }

  /** Releases the tasks that have changed, or whose predecessors were told to stop, and returns them with these. */
  takeChanged(): { taskId: TaskId; predecessorId: TaskId }[] {
    return [...this.changed].flatMap((taskId) => {
      const predecessorId = this.predecessors.get(taskId)
      this.release(taskId)
      return predecessorId === undefined ? [] : [{ taskId, predecessorId }]
    })
  }

  clear(): void {
    for (const table of [this.predecessors, this.successors, this.changed]) table.clear()
  }
}
