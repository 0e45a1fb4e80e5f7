import type { X509Certificate } from 'node:crypto'
import ipaddr from 'ipaddr.js'
import { listSome } from '#base/list-some.js'
import type { ReadTx } from '#manager/store/store.js'
import { describeAnswer, hasProxyHeader, originRemedy } from '#model/http/front-answers.js'
import { healthPath, isAddressName, routeAddress } from '#model/http/http-route.js'
import type { SeenRequest } from '#model/http/visit-token.js'
import { familyOf } from '#model/networks/address-text.js'
import { containsAddress, parseSubnet } from '#model/networks/subnet.js'
import { addressOwnersIn } from './route-checks.js'
import type { Site, Visit } from './visit.js'

/** What is wrong with a visit, or keeps skep from judging it. Both texts begin in lower case. */
export interface VisitFault {
  /** A problem keeps visitors from the site. */
  level: 'problem' | 'warning'
  cause: string
  remedy: string
}

export interface JudgedVisit {
  visit: Visit
  fault: VisitFault | undefined
}

const problem = (cause: string, remedy: string): VisitFault => ({ level: 'problem', cause, remedy })
const warning = (cause: string, remedy: string): VisitFault => ({ level: 'warning', cause, remedy })
const cannotTell = 'so skep cannot tell whether visitors reach the swarm'
const trustRemedy = (peer: string): string =>
  `add ${peer}, or all subnets of your CDN, to "skep swarm update --http-trusted-proxy"`

/** Judges the visits at all addresses of a name. It leaves out a family that this host lacks, unless there is no other. */
export function judgeVisits(view: ReadTx, site: Site, visits: readonly Visit[], nowMs: number): JudgedVisit[] {
  const routable = visits.filter((visit) => visit.kind !== 'unreachable' || visit.stage !== 'route')
  return (routable.length > 0 ? routable : visits).map((visit) => {
    const fault =
      visit.kind === 'reached'
        ? faultOnArrival(site, visit, nowMs)
        : faultOnTheWay(visit, wayRemedy(view, visit, visits))
    return { visit, fault }
  })
}

/** The remedy for an address and port that do not lead to the swarm. */
function wayRemedy(view: ReadTx, { address, port }: Visit, all: readonly Visit[]): string {
  const owner = addressOwnersIn(view)(address)
  if (owner) return `let the proxy on port ${port} of ${owner.title} forward this name to the swarm's port`
  const working = all.find(({ kind }) => kind === 'reached')
  if (!working) return "correct the name's record, or forward the port to a node"
  const record = familyOf(address) === 6 ? 'AAAA' : 'A'
  return `correct or remove the ${record} record ${address}, because only some addresses lead to the swarm, such as ${working.address}`
}

function faultOnTheWay(visit: Exclude<Visit, { kind: 'reached' }>, remedy: string): VisitFault | undefined {
  switch (visit.kind) {
    case 'redirected':
      return undefined
    case 'unreachable':
      if (visit.stage === 'route')
        return warning(`this host has no route to the address, ${cannotTell}`, 'open the site in a browser')
      return visit.stage === 'answer'
        ? problem(
            `a server accepts the connection, but fails (${visit.failure})`,
            `if that is a CDN or proxy, ${originRemedy}`,
          )
        : problem(visit.failure, remedy)
    case 'loop':
      return problem(
        'a server in front of the swarm redirects in a loop',
        'check the redirect rules of your CDN or proxy',
      )
    case 'originFailed':
      return problem(`a CDN or proxy ${visit.fault.cause} (${describeAnswer(visit.reply)})`, visit.fault.remedy)
    case 'hostChanged':
      return problem('a proxy passes requests on under another name, which has no route', 'let it keep the Host header')
    case 'hidden': {
      const what = visit.next ? `redirects to ${visit.next.origin.slice(0, 100)}` : 'asks for a login or blocks robots'
      return warning(
        `a server ${what} (${describeAnswer(visit.reply)}), ${cannotTell}`,
        `open the site in a browser. If that is your CDN or proxy, let it pass ${healthPath}/* on`,
      )
    }
    case 'otherSwarm':
      return problem(
        'another skep swarm answers, or a node that lacks the route',
        `${remedy}. Behind a CDN, correct its origin`,
      )
    case 'otherServer':
      return hasProxyHeader(visit.reply)
        ? problem(
            `a CDN or proxy answers, but not from this swarm (${describeAnswer(visit.reply)})`,
            `make the swarm its origin for this name, also for ${healthPath}/*`,
          )
        : problem(`another server answers (${describeAnswer(visit.reply)})`, remedy)
  }
}

