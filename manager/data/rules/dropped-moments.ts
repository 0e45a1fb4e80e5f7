/* What one outage of a node has cost a stack is one moment, even if its volumes have failed over one by one. */
import { createHash } from 'node:crypto'
import { oldCopyIdPrefix } from '#model/backups/stack-moment.js'
import type { DroppedMoment } from '#model/data/kept-volume.js'
import { awaitsSource, type VolumeMove } from '#model/data/volume-move.js'
import { stackLabel } from '#model/stacks/stack.js'
import type { ReadTx, WriteTx } from '../../store/store.js'

export const oldCopyIdOf = (key: string): string =>
  oldCopyIdPrefix + createHash('sha256').update(key).digest('hex').slice(0, 8)

/** Empty if the move's services belong to no stack. */
function stackOf(tx: ReadTx, { services }: VolumeMove): string {
  return services.map((name) => tx.byName('service', name)?.spec.labels[stackLabel]).find(Boolean) ?? ''
}

/** Takeovers that wait for their source share this key if their dropped writes belong together. */
export function outageKeyOf(tx: ReadTx, move: VolumeMove): string {
  const stack = stackOf(tx, move)
  return stack === '' ? move.id : `${move.sourceId} ${stack}`
}

/** Returns the moment of a takeover whose source is back. The first call gives it to all that belong together. */
export function assignMoment(tx: WriteTx, moveId: string): DroppedMoment | undefined {
  const move = tx.get('volumeMove', moveId)
  if (!move?.takeover || move.takeover.moment) return move?.takeover?.moment
  const key = outageKeyOf(tx, move)
  const together = tx.list('volumeMove').filter((one) => awaitsSource(one) && outageKeyOf(tx, one) === key)
  const known = together.map(({ takeover }) => takeover?.moment).find(Boolean)
  const moment = known ?? { id: oldCopyIdOf(move.id), stack: stackOf(tx, move) }
  for (const one of together)
    if (one.takeover && !one.takeover.moment) tx.update('volumeMove', { ...one, takeover: { ...one.takeover, moment } })
  return moment
}
