import type { X509Certificate } from 'node:crypto'
import { hostname } from 'node:os'
import { invalid } from '#base/errors.js'
import { listSome } from '#base/list-some.js'
import { httpSettingsIn } from '#manager/http/rules/http-settings.js'
import { certificateStatuses, listRoutes, proxyProblems } from '#manager/http/status.js'
import type { ServiceRoute } from '#manager/http/status.js'
import type { ReadTx } from '#manager/store/store.js'
import type { Finding } from '#model/monitoring/doctor-report.js'
import { namesOf, routeAddress } from '#model/http/http-route.js'
import {
  certificateFinding,
  type HttpProxyProblem,
  type HttpRouteStatus,
  type HttpTrace,
} from '#model/http/http-status.js'
import { nodeName, proxyFaultOf } from '#model/node.js'
import { TaskState, taskStateName } from '#model/task-state.js'
import { whyNoTraffic } from '#model/services/traffic.js'
import {
  addressOwnersIn,
  foreignAddressRemedy,
  isCertificateOf,
  isOfSwarm,
  recordRemedy,
  type AddressOwner,
} from './route-checks.js'
import { probeAnswer, probePort, resolveName, type ProbeDeps, type Target } from './route-probes.js'
import { ok, problem } from '../doctor/finding.js'

export interface RouteTraceDeps extends ProbeDeps {
  view: ReadTx
  statuses: readonly HttpRouteStatus[]
  signal: AbortSignal
}

const addressesMax = 16

/** Follows a request for a URL from this host. It contacts only names that a route has. */
export async function traceRoute(deps: RouteTraceDeps, text: string): Promise<HttpTrace> {
  const { view } = deps
  const hasScheme = text.includes('://')
  const url = parseUrl(hasScheme ? text : `https://${text}`)
  const name = url.hostname.replace(/^\[|\]$|\.$/g, '')
  const found = findRoute(listRoutes(view), name, url.pathname)
  if (!found) {
    const steps = [problem('route', `no route has ${name}${url.pathname}`, '"skep http ls" lists the routes')]
    return { URL: url.href, From: hostname(), Steps: steps }
  }
  const { route, service } = found
  if (!hasScheme && route.https === 'off') url.protocol = 'http:'
  const usesTls = url.protocol === 'https:'
  const { httpPort, httpsPort } = httpSettingsIn(view)
  const port = Number(url.port) || (usesTls ? httpsPort : httpPort)
  url.port = String(port)
  const status = deps.statuses.find(
    ({ ServiceID, Name, Path }) => ServiceID === service.id && Name === route.name && Path === route.path,
  )
  const { step: nameStep, addresses } = await traceName(deps, name)
  const certificateName = namesOf(route).includes(name) ? name : wildcardOf(name)
  const ofAddresses = await Promise.all(
    addresses.map((address) => traceAddress(deps, { name, address, port, usesTls }, url, certificateName)),
  )
  const steps = [
    nameStep,
    ...ofAddresses.flatMap(({ port: step }) => step),
    ...proxySteps(view),
    ...(usesTls ? [certificateStep(deps, certificateName)] : []),
    routeStep(found, name, status),
    tasksStep(view, found, status),
    ...ofAddresses.flatMap(({ answer }) => answer ?? []),
  ]
  return { URL: url.href, From: hostname(), Steps: steps }
}

function parseUrl(text: string): URL {
  const url = URL.canParse(text) ? new URL(text) : undefined
  if (!url || !/^https?:$/.test(url.protocol))
    throw invalid(`cannot trace ${JSON.stringify(text)}: use a URL such as https://app.example.com/api`)
  return new URL(url.origin + url.pathname)
}

const wildcardOf = (name: string): string => name.replace(/^[^.]+/, '*')

/** The name itself comes before its wildcard, and a longer path before a shorter one. */
function findRoute(routes: readonly ServiceRoute[], name: string, path: string): ServiceRoute | undefined {
  const onPath = routes
    .filter(({ route }) => `${path}/`.startsWith(`${route.path}/`))
    .sort((a, b) => b.route.path.length - a.route.path.length)
  const wildcard = wildcardOf(name)
  return (
    onPath.find(({ route }) => namesOf(route).includes(name)) ??
    onPath.find(({ route }) => namesOf(route).includes(wildcard))
  )
}

/** Without an address, the trace goes on at this host's proxy. */
async function traceName(deps: RouteTraceDeps, name: string): Promise<{ step: Finding; addresses: string[] }> {
  const resolved = await resolveName(deps, name, deps.signal)
  if ('failure' in resolved) {
    const step = problem('name', `cannot look up ${name}: ${resolved.failure}`, "check this host's name servers")
    return { step, addresses: ['127.0.0.1'] }
  }
  const addresses = resolved.value.slice(0, addressesMax)
  if (addresses.length === 0)
    return { step: problem('name', `${name} has no address`, recordRemedy), addresses: ['127.0.0.1'] }
  const ownerOf = addressOwnersIn(deps.view)
  const described = addresses.map((address) => `${address} (${ownerOf(address)?.title ?? "no node's address"})`)
  return { step: ok('name', `${name} leads to ${described.join(', ')}`), addresses }
}