/** The swarm's proxy answers a visit before it applies the route, so this says what the route would have done. */
function faultOnArrival(
  site: Site,
  { seen, hasFront, certificate }: Visit & { kind: 'reached' },
  nowMs: number,
): VisitFault | undefined {
  const { route, usesTls, name } = site
  if (!seen) return undefined
  if (route.isTrustedOnly && !seen.isTrusted)
    return hasFront
      ? problem('the proxy in front is not trusted, so trusted-proxy-only refuses all visitors', trustRemedy(seen.peer))
      : problem(
          'visitors reach the swarm directly, so trusted-proxy-only refuses them',
          'point the name at your CDN or proxy, or remove the option',
        )
  if (usesTls && route.https === 'redirect' && !seen.isHttps)
    return problem(
      'visitors are caught in a redirect loop. A CDN or proxy passes HTTPS on as HTTP, and the swarm redirects that to HTTPS',
      `let it connect by HTTPS (Cloudflare's mode "Full (strict)"), or ${seen.isTrusted ? 'let it send X-Forwarded-Proto: https' : trustRemedy(seen.peer)}`,
    )
  if (route.https === 'off' && seen.isTls && seen.isHttps)
    return problem(
      'the request arrives by HTTPS, where a route with https=off answers 404',
      'remove https=off, or connect by HTTP',
    )
  if (!hasFront) return undefined
  return (certificate && frontCertificateFault(certificate, name, nowMs)) ?? allowFault(site, seen)
}

/** The issuer is not checked, because visitors may trust authorities that this host does not know. */
function frontCertificateFault(certificate: X509Certificate, name: string, nowMs: number): VisitFault | undefined {
  const remedy = 'give the CDN or proxy a valid certificate for this name'
  if ((isAddressName(name) ? certificate.checkIP(name) : certificate.checkHost(name)) === undefined)
    return problem('the proxy in front has a certificate for another name', remedy)
  return Date.parse(certificate.validTo) < nowMs
    ? problem('the certificate of the proxy in front has expired', remedy)
    : undefined
}

/** `allow=` takes a proxy that is not trusted for the client. */
function allowFault({ routes }: Site, { peer, isTrusted }: SeenRequest): VisitFault | undefined {
  if (isTrusted || familyOf(peer) === 0) return undefined
  const guarded = routes.map(({ route }) => route).filter(({ allowedSubnets }) => allowedSubnets.length > 0)
  const open = guarded.filter(({ allowedSubnets }) =>
    allowedSubnets.some((subnet) => containsAddress(parseSubnet(subnet), peer)),
  )
  const closed = guarded.filter((route) => !open.includes(route))
  // Whoever lists a public address of a CDN means to admit its visitors.
  const isOpenByMistake = open.length > 0 && ipaddr.parse(peer).range() !== 'unicast'
  const [effect, affected] = isOpenByMistake ? ['admits', open] : ['refuses', closed]
  if (affected.length === 0) return undefined
  const cause = `allow= of ${listSome(affected.map(routeAddress))} ${effect} every visitor, because it sees only the address of a proxy that is not trusted`
  return warning(cause, trustRemedy(peer))
}
