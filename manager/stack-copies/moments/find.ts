import { TimeLimit } from '#base/clock.js'
import { conflict, notFound, unavailable } from '#base/errors.js'
import type { Actor } from '#model/access/actor.js'
import { isHeldMomentId } from '#model/backups/stack-moment.js'
import type { StackSnapshot } from '#model/backups/stack-snapshot.js'
import type { ReadTx } from '../../store/store.js'
import type { RestoreDeps } from '../restore/steps.js'
import { findFinalLayers } from '../rules/left-layers.js'
import { describeOtherWays, describeUnusable } from '../rules/snapshot-choice.js'
import { confirmSnapshot } from '../rules/snapshot-losses.js'
import { momentIdOf } from '../rules/snapshots.js'
import { momentOfSnapshot, type NodeMoment } from './describe.js'
import { findHeldMoments } from './held-copies.js'
import { listMomentSnapshots, nodesTimeoutMs } from './list.js'
import type { Choice } from './way-back.js'

/** Finds a snapshot in any state by the id of its moment. */
export const findSnapshot = (tx: ReadTx, stack: string, id: string, actor: Actor): StackSnapshot | undefined =>
  listMomentSnapshots(tx, stack, actor).findLast((one) => momentIdOf(one) === id)

/** Asks the nodes, which may have deleted a part unnoticed. Throws unless the moment is still there. */
export async function findOnNodes(deps: RestoreDeps, { original, id, actor }: Choice): Promise<NodeMoment> {
  if (isHeldMomentId(id)) {
    using limit = new TimeLimit(deps.clock, nodesTimeoutMs, () =>
      unavailable('the nodes are slow to answer: try again'),
    )
    const found = (await findHeldMoments(deps, original, actor, limit.signal)).moments.find((one) => one.id === id)
    if (found) return found
  }
  const recorded = findSnapshot(deps.store.view(), original, id, actor)
  if (recorded?.state === 'kept') await confirmSnapshot(deps, recorded)
  const snapshot = findSnapshot(deps.store.view(), original, id, actor)
  if (!snapshot) throw notFound(`stack ${original} has no moment ${id.slice(0, 100)}. ${describeOtherWays(original)}`)
  if (snapshot.state !== 'kept') throw conflict(`${describeUnusable(snapshot)}. ${describeOtherWays(original)}`)
  return momentOfSnapshot(await findFinalLayers(deps, snapshot))
}
