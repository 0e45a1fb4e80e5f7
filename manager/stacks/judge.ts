/* The one judge of whether a stack works: its tasks have lasted, and its sites answer as before. Only this file makes a new `Proof`. */
import { boundText } from '#base/bounded-text.js'
import { delay } from '#base/clock.js'
import { notFound } from '#base/errors.js'
import { withoutOutput, type Failure } from '#model/monitoring/failure.js'
import { revisionMessage } from '#model/monitoring/failure-message.js'
import { classOf, mayStillStart, siteName, type Site } from '#model/monitoring/site.js'
import { NodeState } from '#model/node.js'
import type { Service } from '#model/service.js'
import { verdictLengthMax } from '#model/services/rollout-record.js'
import { isAsleep } from '#model/services/sleep.js'
import { startWithDataMaxMs, waitingMaxMs } from '#model/services/start-limits.js'
import { serviceSettings } from '#model/settings/service-settings.js'
import {
  toFindings,
  type FaultOrigin,
  type Findings,
  type Judged,
  type Proof,
  type StackVerdict,
} from '#model/stacks/proof.js'
import { shortName } from '#model/stacks/stack.js'
import type { FaultsBefore } from '#model/stacks/stack-record.js'
import { originOfDownService, originOfFailingSite } from './fault-origin.js'
import { judgeUnchangedServices, type ServicesVerdict } from './outcome.js'
import { hasDefaults } from './rules/defaults.js'
import { membersOf } from './rules/members.js'
import { findExpectedStatuses, findStatusesBeforeStep, revisionsOf } from './rules/site-answers.js'
import { startLimitMsOf } from './rules/start-limit.js'
import { lagMaxMs, SiteWatch, type SiteWatchDeps } from './site-watch.js'
import { LeaderWatch, type Watch } from './watch.js'
import { runSteps } from '../store/steps.js'
import type { ReadTx, Store } from '../store/store.js'

/** A program that has just started may answer with errors until its database is ready, and a certificate takes a moment. */
export const sitesMaxMs = 30_000
const pollMs = 250

export interface JudgeDeps extends SiteWatchDeps {
  store: Store
}

/** `isUp` says that the services which a revision has changed have all the tasks that they can have. */
export type Judgement =
  | { outcome: 'completed'; message: string; proof: Proof }
  | { outcome: 'running'; message: string; isUp: boolean; findings?: Findings }
  | {
      outcome: 'failed' | 'rolled_back'
      message: string
      isUp: boolean
      failure?: Failure
      findings?: Findings
      faultOrigin?: FaultOrigin
    }

interface Look {
  /** Empty for a service outside of stacks. */
  stack: string
  watch: Watch
  sites: SiteWatch
  /** How long sites may fail after the tasks have lasted. */
  patienceMs: number
  /** Each revision gets that time. */
  revision?: number
  before?: FaultsBefore | undefined
}

const unasked: Findings = { sites: [], count: 0, answering: 0, isUnasked: true }

/** Joins the verdict on the services with the answers of their sites, which it asks while the tasks are still on trial. */
export function judge(tx: ReadTx, verdict: ServicesVerdict, look: Look): Judgement {
  const { watch, before } = look
  const { changed, down, services } = verdict
  const isUp = changed.isUp === true
  if (changed.outcome === 'failed' || changed.outcome === 'rolled_back')
    return { ...changed, outcome: changed.outcome, isUp }
  const faults = down.flatMap(({ service, failure }) =>
    failure ? { name: service.spec.name, failure, origin: originOfDownService(before, service, failure) } : [],
  )
  const brought = faults.find(({ origin }) => !origin)
  if (brought && changed.outcome === 'completed') return failed(brought)
  const open = changed.outcome === 'running' ? changed : down.find(({ failure }) => !failure)
  const answer = verdict.hasNewTasks ? look.sites.read(tx, services, watch, !open) : undefined
  if (open) return { outcome: 'running', message: open.message, isUp }

  const isLate = watch.hasHeld(`sites ${look.revision}`, look.patienceMs)
  if (!answer || (answer === 'failed' && !isLate))
    return { outcome: 'running', message: 'its sites are being asked', isUp }
  const sites = typeof answer === 'string' ? [] : answer
  const findings = typeof answer === 'string' ? unasked : toFindings(sites)
  // The site of a service that is down says nothing new.
  const { awaited, failing } = weighSites(
    tx,
    sites.filter(({ Service }) => !faults.some(({ name }) => name === Service)),
    look,
  )
  if (awaited) {
    const limitMs = look.patienceMs && Math.max(look.patienceMs, findStartLimitMs(tx, look.stack, failing, before))
    // A slow start may end with a few wrong answers.
    if (!watch.hasHeld(`sites ${look.revision}`, limitMs) || look.sites.wrongForMs < look.patienceMs)
      return { outcome: 'running', message: describeWait(look.stack, awaited, limitMs), isUp, findings }
  }
  // A service that has lost its node takes the sites that need it along.
  const isOutside = faults.some(({ origin }) => origin === 'outside')
  const all = [
    ...faults,
    ...failing.map((site) => ({
      failure: failureOfSite(look.stack, site),
      origin: isOutside ? ('outside' as const) : originOfFailingSite(before, site),
    })),
  ]
  const fault = all.find(({ origin }) => !origin) ?? all[0]
  if (fault) return failed(fault, findings)
  const isScaledToZero = services.length > 0 && services.every(hasNoReplicas)
  const proof = { ...findings, ...(isScaledToZero && { isScaledToZero }) } as Proof
  return { outcome: 'completed', message: changed.message, proof }
}

