/** A manifest in a registry that can be signed. */
export interface SignableManifest {
  Digest: string
  /** Such as `linux/arm64`. Absent for an index, and for an image without one. */
  Platform?: string
}

/** The manifests that a name leads to in its registry, as `GET /skep/v1/images/{name}/manifests` reports them. */
export interface SignableImage {
  /** The full name, which signatures have. */
  Name: string
  /** The manifest that the name leads to, and then the images of an index. */
  Manifests: SignableManifest[]
}

/** A signature by a key, for `POST /skep/v1/images/{name}/signatures`. Byte strings are in base64. */
export interface NewSignature {
  /** The signed manifest. */
  Digest: string
  /** The public key in PEM. */
  Key: string
  /** The text in the format of older programs, and its signature. */
  Payload: string
  Signature: string
  /** The statement that bundles have, and the signature of its envelope. */
  Statement: string
  StatementSignature: string
}

/** The body of `POST /skep/v1/images/{name}/verify`. Without keys, the policies of the host decide. */
export interface VerificationRequest {
  /** Public keys in PEM. */
  Keys?: string[]
}

/** The signers of an image. */
export interface ImageVerification {
  Name: string
  /** The digest that the name leads to in its registry. */
  Digest: string
  Accepted: boolean
  /** Why it is not accepted. */
  Reason?: string
  Signatures: CheckedSignature[]
}

export interface CheckedSignature {
  Format: SignatureFormat
  /** The signed manifest. Empty if the signature does not say. */
  Digest: string
  /** The name that was signed. Absent for formats without one. */
  Name?: string
  /** The fingerprint of the key, or the name in the certificate. Empty for an unknown key. */
  Signer: string
  Accepted: boolean
  /** Why it does not count. */
  Reason?: string
}

/** Under a tag as older versions of cosign write it, as an attached bundle, and by Notation. */
export type SignatureFormat = 'cosign' | 'bundle' | 'notation'
