import { must } from '#base/assert.js'
import { conflict } from '#base/errors.js'
import type { Actor } from '#model/access/actor.js'
import type { RestorePlan } from '#model/backups/restore-requests.js'
import { removalMomentId, removalReason } from '#model/backups/stack-moment.js'
import type { StackRestore } from '#model/backups/stack-restore.js'
import { refusedChanges, type PlannedChange } from '#model/stacks/change-plan.js'
import type { ReadTx } from '../../store/store.js'
import { rightsOf } from '../../users/rules/rights.js'
import { applyReturn, planReturn, prepareReturn } from '../restore/removed/requests.js'
import type { RestoreDeps } from '../restore/steps.js'
import { findRemovedStack, removalIdOf, wasDeployerOf } from '../rules/removed-stacks.js'
import { findRunningRestore, replaceRestore } from '../rules/restores.js'
import { describeRunning, type Choice, type WayBack } from './way-back.js'

/** A removed stack comes back to the data that it has left. Nothing is replaced, so its restore begins at the last phase. */
export const removedStack: WayBack = { plan, start }

/** Somebody who has got the name only later must not learn that such a stack was removed. */
export function isAwayOrReturning(tx: ReadTx, stack: string, actor: Actor): boolean {
  const snapshot = findRemovedStack(tx, stack)
  if (!snapshot) return findReturn(tx, stack) !== undefined
  return rightsOf(tx, actor).role === 'admin' || (actor.kind === 'user' && wasDeployerOf(tx, snapshot, actor.name))
}

function findReturn(tx: ReadTx, stack: string): StackRestore | undefined {
  const running = findRunningRestore(tx, stack)
  return running?.backupId === removalIdOf(stack) ? running : undefined
}

async function plan(deps: RestoreDeps, { stack, actor }: Choice): Promise<RestorePlan> {
  const view = deps.store.view()
  const snapshot = findRemovedStack(view, stack)
  if (!snapshot) {
    const running = must(findReturn(view, stack), 'the stack is away or returning')
    const revision = view.get('stack', stack)?.revisions.find(({ number }) => number === running.revision)?.rollbackTo
    return describeRunning(running, {
      momentId: removalMomentId,
      timeMs: running.backupTimeMs,
      revision: revision ?? 0,
    })
  }
  const { id, errors, changes, notes = [] } = await planReturn(deps, await prepareReturn(deps, snapshot, actor))
  if (errors.length > 0) throw refusedChanges(errors)
  const { timeMs, revision } = snapshot.description
  return {
    id,
    momentId: removalMomentId,
    reason: removalReason,
    backupId: snapshot.id,
    timeMs,
    revision,
    replaces: false,
    isRunning: false,
    parts: [],
    notes: [...notes, ...changes.flatMap(describeChange)],
  }
}

function describeChange({ kind, name, action, problem, warnings }: PlannedChange): string[] {
  return [
    ...(action === 'update' ? [`${kind} ${name} gets its former content`] : []),
    ...(problem === '' ? [] : [`${name} cannot start: ${problem}`]),
    ...warnings,
  ]
}

async function start(deps: RestoreDeps, { stack, actor }: Choice, planId = ''): Promise<void> {
  const snapshot = findRemovedStack(deps.store.view(), stack)
  if (!snapshot) throw conflict(`stack ${stack} is back already`)
  const { errors } = await applyReturn(deps, await prepareReturn(deps, snapshot, actor), planId, (tx, { revision }) => {
    if (revision === undefined) throw conflict(`stack ${stack} is too large for a history, which a restore needs`)
    const order = { kind: 'rollback', stack, original: stack, backupId: snapshot.id, actor, planId } as const
    replaceRestore(tx, order, deps.ids.objectId(), deps.clock.nowMs())
    const restore = must(tx.get('stackRestore', stack), 'the restore was just written')
    tx.update('stackRestore', { ...restore, phase: 'starting', revision, backupTimeMs: snapshot.description.timeMs })
  })
  if (errors.length > 0) throw refusedChanges(errors)
}
