import { notFound, StatusError } from '#base/errors.js'
import type { Actor } from '#model/access/actor.js'
import { deploysNewImages } from '#model/images/followed-image.js'
import { checkHoldReason, describeHold, resumeRemedy } from '#model/stacks/stack-hold.js'
import { restartLifetime } from './lifetime.js'
import { membersOf } from './rules/members.js'
import { holdOf } from './rules/hold.js'
import { sourceOf } from './rules/source.js'
import { updateStackRow } from './rules/stack-row.js'
import { checkMayDeploy } from '../specs/access/refusal.js'
import type { Origin } from '../specs/write-spec.js'
import type { ReadTx, WriteTx } from '../store/store.js'
import { rightsOf } from '../users/rules/rights.js'

/** Holds a stack, or without a reason ends its hold. Its deployers may do both, unless an admin has held it. */
export function setHold(tx: WriteTx, stack: string, reason: string | undefined, { actor, nowMs }: Origin): void {
  checkMayDeploy(tx, actor, stack)
  const old = holdOf(tx, stack)
  // A typing mistake must not pass for a hold.
  if (!old && membersOf(tx, stack, 'service').length === 0 && !sourceOf(tx, stack))
    throw notFound(`stack ${stack} not found: "skep stack ls" shows the stacks`)
  const isByAdmin = rightsOf(tx, actor).role === 'admin'
  if (old?.isByAdmin && !isByAdmin)
    throw new StatusError('forbidden', `${describeHold(stack, old)}. ${resumeRemedy(stack, old)}`)
  if (reason !== undefined) {
    checkHoldReason(reason)
    updateStackRow(tx, stack, { hold: { reason, actor, sinceMs: nowMs, isByAdmin } })
  } else if (old) {
    updateStackRow(tx, stack, { hold: undefined })
    restartLifetime(tx, stack, nowMs)
  }
}

/** Otherwise the next commit or digest would bring the fault back. Whoever fixes it may end this hold. */
export function holdAfterRollback(tx: WriteTx, stack: string, what: string, actor: Actor, nowMs: number): void {
  if (holdOf(tx, stack) || !(isFollowing(tx, stack) || isFollowing(tx.base, stack))) return
  updateStackRow(tx, stack, { hold: { reason: `rollback ${what}`, actor, sinceMs: nowMs, isByAdmin: false } })
}

/** Returns a note for the user if their rollback has put the stack on hold. */
export function describeNewHold(before: ReadTx, after: ReadTx, stack: string | undefined): string[] {
  const hold = stack === undefined || holdOf(before, stack) ? undefined : holdOf(after, stack)
  if (stack === undefined || !hold) return []
  return [`stack ${stack} is held, so that following does not undo the rollback. ${resumeRemedy(stack, hold)}`]
}

function isFollowing(tx: ReadTx, stack: string): boolean {
  return sourceOf(tx, stack) !== undefined || membersOf(tx, stack, 'service').some(({ spec }) => deploysNewImages(spec))
}
