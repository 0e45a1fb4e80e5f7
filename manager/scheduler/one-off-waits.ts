import { NodeState } from '#model/node.js'
import { isOneOff, oneOffSharesLabel } from '#model/jobs/one-off.js'
import { isFenced } from '#model/services/stop-on-disconnect.js'
import { TaskState } from '#model/task-state.js'
import { writtenStorageOf } from '#model/services/task-storage.js'
import { isPlaced, taskName, type Task } from '#model/task.js'
import type { ReadTx } from '../store/store.js'

/** Keeps a one-off the only writer of its volumes, unless its user shares them. */
export class OneOffWaits {
  /** The one-offs that write or will write, by the id of the task. */
  private readonly writers = new Map<string, Task>()

  /** Returns whether tasks that have waited for this one may go on. */
  noteTask(task: Task, isRemoved = false): boolean {
    if (!isOnlyWriter(task)) return false
    const willStart = task.status.state < TaskState.assigned && task.desiredState <= TaskState.complete
    if (isRemoved || !(willStart || isPlaced(task))) return this.writers.delete(task.id)
    this.writers.set(task.id, task)
    return false
  }

  /** Why the task may not get a node yet. Undefined if it may. */
  obstacle(tx: ReadTx, task: Task): string | undefined {
    if (this.writers.size === 0) return undefined
    const storages = writtenStorageOf(task)
    if (storages.length === 0) return undefined
    // A one-off waits only for tasks that have a node, so the waits cannot form a circle.
    const others = isOnlyWriter(task) ? tx.list('task').filter(isPlaced) : this.writers.values()
    for (const other of others) {
      const shared = writtenStorageOf(other).find(({ key }) => storages.some((storage) => storage.key === key))
      if (shared && other.id !== task.id && !isGivenUp(tx, other))
        return `waits until task ${taskName(other)} has ended, which writes ${shared.title}`
    }
    return undefined
  }
}

function isOnlyWriter({ serviceAnnotations }: Task): boolean {
  return isOneOff(serviceAnnotations) && serviceAnnotations.labels[oneOffSharesLabel] === undefined
}

/** As between the tasks of a service, nobody waits for a node that is down, unless it stops the task by itself. */
function isGivenUp(tx: ReadTx, task: Task): boolean {
  const { nodeId } = task
  if (nodeId === '') return false
  const node = tx.get('node', nodeId)
  return !node || (node.status.state === NodeState.down && !isFenced(task))
}
