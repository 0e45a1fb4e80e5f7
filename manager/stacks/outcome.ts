import { boundText } from '#base/bounded-text.js'
import { hasActivity } from '#model/services/activity.js'
import type { Service, ServiceSpec } from '#model/service.js'
import { openRolloutOf, verdictLengthMax } from '#model/services/rollout-record.js'
import { shortName } from '#model/stacks/stack.js'
import { mayReturnTo, type StoredRevision } from '#model/stacks/stack-record.js'
import { withoutOutput, type Failure } from '#model/monitoring/failure.js'
import { failureMessage, messageFields, revisionMessage } from '#model/monitoring/failure-message.js'
import { failureOfUpdate } from '#model/monitoring/failure-of.js'
import { mayEndWell } from '#model/services/restart-policy.js'
import { failingMinMs, waitingMaxMs } from '#model/services/start-limits.js'
import { isSameRevision, membersOf, stackOf } from './rules/members.js'
import { entriesOf } from './rules/stack-entries.js'
import { judgeService } from './service-verdict.js'
import { completed, judgeTasks, type Verdict } from './task-verdict.js'
import { judgeUnchanged } from './unchanged-verdict.js'
import { glance, type Watch } from './watch.js'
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

/** What the judge knows of a stack before it asks the sites. No message has private output. */
export interface ServicesVerdict {
  services: readonly Service[]
  /** The worst verdict among the services that a revision has changed. If they have completed, its message is a remark. */
  changed: Verdict
  /** The other services that have no task that has lasted. One without a `failure` still has time. */
  down: { service: Service; message: string; failure?: Failure }[]
  /** Whether all tasks run that are to come, and none of an earlier version is meant to, so that a site's answer is theirs. */
  hasNewTasks: boolean
}

/** Judges the services of a stack for its newest revision. */
export function* judgeServices(
  tx: ReadTx,
  stack: string,
  revision: StoredRevision,
  watch: Watch,
  verdictOf: (service: Service) => Verdict,
): Steps<ServicesVerdict> {
  const services = membersOf(tx, stack, 'service')
  const result: ServicesVerdict = { services, changed: completed, down: [], hasNewTasks: true }
  let worst = completed
  let remark = ''
  let isUp = true
  const firstOpen = findFirstOpen(tx, stack, revision)
  for (const service of services) {
    const entry = entriesOf(tx, stack, 'service', service.spec.name).at(-1)
    const verdict = findRollback(service, entry?.service) ?? verdictOf(service)
    const name = shortName(stack, service.spec.name)
    const isChanged = !entry || (entry.revision === revision.number && entry.action !== 'unchanged')
    // A service that an earlier revision changed may still wait for a migration or a snapshot. This revision is judged by it too.
    const isInherited =
      entry !== undefined &&
      entry.revision >= firstOpen &&
      (awaitsSnapshot(service) || followsMigration(service.spec) || isMigration(tx, service))
    if (isChanged || isInherited || verdict.outcome === 'rolled_back' || hasRolloutSince(service, revision.timeMs)) {
      isUp &&= verdict.outcome === 'completed' || verdict.isUp === true
      result.hasNewTasks &&= verdict.outcome === 'completed' || hasAllTasks(tx, service, verdict)
      if (verdict.outcome === 'completed' && verdict.message !== '') remark ||= `${name}: ${verdict.message}`
      if (ranks[verdict.outcome] > ranks[worst.outcome]) worst = nameService(tx, stack, service, verdict)
    } else {
      // A rollback runs no program again that has ended for good.
      const isLeft =
        revision.cause === 'rollback' && mayEndWell(service.spec) && verdict.failure?.kind === 'not-restarted'
      // A service that was down before gets the full time if it depends on a changed one, because it may have waited for that.
      const staysDown =
        revision.faultsBefore?.services.includes(service.spec.name) && !dependsOnChange(tx, stack, revision, service)
      const downMaxMs = staysDown ? failingMinMs : waitingMaxMs
      const own = isLeft ? undefined : judgeUnchanged(tx, service, verdict, watch, downMaxMs)
      if (own) noteDown(result, service, nameService(tx, stack, service, own))
      else if (verdict.outcome !== 'completed' && !verdict.isUp)
        remark ||= `${name}, which it has not changed: ${publicMessage(verdict)}`
    }
    yield
  }
  const migration = ranks[worst.outcome] <= ranks.running ? findAwaitedMigration(tx, stack, revision) : undefined
  if (migration) result.hasNewTasks = false
  if (migration && worst.outcome === 'completed')
    worst = { outcome: 'running', message: failureMessage(waitForMigration(migration)) }
  return { ...result, changed: { ...worst, message: boundText(worst.message || remark, verdictLengthMax), isUp } }
}

