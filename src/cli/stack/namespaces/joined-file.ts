import type { Service } from '#compose/specification.js'
import { sharedNetworkLabel } from '#model/containers/shared-namespaces.js'
import { httpLabel } from '#model/http/http-route.js'
import type { StackFile } from '../load.js'
import { namespaceKeys, type Join } from './joins.js'

/** In a shared network, these keys are up to the service that has it. Docker's engine refuses most of them. */
export const ownerKeys = [
  'hostname',
  'domainname',
  'dns',
  'dns_search',
  'dns_opt',
  'extra_hosts',
  'mac_address',
] as const

/**
 * The file without the keys that join namespaces. A service in another one's network has none of its own, and gives its
 * ports and routes to that one.
 */
export function withoutJoins(file: StackFile, joins: ReadonlyMap<string, Join>): StackFile {
  const services = structuredClone(file.services)
  for (const [key, join] of joins) {
    const service = services[key] as Service
    for (const kind of ['pid', 'ipc'] as const) if (join[kind] !== undefined) delete service[namespaceKeys[kind]]
    if (join.network !== undefined) moveNetwork(service, services[join.network] as Service)
    for (const owner of Object.values(join)) {
      // Its node replaces the task together with the owner's, so a restart after that update would be a second one.
      const { condition = 'service_started' } = service.depends_on?.[owner] ?? {}
      service.depends_on = { ...service.depends_on, [owner]: { condition, required: true } }
    }
  }
  return { ...file, services }
}

function moveNetwork(joiner: Service, owner: Service): void {
  const { ports = [], 'x-http': routes = [], deploy } = joiner
  const labelled = deploy?.labels?.[httpLabel]
  const labels: Record<string, string> = { ...owner.deploy?.labels, [sharedNetworkLabel]: 'true' }
  if (labelled) labels[httpLabel] = [labels[httpLabel], labelled].filter(Boolean).join(', ')
  owner.deploy = { ...owner.deploy, labels }
  if (ports.length > 0) owner.ports = [...(owner.ports ?? []), ...ports]
  if (routes.length > 0) owner['x-http'] = [...(owner['x-http'] ?? []), ...routes]
  for (const key of [...ownerKeys, 'ports', 'x-http', 'networks', 'links'] as const) delete joiner[key]
  delete deploy?.labels?.[httpLabel]
  joiner.network_mode = 'none'
}
