import type { X509Certificate } from 'node:crypto'
import { proxyProblems } from '#manager/http/status.js'
import type { ReadTx } from '#manager/store/store.js'
import { isBotChallenge } from '#model/http/front-answers.js'
import type { HttpProxyProblem } from '#model/http/http-status.js'
import type { Finding } from '#model/monitoring/doctor-report.js'
import { proxyFaultOf } from '#model/node.js'
import type { Walk } from './redirects.js'
import { addressOwnersIn, isCertificateOf, type AddressOwner } from './route-checks.js'
import type { JudgedVisit } from './visit-faults.js'
import { ok, problem } from '../doctor/finding.js'

// The steps of a trace that exist once for each address of the name.

export function portStep(
  view: ReadTx,
  { visit, fault }: JudgedVisit,
  proxyPort: number,
  certificateName: string,
): Finding {
  const place = `${visit.address} port ${visit.port}`
  const owner = visit.port === proxyPort ? addressOwnersIn(view)(visit.address) : undefined
  if (owner && visit.kind !== 'reached' && isPortTaken(view, owner, visit.port))
    return problem('port', `${place} belongs to another program`, nodeRemedy(view, owner))
  if (fault) {
    const remedy = owner && visit.kind !== 'reached' ? nodeRemedy(view, owner) : fault.remedy
    return { Check: 'port', Level: fault.level, Message: `${place}: ${fault.cause}`, Remedy: remedy }
  }
  if (visit.kind === 'redirected') return ok('port', `${place} redirects to ${visit.target}`)
  if (visit.kind === 'reached' && visit.hasFront) {
    const trust = visit.seen?.isTrusted ? 'a trusted' : 'an untrusted'
    return ok('port', `${place} leads to the swarm through ${trust} proxy${issuerOf(visit.certificate)}`)
  }
  const served = visit.kind === 'reached' ? visit.certificate : undefined
  if (served && view.get('httpCertificate', certificateName)?.issued && !isCertificateOf(view, certificateName, served))
    return problem('port', `${place}: the proxy lacks the certificate of ${certificateName}`, nodeRemedy(view, owner))
  return ok('port', `${place} is the swarm's proxy`)
}

function issuerOf(certificate: X509Certificate | undefined): string {
  if (!certificate?.issuer) return ''
  return `, with a certificate from ${JSON.stringify(certificate.issuer.replaceAll('\n', ', ').slice(0, 200))}`
}

function proxyProblemOf(view: ReadTx, owner: AddressOwner): HttpProxyProblem | undefined {
  return proxyProblems(view).find(({ NodeName }) => NodeName === owner.nodeName)
}

function isPortTaken(view: ReadTx, owner: AddressOwner, port: number): boolean {
  const reported = proxyProblemOf(view, owner)
  return reported !== undefined && proxyFaultOf(view.get('node', reported.NodeID))?.takenPort === port
}

function nodeRemedy(view: ReadTx, owner: AddressOwner | undefined): string {
  if (owner === undefined) return 'run "skep doctor"'
  const reported = proxyProblemOf(view, owner)
  return reported
    ? `on ${owner.title}: ${reported.Error}`
    : `check the firewall of ${owner.title}, and run "skep doctor"`
}

/** Judges where a HEAD request has ended. */
export function answerStep({ url, reply, isLoop }: Walk, address: string, isInMaintenance: boolean): Finding {
  const request = `HEAD ${url.pathname.slice(0, 300)} at ${address}`
  if ('failure' in reply) return problem('answer', `${request}: ${reply.failure}`)
  const { status, headers } = reply.value
  const message = `${request}: status ${status}`
  if (isInMaintenance && status === 503) return ok('answer', message)
  // A browser would send the cookie back, which may end the loop.
  if (isLoop && !headers['set-cookie'])
    return problem(
      'answer',
      `${message}, in a redirect loop`,
      'behind a CDN or proxy, add it to --http-trusted-proxy, and let the program trust X-Forwarded-Proto',
    )
  if (isBotChallenge(reply.value))
    return {
      Check: 'answer',
      Level: 'warning',
      Message: `${message}. The CDN blocks robots, so skep cannot tell what visitors get`,
    }
  const remedy =
    "check that the program listens on the route's port at 0.0.0.0, with TLS only for task-https, and read its logs"
  // 501 only says that the program does not know HEAD.
  return status >= 500 && status !== 501 ? problem('answer', message, remedy) : ok('answer', message)
}
