import { conditionAllows } from '#model/services/restart-policy.js'
import { FailureAction, UpdateState, type Service } from '#model/service.js'
import { TaskState } from '#model/task-state.js'
import type { Failure } from '#model/monitoring/failure.js'
import { messageFields } from '#model/monitoring/failure-message.js'
import { triesOf } from './decide-sleep.js'
import { raiseDesired } from '../../orchestrator/plan.js'
import { rollBack } from '../../orchestrator/update/roll-back.js'
import type { WriteTx } from '../../store/store.js'

/**
 * Pauses or rolls back the update of a sleeping service whose first wake has failed. Its slots become empty, so that the
 * same wake goes on with the version that worked.
 */
export function failTrial(tx: WriteTx, service: Service, cause: Failure, nowMs: number): void {
  const { id, spec } = service
  // A task that may not be restarted would keep its slot. The others stay in the history, with their logs.
  for (const task of triesOf({ service, tasks: tx.tasksByService(id) }))
    raiseDesired(tx, task.id, conditionAllows(task, false) ? TaskState.shutdown : TaskState.remove)
  const updateStatus = {
    state: UpdateState.paused,
    startedAtMs: nowMs,
    ...messageFields({ kind: 'update-paused', cause }),
  }
  tx.update('service', { ...service, updateStatus })
  if (spec.update?.failureAction === FailureAction.rollback) rollBack(tx, id, cause, nowMs)
}
