import { createHash, X509Certificate } from 'node:crypto'
import type { X509Certificate as WrittenCertificate } from '@peculiar/x509'
import { StatusError } from '#base/errors.js'
import { generateKeyPair, privateKeyPem, readPrivateKey, signingAlgorithm, x509, type X509 } from './x509.js'

/** A certificate authority with its key, both PEM. A root that was renewed has several certificates, the oldest first. */
export interface SigningCa {
  certPem: string
  keyPem: string
}

/** Certificates are valid from this long before their creation, because the nodes' clocks differ. */
export const backdateMs = 3600_000
export const rootValidityMs = 20 * 365.25 * 24 * 3600_000

/**
 * The clock of a host that founds a swarm may be wrong and corrected later. Its root must be valid then too, so it
 * starts long ago, and ends 20 years after a time that is certainly over.
 */
const longAgoMs = Date.UTC(2000, 0)
export const certainlyOverMs = Date.UTC(2026, 0)
const rootStart = (nowMs: number): Date => wholeSeconds(Math.min(nowMs - backdateMs, longAgoMs))

export function rootValidity(nowMs: number): { notBefore: Date; notAfter: Date } {
  return { notBefore: rootStart(nowMs), notAfter: wholeSeconds(Math.max(nowMs, certainlyOverMs) + rootValidityMs) }
}

/** A new root for a cluster: ECDSA on P-256, self-signed, valid for 20 years. */
export async function createRootCa(nowMs: number, commonName = 'swarm-ca'): Promise<SigningCa> {
  const library = await x509()
  const keys = await generateKeyPair()
  const certificate = await library.X509CertificateGenerator.createSelfSigned({
    name: `CN=${commonName}`,
    keys,
    ...rootValidity(nowMs),
    signingAlgorithm,
    extensions: [...authorityExtensions(library), await library.SubjectKeyIdentifierExtension.create(keys.publicKey)],
  })
  return { certPem: pemOf(certificate), keyPem: await privateKeyPem(keys.privateKey) }
}

/**
 * The new root's name and key in a certificate signed by the old root. During a rotation it is sent as an intermediate,
 * so that nodes that trust only the old root accept the new one's signatures.
 */
export async function crossSign(newRootPem: string, old: SigningCa, nowMs: number): Promise<string> {
  const library = await x509()
  const newRoot = new library.X509Certificate(newRootPem)
  const oldRoot = new library.X509Certificate(old.certPem)
  const certificate = await library.X509CertificateGenerator.create({
    subject: newRoot.subjectName,
    issuer: oldRoot.subjectName,
    publicKey: newRoot.publicKey,
    signingKey: await readPrivateKey(old.keyPem),
    signingAlgorithm,
    notBefore: rootStart(nowMs),
    // The old root may have expired, and still has to lead its nodes to the new one.
    notAfter: newRoot.notAfter,
    extensions: [
      ...authorityExtensions(library),
      await library.SubjectKeyIdentifierExtension.create(newRoot.publicKey),
      await library.AuthorityKeyIdentifierExtension.create(oldRoot.publicKey),
    ],
  })
  return pemOf(certificate)
}

/** `sha256:<hex>` of the DER form, which a join token contains. Throws `invalid` for a malformed certificate. */
export function rootDigest(certPem: string): string {
  return `sha256:${createHash('sha256').update(parseCertificate(certPem).raw).digest('hex')}`
}

/** The first certificate in a PEM text, parsed by Node.js. Throws `invalid` if there is none. */
export function parseCertificate(pem: string): X509Certificate {
  try {
    return new X509Certificate(pem)
  } catch (cause) {
    throw new StatusError('invalid', 'not a certificate in PEM', { cause })
  }
}

/** The certificates of a PEM text, one by one. */
export function splitPem(pem: string): string[] {
  return (pem.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? []).map((one) => `${one}\n`)
}

/** Certificates contain whole seconds. */
export function wholeSeconds(ms: number): Date {
  return new Date(Math.floor(ms / 1000) * 1000)
}

/** The certificate in PEM, with one newline at its end. */
export function pemOf(certificate: WrittenCertificate): string {
  return `${certificate.toString('pem').trim()}\n`
}

const authorityExtensions = ({ BasicConstraintsExtension, KeyUsagesExtension, KeyUsageFlags }: X509) => [
  new BasicConstraintsExtension(true, undefined, true),
  new KeyUsagesExtension(KeyUsageFlags.keyCertSign | KeyUsageFlags.cRLSign | KeyUsageFlags.digitalSignature, true),
]
