/* Finds the moment on the nodes from which a user wants files. It writes nothing, so any manager can do it. */
import { TimeLimit } from '#base/clock.js'
import { conflict, notFound, unavailable } from '#base/errors.js'
import type { Actor } from '#model/access/actor.js'
import { endOfChoiceMs } from '#model/backups/backup-choice.js'
import { isMomentId, isOfMoment, isWholeMomentId } from '#model/backups/moment-choice.js'
import { isHeldMomentId, type ReadableMoment } from '#model/backups/stack-moment.js'
import type { CopiesDeps } from '../../volume-copies/inventory/list-copies.js'
import { findFinalLayers } from '../rules/left-layers.js'
import { removalIdOf } from '../rules/removed-stacks.js'
import { describeUnusable } from '../rules/snapshot-choice.js'
import { momentIdOf } from '../rules/snapshots.js'
import { momentOfSnapshot, withHeldSources, type NodeMoment } from './describe.js'
import { findHeldMoments } from './held-copies.js'
import { listMomentSnapshots, nodesTimeoutMs } from './list.js'

/**
 * `choice` comes from `normalizeMomentChoice`, or is empty for the newest. Undefined if only a backup can be meant. Throws
 * for the id of a moment that is gone.
 */
export async function findReadableMoment(
  deps: CopiesDeps,
  stack: string,
  choice: string,
  actor: Actor,
): Promise<ReadableMoment | undefined> {
  const moment = await (isMomentId(choice) ? findById : findByTime)(deps, stack, choice, actor)
  const final = moment?.snapshot ? momentOfSnapshot(await findFinalLayers(deps, moment.snapshot)) : moment
  return final && { id: final.id, kind: final.kind, description: withHeldSources(final) }
}

async function findById(deps: CopiesDeps, stack: string, id: string, actor: Actor): Promise<NodeMoment | undefined> {
  const listing = `See "skep restore ${stack}"`
  const snapshots = listMomentSnapshots(deps.store.view(), stack, actor).filter((one) =>
    isOfMoment(id, momentIdOf(one)),
  )
  if (new Set(snapshots.map(momentIdOf)).size > 1)
    throw conflict(`several moments of ${stack} begin with ${id}: give more of the id`)
  const snapshot = snapshots.at(-1)
  if (snapshot && snapshot.state !== 'kept') throw conflict(`${describeUnusable(snapshot)}. ${listing}`)
  if (snapshot) return momentOfSnapshot(snapshot)
  if (!isWholeMomentId(id)) return undefined
  const held = isHeldMomentId(id) ? (await listHeldMoments(deps, stack, actor)).find((one) => one.id === id) : undefined
  if (!held) throw notFound(`stack ${stack} has no moment ${id.slice(0, 100)}. ${listing}`)
  return held
}

/** As in `chooseMoment`, no time means an old copy, a standby copy or replaced data. */
async function findByTime(
  deps: CopiesDeps,
  stack: string,
  time: string,
  actor: Actor,
): Promise<NodeMoment | undefined> {
  const tx = deps.store.view()
  const snapshots = listMomentSnapshots(tx, stack, actor).filter(({ state }) => state === 'kept')
  const held = tx.get('stackSnapshot', removalIdOf(stack)) ? await listHeldMoments(deps, stack, actor) : []
  const untilMs = time === '' ? Infinity : endOfChoiceMs(time)
  return [...snapshots.map(momentOfSnapshot), ...held]
    .filter(({ kind, description }) => (kind === 'snapshot' || kind === 'removal') && description.timeMs <= untilMs)
    .sort((a, b) => a.description.timeMs - b.description.timeMs)
    .at(-1)
}

async function listHeldMoments(deps: CopiesDeps, stack: string, actor: Actor): Promise<NodeMoment[]> {
  using limit = new TimeLimit(deps.clock, nodesTimeoutMs, () => unavailable('the nodes are slow to answer: try again'))
  return (await findHeldMoments(deps, stack, actor, limit.signal)).moments
}
