import { hostname } from 'node:os'
import { invalid } from '#base/errors.js'
import { listSome } from '#base/list-some.js'
import { certificateStatuses, listRoutes, proxyProblems, type ServiceRoute } from '#manager/http/status.js'
import type { ReadTx } from '#manager/store/store.js'
import type { Finding } from '#model/monitoring/doctor-report.js'
import { wildcardOf } from '#model/http/http-certificate.js'
import { namesOf, routeAddress } from '#model/http/http-route.js'
import { certificateFinding, type HttpRouteStatus, type HttpTrace } from '#model/http/http-status.js'
import { nodeName } from '#model/node.js'
import { TaskState, taskStateName } from '#model/task-state.js'
import { isAsleep } from '#model/services/sleep.js'
import { whyNoTraffic } from '#model/services/traffic.js'
import { stackLabel } from '#model/stacks/stack.js'
import { describeVisitors } from '#model/stacks/stack-maintenance.js'
import { keepInFile } from '#model/stacks/file-advice.js'
import { answerStep, portStep } from './address-steps.js'
import { followRedirects } from './redirects.js'
import { addressOwnersIn, findRoute, recordRemedy } from './route-checks.js'
import { portOf, resolveName } from './route-probes.js'
import { portsOf, visitPort, visitSite, webPorts, type Site, type Visit, type VisitDeps } from './visit.js'
import { judgeVisits, type JudgedVisit } from './visit-faults.js'
import { ok, problem } from '../doctor/finding.js'

export interface RouteTraceDeps extends VisitDeps {
  view: ReadTx
  statuses: readonly HttpRouteStatus[]
  signal: AbortSignal
}

const addressesMax = 16

