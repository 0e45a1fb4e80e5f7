import { hasEnded } from '#model/data/volume-move.js'
import { goodCopyOf, type VolumeStandby } from '#model/data/volume-standby.js'
import { isNodeFlapping } from '#model/hosts/outages.js'
import { hasFailedDisk, NodeState } from '#model/node.js'
import { tasksUsingVolumes } from './groups.js'
import { MovePlanner } from './plan.js'
import { createMove, type MoveDeps } from './transitions.js'
import type { ReadTx, WriteTx } from '../../store/store.js'

/* Automatic failover from a node that is ready but half broken. Its data can often be read, so a move comes first. */

/** After so many failed moves, the standby copy is promoted if the disk has failed. Moves are forgotten after an hour. */
const attemptsMax = 2

export type Trouble = 'failed disk' | 'full disk' | 'flapping'

/** Why the volumes should leave their node, although it is ready. */
export function findTrouble(tx: ReadTx, standby: VolumeStandby, nowMs: number): Trouble | undefined {
  const primary = tx.get('node', standby.primaryId)
  if (primary?.status.state !== NodeState.ready) return undefined
  if (hasFailedDisk(primary)) return 'failed disk'
  if (primary.description?.spaceProblem !== undefined) return 'full disk'
  // If the standby node is lost as often, the fault is probably on the leader's side.
  const target = tx.get('node', standby.last?.nodeId ?? '')
  return isNodeFlapping(primary, nowMs) && !isNodeFlapping(target, nowMs) ? 'flapping' : undefined
}

/** `promote` only if the data could not be read and will not come back. */
export function nextEvacuationStep(tx: ReadTx, standby: VolumeStandby, trouble: Trouble): 'move' | 'promote' | 'wait' {
  const { volumes, primaryId } = standby
  const moves = [...new Set(volumes.flatMap((name) => tx.movesOfVolume(name)))]
  const own = moves.filter(({ cause, sourceId }) => cause === 'failover' && sourceId === primaryId)
  if (!moves.every(hasEnded) || own.some(({ phase }) => phase === 'cancelled')) return 'wait'
  // A task that gets by on a full disk is left alone.
  if (trouble === 'full disk' && tasksUsingVolumes(tx, primaryId, volumes).length > 0) return 'wait'
  // A move that the next outage has broken off says nothing about the one after it.
  const sinceMs = trouble === 'flapping' ? (tx.get('node', primaryId)?.outages?.timesMs.at(-1) ?? 0) : 0
  const failures = own.filter(({ phase, meta }) => phase === 'failed' && meta.createdAtMs >= sinceMs)
  if (failures.length < attemptsMax) return 'move'
  return trouble === 'failed disk' ? 'promote' : 'wait'
}

/** Starts the move to the standby node, which is known to suit the tasks. An impossible one is stored as failed. */
export function startEvacuation(tx: WriteTx, deps: MoveDeps, standby: VolumeStandby): void {
  const [source, target] = [standby.primaryId, goodCopyOf(standby)?.nodeId ?? ''].map((id) => tx.get('node', id))
  if (source && target) createMove(tx, deps, new MovePlanner(tx, source).planTo(standby.volumes, target), 'failover')
}
