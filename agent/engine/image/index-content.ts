import { platformPreference, hostPlatform, type Descriptor, type Digest } from './descriptor.js'
import { digestOf } from '#sys/digest.js'
import {
  attestedAnnotation,
  belongsTo,
  bestImage,
  imageManifests,
  type IndexImage,
  type IndexRecord,
} from './image-index.js'
import type { ImageRecord } from './image-record.js'
import type { ImageStore } from './image-store.js'
import { documentBytesMax, isObject, parseObject } from './manifest.js'

/** Whether all images and attestations of an index are on this host. */
export function isComplete(store: ImageStore, { descriptor, manifests }: IndexRecord): boolean {
  const images = new Set(store.indexes.images(descriptor.digest).map(({ entry }) => entry))
  return manifests.every((entry) => entry.blobs !== undefined || images.has(entry))
}

/** The blobs of an image, without duplicates: its manifest, configuration and layers. */
export function imageBlobs({ id, manifest, layers }: ImageRecord): Digest[] {
  return [...new Set([manifest.digest, id, ...layers.map(({ digest }) => digest)])]
}

/** The attestations of these images that are on this host, each with its blobs. */
export function attachmentsOf(
  index: IndexRecord,
  images: readonly IndexImage[],
): { descriptor: Descriptor; blobs: Descriptor[] }[] {
  const digests = imageManifests(index, images)
  return index.manifests.flatMap(({ descriptor, blobs }) =>
    blobs && belongsTo(descriptor, digests) ? [{ descriptor, blobs }] : [],
  )
}

/**
 * The document of an index whose images may have other manifests by now, by the digests in the index: an image that was
 * here before the index kept its own, and a registry gets compressed layers.
 */
export async function indexDocument(
  store: ImageStore,
  { descriptor: { mediaType, digest } }: IndexRecord,
  changed: ReadonlyMap<Digest, Descriptor>,
): Promise<{ descriptor: Descriptor; data: Buffer }> {
  const original = await store.content.readAll(digest, documentBytesMax)
  const replaced = [...changed].some(([before, after]) => before !== after.digest)
  if (!replaced) return { descriptor: { mediaType, digest, size: original.length }, data: original }
  const document = parseObject(original, `the index ${digest}`)
  const manifests = (document['manifests'] as unknown[]).map((entry) =>
    isObject(entry) ? withChanges(entry, changed) : entry,
  )
  const data = Buffer.from(JSON.stringify({ ...document, manifests }))
  return { descriptor: { mediaType, digest: digestOf(data), size: data.length }, data }
}

function withChanges(
  entry: Record<string, unknown>,
  changed: ReadonlyMap<Digest, Descriptor>,
): Record<string, unknown> {
  const own = changed.get(String(entry['digest']))
  const annotations = isObject(entry['annotations']) ? entry['annotations'] : {}
  const attested = changed.get(String(annotations[attestedAnnotation]))
  return {
    ...entry,
    ...(own && { mediaType: own.mediaType, digest: own.digest, size: own.size }),
    ...(attested && { annotations: { ...annotations, [attestedAnnotation]: attested.digest } }),
  }
}

/** The image that stands for an index which is not complete here. Undefined if there are several, none for this machine. */
export function representative(images: readonly IndexImage[]): IndexImage | undefined {
  if (images.length === 1) return images[0]
  const host = hostPlatform()
  const best = bestImage(images, host)
  return best && platformPreference(host, best.platform) > 0 ? best : undefined
}
