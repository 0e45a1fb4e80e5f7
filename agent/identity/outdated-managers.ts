import { conflict, kindOf, type StatusError } from '#base/errors.js'
import { currentRelease, isAtLeast, oldestRelease } from '#model/release.js'
import type { Client } from '#wire/service-table.js'
import type { DispatcherMethods } from '#wire/services/dispatcher-service.js'

const probeTimeoutMs = 10_000

/**
 * Whether a manager is too old for this node. `release` is the one that it has named. Releases before 0.5.0 name none, and of
 * those only 0.4.0 knows the method `StopMembers`. The call changes nothing, and any other answer will do, even a refusal.
 */
export async function isOutdatedManager(
  release: string | undefined,
  dispatcher: Pick<Client<DispatcherMethods>, 'stopMembers'>,
  signal: AbortSignal,
): Promise<boolean> {
  if (release !== undefined) return !isAtLeast(release, oldestRelease)
  return dispatcher.stopMembers({ volumes: [], isDryRun: true }, { signal, timeoutMs: probeTimeoutMs }).then(
    () => false,
    (thrown: unknown) => kindOf(thrown) === 'unsupported',
  )
}

/** The error for a swarm that this node may not run in. Its managers know nothing of this release, so the node itself refuses. */
export function outdatedManagersError(address: string): StatusError {
  return conflict(
    `the manager at ${address}, or its leader, runs a release before skep ${oldestRelease}, which does not work with ${currentRelease}: install ${oldestRelease} on all nodes first, and then ${currentRelease}`,
  )
}
