import { createHash, createPublicKey, type X509Certificate } from 'node:crypto'
import { invalid } from '#base/errors.js'
import { createRootCa, pemOf, rootValidity, type SigningCa } from './root-ca.js'
import { readPrivateKey, signingAlgorithm, x509 } from './x509.js'

/** The CA of the API port. It is not the nodes' CA, because nothing could bring a rotated one into Docker's contexts. */
export function createApiCa(nowMs: number): Promise<SigningCa> {
  return createRootCa(nowMs, 'skep API authority')
}

/** The SHA-256 of a certificate in hex. */
export function fingerprintOf({ raw }: Pick<X509Certificate, 'raw'>): string {
  return sha256(raw)
}

export function sha256(data: string | Uint8Array): string {
  return createHash('sha256').update(data).digest('hex')
}

/**
 * The certificate with which TLS clients present a user's key. It grants nothing and does not expire with the key:
 * managers look its fingerprint up at each request. Throws `invalid` for a key that is not on P-256.
 */
export async function issueUserCertificate(
  ca: SigningCa,
  name: string,
  publicKeyPem: string,
  nowMs: number,
): Promise<string> {
  const library = await x509()
  const certificate = await library.X509CertificateGenerator.create({
    subject: [{ CN: [name] }],
    issuer: new library.X509Certificate(ca.certPem).subjectName,
    publicKey: new library.PublicKey(readPublicKey(publicKeyPem)),
    signingKey: await readPrivateKey(ca.keyPem),
    signingAlgorithm,
    ...rootValidity(nowMs),
    extensions: [
      new library.BasicConstraintsExtension(false, undefined, true),
      new library.KeyUsagesExtension(library.KeyUsageFlags.digitalSignature, true),
      // Without this, a user could pose as a manager to other users.
      new library.ExtendedKeyUsageExtension([library.ExtendedKeyUsage.clientAuth], true),
    ],
  })
  return pemOf(certificate)
}

function readPublicKey(pem: string): Buffer {
  const message = 'not a public key in PEM on the curve P-256'
  try {
    const key = createPublicKey(pem)
    if (key.asymmetricKeyDetails?.namedCurve === 'prime256v1') return key.export({ format: 'der', type: 'spki' })
  } catch (cause) {
    throw invalid(message, cause)
  }
  throw invalid(message)
}
