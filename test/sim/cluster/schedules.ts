import { decisionsSince } from '#model/services/decision.js'
import type { Service } from '#model/service.js'
import { TaskState } from '#model/task-state.js'
import type { Task } from '#model/task.js'
import type { ReadTx, StoreEvent } from '#manager/store/store.js'
import { nameOf } from './committed-state.js'
import { schedulePeriodMs } from './features.js'

/**
 * Each time of a schedule gets one run, or a decision that says why not. Runs do not overlap, and no slot of a run has
 * more than three tries.
 */
export class RunsOnce {
  private readonly started = new Set<string>()

  constructor(private readonly violation: (what: string) => void) {}

  observe(event: StoreEvent, view: ReadTx): void {
    if (event.table === 'service' && event.action === 'update') this.checkRuns(event.old, event.object)
    if (event.table === 'task' && event.action === 'create' && view.get('service', event.object.serviceId)?.runs)
      this.checkTask(view, event.object)
  }

  private checkRuns(old: Service, { id, spec: { name }, runs, decisions }: Service): void {
    if (!old.runs || !runs) return
    const fresh = runs.recent.filter(({ number }) => number > (old.jobStatus?.jobIteration ?? 0))
    for (const { scheduledMs } of fresh) {
      if (scheduledMs === undefined) continue
      if (this.started.has(`${id} ${scheduledMs}`)) this.violation(`${name} ran twice for ${scheduledMs}`)
      this.started.add(`${id} ${scheduledMs}`)
    }
    if (runs.recent.filter(({ state }) => state === 'running').length > 1) this.violation(`runs of ${name} overlap`)
    const [dueMs, nextMs] = [old.runs.cursor.nextMs, runs.cursor.nextMs]
    // A rollback turns off the schedule of a job that had none.
    if (nextMs <= dueMs || runs.schedule !== old.runs.schedule) return
    const added = decisionsSince(old.decisions, decisions)
    const isSkipped = added.some(({ kind }) => kind === 'run-skipped')
    if (!isSkipped && fresh[0]?.scheduledMs !== dueMs) this.violation(`${name} had no run for ${dueMs}`)
    const passedMs = added.find(({ kind }) => kind === 'run-missed')?.timeMs ?? dueMs
    if (nextMs > passedMs + schedulePeriodMs) this.violation(`${name} left out the times from ${dueMs} to ${nextMs}`)
  }

  private checkTask(view: ReadTx, task: Task): void {
    const others = view.tasksByService(task.serviceId).filter(({ id }) => id !== task.id)
    const inSlot = others.filter(({ slot, nodeId }) => slot === task.slot && (slot > 0 || nodeId === task.nodeId))
    if (inSlot.filter(({ jobIteration }) => jobIteration === task.jobIteration).length >= 3)
      this.violation(`${nameOf(task)} is the fourth try`)
    const live = inSlot.find(
      ({ desiredState, status }) => desiredState <= TaskState.complete && status.state <= TaskState.running,
    )
    if (live) this.violation(`${nameOf(task)} was created beside ${nameOf(live)}`)
  }
}