/** Judges services that no revision has just changed. One without any task gets `downMaxMs`. */
export function* judgeUnchangedServices(
  tx: ReadTx,
  stack: string,
  services: readonly Service[],
  watch: Watch,
  downMaxMs: number,
): Steps<ServicesVerdict> {
  const result: ServicesVerdict = { services, changed: completed, down: [], hasNewTasks: true }
  let remark = ''
  for (const service of services) {
    const verdict = judgeService(tx, service, watch)
    const own = judgeUnchanged(tx, service, verdict, watch, downMaxMs)
    if (own) noteDown(result, service, nameService(tx, stack, service, own))
    else if (verdict.outcome !== 'completed' && !verdict.isUp && !service.canary)
      remark ||= nameService(tx, stack, service, verdict).message
    yield
  }
  return { ...result, changed: { ...completed, message: boundText(remark, verdictLengthMax), isUp: true } }
}

function dependsOnChange(tx: ReadTx, stack: string, { number }: StoredRevision, { spec }: Service): boolean {
  return (spec.before?.dependsOn ?? []).some(({ service }) => {
    const entry = entriesOf(tx, stack, 'service', service).at(-1)
    return entry?.revision === number && entry.action !== 'unchanged'
  })
}

function noteDown(result: ServicesVerdict, service: Service, { message, failure, isUp }: Verdict): void {
  result.down.push({ service, message, ...(failure && { failure }) })
  result.hasNewTasks &&= failure !== undefined || isUp === true
}

const publicMessage = ({ failure, message }: Verdict): string =>
  failure ? revisionMessage(withoutOutput(failure)) : message

/** The verdict on a service, as one on its stack. */
function nameService(tx: ReadTx, stack: string, { spec }: Service, verdict: Verdict): Verdict {
  const name = shortName(stack, spec.name)
  if (!verdict.failure) return { ...verdict, message: `${name}: ${verdict.message}` }
  const failure = findFirstCause(tx, stack, { ...verdict.failure, service: name })
  return { ...verdict, message: revisionMessage(withoutOutput(failure)), failure }
}

/** An update stays open for its monitoring period, although it has replaced all tasks. */
function hasAllTasks(tx: ReadTx, service: Service, { outcome, isUp }: Verdict): boolean {
  if (isUp || outcome !== 'running' || !hasActivity(service, 'update') || service.canary) return isUp === true
  const ofTasks = judgeTasks(tx, service, glance(0))
  return ofTasks.outcome === 'completed' || ofTasks.isUp === true
}

/** The first of the revisions right before this one that were superseded before they had worked. Infinity if there is none. */
function findFirstOpen(tx: ReadTx, stack: string, { number, cause }: StoredRevision): number {
  let first = Infinity
  const earlier = cause === 'rollback' ? [] : (tx.get('stack', stack)?.revisions ?? [])
  for (const revision of earlier.filter((one) => one.number < number).reverse()) {
    if (revision.outcome !== 'superseded' || mayReturnTo(revision)) break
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

/** For callers that have not watched the tasks over time. A service whose rollout has no verdict yet counts as running. */
export function judgeServicesAtAGlance(
  tx: ReadTx,
  stack: string,
  revision: StoredRevision,
  nowMs: number,
): Steps<ServicesVerdict> {
  const watch = glance(nowMs)
  return judgeServices(tx, stack, revision, watch, (service) => {
    const verdict = judgeService(tx, service, watch)
    if (verdict.outcome === 'completed' && openRolloutOf(service))
      return { outcome: 'running', message: 'its tasks have just started', isUp: true }
    return hasAllTasks(tx, service, verdict) ? { ...verdict, isUp: true } : verdict
  })
}

/** Whether an update or a job has run since `sinceMs`. A deployment can restart either without changing the spec. */
function hasRolloutSince(service: Service, sinceMs: number): boolean {
  const { jobStatus, runs, canary, meta } = service
  if (jobStatus && !runs) return jobStatus.lastExecutionMs >= sinceMs
  if (hasActivity(service, 'failed')) return meta.updatedAtMs >= sinceMs
  return canary !== undefined || hasActivity(service, 'update')
}

/** The history records every change by a user. So a spec that differs from the recorded one was rolled back automatically. */
function findRollback(service: Service, recorded: ServiceSpec | undefined): Verdict | undefined {
  if (!recorded || isSameRevision(recorded, service.spec)) return undefined
  const cause = failureOfUpdate(service)?.cause
  const failure: Failure = { kind: 'rolled-back', ...(cause && { cause }) }
  return { outcome: 'rolled_back', ...messageFields(failure) }
}
