import { TimeLimit } from '#base/clock.js'
import { invalid, StatusError, unavailable } from '#base/errors.js'
import { shortId } from '#base/short-id.js'
import type { BackupCatalog, CatalogListing } from '#model/backups/backup-catalog.js'
import { chooseStackBackup } from '#model/backups/backup-choice.js'
import { describeGaps } from '#model/backups/backup-gaps.js'
import { leftOutReasons } from '#model/backups/left-out.js'
import { policyOf } from '#model/backups/restore-kind.js'
import type { RestorePlan } from '#model/backups/restore-requests.js'
import { newestBackupOf } from '#model/backups/stack-backup-record.js'
import { describeBackupReason } from '#model/backups/stack-moment.js'
import type { RestoreOrder, RestorePart } from '#model/backups/stack-restore.js'
import { describeAuthor } from '#model/backups/twin-swarms.js'
import { describeUnreadable, listReadable } from '#model/backups/unreadable-records.js'
import type { ServiceId } from '#model/ids.js'
import { ask } from '#model/questions/question.js'
import { questions } from '#model/questions/questions.js'
import { outdatedPlan } from '#model/stacks/change-plan.js'
import { findOutsideWriters } from '../../control/outside-writers.js'
import { membersOf } from '../../stacks/rules/members.js'
import { stageOf } from '../../stacks/rules/operations/activities.js'
import { findHome, isPath } from '../restore/homes.js'
import {
  checkMayRestore,
  checkRestoreTurn,
  checkRights,
  checkStandaloneUsers,
  choosePlace,
} from '../restore/obstacles.js'
import { planRestore, type PlannedRestore } from '../restore/plan.js'
import type { RestoreDeps } from '../restore/steps.js'
import { findRunningRestore, replaceRestore } from '../rules/restores.js'
import { describeRunning, planIdOf, type Choice, type WayBack } from './way-back.js'

const planTimeoutMs = 5 * 60_000

/** A backup takes the place of its stack, or starts beside it. */
export const fromBackup: WayBack = { plan, start }

export const isFullBackupId = (id: string): boolean => /^[0-9a-f]{64}$/.test(id)

function orderOf({ id: _, ...choice }: Choice, backupId: string): RestoreOrder {
  return { ...choice, kind: choice.stack === choice.original ? 'restore' : 'copy', backupId }
}

const limitTime = ({ clock }: RestoreDeps): TimeLimit =>
  new TimeLimit(clock, planTimeoutMs, () => unavailable('the repository does not answer'))

function openRepository({ store, openCatalog }: RestoreDeps, choice: Choice, signal: AbortSignal): BackupCatalog {
  checkRights(store.view(), orderOf(choice, ''))
  if (!openCatalog) throw new StatusError('unsupported', 'the leader cannot read backups')
  return openCatalog(choosePlace(store.view(), choice), signal)
}

const listBackups = (catalog: BackupCatalog, { place }: Choice): Promise<CatalogListing> =>
  place ? listReadable(catalog, place) : catalog.list()

async function start(deps: RestoreDeps, choice: Choice, agreedId: string | undefined): Promise<void> {
  const { store, clock, ids } = deps
  if (agreedId === undefined && !isFullBackupId(choice.id)) throw invalid('At must be the BackupID of a plan')
  const backupId = isFullBackupId(choice.id) ? choice.id : await findBackupId(deps, choice)
  await store.update((tx) => {
    const planId = planIdOf(tx, choice.stack, backupId)
    const order = { ...orderOf(choice, backupId), planId }
    checkMayRestore(tx, order)
    if (agreedId !== undefined && agreedId !== planId) throw outdatedPlan(agreedId, planId)
    replaceRestore(tx, order, ids.objectId(), clock.nowMs())
  })
}

async function findBackupId(deps: RestoreDeps, choice: Choice): Promise<string> {
  using limit = limitTime(deps)
  const listing = await listBackups(openRepository(deps, choice, limit.signal), choice)
  return chooseStackBackup(listing, choice.original, choice.id, deps.clock.nowMs()).id
}

