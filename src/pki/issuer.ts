import { StatusError } from '#base/errors.js'
import { parseCertificate, splitPem } from './root-ca.js'
import { x509 } from './x509.js'

/** The name and public key of a CA, as DER. `docker node inspect` shows them as the issuer. */
export interface Issuer {
  subject: Uint8Array
  publicKey: Uint8Array
}

/** Subject and public key of the first certificate in a PEM text. Throws `invalid` if there is none. */
export async function subjectOf(certPem: string): Promise<Issuer> {
  const publicKey = parseCertificate(certPem).publicKey.export({ type: 'spki', format: 'der' })
  const library = await x509()
  const certificate = new library.X509Certificate(splitPem(certPem)[0] ?? '')
  return { subject: new Uint8Array(certificate.subjectName.toArrayBuffer()), publicKey: new Uint8Array(publicKey) }
}

/**
 * The issuer of a node's certificate, found among the roots and the intermediates that come with it. Throws `invalid`
 * if it is none of them.
 */
export async function issuerOf(chainPem: string, rootsPem: string): Promise<Issuer> {
  const [leafPem = '', ...intermediates] = splitPem(chainPem)
  const leaf = parseCertificate(leafPem)
  for (const pem of [...intermediates, ...splitPem(rootsPem)]) {
    if (leaf.verify(parseCertificate(pem).publicKey)) return subjectOf(pem)
  }
  throw new StatusError('invalid', "certificate is not signed by the swarm's root CA")
}
