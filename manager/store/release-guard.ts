import { StatusError } from '#base/errors.js'
import type { Cluster } from '#model/cluster.js'
import { currentRelease, explainReleaseMin, isAtLeast, releaseMinOf, type ReleaseMin } from '#model/release.js'

/*
 * A manager must not apply a log whose features it would lose or misread. Since 0.5.0, it compares its release with the
 * cluster's record. Earlier releases ignore that record, but stop at a change of a table that they do not know. So each
 * change of the cluster ends with a guard: the removal of a row from such a table. Every snapshot has the cluster too.
 *
 * Raft lets only a manager with all committed entries lead, and it applies them first. So an old manager never leads.
 */

/** This manager is too old for the swarm's state. */
export class ManagerTooOldError extends StatusError {
  constructor(readonly needed: ReleaseMin) {
    super(
      'unsupported',
      `this manager runs skep ${currentRelease}, but ${explainReleaseMin(needed)}. Its containers keep running. Install skep ${needed.release} or later`,
    )
  }
}

/** Throws if this release may not manage a swarm with this record. */
export function checkThisRelease(needed: ReleaseMin): void {
  if (!isAtLeast(currentRelease, needed.release)) throw new ManagerTooOldError(needed)
}

interface Guard {
  action: 'remove'
  table: string
  id: ''
}

/** The newest release comes first. An older manager shows the table's name in its error, and erases its log if it leaves. */
const guardTables = [
  { since: '0.5.0', table: 'that needs skep 0.5.0 or later. Install that, and do not leave the swarm' },
  // Release 0.4.0 has added this table, and ignores the removal of a row that does not exist.
  { since: '0.4.0', table: 'usedToken' },
]

/** The action that keeps managers from applying a change of this cluster if they are too old for it. */
export function guardFor({ managerReleaseMin: recorded }: Cluster): Guard | undefined {
  const found = recorded === undefined ? undefined : guardTables.find(({ since }) => isAtLeast(recorded, since))
  return found && { action: 'remove', table: found.table, id: '' }
}

/** The actions of a change without its guard. Throws `ManagerTooOldError`. */
export function passGuard<Action extends { table: string; id: string; cluster?: Cluster }>(
  actions: Action[],
): Action[] {
  // The change may also name tables of that later release, which would be a less useful error.
  for (const { cluster } of actions) if (cluster) checkThisRelease(releaseMinOf(cluster))
  const last = actions.at(-1)
  return last?.id === '' && guardTables.some(({ table }) => table === last.table) ? actions.slice(0, -1) : actions
}
