import { envelopeText } from '#model/images/image-signature.js'
import { bytesOf, countOf, listOf, objectOf } from './json-parts.js'
import type { ImageSignature, LogEntry } from './signature.js'

/** The start of the media types of all versions. */
export const bundleType = 'application/vnd.dev.sigstore.bundle'
/** The media type since version 0.3. */
export const newBundleType = 'application/vnd.dev.sigstore.bundle.v0.3+json'

/**
 * Reads a bundle of Sigstore, in any of its versions (github.com/sigstore/protobuf-specs, sigstore_bundle.proto). Throws
 * for one without a signed statement.
 */
export function readBundle(data: Buffer): ImageSignature {
  const bundle = objectOf(JSON.parse(data.toString('utf8')))
  const envelope = objectOf(bundle['dsseEnvelope'])
  const [first, ...more] = listOf(envelope['signatures'])
  if (first === undefined || more.length > 0) throw new Error('it has no statement with one signature')
  const material = objectOf(bundle['verificationMaterial'])
  const chain = objectOf(material['x509CertificateChain'] ?? {})['certificates']
  const certificates = material['certificate'] === undefined ? listOf(chain) : [material['certificate']]
  const timestamps = objectOf(material['timestampVerificationData'] ?? {})['rfc3161Timestamps']
  const payload = bytesOf(envelope['payload'])
  return {
    format: 'bundle',
    payload,
    signed: envelopeText(String(envelope['payloadType']), payload),
    signature: bytesOf(objectOf(first)['sig']),
    certificates: certificates.map((one) => bytesOf(objectOf(one)['rawBytes'])),
    entries: listOf(material['tlogEntries']).map(readEntry),
    timestamps: listOf(timestamps).map((one) => bytesOf(objectOf(one)['signedTimestamp'])),
  }
}

function readEntry(value: unknown): LogEntry {
  const entry = objectOf(value)
  const promise = objectOf(entry['inclusionPromise'] ?? {})['signedEntryTimestamp']
  const proof = entry['inclusionProof'] === undefined ? undefined : objectOf(entry['inclusionProof'])
  const checkpoint = proof && objectOf(proof['checkpoint'] ?? {})['envelope']
  return {
    body: bytesOf(entry['canonicalizedBody']),
    index: countOf(entry['logIndex']),
    logId: bytesOf(objectOf(entry['logId'])['keyId']).toString('hex'),
    integratedSeconds: countOf(entry['integratedTime']),
    ...(promise !== undefined && { promise: bytesOf(promise) }),
    ...(proof &&
      typeof checkpoint === 'string' && {
        proof: {
          index: countOf(proof['logIndex']),
          size: countOf(proof['treeSize']),
          hashes: listOf(proof['hashes'], 64).map(bytesOf),
          checkpoint,
        },
      }),
  }
}

/**
 * Reads the entry that cosign before version 3 stores with a signature (`dev.sigstore.cosign/bundle`). Throws for
 * anything else.
 */
export function readCosignEntry(text: string): LogEntry {
  const { SignedEntryTimestamp: promise, Payload: payload } = objectOf(JSON.parse(text))
  const { body, integratedTime, logIndex, logID } = objectOf(payload)
  return {
    body: bytesOf(body),
    index: countOf(logIndex),
    logId: String(logID),
    integratedSeconds: countOf(integratedTime),
    promise: bytesOf(promise),
  }
}
