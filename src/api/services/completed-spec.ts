import type { ServiceSpec } from '#model/service.js'
import type { ApiDeps } from '../backends.js'
import { withIsolationOf } from './isolation.js'
import { withKeptDigest } from './kept-digest.js'
import { volumeOptionWarnings } from './volume-options.js'

export type CompletionDeps = Pick<ApiDeps, 'images' | 'swarm' | 'clock'>

/**
 * The spec that the managers get for the one that a client has sent, with warnings for the client. Plans and changes both
 * use it, so that they agree. `stored` is absent for a new service.
 */
export async function completeSpec(
  deps: CompletionDeps,
  sent: ServiceSpec,
  stored: ServiceSpec | undefined,
): Promise<{ spec: ServiceSpec; warnings: string[] }> {
  const { spec, warnings } = await withKeptDigest(deps, withIsolationOf(stored, sent), stored)
  return { spec, warnings: [...warnings, ...(await volumeOptionWarnings(deps, spec, stored))] }
}
