import { anySignal } from '#base/abort.js'
import { must } from '#base/assert.js'
import { conflict } from '#base/errors.js'
import { MediaType, type Descriptor, type Digest } from '../descriptor.js'
import { digestOf } from '#sys/digest.js'
import { shortId } from '#base/short-id.js'
import type { IndexRecord } from '../image-index.js'
import { imageBlobs, indexDocument, isComplete, representative } from '../index-content.js'
import type { ImageLayer, ImageRecord } from '../image-record.js'
import type { ImageStore } from '../image-store.js'
import { documentBytesMax, type Manifest } from '../manifest.js'
import type { Progress } from '../progress.js'
import { familiarName, familiarRepository, repositoryOf, type Reference } from '#model/images/image-reference.js'
import type { RegistryClient } from '#registry/client.js'
import { RegistryError } from '#registry/errors.js'
import type { LayerMemory } from './layer-memory.js'
import type { Semaphore } from '#base/semaphore.js'
import { LayerProgress } from './progress-text.js'
import { hasBlob, mountBlob, uploadBlob, uploadData, uploadManifest } from '#registry/upload.js'

export interface PushDeps {
  store: ImageStore
  memory: LayerMemory
  uploads: Semaphore
}

/** The most other repositories that token servers are asked about. */
const mountSourcesMax = 4

/** The content of a push: a single image, or an index with all its images. */
export interface PushedContent {
  images: readonly ImageRecord[]
  index?: IndexRecord
  /** The index that is incomplete here, so that one of its images is sent in its place. */
  replaced?: Descriptor
}

/**
 * Determines what to push of an image or index: the image for `platform` if one is given, or else everything, if it is
 * all here. Throws `notFound` if there is no image for the platform, and `conflict` if it is unclear which one is meant.
 */
export function contentToPush(
  store: ImageStore,
  target: Digest,
  platform: string | undefined,
  ref: string,
): PushedContent {
  if (platform !== undefined) return { images: [store.imageFor(target, platform, ref)] }
  const index = store.indexes.get(target)
  if (!index) return { images: [store.byId(target) ?? store.find(ref)] }
  const images = store.indexes.images(target)
  if (isComplete(store, index)) return { index, images: images.map(({ record }) => record) }
  const chosen = representative(images)
  if (!chosen) throw conflict('multiple matching manifests found but no specific platform requested')
  return { images: [chosen.record], replaced: index.descriptor }
}

/** Paths of other repositories in the same registry that may have layers of these images. */
export function mountSources(memory: LayerMemory, { images }: PushedContent, { domain, path }: Reference): string[] {
  const sources = new Set<string>()
  for (const { diffId } of images.flatMap(({ layers }) => layers))
    for (const source of sourcesOf(memory, diffId, domain, path)) sources.add(source)
  return [...sources].slice(0, mountSourcesMax)
}

/**
 * Pushes an image or index with one tag. Returns its manifest. Progress messages are the same as in `docker push`.
 * Throws like `RegistryClient.ask`.
 */
export async function pushImage(
  deps: PushDeps,
  client: RegistryClient,
  { images, index, replaced }: PushedContent,
  name: Reference & { tag: string },
  progress: Progress,
  signal: AbortSignal,
): Promise<Descriptor> {
  const { store } = deps
  const { path, tag } = name
  using _held = store.pin([...images.flatMap(imageBlobs), ...(index ? indexBlobs(index) : [])])
  const manifests = await sendImages(deps, client, images, name, progress, signal)
  const [first] = images
  const own = must(first && manifests.get(first.id), 'an image that was sent has a manifest')
  const top = index ? await sendIndex(deps, client, index, manifests, path, signal) : own
  await uploadManifest(client, path, tag, top, signal)
  const { descriptor } = top
  const shown = must(first, 'there is an image to push')
  // A name would show the image for another platform as one of its own.
  if (index || !store.hiddenImages().has(shown.id))
    await store.setName({ domain: name.domain, path, digest: descriptor.digest }, index?.descriptor.digest ?? shown.id)
  progress({ status: `${tag}: digest: ${descriptor.digest} size: ${descriptor.size}` })
  progress({ progressDetail: {}, aux: { Tag: tag, Digest: descriptor.digest, Size: descriptor.size } })
  if (replaced) {
    const aux = { manifestPushedInsteadOfIndex: true, originalIndex: replaced, selectedManifest: descriptor }
    progress({ progressDetail: {}, aux })
  }
  store.emit('push', familiarName(name), { ...shown.config.config?.Labels, name: familiarRepository(name) })
  return descriptor
}

