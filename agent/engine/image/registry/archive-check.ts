import { createHash } from 'node:crypto'
import { chunksUnlessAborted } from '#base/abort.js'
import { invalid } from '#base/errors.js'
import { decompressArchive } from '../compression.js'
import type { ImageLayer } from '../image-record.js'
import type { ImageStore } from '../image-store.js'

/**
 * Throws `invalid` unless each archive has the content that its layer's diff id names. Unpacking checks that, so this
 * is for layers whose files were here before, when nothing vouches for the manifest.
 */
export async function checkArchives(
  store: ImageStore,
  layers: readonly ImageLayer[],
  signal: AbortSignal,
): Promise<void> {
  const keyOf = ({ digest, diffId, size }: ImageLayer): string => `${digest} ${diffId} ${size}`
  const known = new Set(store.list().flatMap((record) => record.layers.map(keyOf)))
  for (const layer of layers) {
    if (layer.digest === layer.diffId || known.has(keyOf(layer))) continue
    const hash = createHash('sha256')
    const archive = store.content.read(layer.digest)
    try {
      for await (const chunk of chunksUnlessAborted(await decompressArchive(archive), signal)) hash.update(chunk)
    } finally {
      archive.destroy()
    }
    if (`sha256:${hash.digest('hex')}` !== layer.diffId)
      throw invalid(`the archive ${layer.digest} is not the layer ${layer.diffId}`)
  }
}
