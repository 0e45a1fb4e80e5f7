import type { TaskId } from '#model/ids.js'
import type { Task } from '#model/task.js'
import { TaskState, isTerminal } from '#model/task-state.js'
import type { ReadTx } from '../../store/store.js'
import { wantedBeside } from '../rules/slot-tasks.js'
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

/** Whether this change of a held task may be the end of its wait. */
function mayEndHold(tx: ReadTx, task: Task, old: Task | undefined): boolean {
  const { state } = task.status
  if (isTerminal(state) || task.desiredState !== TaskState.ready) return true
  const hasJustGotNode = state >= TaskState.assigned && (old?.status.state ?? TaskState.new) < TaskState.assigned
  if (!hasJustGotNode) return false
  // A task may start beside its predecessor only once it has a node.
  const service = tx.get('service', task.serviceId)
  return !service || startsBesideOld(task, rolloutConfigOf(service))
}

/** Tasks that may not start yet, because nobody has told their predecessors to stop. */
export class HeldStarts {
  /** For each held task, the task that it waits for. */
  private readonly predecessorOf = new Map<TaskId, TaskId>()
  /** The reverse: for each task, the held tasks that wait for it. */
  private readonly heldBy = new Map<TaskId, Set<TaskId>>()
  /** Held tasks whose wait may be over. */
  private readonly due = new Set<TaskId>()

  get hasDue(): boolean {
    return this.due.size > 0
  }

  hold(taskId: TaskId, predecessorId: TaskId): void {
    this.release(taskId)
    this.predecessorOf.set(taskId, predecessorId)
    this.heldBy.set(predecessorId, (this.heldBy.get(predecessorId) ?? new Set()).add(taskId))
  }

  release(taskId: TaskId): void {
    const predecessorId = this.predecessorOf.get(taskId)
    if (predecessorId === undefined) return
    const others = this.heldBy.get(predecessorId)
    if (others?.delete(taskId) && others.size === 0) this.heldBy.delete(predecessorId)
    this.predecessorOf.delete(taskId)
    this.due.delete(taskId)
  }

  /** Call it for each change of a task, held or not. */
  observe(tx: ReadTx, task: Task, old: Task | undefined, isRemoved: boolean): void {
    if ((isRemoved || mayEndHold(tx, task, old)) && this.predecessorOf.has(task.id)) this.due.add(task.id)
    if (isRemoved || !isWanted(task)) for (const id of this.heldBy.get(task.id) ?? []) this.due.add(id)
  }

  /** Releases the tasks whose wait may be over. The caller holds those again that still have a blocking task. */
  releaseDue(): { taskId: TaskId; predecessorId: TaskId }[] {
    return [...this.due].flatMap((taskId) => {
      const predecessorId = this.predecessorOf.get(taskId)
      this.release(taskId)
      return predecessorId === undefined ? [] : [{ taskId, predecessorId }]
    })
  }

  clear(): void {
    for (const table of [this.predecessorOf, this.heldBy, this.due]) table.clear()
  }
}