interface Document {
  data: Buffer
  descriptor: Descriptor
}

/** Sends layers and configurations. Returns the manifests by the images' ids. */
async function sendImages(
  deps: PushDeps,
  client: RegistryClient,
  images: readonly ImageRecord[],
  name: Reference,
  progress: Progress,
  signal: AbortSignal,
): Promise<Map<Digest, Document>> {
  const { store } = deps
  const failed = new AbortController()
  using either = anySignal(signal, failed.signal)
  const distinct = new Map(images.flatMap(({ layers }) => layers).map((layer) => [layer.diffId, layer]))
  const lines = new Map(
    [...distinct.values()].map((layer) => [
      layer.diffId,
      new LayerProgress(progress, store.clock, shortId(layer.diffId), layer.size),
    ]),
  )
  for (const line of lines.values()) line.reportStatus('Preparing')
  const sent = new Map<Digest, Descriptor>()
  const work = [...distinct.values()].map(async (layer) => {
    try {
      const line = lines.get(layer.diffId) as LayerProgress
      if (deps.uploads.full) line.reportStatus('Waiting')
      sent.set(layer.diffId, await deps.uploads.run(() => sendLayer(deps, client, layer, name, line, either), either))
    } catch (thrown) {
      failed.abort(thrown)
    }
  })
  await Promise.all(work)
  signal.throwIfAborted()
  if (failed.signal.aborted) throw failed.signal.reason
  const manifests = new Map<Digest, Document>()
  for (const record of images) {
    await sendBlob(store, client, name.path, record.id, signal)
    manifests.set(record.id, await manifestFor(store, record, sent))
  }
  return manifests
}

/** Sends the manifests and attestations of an index. Returns the index as the registry gets it. */
async function sendIndex(
  { store }: PushDeps,
  client: RegistryClient,
  index: IndexRecord,
  manifests: ReadonlyMap<Digest, Document>,
  path: string,
  signal: AbortSignal,
): Promise<Document> {
  const changed = new Map<Digest, Descriptor>()
  for (const { descriptor, image, blobs = [] } of index.manifests) {
    const manifest = image === undefined ? undefined : manifests.get(image)
    if (manifest) changed.set(descriptor.digest, manifest.descriptor)
    for (const { digest } of blobs) await sendBlob(store, client, path, digest, signal)
    const data = manifest?.data ?? (await store.content.readAll(descriptor.digest, documentBytesMax))
    await uploadManifest(client, path, undefined, manifest ?? { data, descriptor }, signal)
  }
  return indexDocument(store, index, changed)
}

function indexBlobs({ descriptor, manifests }: IndexRecord): Digest[] {
  const attached = manifests.flatMap((entry) => (entry.blobs ? [entry.descriptor, ...entry.blobs] : []))
  return [descriptor, ...attached].map(({ digest }) => digest)
}

/** Sends a configuration or statement, unless the registry has it. */
async function sendBlob(
  store: ImageStore,
  client: RegistryClient,
  path: string,
  digest: Digest,
  signal: AbortSignal,
): Promise<void> {
  if (await hasBlob(client, path, digest, signal)) return
  if (store.content.size(digest) <= documentBytesMax)
    await uploadData(client, path, await store.content.readAll(digest, documentBytesMax), signal)
  else {
    const blob = { open: () => store.content.read(digest), pack: false, digest, size: store.content.size(digest) }
    await uploadBlob(client, path, blob, signal, () => undefined)
  }
}

/**
 * Sends a layer, unless the registry has it. Returns it as it is there: an uncompressed one is compressed, unless it
 * stays `plain`.
 */
