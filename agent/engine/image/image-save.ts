import {
  hexOf,
  hostPlatform,
  MediaType,
  parsePlatform,
  platformFit,
  type Descriptor,
  type Digest,
} from './descriptor.js'
import { bestImage, fittingImage, isForOtherSystem, type IndexImage, type IndexRecord } from './image-index.js'
import type { ImageRecord } from './image-record.js'
import type { ImageStore } from './image-store.js'
import { attachmentsOf, imageBlobs, indexDocument, isComplete } from './index-content.js'
import {
  canonicalName,
  familiarName,
  parseReference,
  withDefaultTag,
  type Reference,
} from '#model/images/image-reference.js'
import { encodeHeader, endOfArchive, paddingFor, tarEntry } from '#base/tar/writer.js'
import { TarType } from '#base/tar/header.js'

/** An image in an archive, or an index with some of its images. */
interface SavedImage {
  names: Reference[]
  /** The first is for this machine, if there is one. Older engines read only that. */
  images: [ImageRecord, ...ImageRecord[]]
  index?: { record: IndexRecord; images: IndexImage[] }
}

/**
 * A `docker save` archive of these images: an OCI image layout (`index.json`, `blobs/`) with a `manifest.json` for
 * older engines. Blobs are unchanged, so digests stay. As in Docker, a name saves that name, a repository without a tag
 * all its tags, and an id the image without names. An index is saved with all its images that are here, or with those
 * for `platforms`. Throws errors of `ImageStore.find` before the first byte.
 */
export function saveImages(
  store: ImageStore,
  refs: readonly string[],
  platforms: readonly string[],
  signal: AbortSignal,
): AsyncIterable<Uint8Array> {
  const chosen = new Map<Digest, { ref: string; names: Map<string, Reference> }>()
  for (const { ref, name } of refs.flatMap((ref) => selectImages(store, ref))) {
    const target = store.target(ref)
    const one = chosen.get(target) ?? { ref, names: new Map<string, Reference>() }
    chosen.set(target, one)
    if (name) one.names.set(canonicalName(name), name)
  }
  const saved = [...chosen].map(([target, { ref, names }]) =>
    savedImage(store, target, [...names.values()], platforms, ref),
  )
  for (const { images } of saved) store.emit('save', images[0].id, { name: images[0].id })
  return archiveOf(store, saved, signal)
}

/**
 * Saves one image, given by its id, or an index, given by its digest, with names that it need not have here.
 * Without `compatible`, it is only the OCI image layout. Throws `notFound`, and `invalid` for a malformed name.
 */
export function saveImageAs(
  store: ImageStore,
  target: Digest,
  names: readonly string[],
  compatible: boolean,
  signal: AbortSignal,
): AsyncIterable<Uint8Array> {
  const references = names.map((name) => withDefaultTag(parseReference(name)))
  return archiveOf(store, [savedImage(store, target, references, [], target)], signal, compatible)
}

function selectImages(store: ImageStore, ref: string): { ref: string; name?: Reference }[] {
  if (store.isIdReference(ref)) return [{ ref }]
  const asked = parseReference(ref)
  if (asked.digest !== undefined) return [{ ref }]
  const tags = asked.tag === undefined ? store.tagsOf(asked) : []
  if (tags.length === 0) return [{ ref, name: withDefaultTag(asked) }]
  return tags.map(({ name }) => ({ ref: canonicalName(name), name }))
}

function savedImage(
  store: ImageStore,
  target: Digest,
  names: Reference[],
  platforms: readonly string[],
  ref: string,
): SavedImage {
  const record = store.indexes.get(target)
  const present = record ? store.indexes.images(target) : []
  const fitting = platforms.flatMap((platform) => fittingImage(present, parsePlatform(platform)) ?? [])
  const images = platforms.length === 0 ? present : [...new Set(fitting)]
  const best = bestImage(images, hostPlatform())
  if (!record || !best) return { names, images: [singleImage(store, target, platforms, ref)] }
  // The only image of an index that is here is saved without it, which every tool can read.
  const isAlone = platforms.length === 1 || (images.length === 1 && !isComplete(store, record))
  if (isAlone) return { names, images: [best.record] }
  const others = images.filter((image) => image !== best).map((image) => image.record)
  const manifests = record.manifests.filter(({ descriptor }) => platforms.length === 0 || !isForOtherSystem(descriptor))
  return { names, images: [best.record, ...others], index: { record: { ...record, manifests }, images } }
}

