/* Turns each form of a request into a moment, and the way to bring it back. */
import type { Actor } from '#model/access/actor.js'
import type { RestoreRequest } from '#model/backups/restore-requests.js'
import { removalMomentId } from '#model/backups/stack-moment.js'
import { checkStackName } from '#model/stacks/stack.js'
import type { ReadTx } from '../../store/store.js'
import { findSnapshotOf } from '../restore/from-snapshot.js'
import { checkRights } from '../restore/obstacles.js'
import { findRunningRestore } from '../rules/restores.js'
import { chooseSnapshot, describeDefaultChoice, revisionOfSnapshot } from '../rules/snapshot-choice.js'
import { momentIdOf } from '../rules/snapshots.js'
import { findSnapshot } from './find.js'
import { fromBackup, isFullBackupId } from './from-backup.js'
import { checkMayBegin, inPlace } from './in-place.js'
import { beside } from './open-beside.js'
import { isAwayOrReturning, removedStack } from './removed-stack.js'
import type { Choice, WayBack } from './way-back.js'

export interface Chosen {
  way: WayBack
  choice: Choice
  /** For a user who may have meant another moment than skep has chosen. */
  notes: string[]
}

export function chooseWayBack(tx: ReadTx, request: RestoreRequest, actor: Actor): Chosen {
  const { stack, original, place, moment, rollback, at } = request
  const choose = (way: WayBack, id: string, notes: string[] = []): Chosen => ({
    way,
    choice: { stack, original, id, actor, ...(place && { place }) },
    notes,
  })
  const given = moment?.id ?? at
  if (place || isFullBackupId(given) || !(moment || rollback)) return choose(fromBackup, given)
  // Nobody may learn from an error which moments another stack has.
  for (const name of [original, stack]) checkStackName(name)
  checkRights(tx, { kind: stack === original ? 'rollback' : 'fork', stack, original, actor })
  const { id, notes } = moment
    ? { id: moment.id, notes: [] }
    : chooseByRevision(tx, original, rollback?.revision ?? 0, actor)
  if (/^[0-9a-f]{12}$/.test(id) && !findSnapshot(tx, original, id, actor)) return choose(fromBackup, id)
  if (stack !== original) return choose(beside, id, notes)
  return choose(id === removalMomentId && isAwayOrReturning(tx, stack, actor) ? removedStack : inPlace, id, notes)
}

/** The moment at which the stack left the revision, where 0 is the default. A repeated command means the restore that runs. */
function chooseByRevision(tx: ReadTx, stack: string, revision: number, actor: Actor): { id: string; notes: string[] } {
  const running = findRunningRestore(tx, stack)
  const restored = running?.kind === 'rollback' ? findSnapshotOf(tx, running) : undefined
  if (restored && restored.beforeRevision > 0 && [0, revisionOfSnapshot(restored)].includes(revision))
    return { id: momentIdOf(restored), notes: [] }
  checkMayBegin(tx, stack, actor)
  const snapshot = chooseSnapshot(tx, stack, revision)
  return { id: momentIdOf(snapshot), notes: revision === 0 ? describeDefaultChoice(tx, snapshot) : [] }
}
