/* Opens a moment on the nodes as a fork. Unlike a new snapshot, its data is copied, so that the moment stays. */
import { TimeLimit } from '#base/clock.js'
import { conflict, invalid, unavailable } from '#base/errors.js'
import { groupBy } from '#base/group.js'
import { listSome } from '#base/list-some.js'
import type { RestorePlan } from '#model/backups/restore-requests.js'
import type { SavedGroup, StackDescription } from '#model/backups/stack-backup.js'
import type { RestoreOrder } from '#model/backups/stack-restore.js'
import { outdatedPlan } from '#model/stacks/change-plan.js'
import { describeLifetime } from '#model/stacks/stack-lifetime.js'
import { isRehearsalName } from '#model/stacks/stack-seal.js'
import type { ChangeDeps } from '../../control/deps.js'
import { keepsItsFiles } from '../../data/rules/directory-homes.js'
import { checkForkName, checkNoLeftovers } from '../fork/obstacles.js'
import { readOpenings } from '../fork/openings.js'
import { chooseLifetime } from '../fork/requests.js'
import { listMissingImages } from '../restore/missing-images.js'
import { planRestore } from '../restore/plan.js'
import { describeStoppedServices } from '../restore/rollback-notes.js'
import { listTooLargeToCopy } from '../restore/room-for-copies.js'
import type { RestoreDeps } from '../restore/steps.js'
import { startRestore } from '../rules/restores.js'
import { withData } from '../rules/snapshot-parts.js'
import { hasDatabase, nameSavedData } from '../rules/snapshot-reach.js'
import { momentIdOf, startSnapshot } from '../rules/snapshots.js'
import { changeBytesMax } from '../../stacks/record.js'
import { compareData, withHeldSources } from './describe.js'
import { findOnNodes } from './find.js'
import { nodesTimeoutMs } from './list.js'
import type { Choice, WayBack } from './way-back.js'

/** A moment whose data is on the nodes starts beside its stack. */
export const beside: WayBack = { plan: async (deps, choice) => (await tryCopy(deps, choice)).plan, start }

/** One transaction records the choice and its restore, so a new leader finds both or neither. */
async function start(deps: RestoreDeps, choice: Choice, planId = ''): Promise<void> {
  const { actor } = choice
  const { plan, order, description } = await tryCopy(deps, choice)
  if (plan.id !== planId) throw outdatedPlan(planId, plan.id)
  await deps.store.update((tx) => {
    const nowMs = deps.clock.nowMs()
    checkForkName(tx, choice, description.objects.services)
    const row = { id: order.backupId, stack: order.original, actor, beforeRevision: 0, description }
    startSnapshot(tx, { ...row, cause: 'choice', state: 'kept' }, nowMs)
    startRestore(tx, { ...order, planId }, deps.ids.objectId(), nowMs)
  }, changeBytesMax)
}

async function tryCopy(deps: RestoreDeps, choice: Choice) {
  const { stack, original, actor } = choice
  const moment = await findOnNodes(deps, choice)
  const view = deps.store.view()
  const request = { stack, original, http: [], egress: [], env: [] }
  if (isRehearsalName(stack)) throw invalid(`the name ${stack} is reserved for skep's own copies: choose another one`)
  checkForkName(view, request, moment.description.objects.services)
  using limit = new TimeLimit(deps.clock, nodesTimeoutMs, () => unavailable('the nodes are slow to answer: try again'))
  // The choice has no set of its own, so its end deletes nothing.
  const { description, omissions } = await selectAvailable(deps, withHeldSources(moment), limit.signal)
  const fork = { openings: readOpenings(view, request, description), lifetime: chooseLifetime(view, request) }
  const order: RestoreOrder = { kind: 'fork', stack, original, actor, backupId: deps.ids.objectId(), fork }
  const planned = await planRestore(deps, order, description)
  const missing = listMissingImages(deps, { description })
  if (missing.length > 0) throw conflict(missing.join('\n'))
  await checkNoLeftovers(deps, planned, limit.signal)
  const { lacks } = compareData(moment.description, [])
  const notes = [
    ...(moment.notes ?? []),
    ...omissions.map((omission) => `${stack} gets nothing of ${omission}`),
    ...(lacks.length > 0 ? [`${stack} gets nothing of ${listSome(lacks)}, because that moment lacks it`] : []),
    ...describeStoppedServices(planned.objects.services),
    ...planned.notes,
    ...(fork.lifetime.durationMs > 0 ? [`${stack} expires ${describeLifetime(fork.lifetime)}`] : []),
  ]
  const id = momentIdOf({ id: [stack, moment.id, ...omissions].join(' '), beforeRevision: 0 })
  const { timeMs, revision } = description
  const plan: RestorePlan = {
    id,
    momentId: moment.id,
    reason: moment.reason,
    backupId: moment.id,
    timeMs,
    revision,
    replaces: false,
    isRunning: false,
    parts: planned.parts,
    notes,
  }
  return { plan, order, description }
}

/** Keeps the groups whose nodes are up and have room for a copy. Throws if the room is enough for none, or not for a database. */
async function selectAvailable(deps: ChangeDeps, whole: StackDescription, signal: AbortSignal) {
  const nameAll = (groups: SavedGroup[]): string => listSome(nameSavedData(groups.flatMap(({ sources }) => sources)))
  const onLiveNodes = whole.data.filter(({ nodeId }) => {
    const node = deps.store.view().get('node', nodeId)
    return node && keepsItsFiles(node)
  })
  // Without any, the plan says which node to bring back.
  const reachable = onLiveNodes.length > 0 ? onLiveNodes : whole.data
  const tooLarge = await listTooLargeToCopy(deps, { description: withData(whole, reachable) }, signal)
  const fitting = reachable.filter((group) => !tooLarge.includes(group))
  const needed = fitting.length === 0 ? tooLarge : tooLarge.filter((group) => hasDatabase(whole, group))
  if (needed[0])
    throw conflict(
      `${needed[0].nodeName} has no room for a copy of ${nameAll(needed)}. Free some space there, or open a backup, which can go to any node`,
    )
  const unreachable = whole.data.filter((group) => !reachable.includes(group))
  const omissions = [
    ...[...groupBy(unreachable, ({ nodeName }) => nodeName)].map(
      ([host, some]) => `${nameAll(some)}, because ${host} is down`,
    ),
    ...(tooLarge.length > 0 ? [`${nameAll(tooLarge)}, because the disk has no room for a copy`] : []),
  ]
  return { description: withData(whole, fitting), omissions }
}
