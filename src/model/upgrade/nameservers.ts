import { isAddress } from '../networks/address-text.js'
import type { ServiceSpec, TaskSpec } from '../service.js'
import type { StackEntry } from '../stacks/stack-record.js'
import { withFields } from './changed-parts.js'

/** 0.1.0 stored any text as a name server. Later releases gave none of those to a container or a client. */
export function withValidNameservers(spec: TaskSpec): TaskSpec {
  const { container } = spec
  if (!container?.dns || container.dns.nameservers.every(isAddress)) return spec
  const dns = { ...container.dns, nameservers: container.dns.nameservers.filter(isAddress) }
  return { ...spec, container: { ...container, dns } }
}

export function withValidTaskNameservers(spec: ServiceSpec): ServiceSpec {
  return withFields(spec, { task: withValidNameservers(spec.task) })
}

/** A stack's history began with the specs that its services had, and a rollback brings them back. */
export function withValidEntryNameservers(entry: StackEntry): StackEntry {
  return withFields(entry, { service: entry.service && withValidTaskNameservers(entry.service) })
}
