import { conflict, StatusError } from '#base/errors.js'
import type { Actor } from '#model/access/actor.js'
import { removalKeptForMs, type StackRemoval, type StackSnapshot } from '#model/backups/stack-snapshot.js'
import type { Deployment } from '../../../changes/deployment.js'
import { writeChanges, type Outcome } from '../../../changes/write-changes.js'
import type { ChangeDeps } from '../../../control/deps.js'
import { checkMayDeploy } from '../../../specs/access/refusal.js'
import { checkTurn } from '../../../stacks/rules/operations/turns.js'
import { sealStack } from '../../../stacks/rules/seal.js'
import { addMissingVariables, sourceOf } from '../../../stacks/rules/source.js'
import { updateStackRow } from '../../../stacks/rules/stack-row.js'
import type { Steps } from '../../../store/steps.js'
import type { ReadTx, WriteTx } from '../../../store/store.js'
import { rightsOf } from '../../../users/rules/rights.js'
import { findRemovedStack, wasDeployerOf } from '../../rules/removed-stacks.js'
import { dropSnapshot } from '../../rules/snapshots.js'
import { giveLayers } from '../layers.js'
import { recordDirectories } from '../locations.js'
import { listUnfinishedRuns, skipMigrations } from '../write-rollback.js'
import type { FoundData } from './find-data.js'

/** A removal that took longer may have begun with a service that was meant to stay away. */
const oneCommandMs = 5_000

export interface StackReturn extends FoundData {
  snapshot: StackSnapshot
  deployment: Deployment
  actor: Actor
}

export function checkMayReturn(tx: ReadTx, snapshot: StackSnapshot, actor: Actor): void {
  const { stack, state, error, meta, removal } = snapshot
  checkMayDeploy(tx, actor, stack)
  if (rightsOf(tx, actor).role !== 'admin') {
    const refuse = (why: string): Error => new StatusError('forbidden', `${why}: ask an admin to bring it back`)
    if (actor.kind !== 'user' || !wasDeployerOf(tx, snapshot, actor.name))
      throw refuse(`stack ${stack} was removed before you could deploy it`)
    if (removal?.settings?.hold?.isByAdmin) throw refuse(`an admin had held stack ${stack}`)
  }
  if (state !== 'kept') throw conflict(`stack ${stack} was not kept, because ${error}`)
  if (findRemovedStack(tx, stack)?.meta.version !== meta.version)
    throw conflict(`stack ${stack} was deployed or purged meanwhile`)
  checkTurn(tx, 'rollback', { stack })
}

/** Deploys a removed stack as it was. As with `writeChanges`, only a plan may commit an outcome that has errors. */
export function* writeReturn(tx: WriteTx, deps: ChangeDeps, planned: StackReturn): Steps<Outcome> {
  const { snapshot, deployment, actor, parts, errors } = planned
  const { stack, description, removal } = snapshot
  checkMayReturn(tx, snapshot, actor)
  if (errors.length > 0) return { changes: [], errors, bases: {} }
  const { seal, lifetime, maintenance, page } = removal?.settings ?? {}
  // The seal applies to the services as they are written, and the deployment begins the lifetime again.
  if (seal) sealStack(tx, stack, seal)
  updateStackRow(tx, stack, { lifetime, maintenance, page })
  const origin = { actor, nowMs: deps.clock.nowMs(), isRestore: true, removedRevision: description.revision }
  const outcome = yield* writeChanges(tx, deployment, deps, origin)
  if (outcome.errors.length > 0) return outcome
  recordDirectories(tx, stack, parts)
  giveLayers(tx, stack, parts)
  const ofMigrations = skipMigrations(tx, stack, listUnfinishedRuns(description.objects))
  dropSnapshot(tx, snapshot.id)
  const notes = [
    ...describeLongRemoval(snapshot),
    ...planned.notes,
    ...ofMigrations,
    ...(removal ? restoreRows(tx, stack, removal) : []),
    ...(outcome.notes ?? []),
  ]
  return { ...outcome, rollbackTo: description.revision || 1, notes }
}

function describeLongRemoval({ expiresAtMs, description }: StackSnapshot): string[] {
  const endMs = expiresAtMs - removalKeptForMs
  if (endMs - description.timeMs <= oneCommandMs) return []
  return [
    `its removal went on until ${new Date(endMs).toISOString()}, and every service that was removed in that time comes back. Remove again what was meant to stay away`,
  ]
}

/** Returns notes for the user. */
function restoreRows(tx: WriteTx, stack: string, { record, settings, source }: StackRemoval): string[] {
  const notes: string[] = []
  const present = tx.get('stack', stack)
  if (record && present) tx.update('stack', { ...record, ...present })
  if (settings?.hold) {
    updateStackRow(tx, stack, { hold: settings.hold })
    notes.push(`stack ${stack} is held again`)
  }
  if (settings?.maintenance) notes.push(`stack ${stack} shows its maintenance page again`)
  if (!source) return notes
  const newer = sourceOf(tx, stack)
  if (newer) addMissingVariables(tx, stack, source.settings.variables)
  else tx.create('stackSource', source)
  return [...notes, `stack ${stack} follows ${(newer ?? source).settings.repository.url}, with its former variables`]
}
