import type { Digest } from '../descriptor.js'
import { fetchReferrers } from './referrers.js'
import type { ImageSignature } from './signature.js'
import { fetchAttached, fetchBundles, fetchTagged, type SignatureSource } from './signatures.js'
import type { Envelope } from './notation/envelope.js'

const notationType = 'application/vnd.cncf.notary.signature'

/** The signatures that a registry has for an image. None of them has been verified. */
export interface FoundSignatures {
  sigstore: ImageSignature[]
  notation: Envelope[]
}

/** The signatures of an image's manifest, and of the index that names it. */
export async function findSignatures(source: SignatureSource, digests: readonly Digest[]): Promise<FoundSignatures> {
  // It loads the library for CBOR, which the daemon's start does not need.
  const { envelopeTypes, readEnvelope } = await import('./notation/envelope.js')
  const found: FoundSignatures = { sigstore: [], notation: [] }
  for (const digest of new Set(digests)) {
    const referrers = await fetchReferrers(source.client, source.repository, digest, source.signal)
    found.sigstore.push(...(await fetchTagged(source, digest)), ...(await fetchBundles(source, referrers)))
    const attached = referrers.filter(({ artifactType }) => artifactType === '' || artifactType === notationType)
    for (const { mediaType, content } of await fetchAttached(source, attached, 'application/')) {
      if (!envelopeTypes.some((type) => type === mediaType)) continue
      try {
        found.notation.push(readEnvelope(mediaType, content))
      } catch {
        // An unreadable signature counts as missing.
      }
    }
  }
  return found
}
