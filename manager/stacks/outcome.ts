import { hasActivity } from '#model/services/activity.js'
import type { Service, ServiceSpec } from '#model/service.js'
import { openRolloutOf, verdictLengthMax } from '#model/services/rollout-record.js'
import { shortName } from '#model/stacks/stack.js'
import type { StoredRevision } from '#model/stacks/stack-record.js'
import { withoutOutput, type Failure } from '#model/monitoring/failure.js'
import { failureMessage, messageFields, revisionMessage } from '#model/monitoring/failure-message.js'
import { failureOfUpdate } from '#model/monitoring/failure-of.js'
import { isSameRevision, membersOf, stackOf } from './rules/members.js'
import { entriesOf } from './rules/stack-entries.js'
import { judgeService } from './service-verdict.js'
import { completed, judgeTasks, type Verdict } from './task-verdict.js'
import { glance } from './watch.js'
import {
  followsMigration,
  isMigration,
  listRunningMigrations,
  waitForMigration,
} from '../orchestrator/rules/migrations.js'
import { isOutdatedMigration } from '../orchestrator/start-order/earlier-migrations.js'
import type { Steps } from '../store/steps.js'
import type { ReadTx } from '../store/store.js'
import { awaitsSnapshot } from '../stack-copies/rules/snapshot-waiters.js'

/** The worst verdict of a service is its stack's. */
const ranks: Record<Verdict['outcome'], number> = { completed: 0, running: 1, failed: 2, rolled_back: 3 }

/** Whether the leader still looks at the newest revision of a stack: for its verdict, or for a recovery after it. */
export function isWatched({ outcome, hasWorked }: StoredRevision): boolean {
  return outcome === 'running' || (outcome === 'failed' && !hasWorked)
}

/**
 * Judges a stack's newest revision by its services. Trouble with a service that the revision did not change is only remarked on.
 * The message has no private output.
 */
export function* judge(
  tx: ReadTx,
  stack: string,
  revision: StoredRevision,
  verdictOf: (service: Service) => Verdict,
): Steps<Verdict> {
  let worst = completed
  let remark = ''
  let isUp = true
  const firstOpen = findFirstOpen(tx, stack, revision)
  for (const service of membersOf(tx, stack, 'service')) {
    const entry = entriesOf(tx, stack, 'service', service.spec.name).at(-1)
    const verdict = findRollback(service, entry?.service) ?? verdictOf(service)
    const { failure } = verdict
    const message = failure ? revisionMessage(withoutOutput(failure)) : verdict.message
    const name = shortName(stack, service.spec.name)
    const isChanged = !entry || (entry.revision === revision.number && entry.action !== 'unchanged')
    // A service that an earlier revision changed may still wait for a migration or a snapshot. This revision is judged by it too.
    const isInherited =
      entry !== undefined &&
      entry.revision >= firstOpen &&
      (awaitsSnapshot(service) || followsMigration(service.spec) || isMigration(tx, service))
    if (isChanged || isInherited || verdict.outcome === 'rolled_back' || hasRolloutSince(service, revision.timeMs)) {
      isUp &&= verdict.outcome === 'completed' || verdict.isUp === true
      if (verdict.outcome === 'completed' && message !== '') remark ||= `${name}: ${message}`
      if (ranks[verdict.outcome] > ranks[worst.outcome]) {
        const cause = failure && findFirstCause(tx, stack, { ...failure, service: name })
        worst = cause
          ? { ...verdict, message: revisionMessage(withoutOutput(cause)), failure: cause }
          : { ...verdict, message: `${name}: ${message}` }
      }
    } else if (verdict.outcome !== 'completed' && !verdict.isUp)
      remark ||= `${name}, which it has not changed: ${message}`
    yield
  }
  const migration = worst.outcome === 'completed' ? findAwaitedMigration(tx, stack, revision) : undefined
  if (migration) worst = { outcome: 'running', message: failureMessage(waitForMigration(migration)) }
  return { ...worst, message: (worst.message || remark).slice(0, verdictLengthMax), isUp }
}

