/* Applies the table of operations. Nothing else decides whether one operation on a stack may meet another. */
import { conflict } from '#base/errors.js'
import type { ReadTx } from '../../../store/store.js'
import { activityKinds, listActivities, type Activity, type Subject } from './activities.js'
import { explainActivity } from './activity-text.js'
import { operationTable, type Cell, type Operation } from './table.js'

export interface Blocker {
  action: 'wait' | 'refuse'
  activity: Activity
  /** Whether the operation goes ahead in the end, even if the activity lasts. */
  isPassing: boolean
}

/** What keeps an operation from beginning that has waited for `waitedMs`. A refusal comes before any wait. */
export function findBlocker(tx: ReadTx, operation: Operation, subject: Subject, waitedMs = 0): Blocker | undefined {
  const row = operationTable[operation]
  for (const action of ['refuse', 'wait'] as const) {
    const kinds = activityKinds.filter((kind) => decide(row[kind], waitedMs) === action)
    const [activity] = listActivities(tx, subject, kinds)
    if (activity) return { action, activity, isPassing: row[activity.kind].limit?.action === 'go' }
  }
  return undefined
}

/** For a deployment of any kind. Its wait counts from the stack's newest revision, so that a new leader does not prolong it. */
export function findDeploymentBlocker(
  tx: ReadTx,
  operation: Operation,
  stack: string,
  nowMs: number,
): Blocker | undefined {
  const sinceMs = tx.get('stack', stack)?.revisions.at(-1)?.timeMs ?? nowMs
  return findBlocker(tx, operation, { stack }, Math.abs(nowMs - sinceMs))
}

/** Why the operation is refused, with the remedy. Undefined if it may go or wait. */
export function explainRefusal(tx: ReadTx, operation: Operation, subject: Subject): string | undefined {
  const blocker = findBlocker(tx, operation, subject)
  return blocker?.action === 'refuse' ? explainActivity(blocker.activity) : undefined
}

/** Throws `conflict` if the operation is refused. */
export function checkTurn(tx: ReadTx, operation: Operation, subject: Subject): void {
  const refusal = explainRefusal(tx, operation, subject)
  if (refusal !== undefined) throw conflict(refusal)
}

function decide({ action, isQueued, limit }: Cell, waitedMs: number): Cell['action'] {
  if (isQueued) return 'go'
  return limit && waitedMs >= limit.afterMs ? limit.action : action
}
