import { awaitsMembers, hasEnded, type VolumeMove } from '#model/data/volume-move.js'
import type { MemberMove, TaskMove } from '#model/services/rebalance.js'
import type { Service } from '#model/service.js'
import { publicErrorOf } from '#model/monitoring/failure-of.js'
import type { Separation } from './separations.js'
import { nameOf, recordEnd, recordStart, startLimitMsOf, type TaskMoveEnd, type TaskMoveVerdict } from './task-moves.js'
import { createMove, endMove, type MoveDeps } from '../../data/moves/transitions.js'
import { membersOf } from '../../orchestrator/rules/members.js'
import type { ReadTx, WriteTx } from '../../store/store.js'

/** How long a copied member waits for the others. All other moves of the balancer wait with it. */
const waitMaxMs = 60_000

/** Starts the move of the member's volumes. Without any, the orchestrator replaces the task that the service names in `move`. */
export function startMemberMove(tx: WriteTx, deps: MoveDeps, { service, task, move, reason }: Separation): void {
  const volumeMoveId = move.volumes.length > 0 ? createMove(tx, deps, move, 'rebalance') : ''
  const member = { slot: task.slot, fromId: move.sourceId, volumeMoveId }
  tx.update('service', { ...service, move: { oldTaskId: task.id, newTaskId: '', member } })
  recordStart(tx, service, task, move.targetId, reason, deps.clock.nowMs())
}

/** Pure: how the move ends, or after what time to ask again if nothing changes. It is complete once the member is back. */
export function judgeMemberMove(
  tx: ReadTx,
  service: Service,
  { oldTaskId }: TaskMove,
  { slot, fromId, volumeMoveId }: MemberMove,
  { watchedMs, nowMs }: { watchedMs: number; nowMs: number },
): TaskMoveVerdict {
  const member = membersOf(tx, service).find(({ key }) => key === String(slot))
  const move = tx.get('volumeMove', volumeMoveId)
  if (!member) return { kind: 'cancelled', why: 'the service was scaled down' }
  if (move && move.phase !== 'done') return judgeVolumeMove(move, nowMs)
  if (member.state === 'back' && member.task?.id !== oldTaskId)
    return member.nodeId === fromId ? { kind: 'failed', why: 'no other node took it' } : { kind: 'completed' }
  const limitMs = startLimitMsOf(service.spec.task)
  const leftMs = limitMs - Math.min(watchedMs, nowMs - (move?.endedAtMs ?? -Infinity))
  if (leftMs > 0) return { kind: 'waiting', forMs: leftMs }
  return {
    kind: 'failed',
    why: (member.task && publicErrorOf(member.task)) || `it was not back within ${Math.round(limitMs / 1000)} s`,
  }
}

/** A move that a user has cancelled counts as failed, or the balancer would start it again at once. */
function judgeVolumeMove(move: VolumeMove, nowMs: number): TaskMoveVerdict {
  if (hasEnded(move)) return { kind: 'failed', why: move.error }
  const leftMs = awaitsMembers(move) ? move.meta.updatedAtMs + waitMaxMs - nowMs : Infinity
  return leftMs > 0 ? { kind: 'waiting', forMs: leftMs } : { kind: 'cancelled', why: `it ${move.error}` }
}

export function endMemberMove(
  tx: WriteTx,
  deps: MoveDeps,
  service: Service,
  member: MemberMove,
  end: TaskMoveEnd,
): void {
  const move = tx.get('volumeMove', member.volumeMoveId)
  if (move && end.kind === 'cancelled' && !hasEnded(move) && move.phase !== 'switched')
    endMove(tx, deps, move, 'cancelled', end.why)
  const toId = move?.targetId ?? membersOf(tx, service).find(({ key }) => key === String(member.slot))?.nodeId ?? ''
  const target = toId === '' || toId === member.fromId ? '' : ` to ${nameOf(tx, toId)}`
  recordEnd(tx, service, `${service.spec.name}.${member.slot}${target}`, end, deps.clock.nowMs())
}
