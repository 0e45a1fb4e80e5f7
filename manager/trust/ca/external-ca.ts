import { request, type RequestOptions } from 'node:https'
import { anySignal } from '#base/abort.js'
import { boundText } from '#base/bounded-text.js'
import { withTimeout, type Clock } from '#base/clock.js'
import { messageOf, StatusError, unavailable } from '#base/errors.js'
import type { Cluster } from '#model/cluster.js'
import type { NodeRole } from '#model/node.js'
import { readCsr } from '#pki/csr.js'
import { checkChain, readNodeCertificate, roleUnits } from '#pki/node-certificate.js'
import { parseCertificate, splitPem } from '#pki/root-ca.js'
import { isSameAuthority, trustAnchors } from '#pki/root-renewal.js'
import type { TlsIdentity } from '#wire/grpc/tls-identity.js'
import { signerOf, trustedRoots } from './trust.js'

/** A certificate request, and the node it is for. */
export interface ExternalRequest {
  csrPem: string
  nodeId: string
  role: NodeRole
}

/** Signs with an authority outside of the swarm. Undefined if the cluster has none for its root. */
export type SignExternally = (
  cluster: Cluster,
  asked: ExternalRequest,
  signal: AbortSignal,
) => Promise<string> | undefined

/** How long an authority may take to answer. */
const answerTimeoutMs = 10_000
/** Larger than a certificate with its issuers, which has a few KiB. */
const answerBytesMax = 256 * 1024

/**
 * Signs with the cluster's external CAs, the first one that answers, through cfssl's API: POST of
 * `{certificate_request, hosts, subject}` to the URL, answered with `{success, result: {certificate}, errors}`
 * (https://github.com/cloudflare/cfssl/blob/master/doc/api/endpoint_sign.txt). Both ends present certificates of the
 * cluster's root. The result must be for this key, node and role, and lead to the root. Rejects with `unavailable` and
 * the answer of each CA.
 */
export function externalSigner(identity: () => TlsIdentity, clock: Clock): SignExternally {
  return (cluster, asked, signal) => {
    const authorities = externalCasOf(cluster)
    return authorities.length > 0
      ? signByOne(authorities, cluster, asked, { identity: identity(), clock, signal })
      : undefined
  }
}

/** The CAs for the current root. A CA that names no root serves any. */
function externalCasOf({ spec, rootCa }: Cluster): Cluster['spec']['ca']['externalCas'] {
  const root = parseCertificate(signerOf(rootCa).certPem)
  return spec.ca.externalCas.filter(
    ({ caCertPem }) => caCertPem === '' || isSameAuthority(parseCertificate(caCertPem), root),
  )
}

interface Means {
  identity: TlsIdentity
  clock: Clock
  signal: AbortSignal
}

async function signByOne(
  authorities: readonly { url: string }[],
  cluster: Cluster,
  asked: ExternalRequest,
  means: Means,
): Promise<string> {
  const failures: string[] = []
  for (const { url } of authorities) {
    try {
      const certificatePem = await postRequest(url, bodyFor(cluster, asked), trustedRoots(cluster.rootCa), means)
      await check(certificatePem, cluster, asked)
      return certificatePem
    } catch (thrown) {
      means.signal.throwIfAborted()
      failures.push(`${url}: ${messageOf(thrown)}`)
    }
  }
  throw unavailable(`the external CA did not sign the certificate: ${failures.join('; ')}`)
}

function bodyFor(cluster: Cluster, { csrPem, nodeId, role }: ExternalRequest): string {
  return JSON.stringify({
    certificate_request: csrPem,
    hosts: [roleUnits[role], nodeId],
    subject: { CN: nodeId, names: [{ OU: roleUnits[role], O: cluster.id }] },
  })
}

async function postRequest(
  url: string,
  body: string,
  rootsPem: string,
  { identity, clock, signal }: Means,
): Promise<string> {
  const late = new AbortController()
  using either = anySignal(signal, late.signal)
  const options: RequestOptions = {
    method: 'POST',
    headers: { 'Content-Type': 'application/json', 'Content-Length': Buffer.byteLength(body) },
    ca: trustAnchors(rootsPem),
    cert: identity.certPem,
    key: identity.keyPem,
    signal: either,
    // Requests are rare, so no connection is kept open.
    agent: false,
  }
  try {
    return certificateOf(
      await withTimeout(clock, answerTimeoutMs, post(url, options, body), () =>
        unavailable(`no answer within ${answerTimeoutMs / 1000} s`),
      ),
    )
  } finally {
    late.abort()
  }
}

function post(url: string, options: RequestOptions, body: string): Promise<string> {
  return new Promise((resolve, reject) => {
    const sent = request(url, options, (response) => {
      const parts: Buffer[] = []
      let length = 0
      response.on('data', (part: Buffer) => {
        length += part.length
        if (length > answerBytesMax) sent.destroy(unavailable(`its answer is over ${answerBytesMax} bytes`))
        else parts.push(part)
      })
      response.on('end', () => resolve(Buffer.concat(parts).toString('utf8')))
      response.on('error', reject)
    })
    sent.on('error', reject)
    sent.end(body)
  })
}

function certificateOf(text: string): string {
  const { success, result, errors } = objectOf(text)
  const { certificate } = (typeof result === 'object' && result !== null ? result : {}) as Record<string, unknown>
  if (success === true && typeof certificate === 'string') return splitPem(certificate).join('')
  const said = Array.isArray(errors)
    ? errors
        .map((one: unknown) => (one as { message?: unknown } | null)?.message)
        .filter((one) => typeof one === 'string')
    : []
  throw new StatusError(
    'unavailable',
    said.length > 0 ? boundText(said.join(', ')) : 'it answers without a certificate',
  )
}

function objectOf(text: string): Record<string, unknown> {
  try {
    const parsed: unknown = JSON.parse(text)
    if (typeof parsed === 'object' && parsed !== null) return parsed as Record<string, unknown>
  } catch {
    // The error below covers it.
  }
  throw new StatusError('unavailable', 'its answer is not what cfssl answers')
}

/** An authority that signs something other than the request must not create managers. */
async function check(certificatePem: string, cluster: Cluster, asked: ExternalRequest): Promise<void> {
  const { nodeId, role, clusterId } = readNodeCertificate(certificatePem)
  if (nodeId !== asked.nodeId || role !== asked.role || clusterId !== cluster.id) {
    throw new StatusError(
      'invalid',
      `it signed for node ${nodeId} as ${role} of ${clusterId} instead of node ${asked.nodeId} as ${asked.role}`,
    )
  }
  const { publicKey } = await readCsr(asked.csrPem)
  if (
    !parseCertificate(certificatePem)
      .publicKey.export({ type: 'spki', format: 'der' })
      .equals(Buffer.from(publicKey.rawData))
  ) {
    throw new StatusError('invalid', 'it signed another key than it was asked to')
  }
  checkChain(certificatePem, signerOf(cluster.rootCa).certPem)
}
