import type { LayerCompression } from '#model/engine-api/build.js'
import { MediaType, type Descriptor, type Digest, type Platform } from '../../image/descriptor.js'
import { digestOf } from '#sys/digest.js'
import { decompressStream } from '../../image/compression.js'
import type { ImageLayer, ImageRecord } from '../../image/image-record.js'
import type { ImageStore } from '../../image/image-store.js'
import { makeIndex, type IndexPart } from '../../image/index-make.js'
import { isPlain } from '../../image/registry/push.js'
import { gzipChunks } from '#registry/upload.js'
import { compressZstd } from '../../image/zstd-compress.js'
import { digestSet, packageUrl, statementData, type Predicate } from './provenance.js'

const statementType = 'application/vnd.in-toto+json'
const chunkBytes = 1024 * 1024
const predicateMark = 'in-toto.io/predicate-type'

const compressions = {
  gzip: { compress: gzipChunks, mediaTypes: [MediaType.ociLayerGzip, MediaType.dockerLayerGzip] },
  zstd: { compress: compressZstd, mediaTypes: [MediaType.ociLayerZstd] },
} as const

/** An image of the result, of which there are several for several platforms. */
export interface ResultImage {
  record: ImageRecord
  platform: Platform
}

/** Additions to the manifests of a result. */
export interface ManifestAdditions {
  /** The names that the image will have. */
  names: readonly string[]
  /** For the manifest of each image. */
  annotations: Readonly<Record<string, string>>
  /** For the index, if there is one. */
  indexAnnotations: Readonly<Record<string, string>>
  compression?: LayerCompression
  /** Statements about an image. Without any, the result needs no index. */
  predicates: (image: ResultImage) => Promise<readonly Predicate[]>
}

/** The images of a result, given by the id of an image or the digest of an index. Throws `notFound`. */
function resultImages(store: ImageStore, result: Digest): ResultImage[] {
  const images = store.indexes.images(result)
  if (images.length > 0) return images
  const record = store.find(result)
  return [{ record, platform: record.config }]
}

/**
 * Attaches annotations and attestations to a result, in the form of BuildKit
 * (github.com/moby/buildkit, docs/attestations/attestation-storage.md). Returns the digest of the index with them, or the
 * id of the image if no index is needed.
 */
export async function addToManifests(
  store: ImageStore,
  result: Digest,
  { names, annotations, indexAnnotations, predicates, compression = { type: 'gzip' } }: ManifestAdditions,
): Promise<Digest> {
  const parts: IndexPart[] = []
  const pins: Disposable[] = []
  try {
    for (const { record: before, platform } of resultImages(store, result)) {
      const record = await fixManifest(store, before, annotations, compression)
      const found = await predicates({ record, platform })
      const subject = names.map((name) => ({
        name: packageUrl(name, platform),
        digest: digestSet(record.manifest.digest),
      }))
      const statements = found.map((one) => ({ type: one.type, data: statementData(one, subject) }))
      if (statements.length === 0) parts.push({ record, platform })
      else parts.push({ record, platform, attestations: [await writeAttestation(store, statements, pins)] })
    }
    const [only, ...more] = parts
    if (only && more.length === 0 && !only.attestations) return only.record.id
    return (await makeIndex(store, parts, [], indexAnnotations)).descriptor.digest
  } finally {
    for (const pin of pins) pin[Symbol.dispose]()
  }
}

/**
 * Gives an image the manifest that registries get: layers are compressed now and not during a push, because statements
 * name the manifest by its digest.
 */
async function fixManifest(
  store: ImageStore,
  record: ImageRecord,
  annotations: Readonly<Record<string, string>>,
  compression: LayerCompression,
): Promise<ImageRecord> {
  const isAnnotated = Object.keys(annotations).length > 0
  const { type, level, force = false } = compression
  const { compress, mediaTypes } = compressions[type]
  const keepsCompression = (layer: ImageLayer): boolean =>
    !isPlain(layer) && (!force || (mediaTypes as readonly string[]).includes(layer.mediaType))
  if (!isAnnotated && record.layers.every(keepsCompression)) return record
  const layers: ImageLayer[] = []
  const pins: Disposable[] = []
  try {
    for (const layer of record.layers) {
      if (keepsCompression(layer)) {
        layers.push(layer)
        continue
      }
      const { data } = await decompressStream(store.content.read(layer.digest))
      const blob = await store.content.ingest(compress(data, level))
      pins.push(store.pin([blob.digest]))
      await blob.commit()
      layers.push({ mediaType: mediaTypes[0], digest: blob.digest, size: blob.size, diffId: layer.diffId })
    }
    const mediaType = MediaType.ociManifest
    const data = Buffer.from(
      JSON.stringify({
        schemaVersion: 2,
        mediaType,
        config: { mediaType: MediaType.ociConfig, digest: record.id, size: store.content.size(record.id) },
        layers: layers.map(({ mediaType: type, digest, size }) => ({ mediaType: type, digest, size })),
        ...(isAnnotated && { annotations }),
      }),
    )
    const manifest = { mediaType, digest: digestOf(data), size: data.length }
    pins.push(store.pin([manifest.digest]))
    await store.content.write(data)
    return await store.changeManifest(record.id, manifest, layers)
  } finally {
    for (const pin of pins) pin[Symbol.dispose]()
  }
}

/** Writes the manifest of statements, and pins everything. */
async function writeAttestation(
  store: ImageStore,
  statements: readonly { type: string; data: Buffer }[],
  pins: Disposable[],
): Promise<{ manifest: Descriptor; blobs: Descriptor[] }> {
  const write = async (mediaType: string, data: Buffer): Promise<Descriptor> => {
    // In chunks, because the list of a scanner may have many megabytes.
    const blob = await store.content.ingest(chunksOf(data))
    const { digest, size } = blob
    pins.push(store.pin([digest]))
    await blob.commit()
    return { mediaType, digest, size }
  }
  const layers: Descriptor[] = []
  for (const { type, data } of statements)
    layers.push({ ...(await write(statementType, data)), annotations: { [predicateMark]: type } })
  const unknown = { architecture: 'unknown', os: 'unknown', config: {} }
  const rootfs = { type: 'layers', diff_ids: layers.map(({ digest }) => digest) }
  const config = await write(MediaType.ociConfig, Buffer.from(JSON.stringify({ ...unknown, rootfs })))
  const mediaType = MediaType.ociManifest
  const manifest = await write(mediaType, Buffer.from(JSON.stringify({ schemaVersion: 2, mediaType, config, layers })))
  return { manifest, blobs: [config, ...layers] }
}

async function* chunksOf(data: Buffer): AsyncGenerator<Uint8Array, void, undefined> {
  for (let at = 0; at < data.length; at += chunkBytes) yield await Promise.resolve(data.subarray(at, at + chunkBytes))
}
