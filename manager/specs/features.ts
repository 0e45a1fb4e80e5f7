import { isPrivate, privatePortsSince } from '#model/networks/private-port-label.js'
import type { ServiceSpec } from '#model/service.js'
import type { Feature } from '#model/settings/setting.js'
import { featuresIn, labelSetsOf } from '#model/settings/settings.js'
import { forEach, type Check } from './check.js'
import { checkManagersHave, managersBefore, useRelease } from '../store/releases.js'
import type { WriteTx } from '../store/store.js'

/** What the spec asks for, and older managers would lose or misread. It is declared in `src/model/settings`. */
export function featuresOf(spec: ServiceSpec): Feature[] {
  return featuresIn(labelSetsOf(spec))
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
  if (spec.endpoint?.ports.some(isPrivate)) useRelease(tx, privatePortsSince, 'a private port')
}
