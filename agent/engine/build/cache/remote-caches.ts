import { invalid, messageOf } from '#base/errors.js'
import { chainIds, type Digest } from '../../image/descriptor.js'
import { addLayer } from '../../image/image-make.js'
import type { ImageLayer, ImageRecord } from '../../image/image-record.js'
import { topChain, type ImageStore } from '../../image/image-store.js'
import type { FindLayers } from './cache-config.js'

/** A cache that another build wrote, in a registry or in a directory of the client. */
export interface RemoteCache {
  /** The name in warnings. */
  name: string
  find: FindLayers
  /** Downloads the archive of a layer into the content store. Throws if it is missing or damaged. */
  downloadLayer(layer: ImageLayer, signal: AbortSignal): Promise<void>
}

/** A restored layer, kept until disposed. Without a layer, the step changed no files. */
export interface RestoredStep extends Disposable {
  layer: ImageLayer | undefined
}

/** Restores steps from caches of other builds. Layers are downloaded when a step needs them. */
export class RemoteCaches {
  private readonly failed = new Set<RemoteCache>()

  constructor(
    private readonly store: ImageStore,
    private readonly caches: readonly RemoteCache[],
    private readonly warn: (text: string) => Promise<void>,
  ) {}

  /** Undefined if no cache has the step. A cache that fails is not used again, so that the build goes on without it. */
  async restore(
    parent: ImageRecord | undefined,
    key: () => Digest,
    signal: AbortSignal,
  ): Promise<RestoredStep | undefined> {
    for (const cache of this.caches) {
      if (this.failed.has(cache)) continue
      const below = parent?.layers ?? []
      const chain = cache.find(key())
      if (!chain || !below.every(({ diffId }, n) => diffId === chain[n]?.diffId)) continue
      const [wanted, ...more] = chain.slice(below.length)
      if (!wanted) return { layer: undefined, [Symbol.dispose]: () => undefined }
      if (more.length > 0) continue
      try {
        return await this.layerFrom(cache, parent, wanted, signal)
      } catch (thrown) {
        signal.throwIfAborted()
        this.failed.add(cache)
        await this.store.collect()
        await this.warn(`the cache ${cache.name} is not used any more: ${messageOf(thrown)}`)
      }
    }
    return undefined
  }

  private async layerFrom(
    cache: RemoteCache,
    parent: ImageRecord | undefined,
    wanted: ImageLayer,
    signal: AbortSignal,
  ): Promise<RestoredStep> {
    const { store } = this
    const chainId = chainIds([...(parent?.layers ?? []), wanted].map(({ diffId }) => diffId)).at(-1) ?? ''
    const present = this.localLayer(chainId)
    if (present) {
      const pin = store.pin([present.digest, chainId])
      return { layer: present, [Symbol.dispose]: () => pin[Symbol.dispose]() }
    }
    using _blob = store.pin([wanted.digest])
    await cache.downloadLayer(wanted, signal)
    const { digest, size } = wanted
    const blob = { path: store.content.path(digest), digest, size }
    const added = await addLayer(store, blob, parent && topChain(parent), signal, { keepsEmpty: true })
    if (added?.layer.diffId === wanted.diffId)
      return { layer: added.layer, [Symbol.dispose]: () => added.pin[Symbol.dispose]() }
    added?.pin[Symbol.dispose]()
    throw invalid(`the layer ${digest} has other files than the cache says`)
  }

  /** A layer of an image on this host with the same files above the same layers. */
  private localLayer(chainId: Digest): ImageLayer | undefined {
    if (!this.store.snapshots.has(chainId)) return undefined
    for (const { layers, config } of this.store.list()) {
      const at = chainIds(config.rootfs.diff_ids).indexOf(chainId)
      if (at >= 0) return layers[at]
    }
    return undefined
  }
}