/** Throws `notFound` if it is for none of the platforms. */
function singleImage(store: ImageStore, target: Digest, platforms: readonly string[], ref: string): ImageRecord {
  const record = store.byId(target) ?? store.find(ref)
  const [first] = platforms
  if (first === undefined || platforms.some((one) => platformFit(parsePlatform(one), record.config) > 0)) return record
  return store.imageFor(target, first, ref)
}

async function* archiveOf(
  store: ImageStore,
  saved: readonly SavedImage[],
  signal: AbortSignal,
  compatible = true,
): AsyncGenerator<Uint8Array, void, undefined> {
  const digests = new Set(
    saved.flatMap(({ images, index }) => [
      ...images.flatMap(imageBlobs),
      ...(index
        ? attachmentsOf(index.record, index.images).flatMap(({ descriptor, blobs }) =>
            [descriptor, ...blobs].map(({ digest }) => digest),
          )
        : []),
    ]),
  )
  using _held = store.pin([...digests, ...saved.flatMap(({ index }) => index?.record.descriptor.digest ?? [])])
  const indexes = new Map<SavedImage, { descriptor: Descriptor; data: Buffer }>()
  for (const one of saved) {
    if (!one.index) continue
    const manifests = one.index.images.map(({ entry, record }) => [entry.descriptor.digest, record.manifest] as const)
    indexes.set(one, await indexDocument(store, one.index.record, new Map(manifests)))
  }
  yield folder('blobs/')
  yield folder('blobs/sha256/')
  const documents = new Map([...indexes.values()].map(({ descriptor, data }) => [descriptor.digest, data]))
  for (const digest of [...digests, ...documents.keys()].sort()) {
    const data = documents.get(digest)
    const size = data?.length ?? store.content.size(digest)
    yield encodeHeader(tarEntry({ name: `blobs/sha256/${hexOf(digest)}`, mode: 0o444, size }))
    for await (const chunk of data ? [data] : store.content.read(digest)) {
      signal.throwIfAborted()
      yield chunk as Buffer
    }
    yield paddingFor(size)
  }
  yield* encodeDocument('index.json', {
    schemaVersion: 2,
    mediaType: MediaType.ociIndex,
    manifests: saved.flatMap((one) => indexEntries(one, indexes.get(one)?.descriptor)),
  })
  if (compatible) yield* encodeDocument('manifest.json', saved.map(toManifestEntry))
  yield* encodeDocument('oci-layout', { imageLayoutVersion: '1.0.0' })
  yield endOfArchive()
}

/** An image in the format of older engines. */
function toManifestEntry({ images: [{ id, layers }], names }: SavedImage): object {
  return {
    Config: `blobs/sha256/${hexOf(id)}`,
    RepoTags: names.length === 0 ? null : names.map(familiarName),
    Layers: layers.map((layer) => `blobs/sha256/${hexOf(layer.digest)}`),
  }
}

function indexEntries({ images: [record], names }: SavedImage, index: Descriptor | undefined): object[] {
  const { mediaType, digest, size } = index ?? record.manifest
  const { architecture, os, variant } = record.config
  const platform = { architecture, os, ...(variant !== undefined && { variant }) }
  const entry = { mediaType, digest, size, ...(!index && { platform }) }
  if (names.length === 0) return [entry]
  return names.map((name) => ({
    ...entry,
    annotations: {
      'io.containerd.image.name': canonicalName(name),
      'org.opencontainers.image.ref.name': name.tag ?? '',
    },
  }))
}

function folder(name: string): Buffer {
  return encodeHeader(tarEntry({ name, type: TarType.directory }))
}

/** An entry of an archive, with JSON as its content. */
export function* encodeDocument(name: string, content: unknown): Generator<Buffer, void, undefined> {
  const data = Buffer.from(JSON.stringify(content))
  yield encodeHeader(tarEntry({ name, size: data.length }))
  yield data
  yield paddingFor(data.length)
}
