import { createPublicKey, sign, type KeyObject } from 'node:crypto'
import { invalid } from '#base/errors.js'
import type { NewSignature } from '#model/engine-api/image-signature.js'
import { envelopeText, signaturePayload, signatureStatement, statementType } from '#model/images/image-signature.js'

/** Hashes by the curve of the key, as cosign chooses them. */
const hashes: Readonly<Record<string, string>> = { prime256v1: 'sha256', secp384r1: 'sha384', secp521r1: 'sha512' }

/** Signs a manifest under a name. Throws `invalid` for a kind of key that cosign does not have. */
export function signManifest(key: KeyObject, name: string, digest: string): NewSignature {
  const signData = (data: Buffer): string => sign(hashOf(key), data, key).toString('base64')
  const [payload, statement] = [signaturePayload(name, digest), signatureStatement(name, digest)].map((text) =>
    Buffer.from(text),
  ) as [Buffer, Buffer]
  return {
    Digest: digest,
    Key: createPublicKey(key).export({ type: 'spki', format: 'pem' }).toString(),
    Payload: payload.toString('base64'),
    Signature: signData(payload),
    Statement: statement.toString('base64'),
    StatementSignature: signData(envelopeText(statementType, statement)),
  }
}

function hashOf({ asymmetricKeyType: type, asymmetricKeyDetails }: KeyObject): string | null {
  if (type === 'ed25519') return null
  const hash = type === 'rsa' ? 'sha256' : hashes[asymmetricKeyDetails?.namedCurve ?? '']
  if (hash === undefined) throw invalid(`keys of the kind ${type} cannot sign images: use ECDSA, Ed25519 or RSA`)
  return hash
}
