import { conflict, type StatusError } from '#base/errors.js'
import { currentRelease, isAtLeast, oldestRelease } from '#model/release.js'

/** Whether a manager that has named this release, or none, is too old for this node. */
export function isOutdatedManager(release: string | undefined): boolean {
  return release === undefined || !isAtLeast(release, oldestRelease)
}

/** The error for a swarm that this node may not run in. Its managers know nothing of this release, so the node itself refuses. */
export function outdatedManagersError(address: string): StatusError {
  return conflict(
    `the manager at ${address}, or its leader, runs a release before skep ${oldestRelease}, which does not work with ${currentRelease}: install ${oldestRelease} on all nodes first, and then ${currentRelease}`,
  )
}
