import {
  formatPlatform,
  isDigest,
  MediaType,
  platformPreference,
  type Descriptor,
  type Digest,
  type Platform,
} from '../descriptor.js'
import { digestOf } from '#sys/digest.js'
import {
  attestationMark,
  documentBytesMax,
  isIndex,
  parseImageConfig,
  parseIndex,
  parseManifest,
  parseObject,
  type ImageConfigFile,
  type Index,
  type Manifest,
} from '../manifest.js'
import { StatusError } from '#base/errors.js'
import { downloadBlob } from './blob-download.js'
import type { RegistryClient } from '#registry/client.js'
import { ContentMismatchError, RegistryError } from '#registry/errors.js'
import type { RawManifest } from '#registry/manifest-cache.js'
import { dropBody, readBody } from '#registry/transport.js'

/** A manifest or index from a registry, verified by its digest. */
export interface Fetched {
  descriptor: Descriptor
  data: Buffer
  document: Record<string, unknown>
}

/** An index with its content. */
export interface FetchedIndex {
  descriptor: Descriptor
  data: Buffer
  manifests: Descriptor[]
}

/** The manifest of one image, with the indexes that led to it. */
export interface Resolved {
  /** The object with this name: an index or the manifest itself. */
  top: Descriptor
  /** The index that names the manifest. Undefined for a single manifest, and for an index of other indexes. */
  index?: FetchedIndex
  manifest: Manifest
  descriptor: Descriptor
  data: Buffer
}

const accepted = [MediaType.ociIndex, MediaType.dockerManifestList, MediaType.ociManifest, MediaType.dockerManifest]
const schema1 = [
  'application/vnd.docker.distribution.manifest.v1+json',
  'application/vnd.docker.distribution.manifest.v1+prettyjws',
]
const configTypes: readonly string[] = [
  MediaType.dockerConfig,
  MediaType.ociConfig,
  'application/octet-stream',
  'text/plain',
  '',
]
/** The media type of the configuration, which distinguishes plugins from images. */
export const pluginConfigType = 'application/vnd.docker.plugin.v1+json'
const nestingMax = 3
const notImplemented = 501

/**
 * Gets it by tag or digest. One that was downloaded lately costs only a HEAD. Throws errors of `RegistryClient.ask`, and
 * `ContentMismatchError` if the digest does not match.
 */
export async function fetchManifest(
  client: RegistryClient,
  repository: string,
  tagOrDigest: string,
  signal: AbortSignal,
): Promise<Fetched> {
  const { data, digest, type } = await client.manifests.get({
    url: manifestUrl(client, repository, tagOrDigest),
    readDigest: () => readDigest(client, repository, tagOrDigest, signal).catch(ignoreServerError),
    download: () => downloadManifest(client, repository, tagOrDigest, signal),
    signal,
  })
  return readDocument(data, digest, type)
}

/** A server that fails only on HEAD can still send the manifest. One that asks for a pause is left alone. */
function ignoreServerError(thrown: unknown): undefined {
  if (thrown instanceof RegistryError && thrown.status >= 500 && thrown.retryAfterMs === undefined) return undefined
  throw thrown
}

const manifestUrl = (client: RegistryClient, repository: string, tagOrDigest: string): URL =>
  client.url(`${repository}/manifests/${tagOrDigest}`)

async function downloadManifest(
  client: RegistryClient,
  repository: string,
  tagOrDigest: string,
  signal: AbortSignal,
): Promise<RawManifest> {
  const answer = await client.ask(manifestUrl(client, repository, tagOrDigest), {
    headers: { Accept: accepted.join(', ') },
    verified: isDigest(tagOrDigest),
    signal,
  })
  const data = await readBody(answer, documentBytesMax)
  const digest = digestOf(data)
  const named = answer.headers['docker-content-digest']
  const expected = isDigest(tagOrDigest) ? tagOrDigest : isDigest(named) ? named : digest
  if (digest !== expected)
    throw new ContentMismatchError(
      `manifest verification failed for digest ${expected}: ${client.endpoint.origin} gave one with digest ${digest}`,
    )
  const type = (answer.headers['content-type'] ?? '').split(';')[0]?.trim() ?? ''
  if (schema1.includes(type)) {
    throw new StatusError(
      'invalid',
      `${client.endpoint.origin} has ${repository}:${tagOrDigest} as an image of manifest version 2, schema 1, which is not supported any more: push it again with a current client`,
    )
  }
  return { data, digest, type }
}

/** Parses a verified manifest or index. `type` is the registry's word for documents that do not name their own. */
export function readDocument(data: Buffer, digest: Digest, type = ''): Fetched {
  const document = parseObject(data, `the manifest ${digest}`)
  const mediaType =
    typeof document['mediaType'] === 'string'
      ? document['mediaType']
      : accepted.some((one) => one === type)
        ? type
        : isIndex(document)
          ? MediaType.ociIndex
          : MediaType.ociManifest
  return { descriptor: { mediaType, digest, size: data.length }, data, document }
}

/**
 * Follows indexes to the image that fits the platform best, or to what `read` accepts. Throws `notFound` if none fits,
 * and errors of `read`.
 */
export function resolveManifest(
  client: RegistryClient,
  repository: string,
  tagOrDigest: string,
  platform: Platform,
  signal: AbortSignal,
  read: (fetched: Fetched) => Manifest = readManifest,
): Promise<Resolved> {
  return followIndexes((one) => fetchManifest(client, repository, one, signal), tagOrDigest, platform, read)
}

