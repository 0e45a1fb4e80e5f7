/* What has become of a deployment that has a revision, in sentences without private output. */
import { listSome } from '#base/list-some.js'
import { asSentence } from '#base/sentence.js'
import { isImageFollower } from '#model/images/followed-image.js'
import { endReport, joinSentences, type DeploymentReport } from '#model/monitoring/deployment-report.js'
import { withoutOutput } from '#model/monitoring/failure.js'
import { failureOfRevision } from '#model/monitoring/failure-of.js'
import { describeRevisionFailure } from '#model/monitoring/failure-text.js'
import { publicText } from '#model/monitoring/public-text.js'
import { isJobMode } from '#model/service.js'
import { describeLeftBehind, encodeAftermath } from '#model/stacks/aftermath.js'
import { describeChoices, describeLeftServices, encodeFailedDeployment } from '#model/stacks/failed-deployment.js'
import { describeRecheck, encodeRecheck, isFailing } from '#model/stacks/recheck.js'
import type { StackEntry, StoredRevision } from '#model/stacks/stack-record.js'
import { findAftermath, findVerdictAfter } from './rules/aftermath.js'
import { findFailedDeployment } from './rules/failed-deployment.js'
import { isSameRevision } from './rules/members.js'
import { entriesOf } from './rules/stack-entries.js'
import { awaitsRecheck, awaitsRollback } from './rules/undo.js'
import type { ReadTx, WriteTx } from '../store/store.js'

const namedMax = 5

/** Says what a new revision brings, if its commit does not. */
export function describePurpose(
  tx: ReadTx,
  stack: string,
  { number, actor, cause, rollbackTo }: StoredRevision,
): string {
  if (rollbackTo !== undefined) return `It is a rollback to revision ${rollbackTo}.`
  const changes = listChanges(tx, stack, number)
  const image = changes[0]?.service?.task.container?.image
  if (isImageFollower(actor) && image !== undefined) return `It brings the new image ${image}.`
  // Docker's client goes on with further services.
  return cause === 'requests' && changes[0] ? `It began with a change of ${changes[0].name}.` : ''
}

/** The report after the transaction's change of its stack. It is the same object if there is no news. */
export function advanceReport(tx: WriteTx & { nowMs: number }, report: DeploymentReport): DeploymentReport {
  const { nowMs } = tx
  const stack = tx.get('stack', report.stack)
  const find = (number: number | undefined): StoredRevision | undefined =>
    stack?.revisions.find((one) => one.number === number)
  const own = find(report.revision)
  const overtaken = stack ? `Revision ${stack.revisions.at(-1)?.number} has followed.` : 'The stack was removed.'
  if (report.failedAtMs === undefined) {
    if (own?.outcome === 'running') return report
    if (own?.outcome === 'completed') {
      const after = own.cause === 'rollback' && own.proof && encodeRecheck({ proof: own.proof })
      const verdict = after && describeRecheck('rollback', report.stack, after)
      return endReport(report, 'completed', joinSentences(verdict, asSentence(publicText(own.message))), nowMs)
    }
    if (!own || own.outcome === 'superseded') return endReport(report, 'superseded', overtaken, nowMs)
    return advanceReport(tx, { ...report, failedAtMs: nowMs, reason: joinSentences(report.reason, explain(own)) })
  }
  const isNewest = own !== undefined && own === stack?.revisions.at(-1)
  if (isNewest && (awaitsRollback(tx, report.stack) || awaitsRecheck(own))) return report
  const rollback = find(report.rollback)
  if (rollback?.outcome === 'running') return report
  // A later deployment has replaced the services in this very transaction.
  const isOvertaken = (rollback ?? own) === undefined || (rollback ?? own) !== stack?.revisions.at(-1)
  const stayed = listStayed(isOvertaken ? tx.base : tx, report)
  const after = own && findVerdictAfter(own, rollback, false)
  const isUndone = rollback ? rollback.outcome === 'completed' : own?.outcome === 'rolled_back' && !after?.failure
  const reason = joinSentences(
    rollback && describeRollback(rollback),
    after && publicText(describeRecheck('rollback', report.stack, encodeRecheck(after))),
    stayed.length > 0 && `The changes to ${listSome(stayed, namedMax)} ${isOvertaken ? 'were' : 'are'} still in place.`,
    own?.whyNotRolledBack,
    !isOvertaken && describeAftermath(tx, report.stack, own?.actor.kind === 'follower'),
    (own?.hasWorked || own?.hasRun) && 'Its tasks run nevertheless.',
    isOvertaken && overtaken,
  )
  return endReport(report, isUndone && stayed.length === 0 ? 'rolled_back' : 'failed', reason, nowMs)
}

function explain(revision: StoredRevision): string {
  const failure = failureOfRevision(revision)
  return asSentence(publicText(failure ? describeRevisionFailure(withoutOutput(failure)) : revision.message))
}

/** Says what runs, and what a person can do, unless the whole stack is back. */
function describeAftermath(tx: ReadTx, stack: string, isFollowed: boolean): string {
  const [found, left] = [findFailedDeployment(tx, stack), findAftermath(tx, stack)]
  const [failed, aftermath] = [found && encodeFailedDeployment(found), left && encodeAftermath(left)]
  const isBroken = isFailing(aftermath?.Verdict)
  const hasChoices = isBroken || found?.dataTarget !== undefined || (!isFollowed && Boolean(found?.reason))
  return joinSentences(
    hasChoices && failed && describeLeftServices(failed),
    describeLeftBehind(aftermath, { namesServices: false }),
    hasChoices && describeChoices(stack, failed, aftermath),
  )
}

function describeRollback({ outcome, rollbackTo }: StoredRevision): string {
  if (outcome === 'superseded') return 'Its rollback had begun.'
  return rollbackTo === undefined
    ? 'The failed updates were rolled back.'
    : `It was rolled back to revision ${rollbackTo}.`
}

function listChanges(tx: ReadTx, stack: string, revision: number | undefined): StackEntry[] {
  return entriesOf(tx, stack).filter(
    (entry) => entry.kind === 'service' && entry.revision === revision && entry.action !== 'unchanged',
  )
}

/** The services that are as the report's revision has made them. Nothing runs of a job without a schedule. */
function listStayed(tx: ReadTx, { stack, revision }: DeploymentReport): string[] {
  return listChanges(tx, stack, revision).flatMap(({ name, service: recorded }) => {
    const present = tx.byName('service', name)
    if (!present) return recorded ? [] : name
    return isSameRevision(recorded, present.spec) && (!isJobMode(present.spec.mode) || present.runs) ? name : []
  })
}
