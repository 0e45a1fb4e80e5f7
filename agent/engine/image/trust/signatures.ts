import { X509Certificate } from 'node:crypto'
import { signedType, signPredicate } from '#model/images/image-signature.js'
import { isDigest, type Descriptor, type Digest } from '../descriptor.js'
import { isObject } from '../manifest.js'
import { parseReference } from '#model/images/image-reference.js'
import { downloadBlob } from '../registry/blob-download.js'
import type { RegistryClient } from '#registry/client.js'
import { certificateBlocks } from './certificate.js'
import { fetchIfPresent, type Referrer } from './referrers.js'
import { listOf, objectOf } from './json-parts.js'
import type { ImageSignature, SignedImage } from './signature.js'
import { bundleType, readBundle, readCosignEntry } from './sigstore-bundle.js'

/** How many signatures of an image are read, and how large each may be. */
const signaturesMax = 100
const signatureBytesMax = 1024 * 1024
export const payloadType = 'application/vnd.dev.cosign.simplesigning.v1+json'

/** The annotations of cosign's signatures (github.com/sigstore/cosign, specs/SIGNATURE_SPEC.md). */
export const Mark = {
  signature: 'dev.cosignproject.cosign/signature',
  certificate: 'dev.sigstore.cosign/certificate',
  chain: 'dev.sigstore.cosign/chain',
  entry: 'dev.sigstore.cosign/bundle',
  timestamp: 'dev.sigstore.cosign/rfc3161timestamp',
} as const

/** The repository whose signatures are read. */
export interface SignatureSource {
  client: RegistryClient
  repository: string
  attemptsMax: number
  signal: AbortSignal
}

/** A signature as a registry stores it. It proves itself, so it may come from anywhere. */
export interface SignatureDocument {
  mediaType: string
  content: Buffer
  /** Only for cosign before version 3, where they have the signature itself. */
  annotations?: Record<string, unknown>
}

/** The tag of cosign's signatures of a manifest. */
export const signatureTag = (digest: Digest): string => `${digest.replace(':', '-')}.sig`

/** The signatures of a manifest that cosign before version 3 stores under a tag. */
export async function fetchTagged(source: SignatureSource, digest: Digest): Promise<SignatureDocument[]> {
  const { client, repository, signal } = source
  const found: SignatureDocument[] = []
  const tagged = await fetchIfPresent(client, repository, signatureTag(digest), signal)
  const layers = tagged?.document['layers']
  for (const layer of Array.isArray(layers) ? layers.slice(0, signaturesMax) : []) {
    const { mediaType, digest: blob, size, annotations } = (layer ?? {}) as Record<string, unknown>
    if (mediaType !== payloadType || !isDigest(blob) || typeof size !== 'number' || !isObject(annotations)) continue
    const content = await fetchSmall(source, { mediaType, digest: blob, size })
    if (content) found.push({ mediaType, content, annotations })
  }
  return found
}

/** The signatures among the bundles that are attached to a manifest, as by cosign 3. */
export async function fetchBundles(source: SignatureSource, referrers: readonly Referrer[]): Promise<ImageSignature[]> {
  return (await fetchBundleDocuments(source, referrers)).flatMap(readSigstore)
}

export function fetchBundleDocuments(
  source: SignatureSource,
  referrers: readonly Referrer[],
): Promise<SignatureDocument[]> {
  const bundles = referrers.filter(({ artifactType }) => artifactType === '' || artifactType.startsWith(bundleType))
  return fetchAttached(source, bundles, bundleType)
}

/** The signature in a document, if it is readable and in a format of cosign. */
export function readSigstore({ mediaType, content, annotations }: SignatureDocument): ImageSignature[] {
  const tagged = annotations && tryToRead(() => taggedSignature(content, annotations))
  if (tagged) return [tagged]
  const bundle = mediaType.startsWith(bundleType) ? tryToRead(() => readBundle(content)) : undefined
  // Bundles may also contain other statements about an image, such as its provenance.
  return bundle && signedImage(bundle) ? [bundle] : []
}

/** Downloads the first layer of each of these manifests, if its media type starts with `type`. */
export async function fetchAttached(
  source: SignatureSource,
  referrers: readonly Referrer[],
  type: string,
): Promise<SignatureDocument[]> {
  const { client, repository, signal } = source
  const found: SignatureDocument[] = []
  for (const { descriptor } of referrers.slice(0, signaturesMax)) {
    const manifest = await fetchIfPresent(client, repository, descriptor.digest, signal)
    const [layer] = Array.isArray(manifest?.document['layers']) ? (manifest.document['layers'] as unknown[]) : []
    const { mediaType, digest, size } = isObject(layer) ? layer : {}
    if (typeof mediaType !== 'string' || !mediaType.startsWith(type) || !isDigest(digest)) continue
    const content = typeof size === 'number' && (await fetchSmall(source, { mediaType, digest, size }))
    if (content) found.push({ mediaType, content })
  }
  return found
}

async function fetchSmall(source: SignatureSource, { digest, size }: Descriptor): Promise<Buffer | undefined> {
  const { client, repository, attemptsMax, signal } = source
  if (!Number.isSafeInteger(size) || size <= 0 || size > signatureBytesMax) return undefined
  const chunks: Uint8Array[] = []
  for await (const chunk of downloadBlob(client, { repository, digest, size, attemptsMax }, signal)) chunks.push(chunk)
  return Buffer.concat(chunks)
}

function taggedSignature(payload: Buffer, annotations: Record<string, unknown>): ImageSignature | undefined {
  const text = (mark: string): string | undefined => {
    const value = annotations[mark]
    return typeof value === 'string' && value !== '' ? value : undefined
  }
  const signature = text(Mark.signature)
  if (signature === undefined) return undefined
  const certificates = `${text(Mark.certificate) ?? ''}\n${text(Mark.chain) ?? ''}`
  const entry = text(Mark.entry)
  const timestamp = text(Mark.timestamp)
  return {
    format: 'cosign',
    payload,
    signed: payload,
    signature: Buffer.from(signature, 'base64'),
    certificates: listOf(certificateBlocks(certificates)).map((block) => new X509Certificate(String(block)).raw),
    entries: entry === undefined ? [] : [readCosignEntry(entry)],
    timestamps:
      timestamp === undefined
        ? []
        : [Buffer.from(String(objectOf(JSON.parse(timestamp))['SignedRFC3161Timestamp']), 'base64')],
  }
}

/** The name and the digest in a signature's text. Undefined if it does not say what cosign writes. */
export function signedImage({ format, payload }: ImageSignature): SignedImage | undefined {
  return tryToRead(() => {
    const text = objectOf(JSON.parse(payload.toString('utf8')))
    if (format === 'bundle') {
      const [subject, ...others] = listOf(text['subject']).map(objectOf)
      const hex = objectOf(subject?.['digest'])['sha256']
      const digest = `sha256:${String(hex)}`
      const name = subject?.['name']
      if (text['predicateType'] !== signPredicate || others.length > 0 || !isDigest(digest)) return undefined
      return { digest, ...(typeof name === 'string' && name !== '' && { name: parseReference(name) }) }
    }
    const critical = objectOf(text['critical'])
    const digest = objectOf(critical['image'])['docker-manifest-digest']
    const name = objectOf(critical['identity'])['docker-reference']
    if (critical['type'] !== signedType || !isDigest(digest) || typeof name !== 'string') return undefined
    return { digest, name: parseReference(name) }
  })
}

/** Undefined if `read` throws: an unreadable signature counts as missing. */
function tryToRead<T>(read: () => T): T | undefined {
  try {
    return read()
  } catch {
    return undefined
  }
}
