import type { ServiceSpec } from '#model/service.js'
import type { ChangeDeps } from './deps.js'
import { withInheritedVolumes } from './inherited-volumes.js'
import { withDefaultVolumes } from '../specs/defaults/volumes.js'

/** Adds the volumes that a stack's file does not name. Inherited ones come first, because they already have data. */
export async function withImpliedVolumes(
  deps: ChangeDeps,
  specs: readonly ServiceSpec[],
  getsDefaults = false,
): Promise<ServiceSpec[]> {
  const inherited = await withInheritedVolumes(deps, specs)
  const view = deps.store.view()
  return inherited.map((spec) => withDefaultVolumes(view, spec, getsDefaults))
}
