/*
 * A failover takes the data back to the moment of its copy, and leaves the code as it is. What was deployed after that moment
 * may have migrated the data: in a job, in a `pre_start`, or at its own start. So it starts again, in the order of its file.
 */
import { taskSpecsEqual } from '#model/schema/equality.js'
import { isJobMode, mayStart, type Service } from '#model/service.js'
import { clusterOf } from '#model/services/service-cluster.js'
import { isHelperJob } from '#model/jobs/helper-job.js'
import type { VolumeMove } from '#model/data/volume-move.js'
import { TaskState } from '#model/task-state.js'
import { recordDecision } from '../../activities/rules/decisions.js'
import { isMigration } from '../../orchestrator/rules/migrations.js'
import { statusTimeMs } from '../../orchestrator/slots.js'
import { tryWriteSpec } from '../../specs/write-spec.js'
import { membersOf, stackOf } from '../../stacks/rules/members.js'
import { objectsAt } from '../../stacks/rules/stack-entries.js'
import type { ReadTx, WriteTx } from '../../store/store.js'

/** Call it in the transaction that lets tasks start on the older data. */
export function repeatLostDeployments(tx: WriteTx, { services, takeover }: VolumeMove, nowMs: number): void {
  if (!takeover || takeover.isLossless) return
  const { momentMs } = takeover
  for (const stack of new Set(services.flatMap((name) => stackOf(tx.byName('service', name)) ?? []))) {
    const deployed = listDeployedSince(tx, stack, momentMs)
    for (const service of membersOf(tx, stack, 'service')) {
      const { name, before } = service.spec
      // The tasks of the lost node start anew anyway, but without their hooks.
      const startsAnew = services.includes(name) && !before?.preStart.length
      const isLost = isMigration(tx, service)
        ? deployed.has(name) || hasCompletedSince(tx, service, momentMs)
        : deployed.has(name) && !startsAnew && !isJobMode(service.spec.mode)
      if (isLost && mayRepeat(service)) repeat(tx, service, momentMs, nowMs)
    }
  }
}

/** The names of the services whose tasks a revision has changed that had not ended at that time. */
function listDeployedSince(tx: ReadTx, stack: string, timeMs: number): Set<string> {
  const first = tx.get('stack', stack)?.revisions.find(({ endedAtMs = Infinity }) => endedAtMs > timeMs)
  if (!first) return new Set()
  const before = objectsAt(tx, stack, 'service', first.number - 1)
  const changed = [...objectsAt(tx, stack, 'service', Infinity)].filter(([name, { service }]) => {
    const old = before.get(name)?.service
    return !old || !service || !taskSpecsEqual(old.task, service.task)
  })
  return new Set(changed.map(([name]) => name))
}

/** A run that was skipped has no node. */
function hasCompletedSince(tx: ReadTx, { id }: Service, timeMs: number): boolean {
  return tx
    .tasksByService(id)
    .some((task) => task.status.state === TaskState.complete && task.nodeId !== '' && statusTimeMs(task) > timeMs)
}

/** A version that still waits will find the older data anyway. One that has failed or gone back is for its owner to mend. */
function mayRepeat(service: Service): boolean {
  const { spec, specVersion, stop, runs, canary, rollouts, updateStatus } = service
  if (stop || runs || canary || isHelperJob(spec) || clusterOf(spec) || !mayStart(service, specVersion)) return false
  const state = updateStatus?.state
  return (
    rollouts?.recent.at(-1)?.outcome !== 'failed' &&
    (state === undefined || state === 'updating' || state === 'completed')
  )
}

function repeat(tx: WriteTx, service: Service, momentMs: number, nowMs: number): void {
  const { id, spec, jobStatus } = service
  const run = jobStatus && { jobStatus: { jobIteration: jobStatus.jobIteration + 1, lastExecutionMs: nowMs } }
  const forced = { ...spec, task: { ...spec.task, forceUpdate: spec.task.forceUpdate + 1 } }
  const origin = { actor: { kind: 'loop' as const, name: 'failover' }, nowMs }
  const refusal = tryWriteSpec(tx, { cause: 'restart', service: { ...service, ...run }, spec: forced }, origin)
  const cause = `a failover has taken the data back to ${new Date(momentMs).toISOString()}, before its deployment`
  const reason =
    refusal === undefined ? `it starts again, because ${cause}` : `${cause}, but it cannot start again: ${refusal}`
  recordDecision(tx, id, { timeMs: nowMs, kind: 'repeated', reason })
}
