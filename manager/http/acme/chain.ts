import { createPrivateKey, createPublicKey, webcrypto, X509Certificate } from 'node:crypto'
import { isIP } from 'node:net'
import { readPrivateKey, signingAlgorithm, x509 } from '#pki/x509.js'
import { AcmeProblem } from './problem.js'

const chainLengthMax = 6
/** A chain goes into the store and to every node. Those of public authorities have 3 to 6 kB. */
const chainBytesMax = 16 * 1024

/** A certificate with its issuers, as the authority has sent it. */
export interface IssuedChain {
  chainPem: string
  notBeforeMs: number
  notAfterMs: number
}

/** An identifier of an order: a name (RFC 8555, 9.7.7) or an address (RFC 8738, 3). */
export function identifierOf(name: string): { type: 'dns' | 'ip'; value: string } {
  return { type: isIP(name) === 0 ? 'dns' : 'ip', value: name }
}

/** The request for a certificate, as base64url of DER (RFC 8555, 7.4). Its subject is empty, which fits any name. */
export async function createRequest(name: string, keyPem: string): Promise<string> {
  const { Pkcs10CertificateRequestGenerator, SubjectAlternativeNameExtension } = await x509()
  const spki = createPublicKey(keyPem).export({ format: 'der', type: 'spki' })
  const publicKey = await webcrypto.subtle.importKey('spki', spki, { name: 'ECDSA', namedCurve: 'P-256' }, true, [
    'verify',
  ])
  const request = await Pkcs10CertificateRequestGenerator.create({
    keys: { publicKey, privateKey: await readPrivateKey(keyPem) },
    signingAlgorithm,
    extensions: [new SubjectAlternativeNameExtension([identifierOf(name)])],
  })
  return Buffer.from(request.rawData).toString('base64url')
}

/**
 * Keeps only the certificates of a download (RFC 8555, 9.1 and 11.4). Throws `AcmeProblem` unless the first is for this
 * name and key and has not expired, and each is signed by the next.
 */
export function checkChain(text: string, name: string, keyPem: string, nowMs: number): IssuedChain {
  const refuse = (reason: string): Error => new AcmeProblem(`the authority sent a certificate that ${reason}`)
  const blocks = text.match(/-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----/g) ?? []
  if (blocks.length > chainLengthMax || blocks.join('').length > chainBytesMax) throw refuse('has too long a chain')
  let chain: X509Certificate[]
  try {
    chain = blocks.map((block) => new X509Certificate(block))
  } catch {
    chain = []
  }
  const [leaf] = chain
  if (!leaf) throw refuse('cannot be read')
  if (!leaf.checkPrivateKey(createPrivateKey(keyPem))) throw refuse('is for another key')
  const match = isIP(name) === 0 ? leaf.checkHost(name, { subject: 'never' }) : leaf.checkIP(name)
  if (match === undefined) throw refuse(`is not for ${name}`)
  if (chain.slice(1).some((issuer, index) => !chain[index]?.verify(issuer.publicKey)))
    throw refuse('is not signed by its chain')
  const notAfterMs = Date.parse(leaf.validTo)
  if (!(notAfterMs > nowMs)) throw refuse(`expired at ${leaf.validTo}: check the clock of this manager`)
  return { chainPem: chain.map(String).join(''), notBeforeMs: Date.parse(leaf.validFrom), notAfterMs }
}

/** The id of a certificate for renewal information (RFC 9773, 4.1). Undefined if it does not name its issuer's key. */
export async function renewalIdOf(chainPem: string): Promise<string | undefined> {
  const library = await x509()
  const leaf = new X509Certificate(chainPem)
  const keyId = new library.X509Certificate(leaf.raw).getExtension(library.AuthorityKeyIdentifierExtension)?.keyId
  if (keyId === undefined) return undefined
  // The id has the bytes of the DER integer, which begins with a zero byte if its highest bit would be set.
  const serial = /^[89a-f]/i.test(leaf.serialNumber) ? `00${leaf.serialNumber}` : leaf.serialNumber
  return [keyId, serial].map((hex) => Buffer.from(hex, 'hex').toString('base64url')).join('.')
}
