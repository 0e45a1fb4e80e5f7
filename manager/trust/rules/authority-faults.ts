import { listSome } from '#base/list-some.js'
import type { RootCa } from '#model/cluster.js'
import { httpAuthorityId } from '#model/http/http-certificate.js'
import { fallbackCertificateName } from '#model/http/http-secret-rows.js'
import { isDeadHost } from '#model/hosts/outages.js'
import { authorityLevel, describeDay, describeExpiry } from '#model/monitoring/expiry.js'
import { swarmSubject, type Fault, type ProblemSubject } from '#model/monitoring/problem.js'
import { nodeName } from '#model/node.js'
import { lastToEnd, readDated } from '#pki/certificate-dates.js'
import { judgeSwarmRoot } from './root-expiry.js'
import type { ReadTx } from '../../store/store.js'

const dayMs = 86_400_000
/** skep cannot see whether browsers have the renewed root, so this warning lasts until the old one ends. */
const browserNoticeMs = 365 * dayMs
const browserUrgentMs = 14 * dayMs

/** The CAs in the store that end soon, and that somebody has to replace. */
export function authorityFaults(tx: ReadTx, nowMs: number): Fault[] {
  const [cluster] = tx.list('cluster')
  if (!cluster) return []
  const judge = (subject: ProblemSubject, key: string, what: string, pem: string, remedy: string): Fault[] => {
    const ca = pem === '' ? undefined : lastToEnd(readDated(pem))
    const level = ca && authorityLevel(ca.notAfterMs, nowMs)
    if (!ca || !level) return []
    const message = `The CA certificate for ${what} (${ca.name}) ${describeExpiry(ca.notAfterMs, nowMs)}.`
    return [{ code: 'authority-expiring', subject, key, level, message, remedy }]
  }
  const { acmeDirectoryUrl, acmeRootPem = '' } = cluster.spec.http ?? {}
  return [
    ...swarmRootFaults(tx, cluster.rootCa, nowMs),
    ...browserRootFaults(tx, nowMs),
    ...judge(
      swarmSubject,
      'acme',
      'the ACME server',
      acmeDirectoryUrl ? acmeRootPem : '',
      'Give its successor with "skep swarm update --acme-ca-cert FILE".',
    ),
    ...tx
      .list('issuer')
      .flatMap(({ id, caPem }) =>
        judge(
          swarmSubject,
          `issuer/${id}`,
          `issuer ${id}`,
          caPem,
          `Give its successor with "skep issuer update --ca-cert FILE ${id}".`,
        ),
      ),
    ...tx
      .list('stackSource')
      .flatMap(({ id, settings }) =>
        judge(
          { kind: 'stack', id, name: id },
          'repository',
          `the repository of stack ${id}`,
          settings.repository.caCertificate,
          `Give its successor with "skep stack follow --cacert FILE ${id}".`,
        ),
      ),
  ]
}

function swarmRootFaults(tx: ReadTx, { certPem, keyPem, rotation }: RootCa, nowMs: number): Fault[] {
  const root = lastToEnd(readDated(certPem))
  const fault = root && judgeSwarmRoot(root, nowMs)
  if (!fault) return []
  const down = rotation ? tx.list('node').filter(isDeadHost).map(nodeName) : []
  const remedy =
    down.length > 0
      ? `The rotation to the next root waits for ${listSome(down.sort())}. Start each node, or remove it.`
      : keyPem === ''
        ? 'Have the external CA renew it with the same key, and run "skep swarm ca --rotate --ca-cert FILE".'
        : fault.remedy
  return [{ code: 'authority-expiring', subject: swarmSubject, key: 'root', ...fault, remedy }]
}

/** The root for private names was renewed long ago, but browsers keep the certificate that they were given. */
function browserRootFaults(tx: ReadTx, nowMs: number): Fault[] {
  const earlier = readDated(tx.get('httpAuthority', httpAuthorityId)?.certPem ?? '').slice(0, -1)
  const ending = earlier.find(({ notAfterMs }) => notAfterMs > nowMs && notAfterMs - nowMs <= browserNoticeMs)
  if (!ending) return []
  const isUsed = tx
    .list('httpCertificate')
    .some(({ id, issued }) => issued?.source === 'swarm' && id !== fallbackCertificateName)
  if (!isUsed) return []
  return [
    {
      code: 'authority-expiring',
      subject: swarmSubject,
      key: 'https',
      level: ending.notAfterMs - nowMs <= browserUrgentMs ? 'problem' : 'warning',
      message: `The CA for private HTTPS names was renewed, and its earlier certificate expires on ${describeDay(ending.notAfterMs)}. Clients that have only that one then refuse these names.`,
      remedy: 'Install the output of "skep http ca" in those clients. This is resolved on that day.',
    },
  ]
}
