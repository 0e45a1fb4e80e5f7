/* The plan and the start of `skep stack rollback --data`. */
import { createHash } from 'node:crypto'
import { TimeLimit } from '#base/clock.js'
import { conflict, notFound, unavailable } from '#base/errors.js'
import type { Actor } from '#model/access/actor.js'
import type { RestorePlan, RollbackChoice } from '#model/backups/restore-requests.js'
import type { RestoreOrder } from '#model/backups/stack-restore.js'
import type { StackSnapshot } from '#model/backups/stack-snapshot.js'
import type { ServiceId } from '#model/ids.js'
import { outdatedPlan } from '#model/stacks/change-plan.js'
import type { ChangeDeps } from '../../control/deps.js'
import { findOutsideWriters } from '../../control/outside-writers.js'
import { membersOf } from '../../stacks/rules/members.js'
import type { ReadTx, WriteTx } from '../../store/store.js'
import { findRunningRestore, replaceRestore } from '../rules/restores.js'
import { chooseSnapshot, describeDefaultChoice, revisionOfSnapshot } from '../rules/snapshot-choice.js'
import { confirmSnapshot } from '../rules/snapshot-losses.js'
import { findSnapshotOf } from './from-snapshot.js'
import { listMissingImages } from './missing-images.js'
import { checkMayRestore, checkRestoreTurn, checkRights, checkStandaloneUsers } from './obstacles.js'
import { planRestore } from './plan.js'
import { describeOtherImages, describeOutsideDatabase, describeStayingData } from './rollback-notes.js'

const planTimeoutMs = 60_000

function orderOf(stack: string, backupId: string, actor: Actor): RestoreOrder {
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
  checkRights(view, orderOf(stack, '', actor))
  const running = describeRunning(view, stack)
  if (running && (revision === 0 || revision === running.revision)) return running
  checkRestoreTurn(view, orderOf(stack, '', actor), [])
  if (membersOf(view, stack, 'service').length === 0)
    throw notFound(`stack ${stack} not found. To bring back a removed stack with its data, leave out --data`)
  const snapshot = chooseSnapshot(view, stack, revision)
  const summary = summarize(view, snapshot)
  // A node may have deleted its part unnoticed, in which case the second choice throws.
  if (!(await confirmSnapshot(deps, snapshot))) chooseSnapshot(deps.store.view(), stack, summary.revision)
  const planned = await planRestore(deps, orderOf(stack, snapshot.id, actor), snapshot.description)
  const missing = listMissingImages(deps, snapshot)
  if (missing.length > 0) throw conflict(missing.join('\n'))
  using limit = new TimeLimit(deps.clock, planTimeoutMs, () => unavailable('the node does not answer'))
  await checkStandaloneUsers(deps, planned.parts, limit.signal)
  const services = planned.objects.services.map((spec) => ({ id: '' as ServiceId, spec }))
  const notes = [
    ...(revision === 0 ? describeDefaultChoice(view, snapshot) : []),
    ...(snapshot.description.failures ?? []),
    ...describeStayingData(view, snapshot.description),
    ...describeOutsideDatabase(snapshot.description),
    ...describeOtherImages(view, snapshot),
    ...planned.notes,
    ...[...(await findOutsideWriters(deps, services)).values()].flat(),
  ]
  return { ...summary, replaces: true, isRunning: false, parts: planned.parts, notes }
}

/** Throws `conflict` unless the plan is still the same. So a request that is sent twice never undoes itself. */
export function orderDataRollback(
  tx: WriteTx,
  { ids, clock }: ChangeDeps,
  stack: string,
  { revision, planId }: RollbackChoice,
  actor: Actor,
): void {
  checkMayRestore(tx, orderOf(stack, '', actor))
  const { id, backupId } = summarize(tx, chooseSnapshot(tx, stack, revision))
  if (id !== planId) throw outdatedPlan(planId, id)
  replaceRestore(tx, orderOf(stack, backupId, actor), ids.objectId(), clock.nowMs())
}

/** The id of a plan stands for the snapshot, and for the revision that it replaces. */
function summarize(
  tx: ReadTx,
  snapshot: StackSnapshot,
  replaced = tx.get('stack', snapshot.stack)?.revisions.at(-1)?.number,
) {
  const id = createHash('sha256').update(`${snapshot.id} ${replaced}`).digest('hex').slice(0, 12)
  return { id, backupId: snapshot.id, timeMs: snapshot.description.timeMs, revision: revisionOfSnapshot(snapshot) }
}

function describeRunning(tx: ReadTx, stack: string): RestorePlan | undefined {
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
