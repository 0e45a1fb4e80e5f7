/* Writes the judge's verdict into a revision. No other file gives a revision `completed` or `hasWorked`. */
import { boundText } from '#base/bounded-text.js'
import { deepEqual } from '#model/schema/equality.js'
import { revisionMessage } from '#model/monitoring/failure-message.js'
import { verdictLengthMax } from '#model/services/rollout-record.js'
import { describeFaultOrigin } from '#model/stacks/proof.js'
import { mayReturnTo, type StoredRevision } from '#model/stacks/stack-record.js'
import { judgeWithoutAsking, type Judgement } from './judge.js'
import { isWatched, judgeServicesAtAGlance } from './outcome.js'
import { isUndoneOnFailure } from './rules/undo.js'
import type { Steps } from '../store/steps.js'
import type { ReadTx } from '../store/store.js'

type Failed = Extract<Judgement, { outcome: 'failed' | 'rolled_back' }>

/**
 * Returns the revision with this verdict, or the same object if nothing changes. A recorded outcome is final. `earlier` are the
 * revisions before it.
 */
export function withVerdict(
  revision: StoredRevision,
  verdict: Judgement,
  nowMs: number,
  earlier: readonly StoredRevision[],
): StoredRevision {
  if (revision.outcome !== 'running')
    return isWatched(revision) && verdict.outcome === 'completed'
      ? { ...withoutAnswersBefore(revision), hasWorked: true, proof: verdict.proof }
      : revision
  if (verdict.outcome === 'running') return withFindings(revision, verdict)
  const ended = { ...withoutOpenFields(revision), endedAtMs: nowMs }
  if (verdict.outcome === 'completed')
    return { ...withoutAnswersBefore(ended), outcome: 'completed', message: verdict.message, proof: verdict.proof }
  const { outcome, message, failure, findings, faultOrigin } = verdict
  return {
    ...ended,
    outcome,
    ...(failure ? { message: boundText(revisionMessage(failure), verdictLengthMax), failure } : { message }),
    ...(findings && { findings }),
    ...(faultOrigin && { faultOrigin }),
    ...(faultOrigin && isUndoneOnFailure(revision) && { whyNotRolledBack: describeFaultOrigin(faultOrigin) }),
    ...(isNoWorse(verdict, earlier) && { hasRun: true }),
  }
}

/**
 * Keeps what the judge has found so far with a revision that stays open, because the next revision's transaction cannot ask
 * the sites. Returns the same object if nothing changes.
 */
export function withFindings(revision: StoredRevision, verdict: Judgement): StoredRevision {
  if (revision.outcome !== 'running') return revision
  const { proof, findings, ...rest } = revision
  if (verdict.outcome === 'completed')
    return deepEqual(proof, verdict.proof) ? revision : { ...rest, proof: verdict.proof }
  return !verdict.findings || deepEqual(findings, verdict.findings) ? revision : { ...rest, findings: verdict.findings }
}

/** Whether a failed revision is as good a place to go back to as the stack has had. */
function isNoWorse(
  { outcome, isUp, findings, faultOrigin, failure }: Failed,
  earlier: readonly StoredRevision[],
): boolean {
  if (outcome !== 'failed' || !isUp) return false
  if (!findings) return failure?.kind === 'no-node'
  const previous = earlier.at(-1)
  if (!previous || !earlier.some(mayReturnTo)) return true
  return mayReturnTo(previous) && faultOrigin !== undefined && (faultOrigin !== 'unknown' || !previous.proof)
}

/** The verdict on the newest revision, by the store alone. */
export function* judgeAtAGlance(tx: ReadTx, stack: string, revision: StoredRevision, nowMs: number): Steps<Judgement> {
  return judgeWithoutAsking(yield* judgeServicesAtAGlance(tx, stack, revision, nowMs), revision)
}

/** Gives the newest revision its verdict, if it has none when the next one comes. */
export function* closeRevision(
  before: ReadTx,
  stack: string,
  newest: StoredRevision,
  nowMs: number,
): Steps<StoredRevision> {
  const last = withoutAnswersBefore(newest)
  if (!isWatched(last)) return last
  const verdict = yield* judgeAtAGlance(before, stack, last, nowMs)
  const earlier = before.get('stack', stack)?.revisions.slice(0, -1) ?? []
  if (verdict.outcome !== 'running') return withVerdict(last, verdict, nowMs, earlier)
  if (last.outcome !== 'running') return last
  // The next revision leaves no time to watch tasks that have just started. A rollback may lead back to them.
  const hasBadSite = verdict.findings?.sites.some(({ state, cause }) => state === 'fails' && !cause)
  const hasRun = verdict.isUp && (!hasBadSite || !earlier.some(mayReturnTo))
  const ended = { ...withoutOpenFields(last), message: verdict.message, endedAtMs: nowMs }
  return { ...ended, outcome: 'superseded', ...(hasRun && { hasRun }) }
}

const withoutAnswersBefore = ({ answersBefore: _, ...rest }: StoredRevision): StoredRevision => rest

function withoutOpenFields({
  proof: _,
  findings: _found,
  faultsBefore: _before,
  ...rest
}: StoredRevision): StoredRevision {
  return rest
}
