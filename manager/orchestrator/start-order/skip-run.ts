import { slotCountOf } from '#model/data/local-volumes.js'
import { failureOfUpdate } from '#model/monitoring/failure-of.js'
import { rollbackCompletedMessage } from '#model/monitoring/failure-message.js'
import { UpdateState, type Service } from '#model/service.js'
import { TaskState } from '#model/task-state.js'
import type { WriteTx } from '../../store/store.js'
import { raiseDesired } from '../plan.js'
import { isOver, statusTimeMs } from '../slots.js'
import { newTask, type TaskFactory } from '../task-factory.js'

/**
 * Gives each slot of a migration that was rolled back a task that has completed, and never ran. So all loops and clients
 * see a service that has nothing left to do.
 */
export function skipRun(tx: WriteTx, service: Service, factory: TaskFactory): void {
  const tasks = tx.tasksByService(service.id)
  for (const task of tasks) raiseDesired(tx, task.id, isOver(task) ? TaskState.shutdown : TaskState.remove)
  // The task that has ended last speaks for its slot.
  const timeMs = tasks.reduce((latest, task) => Math.max(latest, statusTimeMs(task) + 1), factory.nowMs())
  const ended = {
    state: TaskState.complete,
    timestampMs: timeMs,
    appliedAtMs: timeMs,
    message: 'skipped by a rollback',
  }
  for (let slot = 1; slot <= (slotCountOf(service.spec) ?? 0); slot++) {
    const task = newTask(factory, tx.list('cluster')[0], service, { slot }, TaskState.shutdown)
    tx.create('task', { ...task, status: { ...task.status, ...ended } })
  }
  const { specVersion, startOrder, updateStatus } = service
  tx.update('service', {
    ...service,
    startOrder: { readyVersion: specVersion, waitsFor: '', followed: startOrder?.followed ?? {} },
    // A rollback that is under way fills the slots whose tasks have ended.
    ...(updateStatus?.state === UpdateState.rollbackStarted && {
      updateStatus: {
        ...updateStatus,
        state: UpdateState.rollbackCompleted,
        message: rollbackCompletedMessage(failureOfUpdate(service)),
        completedAtMs: factory.nowMs(),
      },
    }),
  })
}
