import { createHash } from 'node:crypto'

/**
 * The value of the claim `at_hash`: the left half of the access token's hash, with the hash function of the ID token's
 * `algorithm` (OpenID Connect Core 1.0, section 3.1.3.6). EdDSA is Ed25519 here, which uses SHA-512.
 */
export function hashAccessToken(accessToken: string, algorithm: string): string {
  const bits = algorithm === 'EdDSA' ? '512' : algorithm.slice(-3)
  const digest = createHash(`sha${bits}`).update(accessToken).digest()
  return digest.subarray(0, digest.length / 2).toString('base64url')
}
