import { must } from '#base/assert.js'
import { conflict, notFound } from '#base/errors.js'
import { commandToRestoreElsewhere } from '#model/data/volume-copy.js'
import type { PlannedPromotion, PromotionRequest, VolumeMove } from '#model/data/volume-move.js'
import { hasFailedDisk } from '#model/node.js'
import type { ControlDeps } from './deps.js'
import { confirmStandbyPromotion, isPrimaryLost, switchToStandby } from '../data/moves/promotions.js'
import { resolve } from '../store/resolve.js'
import type { ReadTx } from '../store/store.js'

/** What promoting the volume's standby copy would do. Changes nothing. */
export async function previewPromotion(deps: ControlDeps, request: PromotionRequest): Promise<PlannedPromotion> {
  return confirmStandbyPromotion(deps, findStandbyId(deps.store.view(), request))
}

export async function promoteVolume(deps: ControlDeps, request: PromotionRequest): Promise<VolumeMove> {
  const confirmed = await previewPromotion(deps, request)
  const id = await deps.store.update((tx) => switchToStandby(tx, deps, confirmed, 'promote'))
  return must(deps.store.view().get('volumeMove', id), 'a move is kept after its end')
}

function findStandbyId(tx: ReadTx, { volume, source }: PromotionRequest): string {
  let standbys = tx.standbysOfVolume(volume)
  if (source && standbys.length > 0) {
    // A node that was removed is known only to the record.
    const named = standbys.filter(({ primaryId, primaryName }) => source === primaryId || source === primaryName)
    standbys =
      named.length > 0 ? named : standbys.filter(({ primaryId }) => primaryId === resolve(tx, 'node', source).id)
    if (standbys.length === 0) throw conflict(`${source} is not the node of a volume ${volume} with a standby copy`)
  }
  const lost = standbys.filter(
    (standby) => isPrimaryLost(tx, standby) || hasFailedDisk(tx.get('node', standby.primaryId)),
  )
  if (lost.length > 1)
    throw conflict(
      `${lost.map(({ primaryName }) => primaryName).join(', ')} each had a volume ${volume}: name one with --from`,
    )
  const standby = lost[0] ?? standbys[0]
  if (standby) return standby.id
  throw notFound(
    `volume ${volume} has no standby copy, which "--copies 2" asks for: check the name, or use a backup with ${commandToRestoreElsewhere(volume)}`,
  )
}
