/* Leads each kind of moment to the restore that brings it back. */
import { TimeLimit } from '#base/clock.js'
import { conflict, invalid, notFound, unavailable } from '#base/errors.js'
import { unknownActor, type Actor } from '#model/access/actor.js'
import type { MomentChoice, RestoreControl, RestorePlan, RestoreRequest } from '#model/backups/restore-requests.js'
import { oldCopyIdPrefix, removalMomentId, type MomentControl, type StackMoment } from '#model/backups/stack-moment.js'
import type { StackRestore } from '#model/backups/stack-restore.js'
import { checkStackName } from '#model/stacks/stack.js'
import { checkMayDeploy } from '../../specs/access/refusal.js'
import { changeBytesMax } from '../../stacks/record.js'
import { membersOf } from '../../stacks/rules/members.js'
import { checkTurn } from '../../stacks/rules/operations/turns.js'
import type { ReadTx, WriteTx } from '../../store/store.js'
import { checkMayRestore, checkRights } from '../restore/obstacles.js'
import { createRestoreControl, getRestore } from '../restore/requests.js'
import {
  checkMayBegin,
  describeRunningRollback,
  orderReturnTo,
  planReturnTo,
  rollbackOrderOf,
  type Returnable,
} from '../restore/rollback-requests.js'
import type { RestoreDeps } from '../restore/steps.js'
import { listKnownObstacles } from '../rules/snapshot-check.js'
import { describeUnusable } from '../rules/snapshot-choice.js'
import { describeForSnapshot, listSnapshotData } from '../rules/snapshot-contents.js'
import { confirmSnapshot } from '../rules/snapshot-losses.js'
import { listSnapshots, momentIdOf, startSnapshot } from '../rules/snapshots.js'
import { encodeNodeMoment, momentOfSnapshot, type NodeMoment } from './describe.js'
import { findHeldMoments } from './held-copies.js'
import { listMoments, listMomentSnapshots, namePresentData, nodesTimeoutMs } from './list.js'
import { planCopy, startCopy } from './open-beside.js'

type MomentRequest = RestoreRequest & { moment: MomentChoice }

/** The control API of restores, which also takes requests for a moment. */
export function createMomentControl(deps: RestoreDeps): RestoreControl & MomentControl {
  const restores = createRestoreControl(deps)
  return {
    ...restores,
    planRestore: ({ moment, ...request }, actor = unknownActor) =>
      moment ? planMoment(deps, restores, { ...request, moment }, actor) : restores.planRestore(request, actor),
    restoreStack: ({ moment, ...request }, actor = unknownActor) =>
      moment ? restoreMoment(deps, restores, { ...request, moment }, actor) : restores.restoreStack(request, actor),
    listMoments: (stack, actor = unknownActor) => listMoments(deps, stack, actor),
    requestSnapshot: (stack, actor = unknownActor) =>
      deps.store.update((tx) => requestSnapshot(tx, deps, stack, actor), changeBytesMax),
    async getSnapshot({ stack, id }, actor = unknownActor) {
      const view = deps.store.view()
      const snapshot = findSnapshot(view, stack, id, actor)
      if (!snapshot) throw notFound(`stack ${stack} has no snapshot ${id.slice(0, 100)}`)
      return encodeNodeMoment(momentOfSnapshot(snapshot), namePresentData(view, stack))
    },
  }
}

const findSnapshot = (tx: ReadTx, stack: string, id: string, actor: Actor) =>
  listMomentSnapshots(tx, stack, actor).findLast((one) => momentIdOf(one) === id)

/** Like a fork, it needs code and data that belong together. */
function requestSnapshot(tx: WriteTx, { ids, clock }: RestoreDeps, stack: string, actor: Actor): StackMoment {
  checkStackName(stack)
  checkMayDeploy(tx, actor, stack)
  if (membersOf(tx, stack, 'service').length === 0)
    throw notFound(`stack ${stack} not found: "skep stack ls" shows the stacks`)
  checkTurn(tx, 'fork', { stack })
  if (listSnapshots(tx, stack).some(({ cause, state }) => cause === 'request' && state === 'taking'))
    throw conflict(`a snapshot of stack ${stack} is being taken already. Wait until "skep restore ${stack}" lists it`)
  const data = listSnapshotData(tx, stack)
  if (data.included.length === 0)
    throw conflict(
      `stack ${stack} has no data for a snapshot: it writes to no named volume or directory of a node, or "x-snapshot" leaves them out`,
    )
  const [obstacle] = listKnownObstacles(tx, describeForSnapshot(tx, stack, data), data.included)
  if (obstacle !== undefined) throw conflict(`no snapshot of stack ${stack} can be taken, because ${obstacle}`)
  const order = { id: ids.objectId(), stack, actor, beforeRevision: 0, isOptional: true }
  return encodeNodeMoment(momentOfSnapshot(startSnapshot(tx, { ...order, cause: 'request' }, clock.nowMs())), [])
}