export async function sendLayer(
  deps: PushDeps,
  client: RegistryClient,
  layer: ImageLayer,
  name: Reference,
  line: LayerProgress,
  signal: AbortSignal,
  plain = false,
): Promise<Descriptor> {
  const { store, memory } = deps
  const { path } = name
  const pack = isPlain(layer) && !plain
  const known = memory.get(layer.diffId)
  // An uncompressed layer is sent compressed. The digest of the compressed form is known from the last push.
  const target: Descriptor | undefined = pack
    ? known && { mediaType: known.mediaType, digest: known.digest, size: known.size }
    : layer
  const isInRegistry = async (): Promise<boolean> =>
    target !== undefined && (await hasBlob(client, path, target.digest, signal))
  const rememberBlob = async (found: Descriptor): Promise<Descriptor> => {
    // Only compressed forms are remembered, for later pushes of images.
    if (!isPlain(found)) await memory.remember(layer.diffId, found, repositoryOf(name))
    const { mediaType, digest, size } = found
    return { mediaType, digest, size }
  }
  if (target && (await isInRegistry())) {
    line.reportStatus('Layer already exists')
    return rememberBlob(target)
  }
  if (target && known?.digest === target.digest) {
    for (const source of sourcesOf(memory, layer.diffId, name.domain, path)) {
      if (!(await tryToMountBlob(client, path, source, target.digest, signal))) continue
      line.reportStatus(`Mounted from ${source}`)
      return rememberBlob(target)
    }
  }
  const blob = {
    open: () => store.content.read(layer.digest),
    pack,
    ...(!pack && { digest: layer.digest, size: layer.size }),
  }
  const { digest, size } = await uploadBlob(client, path, blob, signal, (bytes) => line.at('Pushing', bytes))
  line.reportStatus('Pushed')
  return rememberBlob({ mediaType: pack ? MediaType.dockerLayerGzip : layer.mediaType, digest, size })
}

/** If the registry refuses to mount the layer, it is sent instead. */
async function tryToMountBlob(
  client: RegistryClient,
  path: string,
  source: string,
  digest: Digest,
  signal: AbortSignal,
): Promise<boolean> {
  try {
    return await mountBlob(client, path, source, digest, signal)
  } catch (thrown) {
    if (thrown instanceof RegistryError && thrown.status < 500) return false
    throw thrown
  }
}

/**
 * The original manifest if all layers are sent in their original form. Else a new one in Docker's version 2 format,
 * which every registry accepts, unless only the OCI format has a layer's type.
 */
async function manifestFor(
  store: ImageStore,
  record: ImageRecord,
  sent: ReadonlyMap<Digest, Descriptor>,
): Promise<Document> {
  if (record.layers.every((layer) => sent.get(layer.diffId)?.digest === layer.digest)) {
    return { data: await store.content.readAll(record.manifest.digest, documentBytesMax), descriptor: record.manifest }
  }
  const layers = record.layers.map((layer) => sent.get(layer.diffId) as Descriptor)
  const gzip: readonly string[] = [MediaType.dockerLayerGzip, MediaType.ociLayerGzip]
  const docker = layers.every((layer) => gzip.includes(layer.mediaType))
  const manifest: Manifest = {
    schemaVersion: 2,
    mediaType: docker ? MediaType.dockerManifest : MediaType.ociManifest,
    config: {
      mediaType: docker ? MediaType.dockerConfig : MediaType.ociConfig,
      digest: record.id,
      size: store.content.size(record.id),
    },
    layers: layers.map(({ mediaType, digest, size }) => ({
      mediaType: gzip.includes(mediaType) ? (docker ? MediaType.dockerLayerGzip : MediaType.ociLayerGzip) : mediaType,
      digest,
      size,
    })),
  }
  const data = Buffer.from(JSON.stringify(manifest))
  return { data, descriptor: { mediaType: manifest.mediaType, digest: digestOf(data), size: data.length } }
}

export function isPlain({ mediaType }: Descriptor): boolean {
  return mediaType.endsWith('.tar') || mediaType === ''
}

function sourcesOf(memory: LayerMemory, diffId: Digest, domain: string, path: string): string[] {
  const prefix = `${domain}/`
  return (memory.get(diffId)?.repositories ?? [])
    .filter((one) => one.startsWith(prefix))
    .map((one) => one.slice(prefix.length))
    .filter((one) => one !== path)
}
