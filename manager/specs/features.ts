import { httpOptionsSince, newerOptionOf } from '#model/http/http-route.js'
import { pinnedIdsOf, pinnedImagesSince } from '#model/images/pinned-image.js'
import type { ServiceSpec } from '#model/service.js'
import { featuresIn, labelSetsOf } from '#model/settings/settings.js'
import { forEach, type Check } from './check.js'
import { checkManagersHave, managersBefore, useRelease } from '../store/releases.js'
import type { WriteTx } from '../store/store.js'

/** Something that a user can ask for in a service, and that older managers would lose or misread. */
interface ServiceFeature {
  /** As users know it. */
  name: string
  /** The first release that has it. */
  since: string
  isUsedBy(spec: ServiceSpec): boolean
}

/** The features that a field of the spec turns on. Features in labels are declared in `src/model/settings`. */
const fieldFeatures: readonly ServiceFeature[] = [
  { name: '--log-opt without --log-driver', since: '0.2.0', isUsedBy: ({ task }) => task.logDriver?.name === '' },
  {
    name: 'an image that no registry has',
    since: pinnedImagesSince,
    isUsedBy: ({ task }) => pinnedIdsOf(task).length > 0,
  },
]

export function featuresOf(spec: ServiceSpec): Omit<ServiceFeature, 'isUsedBy'>[] {
  const option = newerOptionOf(spec.labels)
  return [
    ...(option === undefined ? [] : [{ name: option, since: httpOptionsSince }]),
    ...featuresIn(labelSetsOf(spec)),
    ...fieldFeatures.filter((feature) => feature.isUsedBy(spec)),
  ]
}

/** All managers know the spec's features. A rollback brings nothing that they have not stored before. */
export const checkFeatures: Check = forEach(
  featuresOf,
  ({ name, since }, _spec, { tx, isRollback }) => isRollback || checkManagersHave(tx, since, name),
)

/** Records the features of an admitted spec, except those that it has from an older manager that is still there. */
export function useServiceFeatures(tx: WriteTx, spec: ServiceSpec): void {
  for (const { name, since } of featuresOf(spec))
    if (managersBefore(tx, since).length === 0) useRelease(tx, since, name)
}
