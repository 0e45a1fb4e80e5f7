/**
 * Stages that only hand files to others, such as a stage that compiles, need no archives of their layers. Reading,
 * hashing and writing those would take most of the builder's own time, and double their space. So their layers are only
 * directories, under a random digest that no blob has. If a later build needs such steps in its result, they are packed
 * then.
 */
import { notFound } from '#base/errors.js'
import { digestOf } from '#sys/digest.js'
import { addLayer, makeImage, type UnpackedLayer } from '../../image/image-make.js'
import type { ImageLayer, ImageRecord } from '../../image/image-record.js'
import { topChain, type ImageStore } from '../../image/image-store.js'
import type { HeldImages } from '../stages/held-images.js'

const unpackedType = 'application/vnd.skep.layer.unpacked'

/** Whether some layers of an image have no archive, so that it cannot leave this host. */
export function lacksArchives({ layers }: ImageRecord): boolean {
  return layers.some(({ mediaType }) => mediaType === unpackedType)
}

/** Makes a writable layer with changes a layer on top of `parent`. It is kept until `pin` is disposed. */
export function addUnpackedLayer(
  store: ImageStore,
  unpacked: UnpackedLayer,
  parent: ImageRecord | undefined,
  signal: AbortSignal,
): Promise<{ layer: ImageLayer; pin: Disposable } | undefined> {
  // The key of a writable layer is random.
  const blob = { mediaType: unpackedType, digest: digestOf(unpacked.key), size: 0 }
  return addLayer(store, blob, parent && topChain(parent), signal, { unpacked })
}

/**
 * Returns the image with archives of all its layers. Each layer is packed only once. Throws `notFound` if one was
 * removed.
 */
export async function withArchives(image: ImageRecord, held: HeldImages, signal: AbortSignal): Promise<ImageRecord> {
  if (!lacksArchives(image)) return image
  const { store } = held
  const below = image.parent === undefined ? undefined : held.byId(image.parent)
  if (image.parent !== undefined && !below) throw notFound(`the step ${image.parent} was removed: build again`)
  const parent = below && (await withArchives(below, held, signal))
  const known = store.list().find((one) => one.packedFrom === image.id && one.parent === parent?.id)
  const packed = known ?? (await pack(store, image, parent, signal))
  held.holdStep(packed)
  return packed
}

/** Repeats the last step of `image` on top of `parent`. */
function pack(
  store: ImageStore,
  image: ImageRecord,
  parent: ImageRecord | undefined,
  signal: AbortSignal,
): Promise<ImageRecord> {
  const { config = {}, history = [], author, created = '' } = image.config
  const { created: _created, empty_layer: _isEmpty, ...step } = history.at(-1) ?? {}
  const hasLayer = image.layers.length > (parent?.layers.length ?? 0)
  return makeImage(
    store,
    {
      ...(parent && { parent }),
      ...(hasLayer && { layer: { upper: store.snapshots.layer(topChain(image) ?? '').folder }, keepsEmptyLayer: true }),
      ...(history.length > (parent?.config.history?.length ?? 0) && { step }),
      ...(author !== undefined && { author }),
      config,
      platform: image.config,
      createdMs: Date.parse(created),
      packedFrom: image.id,
      names: [],
      saveLater: true,
    },
    signal,
  )
}
