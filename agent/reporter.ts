import { onAbort } from '#base/abort.js'
import type { Clock, Timer } from '#base/clock.js'
import { nextTurn } from '#base/time-slice.js'
import { deepEqual, reportsEqual } from '#model/schema/equality.js'
import { TaskState } from '#model/task-state.js'
import type { Task, TaskStatus } from '#model/task.js'
import type { TaskStatusUpdate } from '#wire/services/dispatcher-service.js'

/** The most statuses in one report. */
const batchMax = 200
/** A status that the managers wait for is held back for this part of the delay, so that those of other tasks join it. */
const resultDelayShare = 0.1

/** Tasks whose statuses are sent when the timer fires. */
interface Held {
  readonly taskIds: Set<string>
  timer: Timer | undefined
}

/**
 * Reports tasks to the managers: the latest status of each task is sent until it has arrived, and again if the managers
 * turn out not to have it. The number of tasks limits the size. Call `forget` when a task is removed.
 */
export class Reporter {
  private readonly latest = new Map<string, TaskStatus>()
  private readonly unsent = new Set<string>()
  private wake: (() => void) | undefined
  /** Tasks with a status that may soon be replaced. */
  private readonly steps: Held = { taskIds: new Set(), timer: undefined }
  /** Tasks that are prepared, run or have ended. */
  private readonly results: Held = { taskIds: new Set(), timer: undefined }
  private holding: { delayMs: number; clock: Clock } | undefined

  /** The number of tasks whose status has not arrived yet. */
  get pending(): number {
    return this.unsent.size + this.steps.taskIds.size + this.results.taskIds.size
  }

  /** Records a task's status, replacing an older one that was not sent yet. */
  report(taskId: string, status: TaskStatus): void {
    if (deepEqual(this.latest.get(taskId), status)) return
    this.latest.set(taskId, status)
    this.stopHolding(taskId)
    if (this.holding && !this.unsent.has(taskId)) {
      const { clock, delayMs } = this.holding
      const isResult = status.state === TaskState.ready || status.state >= TaskState.running
      const held = isResult ? this.results : this.steps
      held.taskIds.add(taskId)
      held.timer ??= clock.setTimer(isResult ? delayMs * resultDelayShare : delayMs, () => this.release(held))
      return
    }
    this.unsent.add(taskId)
    this.wake?.()
  }

  /** From now on, the steps of a starting task wait up to this long for the next one, and other statuses a moment. */
  holdBack(delayMs: number, clock: Clock): void {
    this.holding = delayMs > 0 ? { delayMs, clock } : undefined
  }

  /** These are the tasks as the managers have them. Managers that were restored from a backup may lack reports. */
  compareWith(tasks: readonly Pick<Task, 'id' | 'status'>[]): void {
    for (const { id, status } of tasks) {
      const latest = this.latest.get(id)
      const isHeld = this.steps.taskIds.has(id) || this.results.taskIds.has(id)
      if (latest && !isHeld && !reportsEqual(latest, status)) this.unsent.add(id)
    }
    this.wake?.()
  }

  /** The task was removed from this node. */
  forget(taskId: string): void {
    this.latest.delete(taskId)
    this.unsent.delete(taskId)
    this.stopHolding(taskId)
  }

  /** Sends through one session until the signal is aborted. Rejects if `send` does, and loses nothing. */
  async run(send: (updates: TaskStatusUpdate[]) => Promise<void>, signal: AbortSignal): Promise<void> {
    using _listener = onAbort(signal, () => this.wake?.())
    while (!signal.aborted) {
      if (this.unsent.size === 0) {
        await new Promise<void>((resolve) => (this.wake = resolve))
        this.wake = undefined
        // Wait one turn of the event loop, to include changes that happen at the same time.
        await nextTurn()
        continue
      }
      await this.sendSome(send)
    }
  }

  private stopHolding(taskId: string): void {
    this.steps.taskIds.delete(taskId)
    this.results.taskIds.delete(taskId)
  }

  private release(held: Held): void {
    held.timer = undefined
    if (held.taskIds.size === 0) return
    for (const taskId of held.taskIds) this.unsent.add(taskId)
    held.taskIds.clear()
    this.wake?.()
  }

  private async sendSome(send: (updates: TaskStatusUpdate[]) => Promise<void>): Promise<void> {
    const updates: TaskStatusUpdate[] = []
    for (const taskId of this.unsent) {
      const status = this.latest.get(taskId)
      if (status) updates.push({ taskId, status })
      if (updates.length >= batchMax) break
    }
    await send(updates)
    for (const { taskId, status } of updates) {
      // It changed while it was being sent, so the newer one is still due.
      if (this.latest.get(taskId) === status) this.unsent.delete(taskId)
    }
  }
}