async function plan(deps: RestoreDeps, choice: Choice): Promise<RestorePlan> {
  const { store, clock } = deps
  const { stack, original, id: at, place } = choice
  using limit = limitTime(deps)
  const catalog = openRepository(deps, choice, limit.signal)
  // Each start of restic is slow, so the backup that will probably be chosen is read during the listing.
  const lastId = place ? undefined : newestBackupOf(store.view().get('stackBackup', original))?.id
  const likelyId = lastId?.startsWith(at) ? lastId : undefined
  const [listing, likely] = await Promise.all([
    listBackups(catalog, choice),
    likelyId === undefined ? undefined : catalog.readStack(likelyId).catch(() => undefined),
  ])
  const chosen = chooseStackBackup(listing, original, at, clock.nowMs())
  const { id: backupId, timeMs, revision } = chosen
  const running = findRunningRestore(store.view(), stack)
  if (running?.backupId === backupId && stageOf(running) !== 'stuck-swap')
    return describeRunning(running, { momentId: backupId, timeMs, revision })
  const [order, id] = [orderOf(choice, backupId), planIdOf(store.view(), stack, backupId)]
  checkRestoreTurn(store.view(), order, [])
  const description = likely && likelyId === backupId ? likely : await catalog.readStack(backupId)
  const planned = await planRestore(deps, order, description)
  const { parts } = planned
  await checkStandaloneUsers(deps, parts, limit.signal)
  const services = planned.objects.services.map((spec) => ({ id: '' as ServiceId, spec }))
  const ofWriters = [...(await findOutsideWriters(deps, services)).values()].flat()
  const used = description.data.filter((group) =>
    parts.some((part) => part.snapshotId === group.snapshotId && part.bytes > 0),
  )
  return {
    id,
    momentId: backupId,
    reason: describeBackupReason(chosen),
    backupId,
    timeMs: Math.min(timeMs, ...used.map((group) => group.timeMs)),
    revision,
    replaces: await replacesSomething(deps, stack, parts, limit.signal),
    isRunning: false,
    parts,
    notes: [
      ...describeTwin(listing, planned),
      ...describeUnreadable(listing, timeMs),
      ...describeLeftOut(planned),
      ...planned.notes,
      ...ofWriters,
    ],
  }
}

async function replacesSomething(
  deps: RestoreDeps,
  stack: string,
  parts: readonly RestorePart[],
  signal: AbortSignal,
): Promise<boolean> {
  const view = deps.store.view()
  if (membersOf(view, stack, 'service').length > 0) return true
  for (const { nodeId, names, users } of parts) {
    if (names.some((name) => isPath(name) || findHome(view, stack, name, users))) return true
    const kinds = await ask(deps, nodeId, questions.volumeKinds, names, signal)
    if (kinds.some((kind) => kind !== 'missing')) return true
  }
  return false
}

function describeLeftOut({ order, description }: PlannedRestore): string[] {
  const sentences = description.leftOut.map(({ service, source, target, reason }) => {
    const stays = source !== '' && !policyOf(order).isCopy ? ' and stays as it is' : ''
    return `${source || `${target} of ${service}`} is not in the backup${stays}, because ${leftOutReasons[reason]}`
  })
  const gaps = describeGaps(description)
  return [...(gaps.length > 0 ? [`the backup is partial: it lacks ${gaps.join(', ')}`] : []), ...new Set(sentences)]
}

function describeTwin({ stacks, twinIds = [] }: CatalogListing, { order, description }: PlannedRestore): string[] {
  const found = stacks.filter(({ id, stack }) => stack === order.original && twinIds.includes(id))
  const chosen = found.find(({ id }) => id === order.backupId)
  if (chosen) return [`this backup was not made by this swarm, but by ${describeAuthor(chosen)}`]
  const newer = found.findLast(({ timeMs }) => timeMs > description.timeMs)
  return newer
    ? [`${describeAuthor(newer)} has made a newer backup. To restore that, add --at ${shortId(newer.id)}`]
    : []
}
