import { boundText } from '#base/bounded-text.js'
import type { Restart } from '#model/monitoring/problem.js'
import type { Task } from '#model/task.js'
import { TaskState } from '#model/task-state.js'
import { shortened } from '#model/monitoring/failure.js'
import { failureOfStatus, isLostWithHost } from '#model/monitoring/failure-of.js'
import type { WriteTx } from '../../store/store.js'

const recentMax = 20
const errorLengthMax = 300

/** Whether the task has failed or exited, and neither the managers nor the fate of its host are the reason. */
export function hasCrashed({ status, rejection }: Task): boolean {
  const { state } = status
  const hasEnded = state === TaskState.failed || state === TaskState.rejected || state === TaskState.complete
  return hasEnded && !rejection && !isLostWithHost(failureOfStatus(status))
}

export function restartOf({ slot, nodeId, specVersion, status }: Task): Restart {
  const [timeMs, failure] = [status.appliedAtMs ?? status.timestampMs, failureOfStatus(status)]
  return { timeMs, slot, nodeId, specVersion, error: status.err, ...(failure && { failure: shortened(failure) }) }
}

/** Call it in the transaction that replaces the task, so that each restart counts once. */
export function countRestart(tx: WriteTx, task: Task): void {
  if (!hasCrashed(task)) return
  const restart = { ...restartOf(task), error: boundText(task.status.err, errorLengthMax) }
  const old = tx.get('serviceRestarts', task.serviceId)
  if (old)
    tx.update('serviceRestarts', { ...old, total: old.total + 1, recent: [...old.recent, restart].slice(-recentMax) })
  else tx.create('serviceRestarts', { id: task.serviceId, total: 1, recent: [restart] })
}
