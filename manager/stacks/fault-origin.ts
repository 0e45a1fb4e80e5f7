/* A deployment is undone only for a fault that it has brought. These functions tell such faults from the others. */
import { unlessAborted } from '#base/abort.js'
import { TimeLimit } from '#base/clock.js'
import { hasKind, type Failure } from '#model/monitoring/failure.js'
import type { Site } from '#model/monitoring/site.js'
import type { Service } from '#model/service.js'
import type { FaultOrigin } from '#model/stacks/proof.js'
import type { FaultsBefore } from '#model/stacks/stack-record.js'
import { membersOf } from './rules/members.js'
import { mayHaveSites, type SiteWatchDeps } from './site-watch.js'
import { isDown } from './unchanged-verdict.js'
import { glance } from './watch.js'
import type { Steps } from '../store/steps.js'
import type { ReadTx } from '../store/store.js'

/** The deployment waits for this, and may be the fix for a site that hangs. */
const askedBeforeMaxMs = 3_000
const keptFaultsMax = 64

/** The addresses of the stack's sites that fail just before a deployment. Undefined if that cannot be found out in time. */
export async function listFailingSites(
  { askSites, clock }: SiteWatchDeps,
  tx: ReadTx,
  stack: string,
): Promise<string[] | undefined> {
  if (!askSites || !membersOf(tx, stack, 'service').some((service) => mayHaveSites(tx, service))) return undefined
  using limit = new TimeLimit(clock, askedBeforeMaxMs, () => new Error('timeout'))
  const sites = await unlessAborted(askSites(stack, limit.signal), limit.signal).catch(() => undefined)
  // A maintenance page, a proxy that fails or a node that cannot be asked hides whether the program answers.
  if (sites?.some(({ State, Cause }) => State === 'maintenance' || Cause === 'host')) return undefined
  return sites?.flatMap(({ State, Cause, Address }) => (State === 'fails' && !Cause ? Address : []))
}

/** `tx` is the state before the revision. `failingSites` is the result of `listFailingSites`. */
export function* findFaultsBefore(
  tx: ReadTx,
  stack: string,
  nowMs: number,
  failingSites: readonly string[] | undefined,
): Steps<FaultsBefore | undefined> {
  const members = membersOf(tx, stack, 'service')
  const services: string[] = []
  for (const service of members) {
    if (isDown(tx, service, glance(nowMs))) services.push(service.spec.name)
    yield
  }
  if (services.length > keptFaultsMax) return undefined
  const sites = members.some((service) => mayHaveSites(tx, service)) ? failingSites : []
  const areSitesKnown = sites !== undefined && sites.length <= keptFaultsMax
  return { services, sites: areSitesKnown ? [...sites] : [], areSitesKnown }
}

/** For a service that the revision has not changed. Undefined if the revision has brought its fault. */
export function originOfDownService(
  before: FaultsBefore | undefined,
  { spec }: Service,
  failure: Failure | undefined,
): FaultOrigin | undefined {
  if (!before) return 'unknown'
  if (before.services.includes(spec.name)) return 'earlier'
  const isOfProgram = hasKind(failure, 'restarting', 'not-restarted', 'unhealthy', 'not-ready', 'no-traffic')
  return isOfProgram && !hasKind(failure, 'stopped', 'host-shut-down', 'cut-off', 'no-image') ? undefined : 'outside'
}

/** Undefined if the revision has brought the site's fault. */
export function originOfFailingSite(before: FaultsBefore | undefined, site: Site): FaultOrigin | undefined {
  if (site.Cause) return 'outside'
  if (!before?.areSitesKnown) return 'unknown'
  return before.sites.includes(site.Address) ? 'earlier' : undefined
}
