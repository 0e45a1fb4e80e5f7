/* A change has worked only if each site answers as well as it did before. These functions say what that is, and compare. */
import { classOf, isWorse, type Site } from '#model/monitoring/site.js'
import type { Service } from '#model/service.js'
import { serviceSettings } from '#model/settings/service-settings.js'
import { valueOf } from '#model/settings/setting.js'
import { sitesOf } from '#model/stacks/proof.js'
import { shortName, stackLabel } from '#model/stacks/stack.js'
import type { SiteStatuses, StoredRevision } from '#model/stacks/stack-record.js'
import { membersOf } from './members.js'
import { sealOf } from './seal.js'
import { hasGoneBackItself } from './undo.js'
import type { ReadTx } from '../../store/store.js'

const keptSitesMax = 200

export const revisionsOf = (tx: ReadTx, stack: string): StoredRevision[] => tx.get('stack', stack)?.revisions ?? []

const isProved = ({ proof, afterRollback }: StoredRevision): boolean => Boolean(proof ?? afterRollback?.proof)

/** The last status that the judge has accepted of each site. */
function findProvedStatuses(revisions: readonly StoredRevision[]): SiteStatuses {
  const sites = revisions.flatMap(({ proof, afterRollback }) => (proof ?? afterRollback?.proof)?.sites ?? [])
  return Object.fromEntries(sites.flatMap(({ address, status }) => (status === undefined ? [] : [[address, status]])))
}

/**
 * The statuses that the newest revision has yet to match. Empty once it has worked: a site that later asks for a login by its
 * own settings is not broken. A rollback or restore only has to answer as the version to which it goes back did.
 */
export function findExpectedStatuses(revisions: readonly StoredRevision[]): SiteStatuses {
  const last = revisions.at(-1)
  if (!last?.answersBefore || (last.outcome !== 'running' && isProved(last))) return {}
  const target = findTarget(revisions, last)
  const then = findProvedStatuses(target ? [target] : [])
  const lower = ([address, status]: [string, number]): [string, number] => {
    const earlier = then[address] ?? status
    return [address, isWorse(earlier, status) ? earlier : status]
  }
  return Object.fromEntries(Object.entries(last.answersBefore.statuses).map(lower))
}

/** The revision to which a rollback or restore goes back. */
function findTarget(
  revisions: readonly StoredRevision[],
  { rollbackTo = 0, restoredTimeMs }: StoredRevision,
): StoredRevision | undefined {
  return restoredTimeMs === undefined
    ? revisions.find(({ number }) => number === rollbackTo)
    : revisions.findLast(({ timeMs, proof }) => proof && timeMs <= restoredTimeMs)
}

/**
 * Whether a published port of a service, such as `8000/tcp`, has answered in the version that a restore has brought back, or
 * that a copy was made of. The tasks of these have no earlier ones that would know.
 */
export function hasAnsweredInOriginal(tx: ReadTx, { spec }: Service, address: string): boolean {
  const own = spec.labels[stackLabel]
  const stack = sealOf(tx, own)?.original ?? own ?? ''
  const revisions = revisionsOf(tx, stack)
  const last = revisions.at(-1)
  if (!last || (stack === own && last.restoredTimeMs === undefined)) return false
  const version = last.restoredTimeMs === undefined ? revisions.findLast(isProved) : findTarget(revisions, last)
  // A copy's ports have no host address.
  const portOf = (whole: string): string => whole.slice(whole.lastIndexOf(':') + 1)
  return ((version?.proof ?? version?.afterRollback?.proof)?.sites ?? []).some(
    (site) =>
      site.state === 'answers' &&
      portOf(site.address) === portOf(address) &&
      shortName(stack, site.service) === shortName(own, spec.name),
  )
}

/** What a step without a revision, such as a failover, has to match. */
export function findStatusesBeforeStep(revisions: readonly StoredRevision[]): SiteStatuses {
  return { ...findProvedStatuses(revisions), ...findExpectedStatuses(revisions) }
}

/**
 * What a new revision has to match, after `revisions`. `sites` are the answers from just before it, if somebody has asked.
 * Where they say nothing, the last proof counts. A page that a failed change has lost stays expected, so that a second attempt
 * cannot pass by the first one's damage. A scaling brings no version, and only inherits those.
 */
export function findAnswersBefore(
  revisions: readonly StoredRevision[],
  { sites = [], isScaling = false }: { sites?: readonly Site[] | undefined; isScaling?: boolean },
): Pick<StoredRevision, 'answersBefore'> {
  const statuses = new Map(Object.entries(isScaling ? {} : findProvedStatuses(revisions)))
  for (const { Address, State, Status, IsInMaintenance } of isScaling ? [] : sites) {
    // A program may well be down behind the maintenance page.
    if (IsInMaintenance) statuses.delete(Address)
    else if (State !== 'fails' && Status !== undefined) statuses.set(Address, Status)
  }
  const last = revisions.at(-1)
  // Without a look just before it, the site may have changed by itself since the proof.
  const lost = last && !isProved(last) && last.faultOrigin !== 'unknown' ? findExpectedStatuses(revisions) : {}
  for (const [address, status] of Object.entries(lost))
    if (!isWorse(status, statuses.get(address) ?? status)) statuses.set(address, status)
  const kept = [...statuses].filter(([, status]) => classOf(status) !== 'error').slice(0, keptSitesMax)
  return kept.length > 0 ? { answersBefore: { statuses: Object.fromEntries(kept) } } : {}
}

/**
 * For those who ask only once, as `status` does. A single answer does not clear a site that the judge, which keeps asking, has
 * seen fail for some requests.
 */
export function compareSingleAnswer(tx: ReadTx, stack: string): (site: Site) => Site {
  const revisions = revisionsOf(tx, stack)
  const compare = compareWith(tx, stack, findExpectedStatuses(revisions))
  const last = revisions.at(-1)
  const isAsked = (last?.outcome === 'running' || last?.outcome === 'failed') && !hasGoneBackItself(last)
  const found = isAsked && last.findings && !last.proof ? sitesOf(last.findings) : []
  return (site) => {
    const known = found.find(({ Address, IsIntermittent }) => IsIntermittent && Address === site.Address)
    return known && site.State === 'answers' ? { ...site, ...known } : compare(site)
  }
}

/**
 * Returns a function that fails a site whose status is of a worse class than `expected`. Behind the maintenance page, only a
 * site with an expected status can fail. The function does not read `tx` any more.
 */
export function compareWith(tx: ReadTx, stack: string, expected: SiteStatuses): (site: Site) => Site {
  const excused = new Set(
    membersOf(tx, stack, 'service').flatMap(({ spec }) =>
      valueOf(serviceSettings.expectsErrors, spec.labels) === true ? spec.name : [],
    ),
  )
  return (site) => {
    const { State, Status, IsInMaintenance, IsSilent: _, ...named } = site
    const before = expected[site.Address]
    if (before === undefined) return IsInMaintenance ? { ...named, State: 'maintenance', Detail: '' } : site
    const hasAnswered = State === 'answers' || State === 'maintenance'
    if (!hasAnswered || Status === undefined || !isWorse(Status, before)) return site
    const cause = `status ${Status}, where it had ${before}`
    if (!excused.has(site.Service)) return { ...site, State: 'fails', Detail: cause }
    return State === 'maintenance' ? site : { ...site, State: 'unchecked', Detail: `${cause}, as its label expects` }
  }
}