/** The first of the revisions right before this one that were superseded before they had worked. Infinity if there is none. */
function findFirstOpen(tx: ReadTx, stack: string, { number, cause }: StoredRevision): number {
  let first = Infinity
  const earlier = cause === 'rollback' ? [] : (tx.get('stack', stack)?.revisions ?? [])
  for (const revision of earlier.filter((one) => one.number < number).reverse()) {
    if (revision.outcome !== 'superseded' || revision.hasWorked) break
    first = revision.number
  }
  return first
}

/** If a service only waits for another one of the stack that has failed, returns the failure of that other service. */
function findFirstCause(tx: ReadTx, stack: string, failure: Failure): Failure {
  const { kind, name = '', cause } = failure
  const isWaiting = kind === 'dependency-failed' || kind === 'dependency-paused'
  if (!isWaiting || !cause || stackOf(tx.byName('service', name)) !== stack) return failure
  return findFirstCause(tx, stack, { ...cause, service: shortName(stack, name) })
}

/** The migration of an earlier revision that still runs. The stack is not as a revision says until it has ended. */
function findAwaitedMigration(tx: ReadTx, stack: string, { cause }: StoredRevision): Service | undefined {
  return listRunningMigrations(tx, stack).find((one) => cause === 'rollback' || isOutdatedMigration(tx, one))
}

/** As `judge`, for callers that have not watched the tasks over time. A service whose rollout has no verdict yet counts as running. */
export function judgeAtAGlance(tx: ReadTx, stack: string, revision: StoredRevision, nowMs: number): Steps<Verdict> {
  const watch = glance(nowMs)
  return judge(tx, stack, revision, (service) => {
    const verdict = judgeService(tx, service, watch)
    if (verdict.outcome === 'completed' && openRolloutOf(service))
      return { outcome: 'running', message: 'its tasks have just started', isUp: true }
    if (verdict.outcome !== 'running' || !hasActivity(service, 'update') || service.canary) return verdict
    const ofTasks = judgeTasks(tx, service, watch)
    return ofTasks.outcome === 'completed' || ofTasks.isUp ? { ...verdict, isUp: true } : verdict
  })
}

/** Whether an update or a job has run since `sinceMs`. A deployment can restart either without changing the spec. */
function hasRolloutSince(service: Service, sinceMs: number): boolean {
  const { jobStatus, runs, canary, meta } = service
  if (jobStatus && !runs) return jobStatus.lastExecutionMs >= sinceMs
  if (hasActivity(service, 'failed')) return meta.updatedAtMs >= sinceMs
  return canary !== undefined || hasActivity(service, 'update')
}

/** Returns the revision with this verdict, or the same object if nothing changes. A recorded outcome is final. */
export function withVerdict(revision: StoredRevision, verdict: Verdict, nowMs: number): StoredRevision {
  const { outcome, message, failure, isUp } = verdict
  if (revision.outcome !== 'running')
    return isWatched(revision) && outcome === 'completed' ? { ...revision, hasWorked: true } : revision
  if (outcome === 'running') return revision
  const why = failure ? { message: revisionMessage(failure).slice(0, verdictLengthMax), failure } : { message }
  return { ...revision, outcome, ...why, endedAtMs: nowMs, ...(outcome === 'failed' && isUp && { hasWorked: true }) }
}

/** The history records every change by a user. So a spec that differs from the recorded one was rolled back automatically. */
function findRollback(service: Service, recorded: ServiceSpec | undefined): Verdict | undefined {
  if (!recorded || isSameRevision(recorded, service.spec)) return undefined
  const cause = failureOfUpdate(service)?.cause
  const failure: Failure = { kind: 'rolled-back', ...(cause && { cause }) }
  return { outcome: 'rolled_back', ...messageFields(failure) }
}
