import type { X509Certificate } from 'node:crypto'
import type { IdSource } from '#base/id.js'
import { httpSettingsIn } from '#manager/http/rules/http-settings.js'
import type { ServiceRoute } from '#manager/http/status.js'
import type { ReadTx } from '#manager/store/store.js'
import { isRefusal, originFaultOf, type OriginFault } from '#model/http/front-answers.js'
import { healthPath } from '#model/http/http-route.js'
import { readVisitAnswer, visitDigits, type SeenRequest } from '#model/http/visit-token.js'
import { digestOf } from '#sys/digest.js'
import { followRedirects, type Walk } from './redirects.js'
import { addressOwnersIn, findRoute, isCertificateOf, isOfSwarm } from './route-checks.js'
import type { ProbeDeps, ProbeFailure, Reply } from './route-probes.js'

export interface VisitDeps extends ProbeDeps {
  ids: Pick<IdSource, 'hexId'>
  /** The ports of URLs that name none. */
  usualPorts: { http: number; https: number }
}

export const usualPorts = { http: 80, https: 443 }

/** A route under one of its names, as visitors ask for it. */
export interface Site extends ServiceRoute {
  name: string
  usesTls: boolean
  /** All routes of the name. */
  routes: readonly ServiceRoute[]
}

type Outcome =
  /** The swarm's proxy answers. `seen` is absent if only its certificate or address shows that. */
  | { kind: 'reached'; hasFront: boolean; seen?: SeenRequest; certificate: X509Certificate | undefined }
  | ({ kind: 'unreachable' } & ProbeFailure)
  /** A server in front redirects in a loop of its own. */
  | { kind: 'loop' }
  /** A server in front redirects to the name that the route redirects to. */
  | { kind: 'redirected'; target: string }
  | { kind: 'originFailed'; fault: OriginFault; reply: Reply }
  | { kind: 'hostChanged' }
  /** A refusal or a redirect hides what is behind the server. */
  | { kind: 'hidden'; reply: Reply; next: URL | undefined }
  | { kind: 'otherSwarm' }
  | { kind: 'otherServer'; reply: Reply }

export type Visit = Outcome & { address: string; port: number }

/**
 * Asks one address of a site's name as a visitor does. No task gets the request.
 * Where the swarm has unusual ports, visitors either name them, or come through a router or proxy on the usual ones.
 */
export async function visitSite(
  deps: VisitDeps,
  view: ReadTx,
  site: Site,
  address: string,
  signal: AbortSignal,
): Promise<Visit> {
  const visit = (port: number): Promise<Visit> => visitPort(deps, view, site, { address, port }, signal)
  const { own, usual } = portsOf(deps, view, site)
  if (own === usual) return visit(own)
  const [atOwn, atUsual] = await Promise.all([visit(own), visit(usual)])
  if (atUsual.kind === 'reached' || atUsual.kind === 'hostChanged') return atUsual
  if (atOwn.kind === 'reached' && atOwn.hasFront) return atOwn
  // A swarm that trusts a proxy expects its visitors from there, even if its own port answers.
  if (httpSettingsIn(view).trustedProxies.length > 0 || atUsual.kind === 'originFailed') return atUsual
  return atOwn.kind === 'unreachable' && atUsual.kind !== 'unreachable' ? atUsual : atOwn
}

/** The swarm's port for the site's scheme, and the scheme's usual one. */
export function portsOf(
  deps: VisitDeps,
  view: ReadTx,
  { usesTls }: Pick<Site, 'usesTls'>,
): { own: number; usual: number } {
  const { httpPort, httpsPort } = httpSettingsIn(view)
  return usesTls ? { own: httpsPort, usual: deps.usualPorts.https } : { own: httpPort, usual: deps.usualPorts.http }
}

/** The ports to which a redirect is followed. */
export function webPorts(deps: VisitDeps, view: ReadTx): number[] {
  return [true, false].flatMap((usesTls) => Object.values(portsOf(deps, view, { usesTls })))
}

/** As `visitSite`, on one port. */
export async function visitPort(
  deps: VisitDeps,
  view: ReadTx,
  site: Site,
  { address, port }: { address: string; port: number },
  signal: AbortSignal,
): Promise<Visit> {
  const { name, route, routes, usesTls } = site
  // A proxy in front may forward only the route's path, and may drop queries.
  const path = `${route.path}${healthPath}/`
  const { service } = findRoute(routes, name, path) ?? site
  const nonce = deps.ids.hexId().slice(-visitDigits.nonce)
  const token = `${nonce}-${digestOf(`${service.id}:${nonce}`).slice('sha256:'.length).slice(0, visitDigits.proof)}`
  const url = new URL(
    `${usesTls ? 'https' : 'http'}://${name.includes(':') ? `[${name}]` : name}:${port}${path}${token}`,
  )
  const walk = await followRedirects(deps, { method: 'GET', url, address, ports: webPorts(deps, view) }, signal)
  const isProxyPort = addressOwnersIn(view)(address) !== undefined && port === portsOf(deps, view, site).own
  return { ...readWalk(view, site, walk, { token, isProxyPort }), address, port }
}

function readWalk(
  view: ReadTx,
  { name, route }: Site,
  { url, reply: probed, next, isLoop }: Walk,
  { token, isProxyPort }: { token: string; isProxyPort: boolean },
): Outcome {
  if ('failure' in probed) return { kind: 'unreachable', ...probed }
  const reply = probed.value
  const { certificate, headers, body } = reply
  const answer = readVisitAnswer(body, token)
  // HAProxy sets none of these on its own answers, and a proxy that forwards one adds the date (RFC 9110, section 6.6.1).
  const isForwarded = [headers.date, headers.server, headers.via].some((value) => value !== undefined)
  const hasOwnCertificate = isOfSwarm(view, name, certificate)
  if (answer && 'seen' in answer) {
    const hasFront = isForwarded || (certificate !== undefined && !hasOwnCertificate)
    return { kind: 'reached', hasFront, seen: answer.seen, certificate }
  }
  // Any other server may have a certificate from a secret too.
  const isShared =
    view.get('httpCertificate', name)?.issued?.source === 'secret' && isCertificateOf(view, name, certificate)
  if ((hasOwnCertificate && !isShared) || (answer && !isForwarded && isProxyPort))
    return { kind: 'reached', hasFront: false, certificate }
  if (answer && answer.host !== url.hostname) return { kind: 'hostChanged' }
  const fault = isRefusal(reply) ? undefined : originFaultOf(reply)
  if (fault) return { kind: 'originFailed', fault, reply }
  // A login page has another URL.
  const isDiverted = !url.href.includes(token)
  if (isLoop && !isDiverted && !headers['set-cookie']) return { kind: 'loop' }
  const target = route.redirectsTo ?? route.name
  if (next && target !== name && next.hostname === target) return { kind: 'redirected', target }
  if (next || isDiverted || isRefusal(reply))
    return { kind: 'hidden', reply, next: next ?? (isDiverted ? url : undefined) }
  return answer ? { kind: 'otherSwarm' } : { kind: 'otherServer', reply }
}
