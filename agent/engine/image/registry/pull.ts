import { setMaxListeners } from 'node:events'
import { anySignal } from '#base/abort.js'
import { internal, invalid } from '#base/errors.js'
import {
  chainIds,
  formatPlatform,
  platformPreference,
  type Descriptor,
  type Digest,
  type Platform,
} from '../descriptor.js'
import { shortId } from '#base/short-id.js'
import type { ImageLayer, ImageRecord } from '../image-record.js'
import type { ImageStore } from '../image-store.js'
import { parseImageConfig, type ImageConfigFile } from '../manifest.js'
import type { Progress } from '../progress.js'
import { familiarName, familiarRepository, repositoryOf, type Reference } from '#model/images/image-reference.js'
import { keepForUser, markForServices, newServiceMark } from '../service-images.js'
import type { ImageTrust } from '../trust/image-trust.js'
import { unpackLayers, type LayerSource } from '../unpack-layers.js'
import { attestedDigest, type IndexEntry, type IndexRecord } from '../image-index.js'
import { pullAttestations, type Attestation } from './attestations.js'
import { checkArchives } from './archive-check.js'
import { ensureBlob, type ArrivalDeps } from './arrival.js'
import type { LayerMemory } from './layer-memory.js'
import { followIndexes, type FetchedIndex, type Resolved } from './manifests.js'
import { LayerProgress } from './progress-text.js'
import type { PullSource } from './pull-source.js'

export interface PullDeps extends ArrivalDeps {
  memory: LayerMemory
  trust: ImageTrust | undefined
}

export interface PullRequest {
  /** With a tag or a digest. */
  reference: Reference
  platform: Platform
  /** Whether the user gave the platform. Otherwise it is this host's. */
  platformAsked: boolean
  /** Lets the automatic cleanup remove the image, unless a user has it already. */
  forServices?: boolean
  /**
   * For an image that is known by its id, with a manifest that may be anybody's. The image gets no name: `reference`
   * only selects the rules for signatures.
   */
  byId?: { id: Digest; manifest: Digest }
}

/**
 * Pulls one image from one source: manifest, configuration, missing layers (in parallel, unpacked while
 * others download), record and names. A failure leaves nothing behind except content of other images. Progress messages
 * are the same as in `docker pull`.
 */
export async function pullImage(
  deps: PullDeps,
  source: PullSource,
  request: PullRequest,
  progress: Progress,
  signal: AbortSignal,
): Promise<ImageRecord> {
  const { store } = deps
  const { reference, byId } = request
  const { path, tag, digest } = reference
  const resolved = await followIndexes(
    (one) => source.fetchManifest(one, signal),
    byId?.manifest ?? digest ?? tag ?? '',
    request.platform,
  )
  const id = resolved.manifest.config.digest
  if (byId && (id !== byId.id || resolved.top.digest !== resolved.descriptor.digest))
    throw invalid(`the manifest ${byId.manifest} belongs to another image than ${byId.id}`)
  progress({ status: `Pulling from ${path}`, id: digest ?? tag ?? '' })
  const digests = [resolved.descriptor.digest, resolved.top.digest]
  const proof = await deps.trust?.checkWith(() => source.fetchSignatures(digests, signal), reference, digests)
  const configData = await source.fetchConfig(resolved.manifest, signal)
  const config = parseImageConfig(configData, `the configuration ${id}`)
  const layers = layersOf(resolved, config)
  checkPlatform(request, config)
  const names = byId ? [] : namesFor(reference, resolved.top.digest)
  const newer = !isKnown(store, familiarName(reference), id)
  const chain = chainIds(config.rootfs.diff_ids)
  const { index } = resolved
  const pins = [
    store.pin([id, resolved.top.digest, resolved.descriptor.digest, ...layers.map((layer) => layer.digest), ...chain]),
  ]
  const release = (): void => pins.splice(0).forEach((pin) => pin[Symbol.dispose]())
  const failed = new AbortController()
  using either = anySignal(signal, failed.signal)
  const attesting = pullAttestations(
    deps,
    source,
    index ? missingAttestations(store, index, resolved.descriptor.digest) : [],
    (digests) => pins.push(store.pin(digests)),
    either,
  )
  attesting.catch(() => undefined)
  try {
    // An image that was pulled from another registry before already has its layers, unless their files were lost.
    if (!store.byId(id) || !chain.every((chainId) => store.snapshots.has(chainId))) {
      const notUnpacked = await pullLayers(deps, source, layers, chain, progress, signal)
      if (byId) await checkArchives(store, notUnpacked, signal)
      await Promise.all([store.content.write(configData), store.content.write(resolved.data)])
    }
    const attestations = await attesting
    signal.throwIfAborted()
    const addedAtMs = store.clock.nowMs()
    const forServices = request.forServices ? newServiceMark(store, names, false) : undefined
    if (forServices) markForServices(store, [id], forServices)
    const record = { id, config, manifest: resolved.descriptor, layers, addedAtMs, ...(forServices && { forServices }) }
    await store.add(record, index ? [] : names)
    if (!forServices) await keepForUser(store, [id])
    if (index) {
      await store.content.write(index.data)
      await store.addIndex(indexRecord(index, resolved.descriptor.digest, id, attestations, addedAtMs), names)
    }
    await deps.trust?.remember(id, reference, proof)
  } catch (thrown) {
    failed.abort(thrown)
    await Promise.allSettled([attesting])
    release()
    await store.collect()
    throw thrown
  }
  release()
  // Later pushes to this registry need not send these blobs.
  if (source.isOrigin)
    for (const layer of layers) await deps.memory.remember(layer.diffId, layer, repositoryOf(reference))
  progress({ status: `Digest: ${resolved.top.digest}` })
  progress({
    status: `Status: ${newer ? 'Downloaded newer image' : 'Image is up to date'} for ${familiarName(reference)}`,
  })
  store.emit('pull', familiarName(reference), { ...config.config?.Labels, name: familiarRepository(reference) })
  return store.byId(id) as ImageRecord
}

