import { createPrivateKey } from 'node:crypto'
import { isDeepStrictEqual } from 'node:util'
import { invalid } from '#base/errors.js'
import type { Cluster, ClusterSpec, RootCa } from '#model/cluster.js'
import { readPrivateKey } from '#pki/x509.js'
import { lastToEnd, readDated } from '#pki/certificate-dates.js'
import { createRootCa, crossSign, parseCertificate, type SigningCa } from '#pki/root-ca.js'
import { isOneRoot, isSameAuthority, latestPemOf } from '#pki/root-renewal.js'

/**
 * The root CA of a cluster after a change of its spec: unchanged, or with a rotation started, replaced or cancelled. A
 * rotation to a new root starts when `forceRotate` changes. A rotation to a given signing CA starts when the spec
 * contains it, with its key or with an external CA that names it. Giving the current root cancels a rotation, and
 * giving it with a later end renews it. Join tokens, and the root that joining nodes get, stay until every node has
 * moved. Throws `invalid` for a CA that cannot sign.
 */
export async function nextRootCa(
  { rootCa, spec: before }: Cluster,
  { ca }: ClusterSpec,
  nowMs: number,
): Promise<RootCa> {
  const next = await changedRoot({ rootCa, spec: before }, ca, nowMs)
  const { certPem, keyPem } = next.rotation ?? next
  const changed = next !== rootCa || !isDeepStrictEqual(ca.externalCas, before.ca.externalCas)
  if (
    changed &&
    keyPem === '' &&
    !ca.externalCas.some(({ caCertPem }) => caCertPem === '' || isSameRoot(caCertPem, certPem))
  ) {
    throw invalid(
      'the key of the root is not with the swarm, and none of its external CAs is for that root: nobody could sign',
    )
  }
  return next
}

async function changedRoot(
  { rootCa, spec: before }: Pick<Cluster, 'rootCa' | 'spec'>,
  ca: ClusterSpec['ca'],
  nowMs: number,
): Promise<RootCa> {
  const given = requestedCa({ rootCa, spec: before }, ca)
  const forced = ca.forceRotate !== rootCa.lastForcedRotation
  const counted: RootCa = { ...rootCa, lastForcedRotation: ca.forceRotate }
  if (!given) return forced ? rotateTo(counted, await createRootCa(nowMs), nowMs) : rootCa
  await validateSigningCa(given)
  if (isSameRoot(given.certPem, rootCa.certPem)) {
    const { rotation: _, ...settled } = counted
    const latestPem = latestPemOf(given.certPem)
    const isRenewal = endOf(latestPem) > endOf(settled.certPem)
    if (isRenewal) checkValidNow(latestPem, nowMs)
    const certPem = isRenewal ? `${settled.certPem.trimEnd()}\n${latestPem}` : settled.certPem
    // The key of a root that an external CA signs for may follow later. It is needed only to leave that root.
    return { ...settled, certPem, keyPem: settled.keyPem || given.keyPem }
  }
  checkValidNow(latestPemOf(given.certPem), nowMs)
  if (
    rootCa.rotation &&
    parseCertificate(latestPemOf(given.certPem)).raw.equals(parseCertificate(rootCa.rotation.certPem).raw)
  )
    return counted
  return rotateTo(counted, given, nowMs)
}

/**
 * The spec as it is stored: the key only with the root, and a certificate only while it differs from the current root.
 */
export function withoutSigningKey(spec: ClusterSpec, { certPem, rotation }: RootCa): ClusterSpec {
  const { signingCaCertPem } = spec.ca
  const kept = signingCaCertPem !== '' && isSameRoot(signingCaCertPem, rotation?.certPem ?? certPem)
  return { ...spec, ca: { ...spec.ca, signingCaCertPem: kept ? signingCaCertPem : '', signingCaKeyPem: '' } }
}

/** Clients send back the certificate that they received, without its key. That does not request a change. */
function requestedCa(
  { rootCa, spec: before }: Pick<Cluster, 'rootCa' | 'spec'>,
  ca: ClusterSpec['ca'],
): SigningCa | undefined {
  if (ca.signingCaKeyPem !== '' && ca.signingCaCertPem !== '')
    return { certPem: ca.signingCaCertPem, keyPem: ca.signingCaKeyPem }
  if (ca.signingCaKeyPem !== '') throw invalid('the key of the signing CA is given without its certificate')
  if (ca.signingCaCertPem !== '' && ca.signingCaCertPem !== before.ca.signingCaCertPem) {
    const known = [rootCa.certPem, ...ca.externalCas.map(({ caCertPem }) => caCertPem)]
    if (known.some((pem) => pem !== '' && isSameRoot(pem, ca.signingCaCertPem)))
      return { certPem: ca.signingCaCertPem, keyPem: '' }
    throw invalid('the certificate of the signing CA is given without its key, and no external CA names it as its root')
  }
  return undefined
}

async function rotateTo(rootCa: RootCa, to: SigningCa, nowMs: number): Promise<RootCa> {
  if (rootCa.keyPem === '')
    throw invalid(
      'the present root cannot sign for its successor, as its key is with an external CA: give it with its certificate first',
    )
  const certPem = latestPemOf(to.certPem)
  return {
    ...rootCa,
    rotation: { certPem, keyPem: to.keyPem, crossSignedPem: await crossSign(certPem, rootCa, nowMs) },
  }
}

async function validateSigningCa({ certPem, keyPem }: SigningCa): Promise<void> {
  if (!isOneRoot(certPem))
    throw invalid('the signing CA must be one certificate in PEM: a chain cannot be the root of a swarm')
  const certificate = parseCertificate(latestPemOf(certPem))
  if (keyPem !== '') await readPrivateKey(keyPem)
  if (keyPem !== '' && !certificate.checkPrivateKey(createPrivateKey(keyPem)))
    throw invalid('the certificate and the key of the signing CA do not belong together')
  if (!certificate.ca || !certificate.verify(certificate.publicKey))
    throw invalid('the signing CA is not a root: its certificate must be signed by itself and be one of a CA')
}

function checkValidNow(certPem: string, nowMs: number): void {
  const certificate = parseCertificate(certPem)
  if (nowMs < Date.parse(certificate.validFrom) || nowMs >= Date.parse(certificate.validTo)) {
    throw invalid(`the signing CA is valid from ${certificate.validFrom} to ${certificate.validTo}, not now`)
  }
}

function isSameRoot(a: string, b: string): boolean {
  return isSameAuthority(parseCertificate(a), parseCertificate(b))
}

const endOf = (certPem: string): number => lastToEnd(readDated(certPem))?.notAfterMs ?? 0
