import { createHash, createPublicKey, verify, type KeyObject } from 'node:crypto'
import type { Period } from './authorities.js'

/** A public key whose signatures are accepted. */
export interface TrustedKey {
  key: KeyObject
  /** SHA-256 of the key in hexadecimal. */
  fingerprint: string
  /** When it was in use. Without a period, its signatures are always accepted. */
  period?: Period
}

/** Reads a public key in PEM, or in DER. `origin` names it in errors. */
export function readKey(source: string | Buffer, origin: string): TrustedKey {
  try {
    const key = createPublicKey(typeof source === 'string' ? source : { key: source, format: 'der', type: 'spki' })
    return { key, fingerprint: createHash('sha256').update(spkiOf(key)).digest('hex') }
  } catch (thrown) {
    throw new Error(`${origin} is not a public key in PEM format`, { cause: thrown })
  }
}

/** The key in DER. */
export const spkiOf = (key: KeyObject): Buffer => key.export({ type: 'spki', format: 'der' })

/** Hashes by the size of the curve. Older signatures by these keys have SHA-256 too. */
const curveHashes: Readonly<Record<string, string>> = { secp384r1: 'sha384', secp521r1: 'sha512' }

/** Whether a key made a signature, with one of the algorithms that cosign uses. */
export function isSigned(key: KeyObject, data: Buffer, signature: Buffer): boolean {
  if (key.asymmetricKeyType === 'ed25519') return verify(null, data, key, signature)
  const hash = curveHashes[key.asymmetricKeyDetails?.namedCurve ?? '']
  return ['sha256', ...(hash === undefined ? [] : [hash])].some((one) => verify(one, data, key, signature))
}