/** Whether the name already leads to this image, or to an index with it. */
function isKnown(store: ImageStore, name: string, id: Digest): boolean {
  if (!store.lookUp(name)) return false
  const target = store.target(name)
  return target === id || store.indexes.images(target).some(({ record }) => record.id === id)
}

/** The attestations of an image that an earlier pull did not bring. */
function missingAttestations(store: ImageStore, { descriptor, manifests }: FetchedIndex, image: Digest): Descriptor[] {
  const known = store.indexes.get(descriptor.digest)?.manifests ?? []
  return manifests.filter((one, n) => attestedDigest(one) === image && known[n]?.blobs === undefined)
}

function indexRecord(
  { descriptor: { mediaType, digest, size }, manifests }: FetchedIndex,
  manifest: Digest,
  image: Digest,
  attestations: readonly Attestation[],
  addedAtMs: number,
): IndexRecord {
  const blobs = new Map(attestations.map((one) => [one.descriptor.digest, one.blobs]))
  return {
    descriptor: { mediaType, digest, size },
    manifests: manifests.map((descriptor): IndexEntry => {
      const content = blobs.get(descriptor.digest)
      return { descriptor, ...(descriptor.digest === manifest && { image }), ...(content && { blobs: content }) }
    }),
    addedAtMs,
  }
}

