import { must } from '#base/assert.js'
import { hostPlatform, type Descriptor, type Digest } from './descriptor.js'
import { makeImage } from './image-make.js'
import type { ImageLayer, ImageRecord } from './image-record.js'
import type { ImageStore } from './image-store.js'

/** Unpacked layers that belong to no image, such as a plugin's layers. */
export interface ForeignLayers {
  /** Tells apart the holders of equal layers. */
  owner: string
  manifest: Descriptor
  /** The lowest first. */
  layers: readonly ImageLayer[]
}

/**
 * Runs `scan` with an image of these layers, because scanners only read images. The image has the same id each time, so
 * that the result of its last scan counts, and is removed afterwards.
 */
export async function withScannableImage(
  store: ImageStore,
  { owner, layers }: ForeignLayers,
  signal: AbortSignal,
  scan: (id: Digest) => Promise<void>,
): Promise<void> {
  const settings = { config: {}, platform: hostPlatform(), author: owner, createdMs: 0, names: [], saveLater: true }
  const made: ImageRecord[] = []
  try {
    for (const presentLayer of layers) {
      const parent = made.at(-1)
      made.push(await makeImage(store, { ...settings, presentLayer, ...(parent && { parent }) }, signal))
    }
    await scan(must(made.at(-1), 'a plugin has a layer').id)
  } finally {
    for (const { id } of made.reverse()) await store.removeRecord(id)
  }
}
