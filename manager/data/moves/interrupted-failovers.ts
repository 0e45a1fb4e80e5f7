import { asFencedTask } from '#model/data/failover.js'
import { isBeforeSwitch, type VolumeMove } from '#model/data/volume-move.js'
import type { VolumeStandby } from '#model/data/volume-standby.js'
import { NodeState, type Node } from '#model/node.js'
import { groupsOn, groupWith } from './groups.js'
import { stoppedAfterMs } from '../../orchestrator/cut-off-tasks.js'
import type { ReadTx } from '../../store/store.js'

/* A failover moves volumes off a node whose link keeps dropping, so its move has to expect outages of the source. */

/** The tasks are stopped for the last pass. If two outages interrupt it, it does not fit into the time between them. */
const lastPassOutagesMax = 2

/**
 * Whether a failover waits for its source, which is down, and keeps what it has copied. It waits until the standby copy
 * of a dead host would be promoted.
 */
export function outlastsOutage(tx: ReadTx, move: VolumeMove, nowMs: number): boolean {
  const source = move.cause === 'failover' && isBeforeSwitch(move) ? tx.get('node', move.sourceId) : undefined
  if (source?.status.state !== NodeState.down || isLastPassTooLong(move, source)) return false
  // A node's record changes when it is found down. An earlier leader with another clock may have written it.
  const downForMs = Math.abs(nowMs - source.meta.updatedAtMs)
  const { slots } = groupWith(groupsOn(tx, source.id), move.volumes)
  return slots.some(({ service }) => downForMs < (stoppedAfterMs(asFencedTask(service.spec)) ?? 0))
}

/** Whether the primary's current outage has ended a failover whose last pass is too long. Another move would fail too. */
export function hasGivenUpLastPass(tx: ReadTx, { primaryId, volumes }: VolumeStandby): boolean {
  const source = tx.get('node', primaryId)
  const outageMs = source?.outages?.timesMs.at(-1)
  if (!source || outageMs === undefined) return false
  return volumes
    .flatMap((name) => tx.movesOfVolume(name))
    .filter(({ cause, phase, sourceId }) => cause === 'failover' && phase === 'failed' && sourceId === primaryId)
    .some((move) => (move.endedAtMs ?? 0) >= outageMs && isLastPassTooLong(move, source))
}

function isLastPassTooLong({ pausedAtMs = Infinity }: VolumeMove, { outages }: Node): boolean {
  return (outages?.timesMs ?? []).filter((timeMs) => timeMs >= pausedAtMs).length >= lastPassOutagesMax
}
