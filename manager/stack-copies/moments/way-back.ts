import { createHash } from 'node:crypto'
import { shortId } from '#base/short-id.js'
import type { Actor } from '#model/access/actor.js'
import type { RestorePlan, RestoreRequest } from '#model/backups/restore-requests.js'
import type { StackRestore } from '#model/backups/stack-restore.js'
import type { ReadTx } from '../../store/store.js'
import type { RestoreDeps } from '../restore/steps.js'

/** A moment of the original, and the stack that gets it. */
export interface Choice extends Pick<RestoreRequest, 'stack' | 'original' | 'place'> {
  /** The moment's id. For a backup, it may also be a time, or empty for the newest. */
  id: string
  actor: Actor
}

/** Brings back the moments whose data is kept in one kind of place. */
export interface WayBack {
  /** Throws whatever would refuse the restore. */
  plan(deps: RestoreDeps, choice: Choice): Promise<RestorePlan>
  /**
   * Records the restore. Throws `conflict` unless its plan is still that one, so a request that is sent twice drops no
   * writes twice. The full id of a backup may stand for its plan, and `planId` is then undefined.
   */
  start(deps: RestoreDeps, choice: Choice, planId: string | undefined): Promise<void>
}

/** The id of a plan stands for what comes back, and for the revision that it replaces. */
export function planIdOf(tx: ReadTx, stack: string, contents: string): string {
  const replaced = tx.get('stack', stack)?.revisions.at(-1)?.number
  return shortId(createHash('sha256').update(`${contents} ${replaced}`).digest('hex'))
}

/** The plan of a restore that is under way, which a client only has to follow. */
export function describeRunning(
  { planId = '', backupId, parts, notes }: StackRestore,
  moment: Pick<RestorePlan, 'momentId' | 'timeMs' | 'revision'>,
): RestorePlan {
  return { id: planId, ...moment, reason: '', backupId, replaces: false, isRunning: true, parts, notes }
}
