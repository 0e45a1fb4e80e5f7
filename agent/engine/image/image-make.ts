import { lstatSync } from 'node:fs'
import { dirname } from 'node:path'
import { rfc3339 } from '#base/clock.js'
import { chunksUnlessAborted } from '#base/abort.js'
import { internal, invalid } from '#base/errors.js'
import type { ImageConfig } from '#model/engine-api/image.js'
import { removeTree } from '#sys/remove-tree.js'
import { setTimes } from '../kernel/files.js'
import type { LayerChanges, PackedLayer } from '../snapshot/layer-archive.js'
import { byteString, osPath, type ByteString } from '../snapshot/paths.js'
import type { LayerDraft } from '../snapshot/snapshotter.js'
import { TarError } from '#base/tar/header.js'
import { composeManifest } from './archive-plan.js'
import { asLayer, Compression, decompressStream } from './compression.js'
import { readBlob, type Ingested } from './content-store.js'
import { chainIds, MediaType, type Descriptor, type Digest, type Platform } from './descriptor.js'
import { digestOf } from '#sys/digest.js'
import type { AppliedLayer } from './layer-apply.js'
import type { ImageLayer, ImageRecord } from './image-record.js'
import { topChain, type ImageStore } from './image-store.js'
import { packChanges } from './layer-packer.js'
import type { HistoryEntry, ImageConfigFile } from './manifest.js'
import type { Reference } from '#model/images/image-reference.js'

/** A new image, based on a parent or on nothing. */
export interface ImageToMake {
  parent?: ImageRecord
  /**
   * The archive of a new layer with any compression, or one in the store, or a writable layer to pack. Without a layer,
   * only the configuration changes.
   */
  layer?: AsyncIterable<Uint8Array> | Ingested | LayerChanges
  /** The writable layer that `layer` is packed from. Its files are used as they are, which saves unpacking them. */
  unpacked?: UnpackedLayer
  /** A complete new layer, instead of `layer`. */
  written?: NewLayerFiles
  /** An empty new layer stays, as in BuildKit. By default, the step then has no layer, as in Docker's classic builder. */
  keepsEmptyLayer?: boolean
  /** An existing layer on top of the parent's, instead of `layer`. */
  presentLayer?: ImageLayer
  config: ImageConfig
  platform: Platform
  /** Its line of the history. Without one, only the configuration changes. */
  step?: Omit<HistoryEntry, 'created' | 'empty_layer'>
  author?: string
  /** The time that the image says it was made at. By default, now. */
  createdMs?: number
  names: readonly Reference[]
  /** See `ImageRecord`. */
  packedFrom?: Digest
  /** The caller makes it durable, together with others (`ImageStore.save`). Only for an image without names. */
  saveLater?: boolean
}

/** The files of a new layer, and their archive. */
export interface NewLayerFiles {
  /** Discarded by `makeImage`, unless it becomes a layer. */
  draft: LayerDraft
  /** Not compressed. */
  blob: Ingested
  entries: number
  /** The size of all files. */
  bytes: number
  /** An equal layer already exists on top of the parent's layers, and `draft` is empty. */
  isPresent: boolean
}

/** A writable layer whose owner no longer needs it. */
export interface UnpackedLayer {
  /** Its key. */
  key: string
  packed: PackedLayer
}

/**
 * Creates an image with one more layer, for `import`, `commit` and steps of builds. Throws `invalid` if the layer
 * cannot be unpacked, and leaves nothing then.
 */
export async function makeImage(store: ImageStore, image: ImageToMake, signal: AbortSignal): Promise<ImageRecord> {
  const parentLayers = image.parent?.layers ?? []
  // Keep the parent's content even if the parent is removed.
  const held = image.parent
    ? [...chainIds(image.parent.config.rootfs.diff_ids), ...parentLayers.map((layer) => layer.digest)]
    : []
  using _parentPin = store.pin(held)
  const { layer = image.written?.blob } = image
  const blob = layer && (await blobOf(store, layer, signal))
  try {
    const options = { unpacked: image.unpacked ?? image.written, keepsEmpty: image.keepsEmptyLayer }
    const added = blob && (await addLayer(store, blob, image.parent && topChain(image.parent), signal, options))
    using _layerPin = added?.pin
    if (added) await blob?.commit()
    else await blob?.discard()
    const top = added?.layer ?? image.presentLayer
    const layers = top ? [...parentLayers, top] : parentLayers
    return await record(store, image, layers, top === undefined)
  } catch (thrown) {
    await blob?.discard()
    await image.written?.draft.discard()
    await store.collect()
    if (thrown instanceof TarError) throw invalid(`cannot unpack the layer: ${thrown.message}`, thrown)
    throw thrown
  }
}

async function blobOf(
  store: ImageStore,
  layer: NonNullable<ImageToMake['layer']>,
  signal: AbortSignal,
): Promise<Ingested> {
  if ('digest' in layer) return layer
  if ('upper' in layer) return (await packChanges(store, layer, signal)).layer
  return store.content.ingest(chunksUnlessAborted(await asLayer(layer, () => store.content.freeBytes()), signal))
}

interface AddLayerOptions {
  /** The files of the archive, which saves unpacking it. */
  unpacked?: UnpackedLayer | NewLayerFiles | undefined
  keepsEmpty?: boolean | undefined
}

