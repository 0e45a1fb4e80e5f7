import { createHash, createHmac, createPublicKey, generateKeyPairSync, sign } from 'node:crypto'

/** A signed message in the flattened JSON form (RFC 7515, 7.2.2). */
interface Jws {
  protected: string
  payload: string
  signature: string
}

/** A new private key on P-256 as PKCS #8 in PEM, for an account or a certificate. */
export function createKeyPem(): string {
  return generateKeyPairSync('ec', {
    namedCurve: 'P-256',
    privateKeyEncoding: { type: 'pkcs8', format: 'pem' },
    publicKeyEncoding: { type: 'spki', format: 'pem' },
  }).privateKey
}

/** The public key as a JWK, with its members in the order that a thumbprint requires (RFC 7638, 3.2). */
export function publicJwk(keyPem: string): object {
  const { crv, kty, x, y } = createPublicKey(keyPem).export({ format: 'jwk' })
  return { crv, kty, x, y }
}

/** The part of a challenge's answer that follows the token (RFC 8555, 8.1). */
export function thumbprintOf(keyPem: string): string {
  return createHash('sha256')
    .update(JSON.stringify(publicJwk(keyPem)))
    .digest('base64url')
}

/** Signs a request with ES256 (RFC 8555, 6.2). Without a payload, it is a POST-as-GET (6.3). */
export function signRequest(keyPem: string, header: object, payload: object | undefined): Jws {
  return serialize({ alg: 'ES256', ...header }, payload, (input) =>
    sign('sha256', input, { key: keyPem, dsaEncoding: 'ieee-p1363' }),
  )
}

/** The credentials of an account that the user has with the authority. `hmacKey` is base64url. */
export interface ExternalAccount {
  keyId: string
  hmacKey: string
}

/** Binds an account's key to an external account (RFC 8555, 7.3.4). `url` is the directory's `newAccount`. */
export function bindExternalAccount(keyPem: string, { keyId, hmacKey }: ExternalAccount, url: string): Jws {
  return serialize({ alg: 'HS256', kid: keyId, url }, publicJwk(keyPem), (input) =>
    createHmac('sha256', Buffer.from(hmacKey, 'base64url')).update(input).digest(),
  )
}

function serialize(header: object, payload: object | undefined, signInput: (input: Buffer) => Buffer): Jws {
  const encode = (value: object): string => Buffer.from(JSON.stringify(value)).toString('base64url')
  const parts = { protected: encode(header), payload: payload ? encode(payload) : '' }
  return { ...parts, signature: signInput(Buffer.from(`${parts.protected}.${parts.payload}`)).toString('base64url') }
}
