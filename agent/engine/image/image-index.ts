import type { Bucket } from '#base/key-value.js'
import {
  hostPlatform,
  platformFit,
  platformPreference,
  type Descriptor,
  type Digest,
  type Platform,
} from './descriptor.js'
import type { ImageRecord } from './image-record.js'
import { attestationMark } from './manifest.js'

/**
 * An image for several platforms: an index, of whose manifests some may not be on this host. Each platform's image has
 * an `ImageRecord` of its own.
 */
export interface IndexRecord {
  /** The index's blob. */
  descriptor: Descriptor
  /** In the order of the index. */
  manifests: IndexEntry[]
  addedAtMs: number
}

export interface IndexEntry {
  /** As the index has it, with platform and annotations. */
  descriptor: Descriptor
  /** The id of the image, which may have been removed since. Undefined if it never was here. */
  image?: Digest
  /** The blobs of a manifest that is not an image for Linux, such as an attestation, if they are here. */
  blobs?: Descriptor[]
}

/** An image of an index that is on this host. */
export interface IndexImage {
  entry: IndexEntry
  record: ImageRecord
  /** The index's word counts, because configurations often lack the variant. */
  platform: Platform
}

/** The annotation of attestations with the digest of the image's manifest. */
export const attestedAnnotation = 'vnd.docker.reference.digest'

/** The digest of the manifest that an attestation describes. Undefined for other manifests. */
export function attestedDigest({ annotations }: Descriptor): Digest | undefined {
  return annotations?.[attestationMark] === undefined ? undefined : (annotations[attestedAnnotation] ?? '')
}

/** Whether a manifest is an image for another system, such as Windows, which is kept without being unpacked. */
export function isForOtherSystem({ platform }: Descriptor): boolean {
  return platform !== undefined && platform.os !== 'linux' && platform.os !== 'unknown'
}

/** The digests of the manifests of these images, and of the index's images for other systems that are here. */
export function imageManifests({ manifests }: IndexRecord, images: readonly IndexImage[]): Set<Digest> {
  const others = manifests.filter(({ descriptor, blobs }) => blobs && isForOtherSystem(descriptor))
  return new Set([...images.map(({ entry }) => entry), ...others].map(({ descriptor }) => descriptor.digest))
}

/** Whether a manifest that is not an image describes one of these, given by their manifests, or the whole index. */
export function belongsTo(descriptor: Descriptor, images: ReadonlySet<Digest>): boolean {
  const attested = attestedDigest(descriptor)
  return attested === undefined || images.has(attested)
}

/** The indexes of this host, with their images. */
export class ImageIndexes {
  private readonly indexes = new Map<Digest, IndexRecord>()
  /** The preferred image of each index. */
  private readonly preferred = new Map<Digest, ImageRecord | undefined>()

  constructor(
    private readonly bucket: Bucket<IndexRecord>,
    private readonly records: ReadonlyMap<Digest, ImageRecord>,
  ) {
    for (const { key, value } of bucket.list()) this.indexes.set(key, value)
  }

  get(digest: Digest): IndexRecord | undefined {
    return this.indexes.get(digest)
  }

  list(): IndexRecord[] {
    return [...this.indexes.values()]
  }

  /** Adds an index. Of one that is here already, images and blobs are added. */
  async add(index: IndexRecord): Promise<void> {
    const { digest } = index.descriptor
    const known = this.indexes.get(digest)
    const merged: IndexRecord = known
      ? { ...known, manifests: known.manifests.map((entry, n) => ({ ...entry, ...index.manifests[n] })) }
      : index
    this.indexes.set(digest, merged)
    this.preferred.delete(digest)
    await this.bucket.put(digest, merged)
  }

  async remove(digest: Digest): Promise<void> {
    if (!this.indexes.delete(digest)) return
    this.preferred.delete(digest)
    await this.bucket.delete(digest)
  }

  /** Forgets the attestations of images that were removed. */
  async dropOrphans(): Promise<void> {
    for (const index of this.list()) {
      const { digest } = index.descriptor
      const images = imageManifests(index, this.images(digest))
      const isOrphan = ({ descriptor, blobs }: IndexEntry): boolean =>
        blobs !== undefined && !belongsTo(descriptor, images)
      if (!index.manifests.some(isOrphan)) continue
      const manifests = index.manifests.map((entry): IndexEntry => {
        const { blobs: _blobs, ...rest } = entry
        return isOrphan(entry) ? rest : entry
      })
      this.indexes.set(digest, { ...index, manifests })
      await this.bucket.put(digest, { ...index, manifests })
    }
  }

  /** Must be called when the records of images have changed. */
  refresh(): void {
    this.preferred.clear()
  }

  /** The images that are on this host, in the order of the index. */
  images(digest: Digest): IndexImage[] {
    return (this.indexes.get(digest)?.manifests ?? []).flatMap((entry) => {
      const record = entry.image === undefined ? undefined : this.records.get(entry.image)
      return record ? [{ entry, record, platform: entry.descriptor.platform ?? record.config }] : []
    })
  }

  /** The image that containers get: for this machine, if there is one. Undefined if no image is on this host. */
  preferredImage(digest: Digest): ImageRecord | undefined {
    if (this.indexes.has(digest) && !this.preferred.has(digest)) {
      this.preferred.set(digest, bestImage(this.images(digest), hostPlatform())?.record)
    }
    return this.preferred.get(digest)
  }

  /** Whether one of them has this image. */
  containsImage(id: Digest): boolean {
    return this.list().some(({ manifests }) => manifests.some(({ image }) => image === id))
  }

  /** Indexes that users see as this image. */
  listIndexesShownAs(id: Digest): IndexRecord[] {
    return this.list().filter(({ descriptor }) => this.preferredImage(descriptor.digest)?.id === id)
  }
}

/** The image that a machine runs best, the first of equal ones. */
export function bestImage(images: readonly IndexImage[], machine: Platform): IndexImage | undefined {
  return firstOfBest(images, ({ platform }) => 1 + platformPreference(machine, platform))
}

/** The image for exactly this platform, or else for a lower variant of it. */
export function fittingImage<T extends { platform: Platform }>(images: readonly T[], wanted: Platform): T | undefined {
  return firstOfBest(images, ({ platform }) => platformFit(wanted, platform))
}

/** Undefined if all have 0. */
function firstOfBest<T>(all: readonly T[], rate: (one: T) => number): T | undefined {
  let best: T | undefined
  let most = 0
  for (const one of all) {
    const rating = rate(one)
    if (rating > most) [best, most] = [one, rating]
  }
  return best
}