/** Like `resolveManifest`, with documents from anywhere. */
export async function followIndexes(
  fetch: (tagOrDigest: string) => Promise<Fetched>,
  tagOrDigest: string,
  platform: Platform,
  read: (fetched: Fetched) => Manifest = readManifest,
): Promise<Resolved> {
  const first = await fetch(tagOrDigest)
  let at = first
  let found: FetchedIndex | undefined
  for (let depth = 0; isIndex(at.document); depth++) {
    if (depth > nestingMax)
      throw new ContentMismatchError(`the index ${first.descriptor.digest} leads through too many others`)
    const index = parseIndex(at.document, `the index ${at.descriptor.digest}`)
    const isPlain = depth === 0 && !index.manifests.some(({ mediaType }) => isIndex({ mediaType }))
    found = isPlain ? { descriptor: at.descriptor, data: at.data, manifests: index.manifests } : undefined
    const chosen = chooseFor(index, platform)
    if (!chosen)
      throw new StatusError(
        'notFound',
        `no matching manifest for ${formatPlatform(platform)} in the manifest list entries`,
      )
    at = await fetch(chosen.digest)
  }
  const { descriptor, data } = at
  return { top: first.descriptor, ...(found && { index: found }), manifest: read(at), descriptor, data }
}

/** Throws `invalid` if it is not a container image. */
export function readManifest({ document, descriptor }: Fetched): Manifest {
  const manifest = parseManifest(document, `the manifest ${descriptor.digest}`)
  if (manifest.config.mediaType === pluginConfigType) {
    throw new StatusError(
      'invalid',
      `Encountered remote "${pluginConfigType}"(plugin) when fetching 'plugin': this is a plugin: get it by "skep plugin install"`,
    )
  }
  if (!configTypes.includes(manifest.config.mediaType)) {
    throw new StatusError(
      'invalid',
      `unsupported media type ${manifest.config.mediaType}: this is not an image that containers can be made from`,
    )
  }
  return { ...manifest, mediaType: descriptor.mediaType }
}

/** The entry that fits best, the first of equal ones. Attestations are not images. */
export function chooseFor({ manifests }: Index, platform: Platform): Descriptor | undefined {
  let best: { one: Descriptor; fit: number; variant: string } | undefined
  for (const one of manifests) {
    if (one.annotations?.[attestationMark] !== undefined || one.platform?.os === 'unknown') continue
    const fit = one.platform ? platformPreference(platform, one.platform) : 1
    const variant = one.platform?.variant ?? ''
    // Prefer the newest of several older variants.
    if (fit > 0 && (!best || fit > best.fit || (fit === best.fit && variant > best.variant)))
      best = { one, fit, variant }
  }
  return best?.one
}

/** The verified configuration of a manifest. Throws `ContentMismatchError` and `invalid`. */
export async function fetchConfig(
  client: RegistryClient,
  repository: string,
  manifest: Manifest,
  attemptsMax: number,
  signal: AbortSignal,
): Promise<{ data: Buffer; config: ImageConfigFile; digest: Digest }> {
  const { digest } = manifest.config
  const data = await fetchConfigData(client, repository, manifest, attemptsMax, signal)
  return { data, config: parseImageConfig(data, `the configuration ${digest}`), digest }
}

/** The verified content of a manifest's configuration. Throws `ContentMismatchError`. */
export async function fetchConfigData(
  client: RegistryClient,
  repository: string,
  { config }: Pick<Manifest, 'config'>,
  attemptsMax: number,
  signal: AbortSignal,
): Promise<Buffer> {
  const { digest, size } = config
  if (size > documentBytesMax)
    throw new ContentMismatchError(
      `the configuration ${digest} has ${size} bytes, more than the ${documentBytesMax} that are read`,
    )
  const chunks: Uint8Array[] = []
  for await (const chunk of downloadBlob(client, { repository, digest, size, attemptsMax }, signal)) chunks.push(chunk)
  const data = Buffer.concat(chunks)
  if (digestOf(data) !== digest) throw new ContentMismatchError(`image config verification failed for digest ${digest}`)
  return data
}

/** The platforms of an index. */
export function platformsOf({ manifests }: Index): Platform[] {
  return manifests.flatMap(({ platform, annotations }) =>
    platform && platform.os !== 'unknown' && annotations?.[attestationMark] === undefined ? [platform] : [],
  )
}

/** The manifest's digest, if possible without a download. Throws like `fetchManifest`. */
export async function checkManifest(
  client: RegistryClient,
  repository: string,
  tagOrDigest: string,
  signal: AbortSignal,
  noRetry = false,
): Promise<Digest> {
  const digest = await readDigest(client, repository, tagOrDigest, signal, noRetry)
  if (digest !== undefined) return digest
  const { data, digest: downloaded, type } = await downloadManifest(client, repository, tagOrDigest, signal)
  return readDocument(data, downloaded, type).descriptor.digest
}

/**
 * Asks with HEAD (OCI distribution specification, "Checking if content exists in the registry"), which Docker Hub does
 * not count as a pull. Undefined if a GET has to follow: only its answer has the reason for a refusal, and older
 * registries name no digest.
 */
async function readDigest(
  client: RegistryClient,
  repository: string,
  tagOrDigest: string,
  signal: AbortSignal,
  noRetry = false,
): Promise<Digest | undefined> {
  try {
    const answer = await client.ask(manifestUrl(client, repository, tagOrDigest), {
      method: 'HEAD',
      headers: { Accept: accepted.join(', ') },
      verified: isDigest(tagOrDigest),
      noRetry,
      signal,
    })
    dropBody(answer)
    const digest = isDigest(tagOrDigest) ? tagOrDigest : answer.headers['docker-content-digest']
    return isDigest(digest) ? digest : undefined
  } catch (thrown) {
    if (!(thrown instanceof RegistryError) || (thrown.passing && thrown.status !== notImplemented)) throw thrown
    return undefined
  }
}
