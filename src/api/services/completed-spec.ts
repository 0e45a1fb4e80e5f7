import type { Service, ServiceSpec } from '#model/service.js'
import { isPinnedForm } from '#model/images/pinned-digest.js'
import { withNotedFacts } from '#model/services/service-defaults.js'
import { stackLabel } from '#model/stacks/stack.js'
import { ImageConfigReader, withImageTraits } from './image-traits.js'
import { imageVolumeWarnings } from './image-volumes.js'
import type { ApiDeps } from '../backends.js'
import { foreignLoginWarnings } from '../registry-auth.js'
import { hostPortWarnings } from './host-port-warnings.js'
import type { CompletedSpec, ImageIntent } from './image-backend.js'
import { withIsolationOf } from './isolation.js'
import { withKeptDigest } from './kept-digest.js'
import { volumeOptionWarnings } from './volume-options.js'

export type CompletionDeps = Pick<ApiDeps, 'images' | 'serviceImages' | 'swarm' | 'volumes' | 'clock'>

/**
 * The spec that the managers get for the one that a client has sent, with warnings and notices for the client. Plans and
 * changes both use it, so that they agree. `stored` is absent for a new service.
 */
export async function completeSpec(
  deps: CompletionDeps,
  sent: ServiceSpec,
  stored: Service | undefined,
  intent: ImageIntent,
  getsNotices = true,
): Promise<CompletedSpec> {
  const given = withIsolationOf(stored?.spec, sent)
  const { image = '', fixedImage } = given.task.container ?? {}
  // A client that asks for a local build does not want the registry's digest back.
  const wantsOwn =
    fixedImage?.wantedId !== undefined ||
    (fixedImage?.builds.length === 0 &&
      isPinnedForm(stored?.spec.task.container?.image ?? '', image) &&
      (await deps.serviceImages.hasOwn(image)))
  const kept = wantsOwn ? { spec: given, warnings: [] } : await withKeptDigest(deps, given, stored?.spec)
  const { spec, warnings, notices } = await deps.serviceImages.pin(kept.spec, stored, intent)
  // A client without notices has heard nothing when it created the service. At its first update, there may be data.
  const wasUntold = !getsNotices && !stored?.previousSpec && stored?.spec.task.container?.mounts.length === 0
  const reader = spec.task.container && new ImageConfigReader(deps, spec.task.container, stored)
  // Only the leader knows whether a single new service gets the defaults. Its image was just read anyway.
  const mayHaveDefaults = stored ? stored.spec.defaults !== undefined : stackLabel in spec.labels
  const needsTraits = reader && !intent.isRollback && (intent.hasDefaults ?? mayHaveDefaults)
  const completed = needsTraits ? await withImageTraits(spec, stored?.spec, reader) : spec
  // With the defaults, the leader names these volumes.
  const getsVolumes = intent.hasDefaults ?? stored?.spec.defaults !== undefined
  const uncovered = reader && !getsVolumes ? await imageVolumeWarnings(deps, reader, spec, stored, wasUntold) : []
  // A new service without mounts has no data yet, and no mount that misses the image's volume.
  const isOrdinary = !stored && spec.task.container?.mounts.length === 0
  return {
    spec: intent.keepsImage && stored?.spec.defaults ? withNotedFacts(completed, { isRestart: true }) : completed,
    notices: [...notices, ...(isOrdinary ? uncovered : [])],
    warnings: [
      ...kept.warnings,
      ...foreignLoginWarnings(spec, stored?.spec),
      ...warnings,
      ...(await volumeOptionWarnings(deps, kept.spec, stored?.spec)),
      ...(isOrdinary ? [] : uncovered),
      ...(await hostPortWarnings(deps, spec, stored?.spec)),
    ],
  }
}