/** A service that sleeps starts with the next request. */
function hasNoReplicas({ spec }: Service): boolean {
  return spec.mode.kind === 'replicated' && spec.mode.replicas === 0 && !isAsleep(spec)
}

function failed(
  { failure, origin }: { failure: Failure; origin: FaultOrigin | undefined },
  findings?: Findings,
): Judgement {
  const message = boundText(revisionMessage(withoutOutput(failure)), verdictLengthMax)
  return {
    outcome: 'failed',
    message,
    failure,
    isUp: true,
    ...(findings && { findings }),
    ...(origin && { faultOrigin: origin }),
  }
}

/**
 * Only a stack with the defaults promises that visitors get it. For the others, as in Swarm, a proxy or a certificate is
 * no part of a deployment, and the proof says that the site cannot be reached.
 */
function weighSites(
  tx: ReadTx,
  sites: readonly Site[],
  { stack, watch }: Look,
): { awaited: Site | undefined; failing: Site[] } {
  const isStrict = hasDefaults(tx, stack)
  const hasBadProxy = (): boolean =>
    tx.list('node').some(({ description, status }) => description?.proxyProblem && status.state !== NodeState.down)
  const mayMend = ({ State, Cause, Kind }: Site): boolean => {
    // A proxy that has reported its problem needs a person.
    if (Cause === 'host') return Kind !== 'route' || !hasBadProxy() || !watch.hasHeld('proxy', lagMaxMs)
    return Cause === 'certificate' || State === 'pending' ? isStrict : State === 'fails'
  }
  return {
    awaited: sites.find(mayMend),
    failing: sites.filter(({ State, Cause }) => State === 'fails' && (isStrict || !Cause)),
  }
}

/**
 * A web server in front of a program that still migrates or recovers its data is ready at once, and answers 502 or nothing.
 * If that is all that a deployment has broken, it is a slow start, and gets the time of one. A rollback would interrupt the
 * migration. A sealed copy has never answered, so each of its faults may be that of a start.
 */
export function findStartLimitMs(
  tx: ReadTx,
  stack: string,
  sites: readonly Site[],
  before: FaultsBefore | undefined,
): number {
  const brought = sites.filter(
    (site) => site.State === 'fails' && (site.IsSealed || !originOfFailingSite(before, site)),
  )
  const services = brought.flatMap(({ Service }) => tx.byName('service', Service) ?? [])
  const limitsMs = services.map((service) => startLimitMsOf(tx, service))
  if (hasDefaults(tx, stack)) return brought.every(mayStillStart) ? Math.max(0, ...limitsMs) : 0
  // Without the defaults, no task has waited for its port. And a database begins with the recovery of its copy.
  const isRestored = revisionsOf(tx, stack).at(-1)?.restoredTimeMs !== undefined
  const isStarting = (site: Site): boolean =>
    (isRestored || site.IsSealed === true) &&
    (mayStillStart(site) || (site.Status === undefined && !site.IsIntermittent))
  return brought.every(isStarting) ? Math.max(0, ...limitsMs.map((ms) => ms || startWithDataMaxMs)) : 0
}

function failureOfSite(stack: string, site: Site): Failure {
  const isRefused = site.Status !== undefined && classOf(site.Status) === 'refusal'
  return {
    kind: 'site-fails',
    service: shortName(stack, site.Service),
    name: siteName(site),
    detail: site.Detail,
    ...(isRefused && {
      remedy: `If that is intended, deploy it once with the label ${serviceSettings.expectsErrors.label}=true`,
    }),
  }
}

