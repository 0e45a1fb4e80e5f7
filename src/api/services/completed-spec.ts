import { invalid } from '#base/errors.js'
import type { Service, ServiceSpec } from '#model/service.js'
import { isPinnedForm } from '#model/images/pinned-digest.js'
import { withNotedFacts } from '#model/services/service-defaults.js'
import { hasSameImageVolumes, ImageConfigReader, withImageTraits } from './image-traits.js'
import type { ApiDeps } from '../backends.js'
import { foreignLoginWarnings } from '../registry-auth.js'
import { hostPortWarnings } from './host-port-warnings.js'
import type { CompletedSpec, ImageIntent } from './image-backend.js'
import { withIsolationOf } from './isolation.js'
import { withKeptDigest } from './kept-digest.js'
import { explainIgnoredVolumeOptions } from './volume-options.js'

export type CompletionDeps = Pick<ApiDeps, 'images' | 'serviceImages' | 'swarm' | 'volumes' | 'clock'>

/**
 * The spec that the managers get for the one that a client has sent, with warnings for the client. Plans and
 * changes both use it, so that they agree. `stored` is absent for a new service. Throws `invalid` if a volume would not get
 * its options, unless the spec has run before: in a rollback, or where it is taken over from.
 */
export async function completeSpec(
  deps: CompletionDeps,
  sent: ServiceSpec,
  stored: Service | undefined,
  intent: ImageIntent,
  isTakenOver = false,
): Promise<CompletedSpec> {
  const given = withIsolationOf(stored?.spec, sent)
  const ofVolumes = await explainIgnoredVolumeOptions(deps, given, stored?.spec)
  if (ofVolumes.length > 0 && !intent.isRollback && !isTakenOver) throw invalid(ofVolumes.join('\n'))
  const { image = '', fixedImage } = given.task.container ?? {}
  // A client that asks for a local build does not want the registry's digest back.
  const wantsOwn =
    fixedImage?.wantedId !== undefined ||
    (fixedImage?.builds.length === 0 &&
      isPinnedForm(stored?.spec.task.container?.image ?? '', image) &&
      (await deps.serviceImages.hasOwn(image)))
  const kept = wantsOwn ? { spec: given, warnings: [] } : await withKeptDigest(deps, given, stored?.spec)
  const { spec, warnings } = await deps.serviceImages.pin(kept.spec, stored, intent)
  const reader = spec.task.container && new ImageConfigReader(deps, spec.task.container, stored)
  const hasDefaults = intent.hasDefaults ?? stored?.spec.defaults !== undefined
  // Otherwise the image only tells its volumes, which the service has already. Registries limit their requests.
  const isKnown = !hasDefaults && stored !== undefined && hasSameImageVolumes(stored.spec, spec)
  const completed = reader && !intent.isRollback && !isKnown ? await withImageTraits(spec, stored?.spec, reader) : spec
  return {
    spec: intent.keepsImage && stored ? withNotedFacts(completed, { isRestart: true }) : completed,
    warnings: [
      ...kept.warnings,
      ...foreignLoginWarnings(spec, stored?.spec),
      ...warnings,
      ...ofVolumes,
      ...(await hostPortWarnings(deps, spec, stored?.spec)),
    ],
  }
}
