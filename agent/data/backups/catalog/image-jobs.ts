import { createHash } from 'node:crypto'
import { dirname } from 'node:path'
import { Readable } from 'node:stream'
import { finished } from 'node:stream/promises'
import { chunksUnlessAborted } from '#base/abort.js'
import { internal, messageOf, notFound, withMessage } from '#base/errors.js'
import { Scope } from '#base/scope.js'
import { shortId } from '#base/short-id.js'
import { hexOf, MediaType } from '#engine/image/descriptor.js'
import { loadImageForServices } from '#engine/image/image-load.js'
import type { ImageRecord } from '#engine/image/image-record.js'
import { encodeDocument } from '#engine/image/image-save.js'
import type { ImageStore } from '#engine/image/image-store.js'
import { imageBlobs } from '#engine/image/index-content.js'
import type { JobCall, OrderOf } from '#model/backups/backup-jobs.js'
import type { SavedImage } from '#model/backups/stack-backup.js'
import { canonicalName, parseReference, splitReference, type Reference } from '#model/images/image-reference.js'
import { ResticRepository, type RepositoryDeps } from '../repository.js'
import {
  digestTag,
  imagesDoneTag,
  imageTag,
  listRuns,
  listSnapshots,
  listWholeParts,
  partIdOf,
  snapshotFlags,
  type TaggedSnapshot,
} from './inventory.js'
import { keepRestoredImage } from './restored-image.js'

/*
 * An image is a snapshot with its blobs, as files in `blobs/sha256`. restic reads them straight from the content store, and
 * stores a layer once however many images have it. The snapshot's tags name the manifest, and the registry's digest.
 */

export interface ImageJobDeps extends RepositoryDeps {
  images: ImageStore
}

/** For the progress of a download. The snapshots of earlier releases lack it. */
const layerBytesTag = 'layer-bytes'

const layerBytesOf = ({ layers }: ImageRecord): number => layers.reduce((total, { size }) => total + size, 0)

/** restic gets every blob, also those that it should have already. So it stores again what the repository has lost. */
export async function saveImages(
  deps: ImageJobDeps,
  clusterId: string,
  order: OrderOf<'saveImages'>,
  call: JobCall,
): Promise<void> {
  const repository = await ResticRepository.prepare(deps, { ...order, ...call })
  const found = new Map<string, SavedImage & { record: ImageRecord }>()
  await using pins = new Scope()
  for (const image of order.images) {
    const { id, name, digest } = image
    const record = deps.images.byId(id)
    if (!record) throw notFound(`this node no longer has build ${shortId(id)} of image ${name}: build or load it again`)
    pins.use(deps.images.pinImage(record))
    pins.use(deps.images.pin(digest === undefined ? [] : [digest]))
    found.set(`${id} ${digest}`, { ...image, record })
  }
  const runTag = `run=${deps.ids.hexId().slice(0, 16)}`
  for (const { record, name, digest } of found.values()) {
    const { id, manifest } = record
    const blobs = new Set([...imageBlobs(record), ...(digest === undefined ? [] : [digest])])
    await verifyBlobs(deps.images, blobs, name, call.signal)
    const tags = [runTag, `${imageTag}=${id}`, `manifest=${manifest.digest}`, `manifest-bytes=${manifest.size}`]
    if (digest !== undefined) tags.push(`${digestTag}=${digest}`)
    const files = [...blobs].map((blob) => `blobs/sha256/${hexOf(blob)}`)
    const totalBytes = layerBytesOf(record)
    tags.push(`${layerBytesTag}=${totalBytes}`)
    await repository.run(
      `back up image ${name}`,
      ['backup', '--json', '--force', ...snapshotFlags(clusterId, tags), ...files],
      {
        sources: [{ name: 'blobs', folder: dirname(dirname(deps.images.content.path(id))) }],
        onJson(value) {
          const { bytes_done: doneBytes } = value as { bytes_done?: number }
          if (doneBytes !== undefined) call.onProgress?.({ phase: 'saving', doneBytes, totalBytes })
        },
      },
    )
  }
  const flags = [...snapshotFlags(clusterId, [runTag, imagesDoneTag]), '--stdin', '--stdin-filename', imagesDoneTag]
  await repository.run('complete the backup of images', ['backup', '--quiet', ...flags], { input: '\n' })
}

/** The newest snapshot of an image replaces the others, so a blob that the disk has damaged would spoil every backup. */
async function verifyBlobs(store: ImageStore, blobs: Set<string>, name: string, signal: AbortSignal): Promise<void> {
  for (const digest of blobs) {
    const hash = createHash('sha256')
    for await (const chunk of chunksUnlessAborted<Buffer>(store.content.read(digest), signal)) hash.update(chunk)
    if (hash.digest('hex') !== hexOf(digest))
      throw internal(
        `image ${name} is damaged on this node (blob ${shortId(digest)}): check the disk, and remove and pull it, or build it again`,
      )
  }
}

