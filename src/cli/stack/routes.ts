import { invalid } from '#base/errors.js'
import type { Service } from '#compose/specification.js'
import type { ServiceSpec } from '#model/engine-api/swarm.js'
import { addressesOf, httpLabel, httpRoutesOf, parseHttpRoutes } from '#model/http/http-route.js'
import { replaceOptionValues } from '#model/http/http-route-text.js'
import { respellRoutes } from '#model/settings/spelling.js'

/**
 * The label for a service's `x-http` and the routes in its `deploy.labels`. `x-http` names secrets by the file's keys.
 * The label names them as the swarm does, because other clients send it as it is. Throws `invalid`.
 */
export function routeLabel(service: Service, secrets: ReadonlyMap<string, { name: string }>): Record<string, string> {
  const written = (service['x-http'] ?? []).map(respellRoutes)
  if (written.length === 0) return {}
  parseHttpRoutes(written.join(','))
  const routes = written.map((text) =>
    replaceOptionValues(text.trim(), ['basic-auth', 'cert'], (key) => {
      const name = secrets.get(key)?.name
      if (name === undefined) throw invalid(`undefined secret "${key}": add it to the top-level secrets`)
      return name
    }),
  )
  const label = [respellRoutes(service.deploy?.labels?.[httpLabel] ?? ''), ...routes]
    .filter((text) => text !== '')
    .join(', ')
  parseHttpRoutes(label)
  return { [httpLabel]: label }
}

/** For each service of the file, the names of the deployed ones that have to give up a route before it can take it. */
export function findFormerRouteOwners(
  specs: readonly ServiceSpec[],
  deployed: readonly ServiceSpec[],
): Map<string, string[]> {
  const addresses = ({ Labels: labels }: ServiceSpec): string[] => httpRoutesOf(labels ?? {}).flatMap(addressesOf)
  const owners = new Map(deployed.flatMap((spec) => addresses(spec).map((address) => [address, spec.Name ?? ''])))
  return new Map(
    specs.map((spec) => [spec.Name ?? '', addresses(spec).flatMap((address) => owners.get(address) ?? [])]),
  )
}
