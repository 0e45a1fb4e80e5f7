import { autoscaleOf, withReplicas } from '#model/services/autoscale.js'
import { deepEqual, withoutCredentials } from '#model/schema/equality.js'
import { withoutTagTime } from '#model/images/pinned-image.js'
import type { ServiceSpec } from '#model/service.js'

/** Whether two specs are the same to a stack's history, which ignores restarts, logins, and replicas that loops set. */
export function isSameRevision(a: ServiceSpec | undefined, b: ServiceSpec | undefined): boolean {
  return a === b || (a !== undefined && b !== undefined && deepEqual(toComparable(a), toComparable(b)))
}

export function toComparable(spec: ServiceSpec): ServiceSpec {
  const { hasEmptyPrivileges: _, omitsEmptyResources: _onlyForAnswers, ...rest } = spec
  const task = { ...withoutTagTime(withoutCredentials(spec.task)), forceUpdate: 0 }
  const autoscale = autoscaleOf(spec)
  return autoscale ? withReplicas({ ...rest, task }, autoscale.min) : { ...rest, task }
}
