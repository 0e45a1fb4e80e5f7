/*
 * A manager must not apply a log of a later release, which it would lose or misread. So it compares its release with the
 * cluster's record in each change. Every snapshot has the cluster too. Raft lets only a manager with all committed entries
 * lead, and it applies them first, so one that is too old never leads.
 */
import { StatusError } from '#base/errors.js'
import { currentRelease, isAtLeast } from '#model/release.js'

/** This manager is too old for the swarm's state. */
export class ManagerTooOldError extends StatusError {
  constructor(readonly needed: string) {
    super(
      'unsupported',
      `this manager runs skep ${currentRelease}, but the swarm needs ${needed} or later on its managers. Its containers keep running. Install skep ${needed} or later`,
    )
  }
}

/** Throws if this release may not manage a swarm that needs that one. */
export function checkThisRelease(needed: string): void {
  if (!isAtLeast(currentRelease, needed)) throw new ManagerTooOldError(needed)
}
