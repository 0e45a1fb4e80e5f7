import { sealOf } from '#manager/stacks/rules/seal.js'
import { routeAddress } from '#model/http/http-route.js'
import { requestFor, taskRequestOf } from '#model/monitoring/site-requests.js'
import type { Service } from '#model/service.js'
import { sealedSitesOf } from '#model/stacks/sealed-sites.js'
import { stackLabel } from '#model/stacks/stack.js'
import { groupPorts } from './port-kinds.js'
import { askTasks, describeService, judgeWithoutTasks, type ServiceCheckDeps, type SiteCheck } from './site-check.js'
import { findPortHistory } from './unused-ports.js'

/**
 * The routes and ports that a seal has taken from a service. The proxy and the routing mesh would lead to the original, so
 * only the copy's own tasks are asked, each from inside its network namespace.
 */
export function listSealedChecks(deps: ServiceCheckDeps, service: Service): SiteCheck[] {
  const { view } = deps
  const { labels } = service.spec
  if (!sealOf(view, labels[stackLabel])) return []
  const { routes, ports } = sealedSitesOf(labels)
  const owner = { ...describeService(service), IsSealed: true as const }
  const ofRoutes = routes.map(
    (route): SiteCheck => ({
      site: { Kind: 'route', Address: routeAddress(route), ...owner },
      run: () =>
        judgeWithoutTasks(view, service) ??
        askTasks(deps, service, { port: route.port, request: taskRequestOf(route) }),
    }),
  )
  const numbered = ports.map((port) => ({
    ...port,
    protocol: 'tcp' as const,
    publishedPort: port.publishedPort || port.targetPort,
  }))
  const ofPorts = groupPorts(numbered).map(({ port, Address, verdict }): SiteCheck => {
    const { targetPort, usesProxyProtocol } = port
    const isRouted = routes.some((route) => route.port === targetPort && taskRequestOf(route) !== undefined)
    const request = usesProxyProtocol ? undefined : requestFor(port, isRouted)
    return {
      site: { Kind: 'port', Address, ...owner },
      history: findPortHistory(view, service, targetPort, Address),
      run: () => judgeWithoutTasks(view, service) ?? verdict ?? askTasks(deps, service, { port: targetPort, request }),
    }
  })
  return [...ofRoutes, ...ofPorts]
}