async function planMoment(
  deps: RestoreDeps,
  restores: RestoreControl,
  request: MomentRequest,
  actor: Actor,
): Promise<RestorePlan> {
  const {
    stack,
    original,
    moment: { id },
  } = request
  if (isOfBackup(deps.store.view(), request, actor)) {
    const plan = await restores.planRestore({ stack, original, at: id }, actor)
    return { ...plan, id: plan.backupId }
  }
  const running = stack === original ? describeRunningRollback(deps.store.view(), stack) : undefined
  const chosenId = findSnapshot(deps.store.view(), original, id, actor)?.id ?? choiceIdOf(stack, id)
  if (running?.backupId === chosenId) return running
  const moment = await findOnNodes(deps, request, actor)
  if (stack !== original) return planCopy(deps, request, moment, actor)
  checkMayBegin(deps.store.view(), stack, actor)
  return planReturnTo(deps, toReturnable(stack, moment), actor)
}

async function restoreMoment(
  deps: RestoreDeps,
  restores: RestoreControl,
  request: MomentRequest,
  actor: Actor,
): Promise<StackRestore> {
  const {
    stack,
    original,
    moment: { id, planId },
  } = request
  if (isOfBackup(deps.store.view(), request, actor)) {
    if (!planId.startsWith(id)) throw invalid('PlanID must be the ID of a plan')
    return restores.restoreStack({ stack, original, at: planId }, actor)
  }
  const moment = await findOnNodes(deps, request, actor)
  if (stack !== original) await startCopy(deps, request, moment, planId, actor)
  else
    await deps.store.update((tx) => {
      checkMayRestore(tx, rollbackOrderOf(stack, '', actor))
      checkMayBegin(tx, stack, actor)
      const chosen = toReturnable(stack, moment)
      orderReturnTo(tx, deps, chosen, planId, actor)
      if (moment.snapshot) return
      if (tx.get('stackSnapshot', chosen.id)) tx.remove('stackSnapshot', chosen.id)
      startSnapshot(tx, { ...chosen, cause: 'choice', state: 'kept', actor, beforeRevision: 0 }, deps.clock.nowMs())
    }, changeBytesMax)
  return getRestore(deps.store.view(), stack)
}

/** Also checks the rights, so that nobody learns from an error which moments another stack has. */
function isOfBackup(tx: ReadTx, { stack, original, moment: { id } }: MomentRequest, actor: Actor): boolean {
  for (const name of [original, stack]) checkStackName(name)
  checkRights(tx, { kind: stack === original ? 'rollback' : 'fork', stack, original, actor })
  return /^[0-9a-f]{12}$/.test(id) && !findSnapshot(tx, original, id, actor)
}

const choiceIdOf = (stack: string, momentId: string): string => `${momentId}.${stack}`

const toReturnable = (stack: string, { id, description, snapshot }: NodeMoment): Returnable =>
  snapshot ?? { id: choiceIdOf(stack, id), stack, description }

/** Throws unless the moment is still there. */
async function findOnNodes(
  deps: RestoreDeps,
  { original, moment: { id } }: MomentRequest,
  actor: Actor,
): Promise<NodeMoment> {
  const listing = `"skep restore ${original}" lists the moments that are left`
  if (id === removalMomentId || id.startsWith(oldCopyIdPrefix)) {
    using limit = new TimeLimit(deps.clock, nodesTimeoutMs, () =>
      unavailable('the nodes are slow to answer: try again'),
    )
    const found = (await findHeldMoments(deps, original, actor, limit.signal)).moments.find((one) => one.id === id)
    if (found) return found
  }
  const recorded = findSnapshot(deps.store.view(), original, id, actor)
  if (recorded?.state === 'kept') await confirmSnapshot(deps, recorded)
  const snapshot = findSnapshot(deps.store.view(), original, id, actor)
  if (!snapshot) throw notFound(`stack ${original} has no moment ${id.slice(0, 100)}. ${listing}`)
  if (snapshot.state !== 'kept') throw conflict(`${describeUnusable(snapshot)}. ${listing}`)
  return momentOfSnapshot(snapshot)
}
