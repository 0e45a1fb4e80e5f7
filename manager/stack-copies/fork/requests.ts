import { TimeLimit } from '#base/clock.js'
import { conflict, invalid, unavailable } from '#base/errors.js'
import { asSentence } from '#base/sentence.js'
import { unknownActor, type Actor } from '#model/access/actor.js'
import type { RestoreOrder, StackRestore } from '#model/backups/stack-restore.js'
import { nothingChanged } from '#model/stacks/change-plan.js'
import {
  forkLifetimeMs,
  rehearsalLifetimeMs,
  type ForkControl,
  type ForkPlan,
  type ForkRequest,
} from '#model/stacks/stack-fork.js'
import { describeLifetime, type Lifetime } from '#model/stacks/stack-lifetime.js'
import { isRehearsalName } from '#model/stacks/stack-seal.js'
import type { ChangeDeps } from '../../control/deps.js'
import { grantedLifetimeOf } from '../../stacks/lifetime.js'
import type { ReadTx } from '../../store/store.js'
import { planRestore } from '../restore/plan.js'
import { getRestore } from '../restore/get-restore.js'
import { startRestore } from '../rules/restores.js'
import { checkSnapshot } from '../rules/snapshot-check.js'
import { describeForSnapshot, type SnapshotContents } from '../rules/snapshot-contents.js'
import { listWithoutRoom, withoutData } from '../rules/snapshot-parts.js'
import { startSnapshot } from '../rules/snapshots.js'
import { describeEgressRisks, describeMissingData, describeOpenRoutes } from './concerns.js'
import { checkForkable, checkNoLeftovers } from './obstacles.js'
import { readOpenings } from './openings.js'

const askTimeoutMs = 60_000

export function createForkControl(deps: ChangeDeps): ForkControl {
  return {
    planFork: (request, actor = unknownActor) => planFork(deps, request, actor),
    forkStack: (request, actor = unknownActor) => startFork(deps, request, actor),
  }
}

async function planFork(deps: ChangeDeps, request: ForkRequest, actor: Actor): Promise<ForkPlan> {
  const { planned, fork } = await tryFork(deps, request, actor)
  const mustBeWhole = isRehearsalName(request.stack)
  const { obstacles, leftOut, bytes } = await checkSnapshot(deps, request.original, 'fork', undefined, { mustBeWhole })
  if (obstacles.length > 0)
    throw conflict(
      `stack ${request.original} cannot be forked. ${obstacles.map(asSentence).join(' ')} ${nothingChanged}`,
    )
  const ofLifetime = fork.lifetime.durationMs > 0 ? [`${request.stack} expires ${describeLifetime(fork.lifetime)}`] : []
  return {
    bytes,
    without: listWithoutRoom(leftOut),
    notes: [...planned.notes, ...ofLifetime],
    concerns: [
      ...describeMissingData(leftOut),
      ...describeEgressRisks(planned, fork.openings),
      ...describeOpenRoutes(planned),
    ],
  }
}

/** One transaction records the snapshot and its restore, so a new leader finds both or neither. */
async function startFork(deps: ChangeDeps, request: ForkRequest, actor: Actor): Promise<StackRestore> {
  const { store, ids, clock } = deps
  const { order } = (await tryFork(deps, request, actor)).planned
  return store.update((tx) => {
    checkForkable(tx, request, actor)
    const nowMs = clock.nowMs()
    const snapshot = { id: order.backupId, stack: order.original, cause: 'fork', actor, beforeRevision: 0 } as const
    startSnapshot(tx, { ...snapshot, ...describeCopied(tx.base, request) }, nowMs)
    startRestore(tx, order, ids.objectId(), nowMs)
    return getRestore(tx, order.stack)
  })
}

/** Makes the fork on a copy of the store, so that a refusal comes before any data is copied. */
async function tryFork(deps: ChangeDeps, request: ForkRequest, actor: Actor) {
  const { stack, original } = request
  const view = deps.store.view()
  checkForkable(view, request, actor)
  if (isRehearsalName(stack) && request.http.length + request.egress.length > 0)
    throw invalid('a rehearsal has no route and no way out: use a fork for that')
  if (isRehearsalName(stack) && request.without?.length) throw invalid('a rehearsal needs all data: use a fork instead')
  const { description } = describeCopied(view, request)
  const fork = { openings: readOpenings(view, request, description), lifetime: chooseLifetime(view, request) }
  const backupId = deps.ids.objectId()
  const order: RestoreOrder = { kind: 'fork', stack, original, actor, backupId, fork }
  const planned = await planRestore(deps, order, description)
  using limit = new TimeLimit(deps.clock, askTimeoutMs, () => unavailable('the nodes do not list their volumes'))
  await checkNoLeftovers(deps, planned, limit.signal)
  return { planned, fork }
}

function describeCopied(tx: ReadTx, { original, without = [] }: ForkRequest): SnapshotContents {
  const { description, limits } = describeForSnapshot(tx, original)
  return { description: withoutData(description, without), limits }
}

/** A fork's volumes always go with it, so that no forgotten copy of the original's data stays. */
export function chooseLifetime(tx: ReadTx, { stack, lifetime }: ForkRequest): Lifetime {
  const chosenMs = (lifetime ?? grantedLifetimeOf(tx, stack))?.durationMs ?? forkLifetimeMs
  return { durationMs: isRehearsalName(stack) ? rehearsalLifetimeMs : chosenMs, removesVolumes: chosenMs > 0 }
}
