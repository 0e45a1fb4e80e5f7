import { must } from '#base/assert.js'
import { composeManifest } from '../../image/archive-plan.js'
import { chainIds, MediaType } from '../../image/descriptor.js'
import { digestOf } from '#sys/digest.js'
import { addLayer } from '../../image/image-make.js'
import type { ImageLayer, ImageRecord } from '../../image/image-record.js'
import type { ImageStore } from '../../image/image-store.js'
import { packChanges } from '../../image/layer-packer.js'
import { documentBytesMax, isObject, parseImageConfig, parseObject } from '../../image/manifest.js'

/**
 * Adds an image like `original` with another configuration file, and with other layers if they are given. The original
 * becomes its parent, so that later builds continue with that one.
 */
export async function addVariant(
  store: ImageStore,
  original: ImageRecord,
  config: Buffer,
  layers: ImageLayer[] = original.layers,
): Promise<ImageRecord> {
  const id = digestOf(config)
  if (id === original.id) return original
  const manifest = composeManifest(
    { mediaType: MediaType.ociConfig, digest: id, size: config.length },
    layers.map(({ mediaType, digest, size }) => ({ mediaType, digest, size })),
  )
  using _pin = store.pin([id, manifest.descriptor.digest])
  await store.content.write(config)
  await store.content.write(manifest.data)
  const made: ImageRecord = {
    id,
    manifest: manifest.descriptor,
    layers,
    config: parseImageConfig(config, `the configuration ${id}`),
    parent: original.id,
    addedAtMs: store.clock.nowMs(),
  }
  await store.add(made, [])
  return made
}

/**
 * A copy of the image in which nothing is newer than `newestMs` (BuildKit's `rewrite-timestamp`): neither files nor the
 * image. The lowest `fixed` layers belong to the base image, and stay.
 */
export async function clampTimes(
  store: ImageStore,
  image: ImageRecord,
  fixed: number,
  newestMs: number,
  signal: AbortSignal,
): Promise<ImageRecord> {
  const layers = image.layers.slice(0, fixed)
  const pins = [store.pin([...image.layers.map(({ digest }) => digest), ...chainIds(image.config.rootfs.diff_ids)])]
  using _held = { [Symbol.dispose]: () => pins.forEach((pin) => pin[Symbol.dispose]()) }
  for (const chainId of chainIds(image.config.rootfs.diff_ids).slice(fixed)) {
    const { layer: blob } = await packChanges(store, { upper: store.snapshots.layer(chainId).folder, newestMs }, signal)
    try {
      const below = chainIds(layers.map(({ diffId }) => diffId)).at(-1)
      const added = await addLayer(store, blob, below, signal, { keepsEmpty: true })
      const { layer, pin } = must(added, 'an empty layer is kept')
      pins.push(pin)
      await blob.commit()
      layers.push(layer)
    } finally {
      await blob.discard()
    }
  }
  const document = parseObject(await store.content.readAll(image.id, documentBytesMax), `the configuration ${image.id}`)
  const clampTime = (time: unknown): unknown =>
    typeof time === 'string' && Date.parse(time) > newestMs ? new Date(newestMs).toISOString() : time
  const history = Array.isArray(document['history']) ? (document['history'] as unknown[]) : []
  const config = {
    ...document,
    created: clampTime(document['created']),
    rootfs: { type: 'layers', diff_ids: layers.map(({ diffId }) => diffId) },
    history: history.map((line) => (isObject(line) ? { ...line, created: clampTime(line['created']) } : line)),
  }
  return addVariant(store, image, Buffer.from(JSON.stringify(config)), layers)
}
