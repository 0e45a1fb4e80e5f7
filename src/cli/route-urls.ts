import type { EngineApi } from '#client/engine.js'
import type { ServiceSpec } from '#model/engine-api/swarm.js'
import { httpRoutesOf } from '#model/http/http-route.js'
import { routeUrl } from '#model/http/http-settings.js'

/** The URL of each HTTP route of a service, with the port of the tasks. */
export type RouteUrls = (spec: ServiceSpec | undefined) => { url: string; port: number }[]

/** Asks for the ports of the swarm's proxy, but only if one of the services has a route. */
export async function loadRouteUrls(api: EngineApi, specs: readonly (ServiceSpec | undefined)[]): Promise<RouteUrls> {
  const routesOf = (spec: ServiceSpec | undefined) => httpRoutesOf(spec?.Labels ?? {})
  if (specs.every((spec) => routesOf(spec).length === 0)) return () => []
  const { HTTPPort: httpPort = 80, HTTPSPort: httpsPort = 443 } = (await api.swarm.inspect()).Spec?.Skep?.HTTP ?? {}
  return (spec) => routesOf(spec).map((route) => ({ url: routeUrl(route, { httpPort, httpsPort }), port: route.port }))
}

/** The closing lines of a deployment: `Service web answers at https://app.example.com`. */
export async function routeLines(api: EngineApi, specs: readonly ServiceSpec[]): Promise<string> {
  const urlsOf = await loadRouteUrls(api, specs)
  return specs
    .flatMap((spec) =>
      urlsOf(spec).map(({ url }) => `${spec.Name ? `Service ${spec.Name}` : 'The service'} answers at ${url}\n`),
    )
    .join('')
}
