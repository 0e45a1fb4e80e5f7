import { groupBy } from '#base/group.js'
import { listSome } from '#base/list-some.js'
import { asSentence } from '#base/sentence.js'
import type { EngineApi } from '#client/engine.js'
import type { ServiceSpec } from '#model/engine-api/swarm.js'
import { httpRoutesOf, type HttpRoute } from '#model/http/http-route.js'
import { routeUrl } from '#model/http/http-settings.js'
import type { HttpProxyProblem, HttpRouteStatus } from '#model/http/http-status.js'
import type { Context } from './context.js'
import { escapeControls, escapeInLines } from './terminal-text.js'

/** The URL of each HTTP route of a service, with the port of the tasks. */
export type RouteUrls = (spec: ServiceSpec | undefined) => { url: string; port: number; route: HttpRoute }[]

/** Asks for the ports of the swarm's proxy, but only if one of the services has a route. */
export async function loadRouteUrls(api: EngineApi, specs: readonly (ServiceSpec | undefined)[]): Promise<RouteUrls> {
  const routesOf = (spec: ServiceSpec | undefined) => httpRoutesOf(spec?.Labels ?? {})
  if (specs.every((spec) => routesOf(spec).length === 0)) return () => []
  const { HTTPPort: httpPort = 80, HTTPSPort: httpsPort = 443 } = (await api.swarm.inspect()).Spec?.Skep?.HTTP ?? {}
  return (spec) =>
    routesOf(spec).map((route) => ({ url: routeUrl(route, { httpPort, httpsPort }), port: route.port, route }))
}

/**
 * The closing lines of a deployment: `Service web answers at https://app.example.com`. A route that does not answer yet,
 * or that the command has not waited for, gets "will answer", unless a proxy has a problem that only the user can end.
 */
export async function routeLines(
  api: EngineApi,
  specs: readonly ServiceSpec[],
  { detach }: { detach: boolean },
): Promise<string> {
  const urlsOf = await loadRouteUrls(api, specs)
  const routes = specs.flatMap((spec) => urlsOf(spec).map(({ url }) => ({ name: spec.Name, url })))
  if (routes.length === 0) return ''
  // The deployment itself is done, whether or not these answer.
  const [statuses, [problem]] = await Promise.all([
    detach ? [] : api.http.list().catch(() => []),
    api.http.listProxyProblems({ ports: true }).catch(() => []),
  ])
  const lines = routes.map(({ name, url }) => {
    const subject = name ? `Service ${name}` : 'The service'
    if (problem) return `${subject} has the route ${url}, but the proxy on ${problem.NodeName} has a problem.\n`
    const status = statuses.find(({ URL }) => URL === url)
    const condition = status ? conditionOf(status) : ''
    const verb = condition === undefined ? 'answers' : 'will answer'
    return `${subject} ${verb} at ${url}${condition ?? ''}\n`
  })
  if (problem) lines.push(`${asSentence(problem.Error)}\n`)
  return escapeInLines(lines.join(''))
}

export function warnOfProxies(context: Pick<Context, 'stderr'>, problems: readonly HttpProxyProblem[]): void {
  for (const [error, nodes] of groupBy(problems, ({ Error: error }) => error)) {
    const names = listSome(nodes.map(({ NodeName }) => NodeName))
    context.stderr.write(`${escapeControls(`WARNING: the proxy on ${names}: ${error}`)}\n`)
  }
}

/** What has to happen before the route answers, as the end of a sentence. Undefined if it does. */
function conditionOf(route: HttpRouteStatus): string | undefined {
  if (route.Error) return ` once this is fixed: ${route.Error}`
  if (route.Maintenance) return ' once its maintenance has ended'
  if (route.HealthyTasks === 0 && !route.Asleep) return ' once it has a healthy task'
  const own = route.Certificates.find(({ Name }) => Name === route.Name)
  const lacksCertificate = own?.State === 'expired' || (own?.State === 'pending' && own.Wildcard === undefined)
  return lacksCertificate ? ' once it has a certificate. See "skep http ls".' : undefined
}