/** Downloads and unpacks at the same time. The first failure ends both. Returns the layers whose files were here. */
async function pullLayers(
  deps: PullDeps,
  source: PullSource,
  layers: readonly ImageLayer[],
  chain: readonly Digest[],
  progress: Progress,
  signal: AbortSignal,
): Promise<ImageLayer[]> {
  const { store } = deps
  const failed = new AbortController()
  using either = anySignal(signal, failed.signal)
  // Each layer listens while it waits for its turn, and Node.js would warn of a leak from the eleventh.
  setMaxListeners(0, either)
  const lines = new Map(
    layers.map((layer) => [layer.digest, new LayerProgress(progress, store.clock, shortId(layer.digest), layer.size)]),
  )
  const coming = new Map<Digest, Promise<void>>()
  const isPresent = (layer: ImageLayer, i: number): boolean =>
    store.snapshots.has(chain[i] as string) && store.content.has(layer.digest)
  await checkRoom(
    store,
    new Map(
      layers
        .filter((layer, i) => !isPresent(layer, i) && !store.content.has(layer.digest))
        .map(({ digest, size }) => [digest, size]),
    ),
  )
  layers.forEach((layer, i) =>
    lines.get(layer.digest)?.reportStatus(isPresent(layer, i) ? 'Already exists' : 'Pulling fs layer'),
  )
  layers.forEach((layer, i) => {
    if (coming.has(layer.digest) || isPresent(layer, i)) return
    const line = lines.get(layer.digest) as LayerProgress
    const arrival = ensureBlob(deps, layer.digest, () => source.ingestBlob(layer, line, either), line, either)
    arrival.catch((thrown: unknown) => failed.abort(thrown))
    coming.set(layer.digest, arrival)
  })
  const sources = layers.map((layer): LayerSource => {
    const line = lines.get(layer.digest) as LayerProgress
    return {
      digest: layer.digest,
      diffId: layer.diffId,
      waitForArchive: async () => {
        await coming.get(layer.digest)
        return store.content.path(layer.digest)
      },
      onProgress: (bytes) => line.at('Extracting', bytes),
    }
  })
  /** Layers that are downloaded, but whose files were here, or come with another pull. */
  const unfinished = new Set(coming.keys())
  const notUnpacked = new Set(sources)
  const unpacking = unpackLayers(store.snapshots, store.layerWork, sources, either, (layer, unpacked) => {
    if (!unpacked) return
    const { digest } = layer
    notUnpacked.delete(layer)
    unfinished.delete(digest)
    lines.get(digest)?.reportStatus('Pull complete')
  })
  unpacking.catch((thrown: unknown) => failed.abort(thrown))
  // Clean up only after everything has ended.
  await Promise.allSettled([unpacking, ...coming.values()])
  signal.throwIfAborted()
  if (failed.signal.aborted) throw failed.signal.reason
  for (const digest of unfinished) lines.get(digest)?.reportStatus('Pull complete')
  return layers.filter((_, i) => notUnpacked.has(sources[i] as LayerSource))
}

/** Throws `internal` if the disk has too little space, before anything is written. */
async function checkRoom({ content }: ImageStore, sizes: ReadonlyMap<Digest, number>): Promise<void> {
  const needed = [...sizes.values()].reduce((sum, size) => sum + size, 0)
  if (needed === 0) return
  await content.freeRoomFor(needed)
  const free = await content.freeBytes()
  if (needed > free)
    throw internal(
      `no space left on device: the image has ${needed} bytes to download, and the disk has ${free} bytes free`,
    )
}

function layersOf({ manifest, descriptor }: Resolved, config: ImageConfigFile): ImageLayer[] {
  const diffIds = config.rootfs.diff_ids
  if (diffIds.length !== manifest.layers.length) {
    throw invalid(
      `the manifest ${descriptor.digest} is damaged: it has ${manifest.layers.length} layers, its configuration names ${diffIds.length}`,
    )
  }
  return manifest.layers.map(
    ({ mediaType, digest, size }: Descriptor, i): ImageLayer => ({
      mediaType,
      digest,
      size,
      diffId: diffIds[i] as Digest,
    }),
  )
}

function checkPlatform({ reference, platform, platformAsked }: PullRequest, config: ImageConfigFile): void {
  if (config.os !== 'linux')
    throw invalid(`image operating system "${config.os}" cannot be used on this platform: linux is`)
  // The variant is often only in the index.
  const withoutVariant = ({ os, architecture }: Platform): Platform => ({ os, architecture })
  if (!platformAsked || platformPreference(withoutVariant(platform), withoutVariant(config)) > 0) return
  throw invalid(
    `image with reference ${familiarName(reference)} was found but its platform (${formatPlatform(config)}) does not match the specified platform (${formatPlatform(platform)})`,
  )
}

/** The requested name, and the registry's digest, which `RepoDigests` shows. */
function namesFor(reference: Reference, top: Digest): Reference[] {
  const { domain, path, tag, digest } = reference
  const byDigest: Reference = { domain, path, digest: top }
  return digest !== undefined || tag === undefined ? [byDigest] : [{ domain, path, tag }, byDigest]
}