/**
 * Unpacks an archive as a layer on top of `below`, and keeps both until `pin` is disposed. Undefined for an empty
 * archive, unless it is the lowest or is to be kept. Throws `TarError` for a damaged one, and leaves nothing then.
 */
export async function addLayer(
  store: ImageStore,
  blob: Pick<Ingested, 'path' | 'digest' | 'size'> | Descriptor,
  below: Digest | undefined,
  signal: AbortSignal,
  { unpacked, keepsEmpty = false }: AddLayerOptions = {},
): Promise<{ layer: ImageLayer; pin: Disposable } | undefined> {
  const draft = unpacked && 'draft' in unpacked ? unpacked.draft : await store.snapshots.draft()
  let pin: Disposable | undefined
  try {
    const path = 'path' in blob ? blob.path : store.content.path(blob.digest)
    const applied = unpacked
      ? await moveLayer(store, draft, blob.digest, unpacked)
      : await store.layerWork.unpack({ path, folder: draft.folder, verified: blob.digest }, () => undefined, signal)
    if (applied.entries === 0 && below !== undefined && !keepsEmpty) {
      await draft.discard()
      return undefined
    }
    const mediaType = 'path' in blob ? await mediaTypeOf(blob) : blob.mediaType
    const chainId = below === undefined ? applied.diffId : digestOf(`${below} ${applied.diffId}`)
    // Keep it from now until the image has its record.
    pin = store.pin([blob.digest, chainId])
    const isMissing = unpacked && 'draft' in unpacked && unpacked.isPresent && !store.snapshots.has(chainId)
    if (isMissing) throw internal(`layer ${chainId} was removed during a build`)
    await store.snapshots.commit([
      {
        draft,
        chainId,
        diffId: applied.diffId,
        sizeBytes: applied.bytes,
        unlisted: applied.unlisted,
        ...(below !== undefined && { parent: below }),
      },
    ])
    return { layer: { mediaType, digest: blob.digest, size: blob.size, diffId: applied.diffId }, pin }
  } catch (thrown) {
    pin?.[Symbol.dispose]()
    await draft.discard()
    throw thrown
  }
}

/** Makes the draft equal to the archive, which is not compressed, as if it had been unpacked. */
async function moveLayer(
  { snapshots }: ImageStore,
  draft: LayerDraft,
  digest: Digest,
  from: UnpackedLayer | NewLayerFiles,
): Promise<AppliedLayer> {
  if ('draft' in from) return { diffId: digest, bytes: from.bytes, entries: from.entries, unlisted: [''] }
  const { key, packed } = from
  const { entries, bytes, omitted } = packed
  if (entries > 0) {
    await snapshots.moveInto(key, draft)
    for (const path of omitted) await removeOmitted(`${byteString(draft.folder)}/${path}`)
  }
  return { diffId: digest, bytes, entries, unlisted: [''] }
}

/** Its directory keeps the time that it has in the archive. */
async function removeOmitted(path: ByteString): Promise<void> {
  const folder = osPath(dirname(path))
  const { atimeNs, mtimeNs } = lstatSync(folder, { bigint: true })
  await removeTree(osPath(path))
  setTimes(folder, atimeNs, mtimeNs)
}

async function mediaTypeOf(blob: Pick<Ingested, 'path'>): Promise<string> {
  const source = readBlob(blob.path)
  const { compression } = await decompressStream(source)
  source.destroy()
  if (compression === Compression.gzip) return MediaType.ociLayerGzip
  return compression === Compression.zstd ? MediaType.ociLayerZstd : MediaType.ociLayer
}

async function record(
  store: ImageStore,
  image: ImageToMake,
  layers: ImageLayer[],
  emptyStep: boolean,
): Promise<ImageRecord> {
  const created = rfc3339(image.createdMs ?? store.clock.nowMs())
  const { architecture, os, variant } = image.platform
  const config: ImageConfigFile = {
    architecture,
    os,
    ...(variant !== undefined && { variant }),
    created,
    ...(image.author !== undefined && image.author !== '' && { author: image.author }),
    config: image.config,
    rootfs: { type: 'layers', diff_ids: layers.map((layer) => layer.diffId) },
    history: [
      ...(image.parent?.config.history ?? []),
      ...(image.step ? [{ created, ...image.step, ...(emptyStep && { empty_layer: true }) }] : []),
    ],
    // Lines of steps have the same comment, which is not about the image.
    ...(image.step?.comment !== undefined && image.step['skep.step'] === undefined && { comment: image.step.comment }),
  }
  const configData = Buffer.from(JSON.stringify(config))
  const id = digestOf(configData)
  const manifest = composeManifest(
    { mediaType: MediaType.ociConfig, digest: id, size: configData.length },
    layers.map(({ mediaType, digest, size }) => ({ mediaType, digest, size })),
  )
  using _pin = store.pin([id, manifest.descriptor.digest])
  await store.content.write(configData)
  await store.content.write(manifest.data)
  const made: ImageRecord = {
    id,
    manifest: manifest.descriptor,
    layers,
    config,
    ...(image.parent && { parent: image.parent.id }),
    ...(image.step?.['skep.step'] !== undefined && { isBuiltStep: true }),
    ...(image.packedFrom !== undefined && { packedFrom: image.packedFrom }),
    addedAtMs: store.clock.nowMs(),
  }
  if (image.saveLater) store.addLater(made)
  else await store.add(made, image.names)
  return made
}