/** Takes the images of any swarm in the repository, because an image's id proves its content. */
export async function loadImages(deps: ImageJobDeps, order: OrderOf<'loadImages'>, call: JobCall): Promise<void> {
  const { images: store } = deps
  using _pin = store.pin(order.images.map(({ id }) => id))
  let repository: ResticRepository | undefined
  let parts: TaggedSnapshot[] | undefined
  const isOnlyRead = (image: SavedImage): boolean => order.storesNothing === true || hasImage(store, image)
  const isWanted = (image: SavedImage): boolean => order.isTest === true || !isOnlyRead(image)
  let [doneBytes, totalBytes] = [0, 0]
  const onBytes = (bytes: number): void =>
    call.onProgress?.({ phase: 'restoring', doneBytes: (doneBytes += bytes), totalBytes })
  for (const image of order.images) {
    if (isWanted(image)) {
      repository ??= await ResticRepository.prepare(deps, { ...order, ...call })
      if (!parts) {
        parts = listWholeParts(listRuns(await listSnapshots(repository)))
        totalBytes = measureImages(store, order.images.filter(isWanted), parts)
      }
      await loadImage(isOnlyRead(image) ? undefined : store, repository, image, parts, { signal: call.signal, onBytes })
    }
    if (!order.storesNothing) await keepRestoredImage(store, image, order.stack)
  }
}

/** It is 0 if the size of one is unknown. */
function measureImages(store: ImageStore, images: readonly SavedImage[], parts: readonly TaggedSnapshot[]): number {
  const sizes = images.map(({ id }) => {
    const record = store.byId(id)
    if (record) return layerBytesOf(record)
    return Number(parts.find((part) => partIdOf(part) === id && part.tags.has(layerBytesTag))?.tags.get(layerBytesTag))
  })
  return sizes.reduce((total, size) => total + size, 0) || 0
}

function hasImage(store: ImageStore, image: SavedImage): boolean {
  const name = registryNameOf(image)
  const isSame = (other: Reference): boolean => name !== undefined && canonicalName(other) === canonicalName(name)
  return name ? store.namesLeadingTo(image.id).some(isSame) : store.byId(image.id) !== undefined
}

/** The name that a pull by its digest would give the image. */
function registryNameOf({ name, digest }: SavedImage): Reference | undefined {
  return digest === undefined ? undefined : parseReference(`${splitReference(name).name}@${digest}`)
}

/** Without a store, it only reads the image. */
async function loadImage(
  store: ImageStore | undefined,
  repository: ResticRepository,
  image: SavedImage,
  parts: readonly TaggedSnapshot[],
  call: { signal: AbortSignal; onBytes: (bytes: number) => void },
): Promise<void> {
  const { id, name, digest } = image
  const hasDigest = ({ tags }: TaggedSnapshot): boolean => digest === undefined || tags.get(digestTag) === digest
  const wanted = { id, pulledAs: registryNameOf(image) }
  let failure: unknown = notFound('the repository lacks it. Build it again, or choose another backup')
  for (const snapshot of parts
    .filter((part) => partIdOf(part) === id && hasDigest(part))
    .sort((a, b) => b.timeMs - a.timeMs)) {
    try {
      const archive = readArchive(repository, snapshot, call.onBytes)
      // restic verifies what it reads.
      if (!store) return await finished(Readable.from(archive).resume())
      return await loadImageForServices(store, archive, wanted, call.signal)
    } catch (thrown) {
      call.signal.throwIfAborted()
      failure = thrown
    }
  }
  throw withMessage(failure, `cannot restore build ${shortId(id)} of image ${name}: ${messageOf(failure)}`)
}

/** An OCI image layout as a tar archive. */
async function* readArchive(
  repository: ResticRepository,
  { id, tags }: TaggedSnapshot,
  onBytes: (bytes: number) => void,
): AsyncGenerator<Uint8Array> {
  const manifest = {
    mediaType: MediaType.ociManifest,
    digest: tags.get('manifest'),
    size: Number(tags.get('manifest-bytes')),
  }
  yield* encodeDocument('oci-layout', { imageLayoutVersion: '1.0.0' })
  yield* encodeDocument('index.json', { schemaVersion: 2, mediaType: MediaType.ociIndex, manifests: [manifest] })
  for await (const chunk of repository.dump('read its layers', [id, '/blobs'])) {
    onBytes(chunk.length)
    yield chunk
  }
}
