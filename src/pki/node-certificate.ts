import { createPrivateKey } from 'node:crypto'
import { rfc3339 } from '#base/clock.js'
import { StatusError } from '#base/errors.js'
import type { NodeRole } from '#model/node.js'
import { readCsr } from './csr.js'
import { backdateMs, parseCertificate, pemOf, splitPem, wholeSeconds, type SigningCa } from './root-ca.js'
import { readPrivateKey, signingAlgorithm, x509 } from './x509.js'

/** Organizational units, which are the holder's role. They are also names in the certificate. */
export const roleUnits = { manager: 'swarm-manager', worker: 'swarm-worker' } as const satisfies Record<
  NodeRole,
  string
>

/** The holder of a certificate, and its expiry. */
export interface NodeIdentity {
  nodeId: string
  role: NodeRole
  clusterId: string
  notBeforeMs: number
  notAfterMs: number
}

/** The content of a node's certificate. The subject of the request is ignored. */
export interface IssueOptions {
  csrPem: string
  nodeId: string
  role: NodeRole
  clusterId: string
  /** The lifetime from now on. */
  validityMs: number
  nowMs: number
}

/**
 * Signs a node's certificate: CN is the node's id, OU its role, O the cluster's id. Its DNS names are the role and the
 * id. Throws `invalid` for a malformed request.
 */
export async function issueNodeCertificate(ca: SigningCa, options: IssueOptions): Promise<string> {
  const library = await x509()
  const request = await readCsr(options.csrPem)
  const issuer = new library.X509Certificate(ca.certPem)
  const certificate = await library.X509CertificateGenerator.create({
    subject: [{ O: [options.clusterId] }, { OU: [roleUnits[options.role]] }, { CN: [options.nodeId] }],
    issuer: issuer.subjectName,
    publicKey: request.publicKey,
    signingKey: await readPrivateKey(ca.keyPem),
    signingAlgorithm,
    notBefore: wholeSeconds(options.nowMs - backdateMs),
    notAfter: wholeSeconds(options.nowMs + options.validityMs),
    extensions: [
      new library.BasicConstraintsExtension(false, undefined, true),
      new library.KeyUsagesExtension(library.KeyUsageFlags.digitalSignature, true),
      new library.ExtendedKeyUsageExtension([library.ExtendedKeyUsage.serverAuth, library.ExtendedKeyUsage.clientAuth]),
      new library.SubjectAlternativeNameExtension([
        { type: 'dns', value: roleUnits[options.role] },
        { type: 'dns', value: options.nodeId },
      ]),
      await library.SubjectKeyIdentifierExtension.create(request.publicKey),
      await library.AuthorityKeyIdentifierExtension.create(issuer.publicKey),
    ],
  })
  return pemOf(certificate)
}

/** Parses the first certificate of a PEM text. Throws `invalid` if it is not a node's. */
export function readNodeCertificate(pem: string): NodeIdentity {
  const certificate = parseCertificate(pem)
  const identity = identityOfSubject(certificate.toLegacyObject().subject)
  if (!identity)
    throw new StatusError('invalid', 'certificate does not belong to a swarm node: its subject has no node id and role')
  return { ...identity, notBeforeMs: Date.parse(certificate.validFrom), notAfterMs: Date.parse(certificate.validTo) }
}

/** The identity in a certificate's subject, as Node.js parses it (`CN`, `OU`, `O`). Undefined if it is not a node's. */
export function identityOfSubject(
  subject: object | undefined,
): Pick<NodeIdentity, 'nodeId' | 'role' | 'clusterId'> | undefined {
  const { CN, OU, O } = (subject ?? {}) as Record<string, unknown>
  if (typeof CN !== 'string' || typeof O !== 'string' || CN === '' || O === '') return undefined
  const role = OU === roleUnits.manager ? 'manager' : OU === roleUnits.worker ? 'worker' : undefined
  return role && { nodeId: CN, role, clusterId: O }
}

/**
 * Verifies that the first certificate of a PEM text leads to one of the roots, through those after it. Throws `invalid`
 * otherwise.
 */
export function checkChain(chainPem: string, rootsPem: string): void {
  const chain = splitPem(chainPem).map(parseCertificate)
  const roots = splitPem(rootsPem).map(parseCertificate)
  for (const [i, certificate] of chain.entries()) {
    const issuers = [...roots, ...chain.slice(i + 1)]
    const issuer = issuers.find((one) => one.ca && certificate.checkIssued(one) && certificate.verify(one.publicKey))
    if (!issuer) throw new StatusError('invalid', "certificate is not signed by the swarm's root CA")
    if (roots.includes(issuer)) return
  }
}

/**
 * Verifies that a node's certificate (with intermediates after it) leads to one of the roots, is valid now and belongs
 * to the key. Throws `invalid` with the reason.
 */
export function verifyNodeCertificate(chainPem: string, keyPem: string, rootsPem: string, nowMs: number): NodeIdentity {
  const identity = verifyTimelessly(chainPem, keyPem, rootsPem)
  assertValidAt(identity, nowMs)
  return identity
}

/** As `verifyNodeCertificate`, whatever the time. */
export function verifyTimelessly(chainPem: string, keyPem: string, rootsPem: string): NodeIdentity {
  const identity = readNodeCertificate(chainPem)
  checkChain(chainPem, rootsPem)
  if (!parseCertificate(chainPem).checkPrivateKey(createPrivateKey(keyPem)))
    throw new StatusError('invalid', 'certificate and key do not belong together')
  return identity
}

function assertValidAt({ notBeforeMs, notAfterMs }: NodeIdentity, nowMs: number): void {
  const remedy = `(it is ${rfc3339(nowMs)}): check the clocks of this host and of the managers`
  if (nowMs >= notAfterMs) throw new StatusError('invalid', `certificate expired at ${rfc3339(notAfterMs)} ${remedy}`)
  if (nowMs < notBeforeMs)
    throw new StatusError('invalid', `certificate is not valid before ${rfc3339(notBeforeMs)} ${remedy}`)
}
