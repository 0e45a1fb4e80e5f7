import { invalid } from '#base/errors.js'
import type { Descriptor, Digest, Platform } from '../../image/descriptor.js'
import { digestOf } from '#sys/digest.js'
import type { ImageStore } from '../../image/image-store.js'
import { documentBytesMax, parseObject } from '../../image/manifest.js'
import { canonicalName, withDefaultTag, type Reference } from '#model/images/image-reference.js'
import type { Credentials } from '#registry/credentials.js'
import { fetchConfigData, fetchManifest, resolveManifest } from '../../image/registry/manifests.js'
import { LayerProgress } from '../../image/registry/progress-text.js'
import { downloadLayer } from '../../image/registry/arrival.js'
import type { Registries } from '../../image/registry/registries.js'
import { parseCacheConfig, parseCacheManifest, parseInlineSteps } from './cache-config.js'
import type { RemoteCache } from './remote-caches.js'

/** Reads a blob from the start. */
export type ReadBlob = (digest: Digest) => AsyncIterable<Uint8Array>

/**
 * Opens the cache of this name in a registry, or the inline cache of an image which carries its steps. Undefined for
 * other images. Throws like a pull.
 */
export function openRegistryCache(
  registries: Registries,
  name: Reference,
  platform: Platform,
  credentials: Credentials,
  signal: AbortSignal,
): Promise<RemoteCache | undefined> {
  const reference = withDefaultTag(name)
  const { path, tag = '', digest } = reference
  return registries.receive(reference, credentials, signal, async (client, { attemptsMax }) => {
    const { document } = await fetchManifest(client, path, digest ?? tag, signal)
    const cache = parseCacheManifest(document)
    const manifest = cache ?? (await resolveManifest(client, path, digest ?? tag, platform, signal)).manifest
    const config = await fetchConfigData(client, path, manifest, attemptsMax, signal)
    const find = (cache ? parseCacheConfig : parseInlineSteps)(config, manifest.layers)
    return (
      find && {
        name: canonicalName(reference),
        find,
        downloadLayer: (layer, until) =>
          registries.receive(reference, credentials, until, (again, deps) =>
            downloadLayer(
              deps,
              again,
              path,
              layer,
              new LayerProgress(() => undefined, deps.store.clock, '', layer.size),
              until,
            ),
          ),
      }
    )
  })
}

/** Opens a cache whose blobs are read by digest. Throws `invalid` if it is damaged. */
export async function openBlobCache(
  store: ImageStore,
  name: string,
  digest: Digest,
  read: ReadBlob,
): Promise<RemoteCache> {
  const document = parseObject(await readWholeBlob(read, digest), `the manifest ${digest}`)
  const manifest = parseCacheManifest(document)
  if (!manifest) throw invalid(`${digest} is the manifest of an image, not of a cache`)
  return {
    name,
    find: parseCacheConfig(await readWholeBlob(read, manifest.config.digest), manifest.layers),
    downloadLayer: async (layer: Descriptor) => {
      if (store.content.has(layer.digest)) return
      const ingested = await store.content.ingest(read(layer.digest), { digest: layer.digest, size: layer.size })
      await ingested.commit()
    },
  }
}

/** The content of a small blob, verified. */
async function readWholeBlob(read: ReadBlob, digest: Digest): Promise<Buffer> {
  const chunks: Uint8Array[] = []
  let bytes = 0
  for await (const chunk of read(digest)) {
    bytes += chunk.length
    if (bytes > documentBytesMax) throw invalid(`${digest} has more than ${documentBytesMax} bytes`)
    chunks.push(chunk)
  }
  const data = Buffer.concat(chunks)
  if (digestOf(data) !== digest) throw invalid(`${digest} is damaged: its content has digest ${digestOf(data)}`)
  return data
}
