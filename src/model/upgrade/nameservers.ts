import { isAddress } from '../networks/address-text.js'
import type { ServiceSpec, TaskSpec } from '../service.js'

/** 0.1.0 stored any text as a name server. Later releases gave none of those to a container or a client. */
export function withValidNameservers(spec: TaskSpec): TaskSpec {
  const { container } = spec
  if (!container?.dns || container.dns.nameservers.every(isAddress)) return spec
  const dns = { ...container.dns, nameservers: container.dns.nameservers.filter(isAddress) }
  return { ...spec, container: { ...container, dns } }
}

export function withValidTaskNameservers(spec: ServiceSpec): ServiceSpec {
  const task = withValidNameservers(spec.task)
  return task === spec.task ? spec : { ...spec, task }
}
