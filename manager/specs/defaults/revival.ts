import type { Service, ServiceSpec } from '#model/service.js'
import { mayEndWell, runsOrRestarts } from '#model/services/restart-policy.js'
import { isFailure, TaskState } from '#model/task-state.js'
import { isMigration } from '../../orchestrator/rules/migrations.js'
import type { ReadTx } from '../../store/store.js'
import { makesSameTasks } from '../worked.js'

/**
 * With the defaults, deploying the same file starts a service whose last task has failed for good, as `compose up` does.
 * So it does for a server that has ended. Jobs and migrations have their own rules.
 */
export function withRevival(tx: ReadTx, old: Service, spec: ServiceSpec): ServiceSpec {
  if (!spec.defaults || old.jobStatus || isMigration(tx, old) || !makesSameTasks(old.spec, spec)) return spec
  const tasks = tx.tasksByService(old.id)
  const newest = tasks.toSorted((a, b) => a.meta.createdAtMs - b.meta.createdAtMs).at(-1)
  if (!newest || tasks.some(runsOrRestarts)) return spec
  const { state } = newest.status
  const isMissed = isFailure(state) || (state === TaskState.complete && !mayEndWell(spec))
  if (newest.desiredState === TaskState.remove || !isMissed) return spec
  return { ...spec, task: { ...spec.task, forceUpdate: spec.task.forceUpdate + 1 } }
}
