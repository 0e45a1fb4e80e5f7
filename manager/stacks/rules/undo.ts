/* Decides which revisions the leader rolls back by itself, and to which revision. */
import { isUndoActor } from '#model/access/actor.js'
import { mayReturnTo, type Stack, type StoredRevision } from '#model/stacks/stack-record.js'
import type { ReadTx } from '../../store/store.js'

/** A revision that has not worked, and that the leader rolls back while it is its stack's newest. */
export interface FailedRevision {
  stack: string
  number: number
  /** The revision to go back to. */
  target: number | undefined
}

/** True for a revision that following has made, or that a person has deployed to a stack with the defaults, except a scaling. */
export function isUndoneOnFailure({ actor, undoesFailure, isScaling }: StoredRevision): boolean {
  return actor.kind === 'follower' ? !isUndoActor(actor) : undoesFailure === true && !isScaling
}

/** Looks at the last of `revisions`. */
export function findFailedRevision({ id, revisions }: Pick<Stack, 'id' | 'revisions'>): FailedRevision | undefined {
  const last = revisions.at(-1)
  if (!last || !isUndoneOnFailure(last)) return undefined
  if (mayReturnTo(last) || (last.outcome !== 'failed' && last.outcome !== 'rolled_back')) return undefined
  // Following never undoes what a person has done, and nothing leads back to a version that a rollback has left.
  const isKept = ({ actor, cause }: StoredRevision): boolean =>
    last.actor.kind === 'follower' ? actor.kind !== 'follower' : cause === 'rollback'
  const target = revisions.findLast((one) => mayReturnTo(one) || isKept(one))
  return { stack: id, number: last.number, target: target?.number }
}

/** The newest revision if it has failed, and the leader has neither begun its rollback nor decided against one. */
export function findUndecided(stack: Stack | undefined): FailedRevision | undefined {
  return stack && stack.revisions.at(-1)?.whyNotRolledBack === undefined ? findFailedRevision(stack) : undefined
}

export function awaitsRollback(tx: ReadTx, name: string): boolean {
  return findUndecided(tx.get('stack', name)) !== undefined
}

/** Whether the swarm is about to take a failed change back, or is doing so. */
export function isRollingBack(tx: ReadTx, stack: string): boolean {
  const last = tx.get('stack', stack)?.revisions.at(-1)
  if (!last) return false
  if (isUndoActor(last.actor)) return last.outcome === 'running'
  return awaitsRollback(tx, stack) || (isUndoneOnFailure(last) && awaitsRecheck(last))
}

/** Whether services have left the revision by their own failure action, which makes no new revision. */
export function hasGoneBackItself({ outcome, whyNotRolledBack }: StoredRevision): boolean {
  return outcome === 'rolled_back' || whyNotRolledBack === ''
}

/** Whether the judge has yet to say how that has ended. It does so only for a stack's newest revision. */
export const awaitsRecheck = (last: StoredRevision): boolean => hasGoneBackItself(last) && !last.afterRollback
