import { volumeLocationId } from '#model/data/volume-location.js'
import { awaitsSource, hasEnded, type VolumeMove } from '#model/data/volume-move.js'
import type { NodeId } from '#model/ids.js'
import { NodeState } from '#model/node.js'
import { involves } from './groups.js'
import type { ReadTx, WriteTx } from '../../store/store.js'
import { tasksUsingVolumes } from '../rules/moving-tasks.js'

/* After a promotion or a restore, the source still has its outdated volumes under their names. See `Takeover`. */

/** Why the volumes cannot come to the node yet: it would take them for the data of an earlier move. */
export function findUncleanTarget(tx: ReadTx, volumes: readonly string[], nodeId: NodeId): string | undefined {
  const move = volumes.flatMap((name) => tx.movesOfVolume(name)).find((one) => one.uncleanNodeIds.includes(nodeId))
  if (!move) return undefined
  const name = nodeId === move.sourceId ? move.sourceName : move.targetName
  const problem = `${name} has yet to clean up its earlier copy of ${move.volumes.join(', ')}`
  return move.phase === 'done' && move.error !== '' ? `${problem}: ${move.error}` : `${problem}. Try again in a moment`
}

/** Whether a promotion waits for tasks of a source that is not down. Their volume may be on a disk that still works. */
export function awaitsWriters(tx: ReadTx, { takeover, phase, pausedAtMs, sourceId, volumes }: VolumeMove): boolean {
  if (!takeover || phase !== 'switched' || pausedAtMs === undefined) return false
  const state = tx.get('node', sourceId)?.status.state ?? NodeState.down
  return state !== NodeState.down && tasksUsingVolumes(tx, sourceId, volumes).length > 0
}

/**
 * A host that was removed can only return as a new node. One with the source's name takes over the duty to set the
 * volumes aside, unless the swarm has put volumes of those names there.
 */
export function followRejoinedSource(tx: WriteTx, move: VolumeMove): void {
  const { takeover, volumes } = move
  if (!takeover || !awaitsSource(move) || tx.get('node', move.sourceId)) return
  const node = tx
    .allByName('node', move.sourceName)
    .find(({ meta, status }) => status.state === NodeState.ready && meta.createdAtMs > takeover.momentMs)
  if (!node) return
  const isInUse = (name: string): boolean =>
    tx.byIdPrefix('volumeLocation', volumeLocationId(name), Infinity).some(({ nodeId }) => nodeId === node.id) ||
    tx.movesOfVolume(name).some((other) => !hasEnded(other) && involves(other, node.id))
  if (volumes.some(isInUse) || tasksUsingVolumes(tx, node.id, volumes).length > 0)
    tx.update('volumeMove', { ...move, takeover: { ...takeover, isSetAside: true } })
  else tx.update('volumeMove', { ...move, sourceId: node.id, uncleanNodeIds: [node.id] })
}
