import { chunksUnlessAborted } from '#base/abort.js'
import { invalid } from '#base/errors.js'
import type { PluginConfig } from '#model/engine-api/plugin.js'
import { decompressArchive } from '../image/compression.js'
import { MediaType } from '../image/descriptor.js'
import { digestOf } from '#sys/digest.js'
import { addLayer } from '../image/image-make.js'
import type { ImageStore } from '../image/image-store.js'
import { pluginConfigType } from '../image/registry/manifests.js'
import { composePluginManifest, type PluginContent } from '../image/registry/plugins.js'
import { gzipChunks } from '#registry/upload.js'
import { TarError } from '#base/tar/header.js'
import { splitPluginArchive } from './plugin-archive.js'
import { parsePluginConfig } from './plugin-config.js'

/** A plugin whose content is kept until `pin` is disposed. */
export interface MadePlugin {
  config: PluginConfig
  content: PluginContent
  pin: Disposable
}

/**
 * Imports the archive of `docker plugin create` with any compression. Its root filesystem becomes one layer. Throws
 * `invalid` for a wrong archive, and leaves nothing then.
 */
export async function makePlugin(
  store: ImageStore,
  archive: AsyncIterable<Uint8Array>,
  signal: AbortSignal,
): Promise<MadePlugin> {
  const pins: Disposable[] = []
  const pin = { [Symbol.dispose]: () => pins.splice(0).forEach((one) => one[Symbol.dispose]()) }
  try {
    const parts = splitPluginArchive(chunksUnlessAborted(await decompressArchive(archive), signal))
    const blob = await store.content.ingest(gzipChunks(parts.layer))
    try {
      const given = parsePluginConfig(parts.config())
      const added = await addLayer(store, blob, undefined, signal)
      if (!added) throw invalid('no rootfs found')
      pins.push(added.pin)
      await blob.commit()
      const { layer } = added
      const config: PluginConfig = { ...given, rootfs: { type: 'layers', diff_ids: [layer.diffId] } }
      const configData = Buffer.from(JSON.stringify(config))
      const configDigest = digestOf(configData)
      pins.push(store.pin([configDigest]))
      await store.content.write(configData)
      const manifest = composePluginManifest(
        { mediaType: pluginConfigType, digest: configDigest, size: configData.length },
        [layer],
      )
      pins.push(store.pin([manifest.descriptor.digest]))
      await store.content.write(manifest.data)
      const layers = [{ ...layer, mediaType: MediaType.dockerLayerGzip }]
      return {
        config,
        content: { manifest: manifest.descriptor, config: configDigest, layers, chainId: layer.diffId },
        pin,
      }
    } finally {
      await blob.discard()
    }
  } catch (thrown) {
    pin[Symbol.dispose]()
    await store.collect()
    if (thrown instanceof TarError) throw invalid(`cannot unpack the plugin: ${thrown.message}`, thrown)
    throw thrown
  }
}
