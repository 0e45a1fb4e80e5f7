import { monitorMsOf } from '#model/services/lasting.js'
import { UpdateState, type Service } from '#model/service.js'
import { isFailure, TaskState } from '#model/task-state.js'
import type { Task } from '#model/task.js'
import type { Plan } from '../plan.js'
import { isWanted, statusTimeMs } from '../slots.js'
import { rolloutConfigOf } from './order.js'

type Slots = Plan['update']

/**
 * How far a rollout that has begun has come, by the store. Of the slots that have nothing left to replace, `passed` are
 * those whose task has been watched through its monitoring period or whose failure was tolerated. The others are
 * `onTrial`, with those that run first, because they take no turn.
 */
export function findProgress(
  service: Service,
  slots: Slots,
  isDirty: (task: Task) => boolean,
): { onTrial: Slots; passed: Slots } {
  const { updateStatus: status, specChangedAtMs = -Infinity } = service
  const runs = (task: Task): boolean => isWanted(task) && task.status.state === TaskState.running
  const updated = slots.flatMap((slot) => {
    const [task, second] = slot.tasks
    return task && !second && !isDirty(task) ? [{ slot, task }] : []
  })
  // Some leader heard the nodes until then. What came later, nobody may have seen.
  const watchedUntilMs = updated.reduce(
    (latest, { task }) => (runs(task) ? Math.max(latest, statusTimeMs(task)) : latest),
    status?.startedAtMs ?? -Infinity,
  )
  const monitorMs = monitorMsOf(rolloutConfigOf(service))
  const tolerated = new Set(status?.tolerated?.slots)
  const [running, starting, passed]: [Slots, Slots, Slots] = [[], [], []]
  for (const { slot, task } of updated) {
    // A rollback is not about the tasks that the update has left alone.
    if (status?.state === UpdateState.rollbackStarted && task.meta.createdAtMs < specChangedAtMs) continue
    const hasEndedWell = !isWanted(task) && !isFailure(task.status.state)
    const hasLasted = runs(task) && statusTimeMs(task) + monitorMs < watchedUntilMs
    if (hasLasted || hasEndedWell || tolerated.has(slot.key)) passed.push(slot)
    else (runs(task) ? running : starting).push(slot)
  }
  return { onTrial: [...running, ...starting], passed }
}
