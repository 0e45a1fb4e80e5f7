/** The texts that cosign signs, so that every program for its signatures accepts ours. */

export const signedType = 'cosign container image signature'
export const statementType = 'application/vnd.in-toto+json'
/** The kind of statement that signs an image. Others describe it, such as its packages. */
export const signPredicate = 'https://sigstore.dev/cosign/sign/v1'

/** The text of a signature under a tag (github.com/sigstore/cosign, specs/SIGNATURE_SPEC.md). */
export function signaturePayload(name: string, digest: string): string {
  return JSON.stringify({
    critical: {
      identity: { 'docker-reference': name },
      image: { 'docker-manifest-digest': digest },
      type: signedType,
    },
    optional: null,
  })
}

/** The text of a signature in a bundle. Cosign leaves out the name, and accepts it. */
export function signatureStatement(name: string, digest: string): string {
  return JSON.stringify({
    _type: 'https://in-toto.io/Statement/v1',
    subject: [{ name, digest: { sha256: digest.replace('sha256:', '') } }],
    predicateType: signPredicate,
    predicate: {},
  })
}

/** The bytes that a signature in an envelope is for (github.com/secure-systems-lab/dsse, protocol.md). */
export const envelopeText = (type: string, payload: Buffer): Buffer =>
  Buffer.concat([Buffer.from(`DSSEv1 ${Buffer.byteLength(type)} ${type} ${payload.length} `), payload])
