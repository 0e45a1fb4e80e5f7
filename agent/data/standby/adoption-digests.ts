import { TimeLimit, type Clock } from '#base/clock.js'
import { unavailable } from '#base/errors.js'
import { digestTree } from '#engine/volume/capture/tree-digest.js'
import { sumSizes, type TreeSize } from '#engine/volume/tree-size.js'

/** The tasks wait for the hashing, which takes a fraction of a second for so much. */
const hashedMax: TreeSize = { bytes: 64 * 1024 ** 2, inodes: 2_000 }
const hashingMaxMs = 2_000

/**
 * Hashes the smallest volumes of a standby copy before its promotion. When their former node returns, an equal hash
 * proves that the failover has dropped no write. Volumes that are too large or cannot be read get none.
 */
export async function digestSmallVolumes(
  volumes: readonly (TreeSize & { name: string })[],
  folderOf: (name: string) => string,
  clock: Clock,
): Promise<Record<string, string>> {
  using limit = new TimeLimit(clock, hashingMaxMs, () => unavailable('hashing takes too long'))
  const digests: [string, string][] = []
  const chosen: TreeSize[] = []
  for (const volume of volumes.toSorted((a, b) => a.bytes - b.bytes)) {
    const { bytes, inodes } = sumSizes([...chosen, volume])
    if (bytes > hashedMax.bytes || inodes > hashedMax.inodes) continue
    chosen.push(volume)
    const digest = await digestTree(folderOf(volume.name), limit.signal).catch(() => undefined)
    if (digest !== undefined) digests.push([volume.name, digest])
  }
  return Object.fromEntries(digests)
}
