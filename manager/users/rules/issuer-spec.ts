import { invalid } from '#base/errors.js'
import type { IssuerSpec } from '#model/access/issuer.js'
import { parseCertificate, splitPem } from '#pki/root-ca.js'

const scopesMax = 16
const caBytesMax = 16 * 1024

/** Throws `invalid`. */
export function checkIssuerSpec({ id, url, clientId, publicSecret, scopes, redirectPort, caPem }: IssuerSpec): void {
  if (!/^[a-z0-9][a-z0-9_.-]{0,63}$/.test(id))
    throw invalid(
      `invalid issuer name ${JSON.stringify(id.slice(0, 100))}: use up to 64 lower-case letters, digits, "_", "." and "-"`,
    )
  // OpenID Connect Core 1.0, section 2. The error does not repeat the URL, which may have a password.
  if (!/^https:\/\/[^\s@?#\p{C}]{1,248}$/u.test(url) || !URL.canParse(url))
    throw invalid('invalid URL of an issuer: it must begin with https://, and have no login, query or fragment')
  if (!/^[\x20-\x7e]{0,256}$/.test(clientId)) throw invalid('invalid client ID: use up to 256 ASCII characters')
  if (publicSecret !== undefined && !/^[\x21-\x7e]{1,256}$/.test(publicSecret))
    throw invalid('invalid --public-secret: the file must have only the secret, of up to 256 ASCII characters')
  if (scopes.length > scopesMax || !scopes.every((scope) => /^[\x21-\x7e]{1,256}$/.test(scope)))
    throw invalid(`invalid scopes: give up to ${scopesMax}, and repeat --scope for each`)
  if (redirectPort > 65_535) throw invalid(`invalid redirect port ${redirectPort}: use one up to 65535`)
  if (clientId === '' && (publicSecret || scopes.length > 0 || redirectPort > 0))
    throw invalid('--public-secret, --scope and --redirect-port are for people who sign in: add --client-id')
  if (caPem === '') return
  if (caPem.length > caBytesMax || caPem.includes('PRIVATE KEY') || splitPem(caPem).length === 0)
    throw invalid(`invalid CA of an issuer: give only certificates in PEM, of up to ${caBytesMax} bytes`)
  for (const pem of splitPem(caPem)) parseCertificate(pem)
}
