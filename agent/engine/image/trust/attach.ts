import { createHash } from 'node:crypto'
import { rfc3339 } from '#base/clock.js'
import { invalid } from '#base/errors.js'
import { envelopeText, signPredicate, statementType } from '#model/images/image-signature.js'
import { MediaType, type Descriptor } from '../descriptor.js'
import { digestOf } from '#sys/digest.js'
import { isObject } from '../manifest.js'
import type { RegistryClient } from '#registry/client.js'
import { uploadData, uploadManifest } from '#registry/upload.js'
import { emptyType, fetchIfPresent, fetchReferrers, referrersTag } from './referrers.js'
import { fetchBundles, Mark, payloadType, signatureTag } from './signatures.js'
import { newBundleType } from './sigstore-bundle.js'
import { isSigned, spkiOf, type TrustedKey } from './trusted-key.js'

const emptyConfig = Buffer.from('{}')
const subjectHeader = 'oci-subject'

/** A text and its signature. */
interface SignedText {
  text: Buffer
  signature: Buffer
}

/** A signature by a key, in both formats of cosign. */
export interface KeySignature {
  key: TrustedKey
  payload: SignedText
  statement: SignedText
}

interface Target {
  client: RegistryClient
  repository: string
  /** The signed manifest. */
  subject: Descriptor
  signal: AbortSignal
}

/**
 * Stores a signature beside an image: under the tag that all programs for cosign's signatures read, and as an attached
 * bundle, as cosign 3 does. Signing again with a key changes nothing. Throws `invalid` for a signature by another key.
 */
export async function attachSignature(target: Target, { key, payload, statement }: KeySignature): Promise<void> {
  const envelope = envelopeText(statementType, statement.text)
  if (!isSigned(key.key, payload.text, payload.signature) || !isSigned(key.key, envelope, statement.signature))
    throw invalid('the signature is not by the key that was sent with it')
  await addTagged(target, key, payload)
  await addBundle(target, key, statement)
}

async function addTagged(
  { client, repository, subject, signal }: Target,
  key: TrustedKey,
  { text, signature }: SignedText,
): Promise<void> {
  const tag = signatureTag(subject.digest)
  const present = (await fetchIfPresent(client, repository, tag, signal))?.document['layers']
  const layers = (Array.isArray(present) ? (present as unknown[]) : []).filter(isObject)
  const digest = digestOf(text)
  const isThere = layers.some(({ digest: other, annotations }) => {
    const mark = isObject(annotations) ? annotations[Mark.signature] : undefined
    return other === digest && typeof mark === 'string' && isSigned(key.key, text, Buffer.from(mark, 'base64'))
  })
  if (isThere) return
  const annotations = { [Mark.signature]: signature.toString('base64') }
  layers.push({ mediaType: payloadType, digest, size: text.length, annotations })
  // Registries and other programs expect the configuration of an image.
  const config = Buffer.from(
    JSON.stringify({
      architecture: '',
      os: '',
      config: {},
      rootfs: { type: 'layers', diff_ids: layers.map((layer) => layer['digest']) },
    }),
  )
  for (const data of [text, config]) await uploadData(client, repository, data, signal)
  const descriptor = { mediaType: MediaType.ociConfig, digest: digestOf(config), size: config.length }
  await putDocument(
    client,
    repository,
    tag,
    { schemaVersion: 2, mediaType: MediaType.ociManifest, config: descriptor, layers },
    signal,
  )
}

async function addBundle(target: Target, key: TrustedKey, { text, signature }: SignedText): Promise<void> {
  const { client, repository, subject, signal } = target
  const referrers = await fetchReferrers(client, repository, subject.digest, signal)
  const present = await fetchBundles({ client, repository, attemptsMax: 3, signal }, referrers)
  if (present.some((one) => one.payload.equals(text) && isSigned(key.key, one.signed, one.signature))) return
  const hint = createHash('sha256').update(spkiOf(key.key)).digest('base64')
  const bundle = Buffer.from(
    JSON.stringify({
      mediaType: newBundleType,
      verificationMaterial: { publicKey: { hint } },
      dsseEnvelope: {
        payload: text.toString('base64'),
        payloadType: statementType,
        signatures: [{ sig: signature.toString('base64') }],
      },
    }),
  )
  for (const data of [bundle, emptyConfig]) await uploadData(client, repository, data, signal)
  const { mediaType, digest, size } = subject
  const annotations = {
    'org.opencontainers.image.created': rfc3339(client.clock.nowMs()),
    'dev.sigstore.bundle.content': 'dsse-envelope',
    'dev.sigstore.bundle.predicateType': signPredicate,
  }
  const manifest = {
    schemaVersion: 2,
    mediaType: MediaType.ociManifest,
    artifactType: newBundleType,
    config: { mediaType: emptyType, digest: digestOf(emptyConfig), size: emptyConfig.length },
    layers: [{ mediaType: newBundleType, digest: digestOf(bundle), size: bundle.length }],
    subject: { mediaType, digest, size },
    annotations,
  }
  const put = await putDocument(client, repository, undefined, manifest, signal)
  if (put.isListed) return
  // Registries before version 1.1 of the specification leave the list to their clients.
  const tag = referrersTag(digest)
  const list = (await fetchIfPresent(client, repository, tag, signal))?.document['manifests']
  const manifests = [
    ...(Array.isArray(list) ? (list as unknown[]) : []),
    { ...put.descriptor, artifactType: newBundleType, annotations },
  ]
  await putDocument(client, repository, tag, { schemaVersion: 2, mediaType: MediaType.ociIndex, manifests }, signal)
}

/** Stores a manifest or index. `isListed` says whether the registry itself added it to the list of referrers. */
async function putDocument(
  client: RegistryClient,
  repository: string,
  tag: string | undefined,
  document: { mediaType: string } & Record<string, unknown>,
  signal: AbortSignal,
): Promise<{ descriptor: Descriptor; isListed: boolean }> {
  const data = Buffer.from(JSON.stringify(document))
  const descriptor = { mediaType: document.mediaType, digest: digestOf(data), size: data.length }
  const headers = await uploadManifest(client, repository, tag, { data, descriptor }, signal)
  return { descriptor, isListed: headers[subjectHeader] !== undefined }
}