async function traceAddress(
  deps: RouteTraceDeps,
  target: Target,
  url: URL,
  certificateName: string,
): Promise<{ port: Finding; answer?: Finding }> {
  const { view, signal } = deps
  const owner = addressOwnersIn(view)(target.address)
  const place = `${target.address} port ${target.port}`
  const connected = await probePort(deps, target, signal)
  if ('failure' in connected)
    return { port: problem('port', `${place}: ${connected.failure}`, portRemedy(view, owner)) }
  const served = connected.value
  // Plain HTTP has no certificate that shows who answers.
  if (!served && isPortTaken(view, owner, target.port))
    return { port: problem('port', `${place} belongs to another program`, portRemedy(view, owner)) }
  if (served && !isOfSwarm(view, target.name, served))
    return { port: foreignCertificateStep(place, served, portRemedy(view, owner)) }
  const isMissing =
    served && view.get('httpCertificate', certificateName)?.issued && !isCertificateOf(view, certificateName, served)
  const port = isMissing
    ? problem('port', `${place}: the proxy lacks the certificate of ${certificateName}`, portRemedy(view, owner))
    : ok('port', `${place} ${served ? "is the swarm's proxy" : 'accepts connections'}`)
  const answer = await probeAnswer(deps, target, url, signal)
  const request = `HEAD ${url.pathname} at ${target.address}`
  if ('failure' in answer) return { port, answer: problem('answer', `${request}: ${answer.failure}`) }
  const message = `${request}: status ${answer.value}`
  const remedy =
    "check that the program listens on the route's port at 0.0.0.0, with TLS only for task-https, and read its logs"
  // 501 only says that the program does not know HEAD.
  const isFailure = answer.value >= 500 && answer.value !== 501
  return { port, answer: isFailure ? problem('answer', message, remedy) : ok('answer', message) }
}

function foreignCertificateStep(place: string, served: X509Certificate, remedy: string): Finding {
  const issuer = JSON.stringify(served.issuer?.replaceAll('\n', ', ').slice(0, 200) ?? '')
  const message = `${place} has a certificate that is not the swarm's, issued by ${issuer}`
  return problem('port', message, `unless that is a load balancer in front of the swarm, ${remedy}`)
}

function proxyProblemOf(view: ReadTx, owner: AddressOwner | undefined): HttpProxyProblem | undefined {
  return proxyProblems(view).find(({ NodeName }) => NodeName === owner?.nodeName)
}

function isPortTaken(view: ReadTx, owner: AddressOwner | undefined, port: number): boolean {
  const reported = proxyProblemOf(view, owner)
  return reported !== undefined && proxyFaultOf(view.get('node', reported.NodeID))?.takenPort === port
}

function portRemedy(view: ReadTx, owner: AddressOwner | undefined): string {
  if (owner === undefined) return foreignAddressRemedy
  const reported = proxyProblemOf(view, owner)
  return reported
    ? `on ${owner.title}: ${reported.Error}`
    : `check the firewall of ${owner.title}, and run "skep doctor"`
}

/** Clients may reach other nodes than this host does, so a fault of any node's proxy is worth a warning. */
function proxySteps(view: ReadTx): Finding[] {
  return proxyProblems(view)
    .slice(0, addressesMax)
    .map((one) => ({ Check: 'proxy', Level: 'warning', Message: `on node ${one.NodeName}: ${one.Error}` }))
}

function certificateStep({ view, clock }: RouteTraceDeps, name: string): Finding {
  const status = certificateStatuses(view, clock.nowMs()).find(({ Name }) => Name === name)
  return status
    ? certificateFinding(status)
    : problem('certificate', `${name} has none`, 'use http://, or remove https=off')
}

function routeStep({ route, service }: ServiceRoute, name: string, status: HttpRouteStatus | undefined): Finding {
  if (route.redirectsTo !== undefined) return ok('route', `${name} redirects to ${route.redirectsTo}`)
  if (route.redirectedNames.length > 0 && name !== route.name) return ok('route', `${name} redirects to ${route.name}`)
  const message = `${routeAddress(route)} leads to port ${route.port} of service ${service.spec.name}`
  return status?.Error === undefined ? ok('route', message) : problem('route', `${message}, but ${status.Error}`)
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
  if (healthy > 0 && healthy >= desired) return ok('tasks', message)
  const { name } = service.spec
  const remedy = desired === 0 ? `skep service scale ${name}=1` : `"skep service ps ${name}" says why`
  return { ...problem('tasks', message, remedy), Level: healthy === 0 ? 'problem' : 'warning' }
}
