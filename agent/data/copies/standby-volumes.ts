import { existsSync } from 'node:fs'
import { join } from 'node:path'
import type { Bucket } from '#base/key-value.js'
import { standbyFolder } from '../standby/standby-copies.js'
import type { CopyDetails, CopyRecord } from '../standby/standby-deps.js'

/**
 * Finds a volume in the last good copy, if that is still of this round. Nothing writes to a copy until a later one has taken
 * its place. `home` has the volume's `_data`, and is relative to `root`.
 */
export function findStandbyVolume(
  records: Pick<Bucket<CopyRecord>, 'get'>,
  root: string,
  { standbyId, roundId }: { standbyId: string; roundId: string },
  name: string,
): (CopyDetails & { home: string }) | undefined {
  const { good } = records.get(standbyId) ?? {}
  const details = good?.volumes.find((one) => one.name === name)
  if (!details || good?.roundId !== roundId) return undefined
  const home = join(standbyFolder, standbyId, good.name, name)
  return existsSync(join(root, home, '_data')) ? { ...details, home } : undefined
}
