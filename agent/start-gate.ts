import { isTerminal, TaskState } from '#model/task-state.js'
import { storageOf } from '#model/services/task-storage.js'
import { taskName, type Task } from '#model/task.js'

/** A task that has not ended, with the things that it must not have together with a task that stops. */
interface Holder {
  task: Task
  /** For each thing, what users call it. */
  readonly claims: ReadonlyMap<string, string>
}

/**
 * Keeps a task from starting while a task of this node that has to stop is still in its slot, or still writes to its
 * volume. Only the node can know this: to the managers, the tasks of a node that was down or of a removed service are
 * history. A task that stops waits for no other, so the waits cannot form a circle.
 */
export class StartGate {
  private readonly holders = new Map<string, Holder>()
  private readonly byClaim = new Map<string, Set<Holder>>()

  /** Records the task's desired state and its state on this node. */
  recordTask(task: Task): void {
    const known = this.holders.get(task.id)
    if (isTerminal(task.status.state)) this.forget(task.id)
    else if (known) known.task = task
    else {
      const holder = { task, claims: claimsOf(task) }
      this.holders.set(task.id, holder)
      for (const claim of holder.claims.keys())
        this.byClaim.set(claim, (this.byClaim.get(claim) ?? new Set()).add(holder))
    }
  }

  /** The task's container has stopped. */
  forget(taskId: string): void {
    const holder = this.holders.get(taskId)
    if (!holder) return
    this.holders.delete(taskId)
    for (const claim of holder.claims.keys()) {
      const others = this.byClaim.get(claim)
      if (others?.delete(holder) && others.size === 0) this.byClaim.delete(claim)
    }
  }

  /** The reason why the task has to wait. Undefined if it may start. */
  obstacle(taskId: string): string | undefined {
    const holder = this.holders.get(taskId)
    if (!holder) return undefined
    const { task } = holder
    for (const [claim, what] of holder.claims) {
      const others = [...(this.byClaim.get(claim) ?? [])].flatMap((other) => (other === holder ? [] : other.task))
      // These services share it on purpose, or start their new tasks first. Waiting would protect nothing.
      const sharing = new Set(others.filter((other) => staysBeside(task, other)).map(({ serviceId }) => serviceId))
      if (sharing.has(task.serviceId)) continue
      const old = others.find((other) => isStopping(other) && !sharing.has(other.serviceId))
      if (old) return `waiting for task ${taskName(old)} to stop, which still has ${what}`
    }
    return undefined
  }
}

const isStopping = ({ desiredState }: Task): boolean => desiredState >= TaskState.shutdown

/** In the task's own slot, a task that does not run yet is its successor. */
function staysBeside(task: Task, other: Task): boolean {
  const isSameSlot = other.serviceId === task.serviceId && other.slot === task.slot
  return !isStopping(other) && (!isSameSlot || other.status.state === TaskState.running)
}

function claimsOf(task: Task): Map<string, string> {
  const claims = new Map<string, string>()
  if (task.serviceId === '') return claims
  for (const mount of task.spec.container?.mounts ?? []) {
    const storage = mount.readOnly ? undefined : storageOf(task, mount)
    if (!storage) continue
    // The source of a cluster volume may name a group.
    const chosen = task.volumes?.attachments.find((one) => one.source === mount.source && one.target === mount.target)
    if (mount.type !== 'cluster') claims.set(storage.key, storage.title)
    else if (chosen) claims.set(`cluster ${chosen.id}`, storage.title)
  }
  return claims.set(`slot ${task.serviceId} ${task.slot}`, 'its slot')
}
