/* A task that has not become ready runs on after its deployment has failed. These functions end it for a rollback. */
import { defaults } from '#model/defaults.js'
import type { Task } from '#model/task.js'
import { startLeftMs } from '../stacks/rules/start-limit.js'
import type { ReadTx, WriteTx } from '../store/store.js'

/** Whether the task has used up the time for its start. */
export function isOverdue(tx: ReadTx, task: Task, nowMs: number): boolean {
  const service = tx.get('service', task.serviceId)
  return service !== undefined && startLeftMs(tx, service, task, nowMs) <= 0
}

/** Has the nodes fail these tasks, unless they have become ready meanwhile. */
export function giveUpTasks(tx: WriteTx, tasks: readonly Task[], nowMs: number): void {
  for (const { id } of tasks) {
    const task = tx.get('task', id)
    if (task && !task.isGivenUp && isOverdue(tx, task, nowMs)) tx.update('task', { ...task, isGivenUp: true })
  }
}

/** The longest grace period among the tasks. */
export function stopMaxMs(tasks: readonly Task[]): number {
  return Math.max(...tasks.map(({ spec }) => spec.container?.stopGracePeriodNs ?? defaults.stopGracePeriodNs)) / 1e6
}
