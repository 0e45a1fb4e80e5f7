import { rfc3339 } from '#base/clock.js'
import { asSentence } from '#base/sentence.js'
import { isUndoActor, nameAuthor } from '#model/access/actor.js'
import { withoutOutput } from '#model/monitoring/failure.js'
import { failureOfRevision } from '#model/monitoring/failure-of.js'
import { describeRevisionFailure } from '#model/monitoring/failure-text.js'
import { publicText } from '#model/monitoring/public-text.js'
import { describeRecheck, encodeRecheck } from '#model/stacks/recheck.js'
import type { OperationJson } from '#model/stacks/stack-operations.js'
import { hasCompleted, type StoredRevision } from '#model/stacks/stack-record.js'
import type { Steps } from '../store/steps.js'
import type { ReadTx } from '../store/store.js'
import { describeStack } from '../stacks/history.js'
import { lastGoodRevision } from '../stacks/retention.js'
import { findVerdictAfter } from '../stacks/rules/aftermath.js'

/** The stack's newest revision that is more than a scaling. */
export function findNewestChange(tx: ReadTx, stack: string): StoredRevision | undefined {
  return tx.get('stack', stack)?.revisions.findLast(({ isScaling, cause }) => !isScaling && cause !== 'found')
}

/** A failed deployment and its automatic rollback are one operation, of the deployment's author. */
export function* describeDeployment(
  tx: ReadTx,
  stack: string,
  newest: StoredRevision,
  nowMs: number,
): Steps<OperationJson | undefined> {
  const revisions = tx.get('stack', stack)?.revisions ?? []
  const undone = isUndoActor(newest.actor) ? revisions.find(({ number }) => number === newest.number - 1) : undefined
  const own = undone ?? newest
  const name = nameChange(stack, own)
  const operation = (State: OperationJson['State'], ...lines: (string | undefined)[]): OperationJson => ({
    ID: `${own.number}-${own.timeMs}`,
    Kind: 'deployment',
    State,
    Message: lines.filter(Boolean).join('\n'),
    By: nameAuthor(own.actor),
    Time: rfc3339(State === 'running' ? own.timeMs : (newest.endedAtMs ?? newest.timeMs)),
  })
  const whole = failureOfRevision(own)
  const failed = whole && `${name} failed: ${describeRevisionFailure(withoutOutput(whole))}`
  if (newest.outcome === 'running') {
    if (failed) return operation('running', failed, `The swarm is rolling ${stack} back…`)
    const { message = '' } = (yield* describeStack(tx, stack, nowMs)).revisions.at(-1) ?? {}
    return operation('running', `${name} is in progress… ${publicText(message)}`.trim())
  }
  const after = findVerdictAfter(own, undone && newest, own === revisions.at(-1))
  if (failed && after) return operation('failed', failed, describeRecheck('rollback', stack, encodeRecheck(after)))
  if (!failed && !hasCompleted(own)) return undefined
  const ended =
    failed && !hasCompleted(own)
      ? operation('failed', failed, own.whyNotRolledBack)
      : operation('done', asSentence(`${name} ${failed ? 'works, after a failure' : 'is complete'}`))
  // Going back to the earlier code would leave the restored data in place.
  const mayUndo = own.restoredTimeMs === undefined && !undone
  // With its later scalings, the way back from a first deployment would lead to that deployment.
  const before = mayUndo ? lastGoodRevision(revisions.filter(({ number }) => number <= own.number)) : undefined
  return { ...ended, ...(before && { Undo: { Revision: before.number } }) }
}

function nameChange(stack: string, { number, rollbackTo, restoredTimeMs }: StoredRevision): string {
  if (restoredTimeMs !== undefined) return `The restore of ${stack}`
  if (rollbackTo !== undefined) return `The rollback of ${stack} to revision ${rollbackTo}`
  return `The deployment of ${stack} (revision ${number})`
}
