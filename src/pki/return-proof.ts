/**
 * How a node proves its key when TLS refuses its certificate: by a certificate request for that same key, which the key
 * signs (RFC 2986, section 3). Whoever repeats the request gets a certificate that only the node can use.
 */
import { createHash, createPublicKey, webcrypto } from 'node:crypto'
import { invalid } from '#base/errors.js'
import { readCsr } from './csr.js'
import { parseCertificate } from './root-ca.js'
import { keyAlgorithm, readPrivateKey, signingAlgorithm, x509 } from './x509.js'

/** The subject is signed too. It keeps the request of an ordinary renewal, which the store has, from being a proof. */
const subjects = { plain: 'CN=returning-node', withConsent: 'CN=readmitted-manager' } as const

const digestOf = (publicKeyDer: Uint8Array): string => createHash('sha256').update(publicKeyDer).digest('base64')

/** Names the key of the first certificate in a PEM text. Throws `invalid` if there is none. */
export function keyDigestOf(certPem: string): string {
  return digestOf(parseCertificate(certPem).publicKey.export({ type: 'spki', format: 'der' }))
}

/** `hasConsent` says that an admin is readmitting this manager, on its own host. */
export async function createReturnProof(keyPem: string, hasConsent: boolean): Promise<string> {
  const { Pkcs10CertificateRequestGenerator } = await x509()
  const der = createPublicKey(keyPem).export({ type: 'spki', format: 'der' })
  const keys = {
    privateKey: await readPrivateKey(keyPem),
    publicKey: await webcrypto.subtle.importKey('spki', der, keyAlgorithm, true, ['verify']),
  }
  const name = hasConsent ? subjects.withConsent : subjects.plain
  const request = await Pkcs10CertificateRequestGenerator.create({ name, keys, signingAlgorithm })
  return `${request.toString('pem').trim()}\n`
}

/** Throws `invalid` unless the sender has the key of the certificate. */
export async function readReturnProof(csrPem: string, certPem: string): Promise<{ hasConsent: boolean }> {
  const { subject, publicKey } = await readCsr(csrPem)
  if (subject !== subjects.plain && subject !== subjects.withConsent) throw invalid('CSR is not a request to return')
  if (digestOf(new Uint8Array(publicKey.rawData)) !== keyDigestOf(certPem))
    throw invalid('CSR is not for the key of the certificate')
  return { hasConsent: subject === subjects.withConsent }
}
