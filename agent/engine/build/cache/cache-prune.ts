import type { BuildCache as BuildCacheEntry } from '#model/engine-api/image.js'

/** A part of the build cache that can be removed. */
export interface CachePart {
  entry: BuildCacheEntry
  lastUsedMs: number
  /** Resolves to false if something uses the part. */
  remove(): Promise<boolean>
}

/** How much of the cache stays. Zero and undefined mean no limit. */
export interface CacheLimits {
  /** The cache never shrinks below this because of the other limits. */
  reservedBytes?: number
  maxUsedBytes?: number
  /** Free space on the disk. */
  minFreeBytes?: number
}

/** The parts to remove. Parts in use are never removed. */
export interface CachePruneOptions extends CacheLimits {
  /** Keep parts that were used since. */
  untilMs?: number
  /** Include parts that belong to images, which frees no space, but makes later builds repeat the steps. */
  all?: boolean
  matches: (entry: BuildCacheEntry) => boolean
}

/** The size that the cache may keep, as in BuildKit (cache/manager.go). Zero without limits. */
export function keptBytes(
  usedBytes: number,
  freeBytes: number,
  { reservedBytes = 0, maxUsedBytes = 0, minFreeBytes = 0 }: CacheLimits,
): number {
  const missing = Math.max(0, minFreeBytes - freeBytes)
  const limits = [
    ...(maxUsedBytes > 0 ? [maxUsedBytes] : []),
    ...(minFreeBytes > 0 ? [Math.max(0, usedBytes - missing)] : []),
  ]
  return Math.max(reservedBytes, limits.length > 0 ? Math.min(...limits) : 0)
}

/** Removes parts, those first that were not used for the longest time. Returns their ids and the size of their files. */
export async function pruneParts(
  parts: readonly CachePart[],
  options: CachePruneOptions,
  freeBytes: () => Promise<number>,
): Promise<{ ids: string[]; freedBytes: number }> {
  const { untilMs = Infinity, all = false, matches, minFreeBytes = 0 } = options
  // The space of parts that belong to images is counted with the images.
  let left = parts.reduce((sum, { entry }) => sum + (entry.Shared ? 0 : (entry.Size ?? 0)), 0)
  const kept = keptBytes(left, minFreeBytes > 0 ? await freeBytes() : Infinity, options)
  const ids: string[] = []
  let freedBytes = 0
  for (const { entry, lastUsedMs, remove } of [...parts].sort((a, b) => a.lastUsedMs - b.lastUsedMs)) {
    const { ID: id = '', Size: bytes = 0, Shared: shared = false, InUse: inUse = false } = entry
    if (kept > 0 && left <= kept) break
    if (inUse || lastUsedMs >= untilMs || (shared && !all) || !matches(entry) || !(await remove())) continue
    ids.push(id)
    if (shared) continue
    left -= bytes
    freedBytes += bytes
  }
  return { ids, freedBytes }
}
