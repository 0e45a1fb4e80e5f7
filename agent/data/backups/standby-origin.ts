import { mkdir } from 'node:fs/promises'
import { join } from 'node:path'
import { StatusError } from '#base/errors.js'
import { makeRoom } from '#engine/volume/room.js'
import { canClone, cloneTree } from '#engine/volume/tree-clone.js'
import type { OrderOf } from '#model/backups/backup-jobs.js'
import { parseHeldStandby } from '#model/backups/kept-set.js'
import { sizeOfCopy } from './keep-plan.js'
import type { KeptOriginDeps } from './kept-origin.js'
import { claimOf, type OriginSource, type RestoreOrigin } from './restore-origin.js'

/** `home` has the volume's `_data`, and is relative to the volumes' root. */
type StandbyVolume = OriginSource & { home: string }

export interface StandbyOriginDeps {
  /** Undefined once a later round has replaced that copy. Absent on a host that takes no standby copies. */
  findStandbyVolume?: (copy: { standbyId: string; roundId: string }, name: string) => StandbyVolume | undefined
}

/** Throws with the code `not-kept` if the copy is gone. A reader calls it again afterwards, because it cannot keep a round from ending. */
export function getStandbyVolume(deps: StandbyOriginDeps, heldAs: string, name: string): StandbyVolume {
  const copy = parseHeldStandby(heldAs)
  const found = copy && deps.findStandbyVolume?.(copy, name)
  if (found) return found
  throw new StatusError('notFound', `the standby copy of ${name} was replaced or removed meanwhile: try again`, {
    errorCode: 'not-kept',
  })
}

/** Opens volumes of one round of a standby copy. */
export function openStandbyCopy(
  deps: KeptOriginDeps & StandbyOriginDeps,
  { keptId, consumes, targets }: OrderOf<'stageKept'>,
  names: string[],
): RestoreOrigin {
  const get = (name: string): StandbyVolume => getStandbyVolume(deps, keptId, name)
  return {
    sources: names.map(get),
    findHome: (name) => (consumes ? get(name).home : undefined),
    async fetch(some, folder, { signal }) {
      await mkdir(folder, { recursive: true, mode: 0o700 })
      for (const volume of some.map(get)) {
        const content = join(deps.volumes.root, volume.home, '_data')
        await makeRoom(folder, sizeOfCopy(volume, await canClone(content, folder)), claimOf(targets))
        await cloneTree(content, join(folder, volume.name), deps.environment, signal).finally(() => get(volume.name))
      }
    },
  }
}
