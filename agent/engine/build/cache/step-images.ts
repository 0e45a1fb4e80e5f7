import { rfc3339 } from '#base/clock.js'
import type { KeyValueStore } from '#base/key-value.js'
import type { ImageRecord, ImageUsers } from '../../image/image-record.js'
import { topChain, type ImageStore } from '../../image/image-store.js'
import { FileRecords, type FileBucket } from '../../snapshot/file-records.js'
import type { CachePart } from './cache-prune.js'

interface StepRecord {
  createdMs: number
  lastUsedMs: number
  usageCount: number
  /** It was the result of a build too, so it stays until somebody removes the image. */
  result?: boolean
}

/**
 * The images of build steps, as parts of the build cache. Those on which other images are based are shared: their files
 * stay as long as these images.
 */
export class StepImages {
  private readonly bucket: FileBucket<StepRecord>
  private readonly records = new Map<string, StepRecord>()

  constructor(
    private readonly store: ImageStore,
    db: KeyValueStore,
    private readonly users: ImageUsers,
  ) {
    this.bucket = FileRecords.of(db).bucket('build-steps')
    for (const { key, value } of this.bucket.list()) this.records.set(key, value)
  }

  /**
   * Records that a build used these steps. `result` is the image that the build resulted in. The records are durable after
   * `ImageStore.save`.
   */
  markUsed(ids: Iterable<string>, result?: string): void {
    const nowMs = this.store.clock.nowMs()
    for (const id of new Set([...ids, ...(result === undefined ? [] : [result])])) {
      const known = this.records.get(id)
      const isResult = id === result || known?.result === true
      const record = {
        createdMs: known?.createdMs ?? nowMs,
        lastUsedMs: nowMs,
        usageCount: (known?.usageCount ?? 0) + 1,
        ...(isResult && { result: true }),
      }
      this.records.set(id, record)
      this.bucket.putLater(id, record)
    }
  }

  /** The images that nobody knows but the build cache. */
  ids(): Set<string> {
    const { store, records } = this
    const named = store.namedImages()
    const steps = [...records].filter(
      ([id, { result }]) =>
        result !== true && !named.has(id) && store.byId(id) !== undefined && this.users.usersOf(id).length === 0,
    )
    return new Set(steps.map(([id]) => id))
  }

  /** The steps that are not results. Forgets those that were removed as images. */
  async parts(): Promise<CachePart[]> {
    const { store, records } = this
    for (const id of [...records.keys()]) if (!store.byId(id)) await this.forget(id)
    const images = store.list()
    const own = this.ids()
    const steps = images.filter(({ id }) => own.has(id))
    const shared = new Set<string>()
    for (const image of images) {
      if (own.has(image.id)) continue
      for (let at = parentOf(store, image); at && !shared.has(at.id); at = parentOf(store, at)) shared.add(at.id)
    }
    // A step is older than those after it, which are removed first.
    const lastUsed = new Map<string, number>()
    for (const step of steps) {
      let usedMs = records.get(step.id)?.lastUsedMs ?? 0
      for (let at: ImageRecord | undefined = step; at; at = parentOf(store, at)) {
        if ((lastUsed.get(at.id) ?? -1) >= usedMs) break
        lastUsed.set(at.id, usedMs)
        usedMs += 1e-3
      }
    }
    return steps.map((step) => this.partOf(step, shared.has(step.id), lastUsed.get(step.id) ?? 0))
  }

  /** Makes later builds repeat the steps of images that no other part of the cache has. */
  async forgetResults(): Promise<void> {
    for (const [id, { result }] of [...this.records]) {
      if (result !== true) continue
      await this.store.forgetParent(id)
      await this.forget(id)
    }
  }

  private partOf(image: ImageRecord, shared: boolean, lastUsedMs: number): CachePart {
    const { store, records } = this
    const { id, parent, config } = image
    const { createdMs = 0, lastUsedMs: usedMs = 0, usageCount = 0 } = records.get(id) ?? {}
    const step = config.history?.at(-1)
    const chain = step?.empty_layer === true ? undefined : topChain(image)
    return {
      entry: {
        ID: id.replace('sha256:', '').slice(0, 25),
        Parents: parent !== undefined && records.has(parent) ? [parent.replace('sha256:', '').slice(0, 25)] : [],
        Type: 'regular',
        Description: step?.created_by ?? '',
        InUse: store.isPinned(id),
        Shared: shared,
        Size: chain !== undefined && store.snapshots.has(chain) ? store.snapshots.layer(chain).sizeBytes : 0,
        CreatedAt: rfc3339(createdMs),
        LastUsedAt: rfc3339(usedMs),
        UsageCount: usageCount,
      },
      lastUsedMs,
      remove: async () => {
        // A build may have started with it, or may have made another step on top of it.
        if (store.isPinned(id) || (!shared && store.childrenOf(id).length > 0)) return false
        await store.removeRecord(id)
        await this.forget(id)
        return true
      },
    }
  }

  private async forget(id: string): Promise<void> {
    this.records.delete(id)
    await this.bucket.delete(id)
  }
}

function parentOf(store: ImageStore, { parent }: ImageRecord): ImageRecord | undefined {
  return parent === undefined ? undefined : store.byId(parent)
}
