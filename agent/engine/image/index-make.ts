import { MediaType, usualPlatform, type Descriptor, type Digest, type Platform } from './descriptor.js'
import { digestOf } from '#sys/digest.js'
import { attestedAnnotation, type IndexEntry, type IndexRecord } from './image-index.js'
import type { ImageRecord } from './image-record.js'
import type { ImageStore } from './image-store.js'
import { attestationMark } from './manifest.js'
import type { Reference } from '#model/images/image-reference.js'

/** An image of a new index. */
export interface IndexPart {
  record: ImageRecord
  /** By default, the platform in its configuration. */
  platform?: Platform
  /** Manifests that describe it, such as its provenance. They and their blobs must be in the content store and pinned. */
  attestations?: readonly { manifest: Descriptor; blobs: Descriptor[] }[]
}

/** Creates an index of images that are on this host, in the form of BuildKit: the images, then their attestations. */
export async function makeIndex(
  store: ImageStore,
  parts: readonly IndexPart[],
  names: readonly Reference[],
  annotations: Readonly<Record<string, string>> = {},
): Promise<IndexRecord> {
  const manifests: IndexEntry[] = [
    ...parts.map(({ record: { id, manifest, config }, platform = config }) => ({
      descriptor: { ...toBareDescriptor(manifest), platform: usualPlatform(platform) },
      image: id,
    })),
    ...parts.flatMap(({ record, attestations = [] }) =>
      attestations.map(({ manifest, blobs }) => ({
        descriptor: {
          ...toBareDescriptor(manifest),
          platform: unknownPlatform,
          annotations: attestingOf(record.manifest.digest),
        },
        blobs,
      })),
    ),
  ]
  const mediaType = MediaType.ociIndex
  const data = Buffer.from(
    JSON.stringify({
      schemaVersion: 2,
      mediaType,
      manifests: manifests.map(({ descriptor }) => descriptor),
      ...(Object.keys(annotations).length > 0 && { annotations }),
    }),
  )
  const descriptor = { mediaType, digest: digestOf(data), size: data.length }
  using _pin = store.pin([descriptor.digest])
  await store.content.write(data)
  const index = { descriptor, manifests, addedAtMs: store.clock.nowMs() }
  await store.addIndex(index, names)
  return index
}

const unknownPlatform: Platform = { architecture: 'unknown', os: 'unknown' }

function attestingOf(image: Digest): Record<string, string> {
  return { [attestedAnnotation]: image, [attestationMark]: 'attestation-manifest' }
}

function toBareDescriptor({ mediaType, digest, size }: Descriptor): Descriptor {
  return { mediaType, digest, size }
}
