import type { Clock } from '#base/clock.js'
import type { CatalogRecord } from '#model/backups/catalog-record.js'
import type { ResticRepository } from '../repository.js'
import { findSnapshots, listSnapshots, takeInventory, type Inventory, type TaggedSnapshot } from './inventory.js'
import { decodeSummary } from './record-format.js'

/** restic loads named snapshots one after the other, and all of them side by side. */
const namedMax = 32
/** After this time, the increments of a few stacks are more than `namedMax`. */
const recentMs = 20 * 60_000

/**
 * The snapshots of the last listing. An id is the hash of its snapshot, so the next listing needs only the repository's ids
 * and the new snapshots.
 */
export class SeenSnapshots {
  /** By id. Those of other swarms are undefined. */
  private snapshots = new Map<string, TaggedSnapshot | undefined>()
  private readonly summaries = new WeakMap<TaggedSnapshot, CatalogRecord>()
  private listedAtMs = -Infinity

  constructor(
    private readonly clock: Clock,
    private readonly clusterId: string,
    private readonly key: Uint8Array,
  ) {}

  async readInventory(repository: ResticRepository): Promise<Inventory> {
    const seen = this.snapshots
    const ids = this.clock.monotonicMs() - this.listedAtMs < recentMs ? await listIds(repository) : undefined
    const listed = (ids && (await this.complete(repository, ids))) ?? (await listSnapshots(repository, this.clusterId))
    const own = listed.map((snapshot) => seen.get(snapshot.id) ?? snapshot)
    this.snapshots = new Map(ids?.map((id) => [id, undefined]))
    for (const snapshot of own) this.snapshots.set(snapshot.id, snapshot)
    this.listedAtMs = this.clock.monotonicMs()
    return takeInventory(own, (snapshot) => this.readSummary(snapshot))
  }

  /** Undefined if many are new, or if a new one is another swarm's or cannot be read. Only a whole listing tells which. */
  private async complete(repository: ResticRepository, ids: readonly string[]): Promise<TaggedSnapshot[] | undefined> {
    const seen = this.snapshots
    const newIds = ids.filter((id) => !seen.has(id))
    if (newIds.length > namedMax) return undefined
    const found = newIds.length > 0 ? await findSnapshots(repository, this.clusterId, newIds) : []
    if (found.length < newIds.length) return undefined
    return [...ids.flatMap((id) => seen.get(id) ?? []), ...found].sort((a, b) => a.timeMs - b.timeMs)
  }

  private readSummary(snapshot: TaggedSnapshot): CatalogRecord | undefined {
    const summary = this.summaries.get(snapshot) ?? decodeSummary(this.key, snapshot.tags)
    if (summary) this.summaries.set(snapshot, summary)
    return summary
  }
}

/** Undefined if restic fails or warns. */
async function listIds(repository: ResticRepository): Promise<string[] | undefined> {
  const ids = new Set<string>()
  const onLine = (line: string): void => void ids.add(line)
  const { code, messages } = await repository.attemptFirst(['list', 'snapshots', '--no-lock', '--quiet'], { onLine })
  return code === 0 && messages === '' ? [...ids] : undefined
}
