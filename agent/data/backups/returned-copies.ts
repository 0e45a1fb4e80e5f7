/* An old copy or a standby copy that a restore has taken into use no longer has anything that the live volume lacks. */
import { rename } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import type { VolumeStore } from '#engine/volume/volume-store.js'
import { parseHeld, parseHeldStandby } from '#model/backups/kept-set.js'
import { changedLaterLabel } from '#model/data/kept-volume.js'
import type { StagedData, StageOrder } from './stager.js'
import type { StandbyOriginDeps } from './standby-origin.js'

export interface ReturnedCopy {
  heldAs: string
  volume: string
}

/** A copy beside the stack gives its volumes other names. */
export function listReturnedCopies(order: StageOrder): ReturnedCopy[] {
  if (!('keptId' in order) || !order.held) return []
  return order.targets.flatMap(({ from, to }) => (from === to.name ? { heldAs: order.keptId, volume: from } : []))
}

/**
 * Ends the warning of dropped writes, and moves standby copies into the restore's own directory, which is removed next. They would
 * otherwise be kept aside. Call it after the swap. It may be repeated.
 */
export async function settleReturnedCopies(
  { volumes, findStandbyVolume }: StandbyOriginDeps & { volumes: VolumeStore },
  { returnedCopies = [], volumes: staged }: StagedData & { returnedCopies?: ReturnedCopy[] },
): Promise<void> {
  for (const [at, { heldAs, volume }] of returnedCopies.entries()) {
    const [{ kind, name }, standby] = [parseHeld(heldAs), parseHeldStandby(heldAs)]
    if (kind === 'volume' && volumes.has(name) && volumes.labelsOf(name)[changedLaterLabel] === 'true')
      await volumes.changeLabels(name, (labels) => ({ ...labels, [changedLaterLabel]: 'false' }))
    const home = standby && findStandbyVolume?.(standby, volume)?.home
    const from = staged.find((one) => one.name === volume)?.from
    if (home !== undefined && from !== undefined)
      await rename(join(volumes.root, home), join(volumes.root, dirname(from), `.standby-${at}`))
  }
}
