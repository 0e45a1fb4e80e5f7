import { hasCompleted, type Stack } from '#model/stacks/stack-record.js'
import type { ReadTx } from '../../store/store.js'

/** The newest revision of a stack, which following has made, and which has not worked. */
export interface FailedRevision {
  stack: string
  number: number
  /** The revision to go back to. Following never undoes what a person has done, even if that has failed too. */
  target: number | undefined
}

export function findFailedRevision({ id, revisions }: Stack): FailedRevision | undefined {
  const last = revisions.at(-1)
  if (last?.actor.kind !== 'follower' || last.actor.name === 'rollback') return undefined
  if (last.hasWorked || (last.outcome !== 'failed' && last.outcome !== 'rolled_back')) return undefined
  const target = revisions.findLast((one) => hasCompleted(one) || one.actor.kind !== 'follower')
  return { stack: id, number: last.number, target: target?.number }
}

/** Whether a followed change has failed, and the leader has neither begun its rollback nor decided against one. */
export function awaitsRollback(tx: ReadTx, name: string): boolean {
  const stack = tx.get('stack', name)
  return !!stack && findFailedRevision(stack) !== undefined && stack.revisions.at(-1)?.whyNotRolledBack === undefined
}
