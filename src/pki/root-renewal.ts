import { createHash, sign, X509Certificate } from 'node:crypto'
import { must } from '#base/assert.js'
import { lastToEnd, readDated } from './certificate-dates.js'
import { readDer, splitDer, writeDer } from './der.js'
import { parseCertificate, rootValidity, rootValidityMs, splitPem, type SigningCa } from './root-ca.js'

/*
 * A root is renewed with its name and key, so all that it has signed is valid under each of its certificates. The
 * `certPem` of a CA lists them, the oldest first. Join tokens, invitations and the address for sign-ins have the digest of
 * the first, and so stay valid. Releases that expect one certificate read the first, and pass the others on.
 */

const tags = { integer: 0x02, bitString: 0x03, utcTime: 0x17, generalizedTime: 0x18, sequence: 0x30, version: 0xa0 }
/** The AlgorithmIdentifier of ecdsa-with-SHA256 (RFC 5758, section 3.2). */
const ecdsaWithSha256 = Buffer.from('300a06082a8648ce3d040302', 'hex')
/** The end of a certificate that has none (RFC 5280, section 4.1.2.5). */
const neverMs = Date.UTC(9999, 11, 31, 23, 59, 59)

/** The certificate of a CA that is valid longest. */
export function latestPemOf(certPem: string): string {
  return lastToEnd(readDated(certPem))?.pem ?? certPem
}

/** Whether two certificates have the same name and key. */
export function isSameAuthority(a: X509Certificate, b: X509Certificate): boolean {
  return a.subject === b.subject && a.publicKey.equals(b.publicKey)
}

/** Whether a PEM text is one root, perhaps with its renewals. Throws `invalid` for a damaged certificate. */
export function isOneRoot(certPem: string): boolean {
  const [first, ...others] = splitPem(certPem).map(parseCertificate)
  return first !== undefined && others.every((one) => isSameAuthority(one, first))
}

/** Whether skep or Docker has created the swarm's root. The end of any other root is its owner's decision. */
export function isOwnSwarmRoot({ certPem, keyPem }: SigningCa): boolean {
  const [first] = readDated(certPem)
  return (
    keyPem !== '' &&
    first?.certificate.subject === 'CN=swarm-ca' &&
    first.notAfterMs - first.notBeforeMs > 0.95 * rootValidityMs
  )
}

/** A root is renewed when half of its life is left, so whoever gets a copy can use it for at least ten years. */
export function rootRenewalAtMs(certPem: string): number {
  return (lastToEnd(readDated(certPem))?.notAfterMs ?? Infinity) - rootValidityMs / 2
}

/** When the copy of an own root ends that a client has got at `copiedAtMs`. */
export function endOfCopyMs(certPem: string, copiedAtMs: number): number {
  const existing = readDated(certPem).filter((one, at) => at === 0 || one.notAfterMs - rootValidityMs <= copiedAtMs)
  return lastToEnd(existing)?.notAfterMs ?? Infinity
}

/** The certificates of a CA with a key on P-256, and after them one that is valid for 20 years from now. */
export function renewRoot({ certPem, keyPem }: SigningCa, nowMs: number): string {
  const { certificate } = must(lastToEnd(readDated(certPem)), 'a root has a certificate')
  // Firefox refuses a second certificate with the same issuer and serial number.
  const random = createHash('sha256').update(certificate.raw).update(String(nowMs)).digest().subarray(0, 15)
  const serial = writeDer(tags.integer, Buffer.from([0x40]), random)
  const signed = rewriteFields(certificate, rootValidity(nowMs).notAfter.getTime(), [serial, ecdsaWithSha256])
  const signature = writeDer(tags.bitString, Buffer.from([0]), sign('sha256', signed, keyPem))
  return `${certPem.trimEnd()}\n${toPem(signed, ecdsaWithSha256, signature)}`
}

/**
 * The roots as nodes give them to TLS: each also in a copy without an end. A trust anchor is a name and a key (RFC 5280,
 * section 6.1.1), but OpenSSL also checks its dates. An expired root would then take the quorum with it, and without a
 * quorum nobody can replace the root. OpenSSL does not verify the signature of a trusted root (openssl-verification-options,
 * `-check_ss_sig`), so the copy needs no key. Nobody else accepts it.
 */
export function trustAnchors(rootsPem: string): string {
  const copies = readDated(rootsPem).map(({ certificate }) => {
    const [, ...signature] = splitDer(readDer(certificate.raw).content)
    return toPem(rewriteFields(certificate, neverMs), ...signature.map(({ whole }) => whole))
  })
  return [`${rootsPem.trimEnd()}\n`, ...copies].join('')
}

/** The certificate's TBSCertificate (RFC 5280, section 4.1) with another end, and perhaps another serial number and algorithm. */
function rewriteFields({ raw }: X509Certificate, notAfterMs: number, serialAndAlgorithm?: [Buffer, Buffer]): Buffer {
  const fields = splitDer(readDer(readDer(raw).content).content).map(({ whole }) => whole)
  const serialAt = fields[0]?.[0] === tags.version ? 1 : 0
  const validityAt = serialAt + 3
  const notBefore = readDer(readDer(must(fields[validityAt], 'a certificate has a validity')).content).whole
  fields[validityAt] = writeDer(tags.sequence, notBefore, writeTime(notAfterMs))
  if (serialAndAlgorithm) fields.splice(serialAt, 2, ...serialAndAlgorithm)
  return writeDer(tags.sequence, ...fields)
}

/** Years before 2050 must be written with two digits (RFC 5280, section 4.1.2.5). */
function writeTime(ms: number): Buffer {
  const text = new Date(Math.min(ms, neverMs)).toISOString().replace(/[-:T]|\.\d+/g, '')
  return ms < Date.UTC(2050, 0)
    ? writeDer(tags.utcTime, Buffer.from(text.slice(2)))
    : writeDer(tags.generalizedTime, Buffer.from(text))
}

const toPem = (...parts: Buffer[]): string => new X509Certificate(writeDer(tags.sequence, ...parts)).toString()

/**
 * The certificates of a PEM text that its first one vouches for: itself, its renewals and its issuers. A join token has
 * only the digest of the first, and the text comes from a server that is not verified yet.
 */
export function keepVouchedFor(rootsPem: string): string {
  const [first, ...others] = readDated(rootsPem)
  if (!first) return ''
  const kept = [first]
  for (const one of others) {
    const { certificate } = one
    const isRenewal = isSameAuthority(certificate, first.certificate) && certificate.verify(first.certificate.publicKey)
    const isIssuer = kept.some(
      (known) =>
        known.certificate.subject !== known.certificate.issuer &&
        known.certificate.checkIssued(certificate) &&
        known.certificate.verify(certificate.publicKey),
    )
    if (isRenewal || isIssuer) kept.push(one)
  }
  return kept.map(({ pem }) => pem).join('')
}
