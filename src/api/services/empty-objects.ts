import type { ServiceSpec as ServiceSpecJson } from '#model/engine-api/swarm.js'
import type { Check } from '#model/schema/json-check.js'
import { serviceSpec, type ServiceSpec } from '#model/service.js'
import { respellSpec } from '#model/settings/settings.js'
import { withoutPendingPorts } from '#model/upgrade/pending-ports.js'
import { encodeTaskSpec, isOfStack } from '../tasks/encode-spec.js'
import { withSilentFields } from './silent-fields.js'

/*
 * Docker answers with an empty object only if the client sent one. Terraform's provider takes any other answer about
 * `Privileges`, `Limits` and `Reservations` for a change, in every plan. The spec of tasks cannot hold the difference,
 * because it would replace them, so the service's spec notes it.
 */

/** Reads a spec with its settings in their stored spelling, and notes which empty objects the client has sent. */
export const decodeServiceSpec: Check<ServiceSpec> = (value, path) => {
  const spec = respellSpec(withoutPendingPorts(serviceSpec.fromJson(value, path)))
  // Docker's client and skep send different empty objects for one file, and must get the same spec.
  if (isOfStack(spec.labels)) return withSilentFields(spec, value)
  const { ContainerSpec: container, Resources: sent } = (value as ServiceSpecJson | null)?.TaskTemplate ?? {}
  const { limits, reservations } = spec.task.resources ?? {}
  const omits = (limits && sent?.Limits && !sent.Reservations) || (reservations && sent?.Reservations && !sent.Limits)
  return {
    ...spec,
    ...(container?.Privileges && !spec.task.container?.privileges && { hasEmptyPrivileges: true }),
    ...(omits && { omitsEmptyResources: true }),
  }
}

/** A spec as the Engine API has it, with the empty objects that its client has sent. */
export function encodeServiceSpec(spec: ServiceSpec): ReturnType<typeof serviceSpec.toJson> {
  const task = encodeTaskSpec(spec.task, spec.labels, spec.hasEmptyPrivileges)
  if (spec.omitsEmptyResources) {
    const { limits, reservations } = spec.task.resources ?? {}
    if (!limits) delete task.Resources?.Limits
    if (!reservations) delete task.Resources?.Reservations
  }
  return { ...serviceSpec.toJson(spec), TaskTemplate: task }
}
