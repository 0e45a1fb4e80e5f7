/** The sites that a seal has taken from a copy's services, which the dashboard can show. */
import { groupBy } from '#base/group.js'
import type { SwarmService } from '#model/engine-api/extensions.js'
import { requestFor, taskRequestOf } from '#model/monitoring/site-requests.js'
import { sealedSitesOf } from '#model/stacks/sealed-sites.js'

export interface CopySite {
  /** The original's host name, or `port 8080`. */
  name: string
  /** The longest prefix first. */
  backends: CopyBackend[]
}

export interface CopyBackend {
  serviceId: string
  port: number
  /** Empty for the whole site. */
  prefix: string
  stripsPrefix: boolean
  /** The origin under which the tasks expect their requests. Absent for a published port, which takes any. */
  origin?: string
}

/** Has only the sites whose tasks speak plain HTTP/1.1, which are those that skep asks for pages. */
export function listCopySites(services: readonly SwarmService[]): CopySite[] {
  const backends = services.flatMap(({ ID: serviceId = '', Spec }): (CopyBackend & { name: string })[] => {
    const { routes, ports } = sealedSitesOf(Spec?.Labels ?? {})
    const ofRoutes = routes.flatMap((route) => {
      const request = taskRequestOf(route)
      const { name, port, path: prefix, stripsPrefix } = route
      const origin = `${request?.isHttps ? 'https' : 'http'}://${request?.host}`
      return request ? { name, serviceId, port, prefix, stripsPrefix, origin } : []
    })
    const ofPorts = ports
      .filter((one) => !one.usesProxyProtocol && requestFor(one) && !routes.some(({ port }) => port === one.targetPort))
      .map(({ publishedPort, targetPort: port }) => {
        return { name: `port ${publishedPort || port}`, serviceId, port, prefix: '', stripsPrefix: false }
      })
    return [...ofRoutes, ...ofPorts]
  })
  return [...groupBy(backends, ({ name }) => name)].map(([name, own]) => ({
    name,
    backends: own.toSorted((a, b) => b.prefix.length - a.prefix.length),
  }))
}
