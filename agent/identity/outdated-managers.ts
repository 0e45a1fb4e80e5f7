import { conflict, type StatusError } from '#base/errors.js'
import { currentRelease, oldestRelease } from '#model/release.js'

/** The error for a swarm that this node may not run in. Its managers know no such rule, so the node itself refuses. */
export function outdatedManagersError(address: string): StatusError {
  return conflict(
    `the manager at ${address}, or its leader, runs a release before skep ${oldestRelease}, which does not work with ${currentRelease}: install ${oldestRelease} on all nodes first, and then ${currentRelease}`,
  )
}
