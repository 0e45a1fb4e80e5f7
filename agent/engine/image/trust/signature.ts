import type { Digest } from '../descriptor.js'
import type { Reference } from '#model/images/image-reference.js'

/** A signature in a format of cosign, as a registry has it. Nothing in it was verified. */
export interface ImageSignature {
  format: 'cosign' | 'bundle'
  /** The text that names the image. */
  payload: Buffer
  /** The bytes that the signature is for: the payload, or an envelope with it. */
  signed: Buffer
  signature: Buffer
  /** In DER. The first one is of the signer. Empty for a signature by a key. */
  certificates: readonly Buffer[]
  /** Its entries in transparency logs. */
  entries: readonly LogEntry[]
  /** The timestamps that authorities gave it (RFC 3161). */
  timestamps: readonly Buffer[]
}

/** An entry of a transparency log, with the log's signatures (github.com/sigstore/rekor). */
export interface LogEntry {
  /** JSON that describes the signature. */
  body: Buffer
  index: number
  /** Identifies the log's key, in hexadecimal. */
  logId: string
  /** When the log took the entry. Only the promise proves this time. */
  integratedSeconds: number
  /** The log's signature of the entry with its time. */
  promise?: Buffer
  proof?: InclusionProof
}

/** How a tree of entries, whose root the log signed, contains one of them (RFC 6962, section 2.1.1). */
export interface InclusionProof {
  index: number
  size: number
  hashes: readonly Buffer[]
  /** The signed root (c2sp.org/tlog-checkpoint). */
  checkpoint: string
}

/** The image and the name in a valid signature. */
export interface SignedImage {
  digest: Digest
  /** Signatures by cosign 3 and later have none. */
  name?: Reference
}
