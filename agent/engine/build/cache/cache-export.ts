import { invalid } from '#base/errors.js'
import type { Descriptor } from '../../image/descriptor.js'
import type { ImageLayer } from '../../image/image-record.js'
import type { ImageStore } from '../../image/image-store.js'
import { MediaType } from '../../image/descriptor.js'
import type { Progress } from '../../image/progress.js'
import { withDefaultTag, type Reference } from '#model/images/image-reference.js'
import type { Credentials } from '#registry/credentials.js'
import { LayerProgress } from '../../image/registry/progress-text.js'
import { isPlain, sendLayer } from '../../image/registry/push.js'
import type { Registries } from '../../image/registry/registries.js'
import { dropBody } from '#registry/transport.js'
import { gzipChunks, uploadData } from '#registry/upload.js'
import { shortId } from '#base/short-id.js'
import { composeCache, type CacheDocument, type CachedStep, type CacheFormat } from './cache-config.js'

/** How a cache is written. */
export interface CacheOptions extends CacheFormat {
  /** Keep uncompressed layers as they are. By default, they are compressed with gzip. */
  uncompressed: boolean
}

/** Writes a blob, unless it is there. Returns its digest and size. */
export type WriteBlob = (data: AsyncIterable<Uint8Array>) => Promise<Pick<Descriptor, 'digest' | 'size'>>

/** A destination for the parts of a cache. */
interface CacheTarget {
  layer(layer: ImageLayer): Promise<Descriptor>
  config(document: CacheDocument): Promise<unknown>
  manifest(document: CacheDocument): Promise<unknown>
}

/** Writes a cache into a registry. Returns its manifest. Throws like a push. */
export function pushCache(
  registries: Registries,
  name: Reference,
  credentials: Credentials,
  steps: readonly CachedStep[],
  options: CacheOptions,
  progress: Progress,
  signal: AbortSignal,
): Promise<Descriptor> {
  const { path, tag, digest, ...rest } = withDefaultTag(name)
  if (digest !== undefined || tag === undefined) throw invalid('a cache is written to a tag, not to a digest')
  const reference = { ...rest, path, tag }
  return registries.send(reference, credentials, signal, (client, deps) => {
    const { store, uploads } = deps
    const target: CacheTarget = {
      layer: (layer) => {
        const line = new LayerProgress(progress, store.clock, shortId(layer.digest), layer.size)
        return uploads.run(() => sendLayer(deps, client, layer, reference, line, signal, options.uncompressed), signal)
      },
      config: ({ data }) => uploadData(client, path, data, signal),
      manifest: async ({ data, descriptor }) => {
        const url = client.url(`${path}/manifests/${tag}`)
        const headers = { 'Content-Type': descriptor.mediaType }
        dropBody(await client.ask(url, { method: 'PUT', headers, body: data, repeatable: true, signal }))
      },
    }
    return writeTo(target, store, steps, options)
  })
}

/** Writes a cache as blobs, the manifest last. Returns its manifest. */
export function writeCache(
  store: ImageStore,
  write: WriteBlob,
  steps: readonly CachedStep[],
  options: CacheOptions,
): Promise<Descriptor> {
  const document = ({ data }: CacheDocument): Promise<unknown> => write(streamOf(data))
  return writeTo(
    {
      layer: async (layer) => {
        const pack = isPlain(layer) && !options.uncompressed
        const content = store.content.read(layer.digest)
        const blob = await write(pack ? gzipChunks(content) : content)
        return { mediaType: pack ? MediaType.ociLayerGzip : layer.mediaType, ...blob }
      },
      config: document,
      manifest: document,
    },
    store,
    steps,
    options,
  )
}

async function writeTo(
  target: CacheTarget,
  store: ImageStore,
  steps: readonly CachedStep[],
  format: CacheFormat,
): Promise<Descriptor> {
  const layers = new Map(steps.flatMap((step) => step.layers.map((layer) => [layer.diffId, layer])))
  using _held = store.pin([...layers.values()].map(({ digest }) => digest))
  const written = await Promise.all([...layers.values()].map((layer) => target.layer(layer)))
  const sent = new Map([...layers.keys()].map((diffId, n) => [diffId, written[n] as Descriptor]))
  const { config, manifest } = composeCache(steps, sent, format)
  await target.config(config)
  await target.manifest(manifest)
  return manifest.descriptor
}

async function* streamOf(data: Uint8Array): AsyncGenerator<Uint8Array, void, undefined> {
  yield await Promise.resolve(data)
}
