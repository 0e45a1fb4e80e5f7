import type { SwarmTask } from '#model/engine-api/extensions.js'
import { shortId } from '#base/short-id.js'
import type { ProgressLines } from './lines.js'
import {
  barsMax,
  errorLine,
  failureText,
  isDone,
  isRunning,
  isTerminal,
  latestFailure,
  paddedState,
  runningNumber,
  stateNumber,
} from './task-states.js'
import type { Snapshot, Updater } from './updater.js'

function overall(lines: ProgressLines, running: number, total: number, rollback: boolean): void {
  lines.show({
    id: 'overall progress',
    text: `${rollback ? 'rolling back update: ' : ''}${running} out of ${total} tasks`,
  })
}

/** Draws the state of a slot. `failed` is its last task that ended by itself: its error stays until another runs. */
function drawTask(lines: ProgressLines, id: string, task: SwarmTask, failed: SwarmTask | undefined): void {
  const { State: traffic, Reason: reason = '' } = task.Skep?.Traffic ?? {}
  const ofCheck = task.Skep?.Away ?? (traffic === 'off' ? `no traffic: ${reason}` : '')
  const error = task.Status?.Err || ofCheck || (failed && !isRunning(task) ? failureText(failed) : '')
  if (error) {
    lines.show({ id, text: errorLine(error) })
    return
  }
  if (isTerminal(task.DesiredState) || isTerminal(task.Status?.State)) return
  lines.show({
    id,
    text: paddedState(task),
    bar: { current: stateNumber(task.Status?.State), total: runningNumber },
  })
}

/** Shows a line per slot, and how many of them run. */
export class ReplicatedUpdater implements Updater {
  /** The line of each slot. Numbers can have gaps after scaling. */
  private readonly lineOf = new Map<number, number>()
  private started = false
  private done = false

  constructor(private readonly lines: ProgressLines) {}

  update({ service, tasks, activeNodes, rollback }: Snapshot): boolean {
    const replicas = service.Spec?.Mode?.Replicated?.Replicas ?? 1
    if (!this.started) {
      overall(this.lines, 0, replicas, rollback)
      if (replicas <= barsMax)
        for (let i = 1; i <= replicas; i++) this.lines.show({ id: `${i}/${replicas}`, text: ' ' })
      this.started = true
    }
    const bySlot = new Map<number, SwarmTask>()
    for (const task of tasks) {
      const slot = task.Slot ?? 0
      if (newer(task, bySlot.get(slot)) && (!task.NodeID || activeNodes.has(task.NodeID))) bySlot.set(slot, task)
    }
    if (this.done && [...bySlot.values()].some((task) => task.Status?.State !== 'running' && !isDone(service, task)))
      this.done = false
    let running = 0
    for (const [slot, task] of bySlot) {
      const line = this.lineOf.get(slot) ?? this.lineOf.size + 1
      this.lineOf.set(slot, line)
      if (isDone(service, task)) running++
      if (!this.done && replicas <= barsMax && line <= replicas)
        drawTask(
          this.lines,
          `${line}/${replicas}`,
          task,
          isDone(service, task) ? undefined : latestFailure(tasks.filter((one) => one.Slot === task.Slot)),
        )
    }
    if (!this.done) {
      overall(this.lines, running, replicas, rollback)
      this.done = running === replicas
    }
    return running === replicas
  }
}

/** Shows a line for each node with a task of the service. */
export class GlobalUpdater implements Updater {
  private started = false
  private done = false

  constructor(private readonly lines: ProgressLines) {}

  update({ service, tasks, activeNodes, rollback }: Snapshot): boolean {
    const byNode = new Map<string, SwarmTask>()
    for (const task of tasks) if (newer(task, byNode.get(task.NodeID ?? ''))) byNode.set(task.NodeID ?? '', task)
    // A node that is down, or whose task was stopped on purpose, has no part in the service.
    for (const [node, task] of byNode) {
      const isStopped = isTerminal(task.DesiredState) && stateNumber(task.Status?.State) <= stateNumber('shutdown')
      if (!activeNodes.has(node) || (isStopped && task.Status?.State !== 'complete')) byNode.delete(node)
    }
    // All tasks are created at once, so the suitable nodes are those with a task. Without tasks, none were created yet.
    const total = byNode.size
    if (total === 0) {
      this.lines.show({ id: 'overall progress', text: 'waiting for new tasks' })
      return false
    }
    if (!this.started) {
      overall(this.lines, 0, total, rollback)
      this.started = true
    }
    if (this.done && [...byNode.values()].some((task) => !isDone(service, task))) this.done = false
    let running = 0
    for (const [node, task] of byNode) {
      if (isDone(service, task)) running++
      if (!this.done && total <= barsMax)
        drawTask(this.lines, shortId(node), task, latestFailure(tasks.filter((one) => one.NodeID === node)))
    }
    if (!this.done) {
      overall(this.lines, running, total, rollback)
      this.done = running === total
    }
    return running === total
  }
}

/** The task of a slot to show: the one with the earlier desired state, then the one with the earlier state. */
function newer(task: SwarmTask, known: SwarmTask | undefined): boolean {
  const wanted = stateNumber(task.DesiredState)
  const state = stateNumber(task.Status?.State)
  if (wanted === 0 || state === 0) return false
  if (!known) return true
  const knownWanted = stateNumber(known.DesiredState)
  if (knownWanted !== wanted) return wanted < knownWanted
  return state < stateNumber(known.Status?.State)
}
