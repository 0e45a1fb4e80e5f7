import type { Service, ServiceSpec } from '#model/service.js'
import { isFailure } from '#model/task-state.js'
import { isWanted } from '#model/task.js'
import { groupBySlot, isJob, newestOf } from '../../orchestrator/slots.js'
import { isMigration } from '../../orchestrator/rules/migrations.js'
import type { ReadTx } from '../../store/store.js'
import { makesSameTasks } from '../worked.js'

/**
 * With the defaults, deploying the same file starts a service whose tasks have all failed for good, as `compose up` does.
 * Jobs and migrations have their own rules.
 */
export function withRevival(tx: ReadTx, old: Service, spec: ServiceSpec): ServiceSpec {
  if (!spec.defaults || isJob(old) || isMigration(tx, old) || !makesSameTasks(old.spec, spec)) return spec
  const tasks = tx.tasksByService(old.id)
  const newest = [...groupBySlot(old, tasks).values()].flatMap((slot) => newestOf(slot) ?? [])
  if (tasks.some(isWanted) || !newest.some(({ status }) => isFailure(status.state))) return spec
  return { ...spec, task: { ...spec.task, forceUpdate: spec.task.forceUpdate + 1 } }
}
