/* Finds the stacks and services that a failover is judged by. */
import type { FailoverVerdict } from '#model/data/failover-verdicts.js'
import { volumeLocationId } from '#model/data/volume-location.js'
import type { VolumeMove } from '#model/data/volume-move.js'
import { goodCopyOf } from '#model/data/volume-standby.js'
import { hasFailedDisk, NodeState } from '#model/node.js'
import { isJobMode, type Service } from '#model/service.js'
import { TaskState } from '#model/task-state.js'
import { isWanted } from '#model/task.js'
import { stackOf } from '../../stacks/rules/members.js'
import type { ReadTx } from '../../store/store.js'
import { holdersMax } from './volume-homes.js'

type Subject = Pick<FailoverVerdict, 'kind' | 'name'>

const isSameSubject = (a: Subject, b: Subject): boolean => a.kind === b.kind && a.name === b.name

function subjectOf(service: Service): Subject {
  const stack = stackOf(service)
  return stack === undefined ? { kind: 'service', name: service.spec.name } : { kind: 'stack', name: stack }
}

/**
 * The verdicts that a move which is done has, or has yet to get. A service that is removed or scaled to 0 proves nothing,
 * so its verdict is dropped unless it has been given.
 */
export function reconcileVerdicts(
  tx: ReadTx,
  move: VolumeMove,
  present: readonly FailoverVerdict[],
): FailoverVerdict[] {
  const subjects = listSubjects(tx, move)
  return present.flatMap((one) => {
    if (one.verdict.failure || one.verdict.proof) return one
    return subjects.some((subject) => isSameSubject(subject, one))
      ? { ...one, awaitedVolumes: listAwaitedVolumes(tx, one) }
      : []
  })
}

/** The open verdicts of a move that has just been done. Empty unless it is a failover. */
export function openVerdicts(tx: ReadTx, move: VolumeMove): FailoverVerdict[] {
  if (move.cause !== 'promote' && move.cause !== 'auto-promote' && move.cause !== 'failover') return []
  return listSubjects(tx, move).map((one) => ({ ...one, verdict: {}, awaitedVolumes: listAwaitedVolumes(tx, one) }))
}

/** Whether the subject still has a service that is meant to run with the move's volumes. */
export function usesMove(tx: ReadTx, move: VolumeMove, subject: Subject): boolean {
  return listSubjects(tx, move).some((one) => isSameSubject(one, subject))
}

function listSubjects(tx: ReadTx, { services }: VolumeMove): Subject[] {
  return services
    .flatMap((name) => tx.byName('service', name) ?? [])
    .filter(({ spec: { mode } }) => !isJobMode(mode) && (mode.kind !== 'replicated' || mode.replicas > 0))
    .map(subjectOf)
    .filter((one, at, all) => all.findIndex((other) => isSameSubject(one, other)) === at)
}

/** Each group of volumes has a failover of its own, and the stack can work only after the last one. */
function listAwaitedVolumes(tx: ReadTx, subject: Subject): string[] {
  const waits = (service: Service | undefined): boolean =>
    service !== undefined &&
    isSameSubject(subjectOf(service), subject) &&
    tx.tasksByService(service.id).some((task) => isWanted(task) && task.status.state < TaskState.assigned)
  return tx
    .list('volumeStandby')
    .filter((standby) => {
      const primary = tx.get('node', standby.primaryId)
      const isLost = (primary?.status.state ?? NodeState.down) === NodeState.down || hasFailedDisk(primary)
      return isLost && tx.get('node', goodCopyOf(standby)?.nodeId ?? '')?.status.state === NodeState.ready
    })
    .flatMap(({ primaryId, volumes }) =>
      volumes.filter((volume) =>
        tx
          .byIdPrefix('volumeLocation', volumeLocationId(volume), holdersMax)
          .some(({ nodeId, serviceId }) => nodeId === primaryId && waits(tx.get('service', serviceId))),
      ),
    )
    .sort()
}
