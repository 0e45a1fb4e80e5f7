/* The plan and the start of a stack's return to a snapshot. */
import { createHash } from 'node:crypto'
import { TimeLimit } from '#base/clock.js'
import { conflict, notFound, unavailable } from '#base/errors.js'
import type { Actor } from '#model/access/actor.js'
import type { RestorePlan, RollbackChoice } from '#model/backups/restore-requests.js'
import { removalMomentId, restoreCommand } from '#model/backups/stack-moment.js'
import type { RestoreOrder } from '#model/backups/stack-restore.js'
import type { StackSnapshot } from '#model/backups/stack-snapshot.js'
import type { ServiceId } from '#model/ids.js'
import { outdatedPlan } from '#model/stacks/change-plan.js'
import type { ChangeDeps } from '../../control/deps.js'
import { findOutsideWriters } from '../../control/outside-writers.js'
import { membersOf } from '../../stacks/rules/members.js'
import type { ReadTx, WriteTx } from '../../store/store.js'
import { findRemovedStack } from '../rules/removed-stacks.js'
import { findRunningRestore, replaceRestore } from '../rules/restores.js'
import { chooseSnapshot, describeDefaultChoice, revisionOfSnapshot } from '../rules/snapshot-choice.js'
import { confirmSnapshot } from '../rules/snapshot-losses.js'
import { checkMayKeepReplaced } from '../rules/snapshot-retention.js'
import { findSnapshotOf } from './from-snapshot.js'
import { listMissingImages } from './missing-images.js'
import { checkMayRestore, checkRestoreTurn, checkRights, checkStandaloneUsers } from './obstacles.js'
import { planRestore } from './plan.js'
import {
  describeConsumption,
  describeOtherImages,
  describeOutsideDatabase,
  describeStayingData,
  describeStoppedServices,
} from './rollback-notes.js'
import { listTooLargeToCopy } from './room-for-copies.js'

const planTimeoutMs = 60_000

/** The fields of a snapshot that a rollback uses. A moment that a user has chosen has no record until its restore begins. */
export type Returnable = Pick<StackSnapshot, 'id' | 'stack' | 'description'> & { keptId?: string }

export function rollbackOrderOf(stack: string, backupId: string, actor: Actor): RestoreOrder {
  return { kind: 'rollback', stack, original: stack, backupId, actor }
}

/** Throws whatever would refuse the rollback. `revision` is the one to go back to, or 0 for the default. */
export async function planDataRollback(
  deps: ChangeDeps,
  stack: string,
  revision: number,
  actor: Actor,
): Promise<RestorePlan> {
  const view = deps.store.view()
  checkRights(view, rollbackOrderOf(stack, '', actor))
  const running = describeRunningRollback(view, stack)
  if (running && (revision === 0 || revision === running.revision)) return running
  checkMayBegin(view, stack, actor)
  const recorded = chooseSnapshot(view, stack, revision)
  // A node may have deleted its part unnoticed. The second choice then lacks that part, or throws.
  const isWhole = await confirmSnapshot(deps, recorded)
  const snapshot = isWhole ? recorded : chooseSnapshot(deps.store.view(), stack, revisionOfSnapshot(recorded))
  const plan = await planReturnTo(deps, snapshot, actor)
  return { ...plan, notes: [...(revision === 0 ? describeDefaultChoice(view, snapshot) : []), ...plan.notes] }
}

export function checkMayBegin(tx: ReadTx, stack: string, actor: Actor): void {
  checkRestoreTurn(tx, rollbackOrderOf(stack, '', actor), [])
  if (membersOf(tx, stack, 'service').length > 0) return
  const remedy =
    findRemovedStack(tx, stack)?.state === 'kept'
      ? `It was removed: first bring it back with "${restoreCommand(stack, removalMomentId)}"`
      : 'If a snapshot of it is left, open that as a copy with --as NAME'
  throw notFound(`stack ${stack} not found. ${remedy}`)
}

export async function planReturnTo(deps: ChangeDeps, snapshot: Returnable, actor: Actor): Promise<RestorePlan> {
  const view = deps.store.view()
  const { id, stack, description } = snapshot
  checkMayKeepReplaced(view, stack)
  const planned = await planRestore(deps, rollbackOrderOf(stack, id, actor), description)
  const missing = listMissingImages(deps, snapshot)
  if (missing.length > 0) throw conflict(missing.join('\n'))
  using limit = new TimeLimit(deps.clock, planTimeoutMs, () => unavailable('the node does not answer'))
  await checkStandaloneUsers(deps, planned.parts, limit.signal)
  const services = planned.objects.services.map((spec) => ({ id: '' as ServiceId, spec }))
  const notes = [
    ...(description.failures ?? []),
    ...describeStayingData(view, description),
    ...describeOutsideDatabase(description),
    ...describeOtherImages(view, description),
    ...describeStoppedServices(planned.objects.services),
    ...describeConsumption(await listTooLargeToCopy(deps, snapshot, limit.signal)),
    ...planned.notes,
    ...[...(await findOutsideWriters(deps, services)).values()].flat(),
  ]
  return { ...summarize(view, snapshot), replaces: true, isRunning: false, parts: planned.parts, notes }
}

export function orderDataRollback(
  tx: WriteTx,
  deps: ChangeDeps,
  stack: string,
  { revision, planId }: RollbackChoice,
  actor: Actor,
): void {
  checkMayRestore(tx, rollbackOrderOf(stack, '', actor))
  orderReturnTo(tx, deps, chooseSnapshot(tx, stack, revision), planId, actor)
}

/** Throws `conflict` unless the plan is still the same. So a request that is sent twice never undoes itself. */
export function orderReturnTo(
  tx: WriteTx,
  { ids, clock }: ChangeDeps,
  snapshot: Returnable,
  planId: string,
  actor: Actor,
): void {
  const { id } = summarize(tx, snapshot)
  if (id !== planId) throw outdatedPlan(planId, id)
  checkMayKeepReplaced(tx, snapshot.stack)
  replaceRestore(tx, rollbackOrderOf(snapshot.stack, snapshot.id, actor), ids.objectId(), clock.nowMs())
}

/** The id of a plan stands for the snapshot with the data that it still has, and for the revision that it replaces. */
function summarize(
  tx: ReadTx,
  { id: backupId, stack, description }: Returnable,
  replaced = tx.get('stack', stack)?.revisions.at(-1)?.number,
) {
  const id = createHash('sha256')
    .update(`${backupId} ${description.data.length} ${replaced}`)
    .digest('hex')
    .slice(0, 12)
  return { id, backupId, timeMs: description.timeMs, revision: description.revision }
}

export function describeRunningRollback(tx: ReadTx, stack: string): RestorePlan | undefined {
  const running = findRunningRestore(tx, stack)
  const snapshot = running?.kind === 'rollback' ? findSnapshotOf(tx, running) : undefined
  if (!running || !snapshot) return undefined
  const { parts, notes, revision } = running
  return {
    ...summarize(tx, snapshot, revision > 0 ? revision - 1 : undefined),
    replaces: false,
    isRunning: true,
    parts,
    notes,
  }
}
