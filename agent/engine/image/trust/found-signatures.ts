import type { Digest } from '../descriptor.js'
import { fetchReferrers } from './referrers.js'
import type { ImageSignature } from './signature.js'
import {
  fetchAttached,
  fetchBundleDocuments,
  fetchTagged,
  readSigstore,
  type SignatureDocument,
  type SignatureSource,
} from './signatures.js'
import type { Envelope } from './notation/envelope.js'

const notationType = 'application/vnd.cncf.notary.signature'

/** The signatures that a registry has for an image. None of them has been verified. */
export interface FoundSignatures {
  sigstore: ImageSignature[]
  notation: Envelope[]
}

/** It loads the library for CBOR, which the daemon's start does not need. */
const loadEnvelopes = () => import('./notation/envelope.js')

/** Downloads the signatures of an image's manifest, and of the index that names it. */
export async function fetchSignatures(
  source: SignatureSource,
  digests: readonly Digest[],
): Promise<SignatureDocument[]> {
  const { envelopeTypes } = await loadEnvelopes()
  const documents: SignatureDocument[] = []
  for (const digest of new Set(digests)) {
    const referrers = await fetchReferrers(source.client, source.repository, digest, source.signal)
    documents.push(...(await fetchTagged(source, digest)), ...(await fetchBundleDocuments(source, referrers)))
    const attached = referrers.filter(({ artifactType }) => artifactType === '' || artifactType === notationType)
    for (const document of await fetchAttached(source, attached, 'application/'))
      if (envelopeTypes.some((type) => type === document.mediaType)) documents.push(document)
  }
  return documents
}

export async function readSignatures(documents: readonly SignatureDocument[]): Promise<FoundSignatures> {
  const { envelopeTypes, readEnvelope } = await loadEnvelopes()
  const found: FoundSignatures = { sigstore: documents.flatMap(readSigstore), notation: [] }
  for (const { mediaType, content } of documents) {
    try {
      if (envelopeTypes.some((type) => type === mediaType)) found.notation.push(readEnvelope(mediaType, content))
    } catch {
      // An unreadable signature counts as missing.
    }
  }
  return found
}