/** Follows a request for a URL from this host. It contacts only names that a route has. */
export async function traceRoute(deps: RouteTraceDeps, text: string): Promise<HttpTrace> {
  const { view, signal } = deps
  const hasScheme = text.includes('://')
  const url = parseUrl(hasScheme ? text : `https://${text}`)
  const name = url.hostname.replace(/^\[|\]$|\.$/g, '')
  const routes = listRoutes(view).filter(({ route }) =>
    namesOf(route).some((one) => [name, wildcardOf(name)].includes(one)),
  )
  const found = findRoute(routes, name, url.pathname)
  if (!found) {
    const steps = [problem('route', `no route has ${name}${url.pathname}`, '"skep http ls" lists the routes')]
    return { URL: url.href, From: hostname(), Steps: steps }
  }
  const { route, service } = found
  // A URL forgets the usual port of its scheme.
  const namedPort = /^([a-z]+:\/\/)?[^/?#]*:\d+([/?#]|$)/i.test(text) ? portOf(url) : undefined
  if (!hasScheme && route.https === 'off') url.protocol = 'http:'
  const site: Site = { ...found, name, routes, usesTls: url.protocol === 'https:' }
  const status = deps.statuses.find(
    ({ ServiceID, Name, Path }) => ServiceID === service.id && Name === route.name && Path === route.path,
  )
  const { step: nameStep, addresses } = await traceName(deps, name)
  const proxyPort = portsOf(deps, view, site).own
  const visit = (address: string, port: number | undefined): Promise<Visit> =>
    port === undefined
      ? visitSite(deps, view, site, address, signal)
      : visitPort(deps, view, site, { address, port }, signal)
  // Without an address, the trace goes on at this host's proxy.
  const visits = await Promise.all(
    addresses.length > 0
      ? addresses.map((address) => visit(address, namedPort))
      : [visit('127.0.0.1', namedPort ?? proxyPort)],
  )
  const judged = judgeVisits(view, site, visits, deps.clock.nowMs())
  url.port = String(judged[0]?.visit.port ?? proxyPort)
  const certificateName = namesOf(route).includes(name) ? name : wildcardOf(name)
  const answers = await Promise.all(judged.map((one) => traceAnswer(deps, site, url, one, status)))
  const steps = [
    nameStep,
    ...judged.map((one) => portStep(view, one, proxyPort, certificateName)),
    ...proxySteps(view),
    ...(site.usesTls ? certificateSteps(deps, certificateName, judged) : []),
    routeStep(found, name, status),
    ...maintenanceSteps(found, status),
    tasksStep(view, found, status),
    ...answers.flat(),
  ]
  return { URL: url.href, From: hostname(), Steps: steps }
}

function parseUrl(text: string): URL {
  const url = URL.canParse(text) ? new URL(text) : undefined
  if (!url || !/^https?:$/.test(url.protocol))
    throw invalid(`cannot trace ${JSON.stringify(text)}: use a URL such as https://app.example.com/api`)
  return new URL(url.origin + url.pathname)
}

async function traceName(deps: RouteTraceDeps, name: string): Promise<{ step: Finding; addresses: string[] }> {
  const resolved = await resolveName(deps, name, deps.signal)
  if ('failure' in resolved) {
    const step = problem('name', `cannot look up ${name}: ${resolved.failure}`, "check this host's name servers")
    return { step, addresses: [] }
  }
  const addresses = resolved.value.slice(0, addressesMax)
  if (addresses.length === 0) return { step: problem('name', `${name} has no address`, recordRemedy), addresses }
  const ownerOf = addressOwnersIn(deps.view)
  const described = addresses.map((address) => `${address} (${ownerOf(address)?.title ?? "no node's address"})`)
  return { step: ok('name', `${name} leads to ${described.join(', ')}`), addresses }
}

/** Asks the tasks, unless the request would not get there, or would wake them. */
async function traceAnswer(
  deps: RouteTraceDeps,
  { name, routes }: Site,
  asked: URL,
  { visit, fault }: JudgedVisit,
  status: HttpRouteStatus | undefined,
): Promise<Finding[]> {
  const { address, port, kind } = visit
  const url = new URL(asked)
  url.port = String(port)
  const mayFollow = ({ pathname }: URL): boolean => {
    const found = findRoute(routes, name, pathname)
    return !found || !isAsleep(found.service.spec)
  }
  if (kind !== 'reached' || fault?.level === 'problem' || !mayFollow(url)) return []
  const request = { method: 'HEAD', url, address, ports: webPorts(deps, deps.view), mayFollow } as const
  return [answerStep(await followRedirects(deps, request, deps.signal), address, status?.Maintenance !== undefined)]
}

/** Clients may reach other nodes than this host does, so a fault of any node's proxy is worth a warning. */
function proxySteps(view: ReadTx): Finding[] {
  return proxyProblems(view)
    .slice(0, addressesMax)
    .map((one) => ({ Check: 'proxy', Level: 'warning', Message: `on node ${one.NodeName}: ${one.Error}` }))
}

/** Visitors who come through a proxy see its certificate, so the swarm's does not keep them from the site. */
function certificateSteps({ view, clock }: RouteTraceDeps, name: string, judged: readonly JudgedVisit[]): Finding[] {
  const isBehindProxy = judged.every(({ visit }) =>
    visit.kind === 'reached' ? visit.hasFront : ['hidden', 'redirected'].includes(visit.kind),
  )
  const status = certificateStatuses(view, clock.nowMs()).find(({ Name }) => Name === name)
  if (!status)
    return isBehindProxy ? [] : [problem('certificate', `${name} has none`, 'use http://, or remove https=off')]
  const finding = certificateFinding(status)
  return [isBehindProxy && finding.Level === 'problem' ? { ...finding, Level: 'warning' } : finding]
}

function routeStep({ route, service }: ServiceRoute, name: string, status: HttpRouteStatus | undefined): Finding {
  if (route.redirectsTo !== undefined) return ok('route', `${name} redirects to ${route.redirectsTo}`)
  if (route.redirectedNames.length > 0 && name !== route.name) return ok('route', `${name} redirects to ${route.name}`)
  const message = `${routeAddress(route)} leads to port ${route.port} of service ${service.spec.name}`
  return status?.Error === undefined ? ok('route', message) : problem('route', `${message}, but ${status.Error}`)
}

function maintenanceSteps({ service }: ServiceRoute, status: HttpRouteStatus | undefined): Finding[] {
  if (!status?.Maintenance) return []
  const visitors = describeVisitors(status.Maintenance.Allow)
  return [ok('maintenance', `stack ${service.spec.labels[stackLabel]} shows its maintenance page to ${visitors}`)]
}

function tasksStep(view: ReadTx, { service }: ServiceRoute, status: HttpRouteStatus | undefined): Finding {
  if (status?.Asleep) return ok('tasks', 'the service sleeps, and a request wakes it')
  const { HealthyTasks: healthy = 0, DesiredTasks: desired = 0 } = status ?? {}
  const tasks = view.tasksByService(service.id).filter(({ desiredState }) => desiredState <= TaskState.running)
  const described = tasks.map((task) => {
    const { state, message, err } = task.status
    const node = view.get('node', task.nodeId)
    const reason = state === TaskState.running ? (whyNoTraffic(task) ?? '') : err || message
    return `${taskStateName(state)}${node ? ` on ${nodeName(node)}` : ''}${reason === '' ? '' : ` (${reason})`}`
  })
  const message = `${healthy} of ${desired} take requests${tasks.length > 0 ? `: ${listSome(described)}` : ''}`
  if (status?.Maintenance || (healthy > 0 && healthy >= desired)) return ok('tasks', message)
  const { name, labels } = service.spec
  const remedy =
    desired === 0
      ? `Run "skep service scale ${name}=1".${keepInFile(labels, 'deploy.replicas')}`
      : `"skep service ps ${name}" says why`
  return { ...problem('tasks', message, remedy), Level: healthy === 0 ? 'problem' : 'warning' }
}
