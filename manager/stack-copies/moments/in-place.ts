import { TimeLimit } from '#base/clock.js'
import { conflict, notFound, unavailable } from '#base/errors.js'
import type { Actor } from '#model/access/actor.js'
import type { RestorePlan } from '#model/backups/restore-requests.js'
import type { StackDescription } from '#model/backups/stack-backup.js'
import type { RestoreOrder } from '#model/backups/stack-restore.js'
import type { ServiceId } from '#model/ids.js'
import { outdatedPlan } from '#model/stacks/change-plan.js'
import { findOutsideWriters } from '../../control/outside-writers.js'
import { changeBytesMax } from '../../stacks/record.js'
import { membersOf } from '../../stacks/rules/members.js'
import { addMissingVariables } from '../../stacks/rules/source.js'
import type { ReadTx, WriteTx } from '../../store/store.js'
import { findSnapshotOf } from '../restore/from-snapshot.js'
import { listMissingImages } from '../restore/missing-images.js'
import { checkMayRestore, checkRestoreTurn, checkStandaloneUsers, choiceIdOf } from '../restore/obstacles.js'
import { planRestore } from '../restore/plan.js'
import {
  describeConsumption,
  describeOtherImages,
  describeOutsideDatabase,
  describeStayingData,
  describeStoppedServices,
} from '../restore/rollback-notes.js'
import { listTooLargeToCopy } from '../restore/room-for-copies.js'
import type { RestoreDeps } from '../restore/steps.js'
import { findRunningRestore, replaceRestore } from '../rules/restores.js'
import { checkHasAllMembers } from '../rules/snapshot-parts.js'
import { checkMayKeepReplaced } from '../rules/snapshot-retention.js'
import { startSnapshot } from '../rules/snapshots.js'
import { findWayBack, isRemoval } from '../rules/way-back-advice.js'
import type { NodeMoment } from './describe.js'
import { findOnNodes, findSnapshot } from './find.js'
import { describeRunning, planIdOf, type Choice, type WayBack } from './way-back.js'

const planTimeoutMs = 60_000

/** A moment whose data is on the nodes takes the place of the running stack. */
export const inPlace: WayBack = { plan, start }

const orderOf = (stack: string, backupId: string, actor: Actor): RestoreOrder => ({
  kind: 'rollback',
  stack,
  original: stack,
  backupId,
  actor,
})

/** A snapshot that has lost a part is another plan, and so is a newer standby copy. */
function planIdFor(tx: ReadTx, choice: Choice, { kind, snapshot, description: { data } }: NodeMoment): string {
  const rounds = kind === 'standby' ? data.flatMap(({ sources }) => sources.map(({ heldAs }) => heldAs)) : []
  return planIdOf(tx, choice.stack, [snapshot?.id ?? choiceIdOf(choice), data.length, ...rounds].join(' '))
}

export function checkMayBegin(tx: ReadTx, stack: string, actor: Actor, backupId = ''): void {
  checkRestoreTurn(tx, orderOf(stack, backupId, actor), [])
  if (membersOf(tx, stack, 'service').length > 0) return
  const way = findWayBack(tx, stack, isRemoval)
  const remedy = way
    ? `It was removed: first bring it back with ${way.command}`
    : 'If a snapshot of it is left, open that as a copy with --as NAME'
  throw notFound(`stack ${stack} not found. ${remedy}`)
}

function findRunningPlan(tx: ReadTx, choice: Choice): RestorePlan | undefined {
  const { stack, id, actor } = choice
  const running = findRunningRestore(tx, stack)
  if (running?.backupId !== (findSnapshot(tx, stack, id, actor)?.id ?? choiceIdOf(choice))) return undefined
  const moment = findSnapshotOf(tx, running)?.description
  return moment && describeRunning(running, { momentId: id, timeMs: moment.timeMs, revision: moment.revision })
}

async function plan(deps: RestoreDeps, choice: Choice): Promise<RestorePlan> {
  const { stack, actor } = choice
  const running = findRunningPlan(deps.store.view(), choice)
  if (running) return running
  const moment = await findOnNodes(deps, choice)
  const { description, reason, snapshot } = moment
  const view = deps.store.view()
  checkMayBegin(view, stack, actor, choiceIdOf(choice))
  checkMayKeepReplaced(view, stack)
  checkHasAllMembers(description, moment.id)
  const [id, backupId] = [planIdFor(view, choice, moment), snapshot?.id ?? choiceIdOf(choice)]
  const planned = await planRestore(deps, orderOf(stack, backupId, actor), description)
  const missing = listMissingImages(deps, moment)
  if (missing.length > 0) throw conflict(missing.join('\n'))
  using limit = new TimeLimit(deps.clock, planTimeoutMs, () => unavailable('the node does not answer'))
  const { parts, objects } = planned
  await checkStandaloneUsers(deps, parts, limit.signal)
  const services = objects.services.map((spec) => ({ id: '' as ServiceId, spec }))
  const notes = [
    ...(description.failures ?? []),
    ...(moment.notes ?? []),
    ...describeStayingData(view, description, parts),
    ...describeOutsideDatabase(description),
    ...describeOtherImages(view, description),
    ...describeStoppedServices(objects.services),
    ...describeConsumption(await listTooLargeToCopy(deps, snapshot ?? { description }, limit.signal)),
    ...planned.notes,
    ...[...(await findOutsideWriters(deps, services)).values()].flat(),
  ]
  const { timeMs, revision } = description
  return { id, momentId: moment.id, reason, backupId, timeMs, revision, replaces: true, isRunning: false, parts, notes }
}

async function start(deps: RestoreDeps, choice: Choice, agreedId = ''): Promise<void> {
  const { store, ids, clock } = deps
  const { stack, actor } = choice
  const moment = await findOnNodes(deps, choice)
  await store.update((tx) => {
    const [id, planId] = [moment.snapshot?.id ?? choiceIdOf(choice), planIdFor(tx, choice, moment)]
    const order = { ...orderOf(stack, id, actor), planId }
    checkMayRestore(tx, order)
    checkMayBegin(tx, stack, actor, id)
    if (agreedId !== planId) throw outdatedPlan(agreedId, planId)
    checkMayKeepReplaced(tx, stack)
    checkHasAllMembers(moment.description, moment.id)
    replaceRestore(tx, order, ids.objectId(), clock.nowMs())
    if (moment.variables) addMissingVariables(tx, stack, moment.variables)
    if (!moment.snapshot) recordChoice(tx, order, moment.description, clock.nowMs())
  }, changeBytesMax)
}

/** Gives a moment without a snapshot the record from which its restore reads it. */
export function recordChoice(
  tx: WriteTx,
  { backupId: id, stack, actor }: RestoreOrder,
  description: StackDescription,
  nowMs: number,
): void {
  if (tx.get('stackSnapshot', id)) tx.remove('stackSnapshot', id)
  startSnapshot(tx, { id, stack, description, cause: 'choice', state: 'kept', actor, beforeRevision: 0 }, nowMs)
}