export function describeWait(stack: string, site: Site, limitMs: number): string {
  const why = site.Detail && ` (${site.Detail})`
  return `${shortName(stack, site.Service)}: waits up to ${Math.max(sitesMaxMs, limitMs) / 1000} s for ${siteName(site)} to answer${why}`
}

/**
 * For callers that cannot ask the sites, such as the transaction of the next revision. It has completed only with the proof
 * that the judge has `stored` already. A stack that is older than its history was `found`, and is known only by its tasks.
 */
export function judgeWithoutAsking(
  { changed, down }: ServicesVerdict,
  { proof, findings, cause }: { proof?: Proof; findings?: Findings; cause: string },
): Judgement {
  const { outcome, message } = changed
  const isUp = changed.isUp === true
  if (outcome === 'failed' || outcome === 'rolled_back') return { ...changed, outcome, isUp }
  const known = cause === 'found' ? (unasked as Proof) : proof
  if (outcome === 'completed' && known && down.length === 0) return { outcome, message, proof: known }
  const open = outcome === 'running' ? changed : down[0]
  return { outcome: 'running', message: open?.message ?? message, isUp, ...(findings && { findings }) }
}

interface JudgeOptions {
  isPatient: boolean
  signal: AbortSignal
  /** The stack has been through a step that writes no revision, such as a failover, so its sites have to answer as last proved. */
  isAfterStep?: boolean
  /** Chooses the services that have to work, and their order as causes of a failure. The sites of the others count as not checked. */
  select?: (services: Service[]) => Service[]
}

/**
 * Judges a stack, or a service outside of stacks, as it is now. It writes nothing, and always ends. With `isPatient`, tasks
 * and sites get the time that they have in a deployment. Throws `notFound` if there is no service.
 */
export async function judgeStack(
  deps: JudgeDeps,
  judged: Judged,
  { isPatient, signal, isAfterStep, select = (all) => all }: JudgeOptions,
): Promise<StackVerdict> {
  const { store, clock } = deps
  const stack = typeof judged === 'string' ? judged : ''
  const beganMs = clock.monotonicMs()
  // Tasks that have run for long need no new trial. A node that has not reported to this leader is not ready.
  const leaderWatch = new LeaderWatch(beganMs, () => -Infinity)
  const listServices = (tx: ReadTx): Service[] =>
    typeof judged === 'string' ? membersOf(tx, judged, 'service') : [tx.get('service', judged.serviceId) ?? []].flat()
  const excuse = (site: Site): Site => {
    const all = listServices(store.view())
    const isOwn = ({ id }: Service): boolean => id === site.ServiceID
    return all.some(isOwn) && !select(all).some(isOwn)
      ? { ...site, State: 'unchecked', Detail: 'it is left out' }
      : site
  }
  const { askSites: askAll } = deps
  const askSites: typeof askAll = askAll && (async (...asked) => (await askAll(...asked)).map(excuse))
  const sites = new SiteWatch(
    { ...deps, askSites },
    judged,
    isAfterStep ? findStatusesBeforeStep : findExpectedStatuses,
  )
  for (;;) {
    const view = store.view()
    const services = select(listServices(view))
    if (services.length === 0)
      throw notFound(
        typeof judged === 'string' ? `stack ${stack} has no services` : `service ${judged.serviceId} not found`,
      )
    // Only the wall clock tells how long a task has run, because this function is not told of changes.
    leaderWatch.changedAtMs = clock.monotonicMs()
    const watch = leaderWatch.look(clock.nowMs(), clock.monotonicMs())
    const steps = judgeUnchangedServices(view, stack, services, watch, isPatient ? waitingMaxMs : 0)
    const ofServices = await runSteps(steps, clock, () => store.nextTurn())
    const verdict = judge(view, ofServices, { stack, watch, sites, patienceMs: isPatient ? sitesMaxMs : 0 })
    if (verdict.outcome === 'completed') return verdict
    const isOver = clock.monotonicMs() - beganMs >= judgeStackMaxMs
    if (verdict.outcome !== 'running' || isOver) {
      const { message, findings } = verdict
      const failure = (verdict.outcome !== 'running' && verdict.failure) || { kind: 'error', detail: message }
      return { outcome: 'failed', message, failure, ...(findings && { findings }) }
    }
    await (sites.isDue ? sites.ask(signal) : delay(clock, pollMs, signal))
  }
}

/** Tasks that keep changing would begin each wait again. */
export const judgeStackMaxMs = 2 * waitingMaxMs
