import { isHelperJob } from '#model/jobs/helper-job.js'
import { mayStart, type Service } from '#model/service.js'
import { preStartJobName, preStartOwnerOf } from '#model/settings/own-labels.js'
import { stackLabel } from '#model/stacks/stack.js'
import type { ReadTx } from '../../store/store.js'
import { followsMigration, isMigration, listRunningMigrations, migratingTasksOf } from '../rules/migrations.js'
import { isTaskDirty } from '../task-factory.js'
import { hookOf, takeOverJob } from './pre-start.js'

/** Whether the migration runs for a version that a later change has replaced or removed. */
export function isOutdatedMigration(tx: ReadTx, migration: Service): boolean {
  const tasks = migratingTasksOf(tx, migration)
  if (tasks.length === 0) return false
  if (!isHelperJob(migration.spec))
    return tasks.some((task) =>
      migration.jobStatus
        ? task.jobIteration !== migration.jobStatus.jobIteration
        : isTaskDirty(migration, task, tx.get('node', task.nodeId)),
    )
  const owner = tx.get('service', preStartOwnerOf(migration) ?? '')
  if (!owner || mayStart(owner, owner.specVersion)) return true
  return hookOf(migration, owner) === undefined && !takeOverJob(migration, owner, tx.tasksByService(migration.id))
}

/** The migration of an earlier change that has to end before the service's new version, or its own migration, may start. */
export function findEarlierMigration(tx: ReadTx, service: Service): Service | undefined {
  const { spec, previousSpec, startOrder } = service
  const isConcerned =
    startOrder?.failure?.kind === 'migration-running' ||
    isMigration(tx, service) ||
    [spec, previousSpec ?? spec].some(followsMigration)
  if (!isConcerned) return undefined
  const stack = spec.labels[stackLabel]
  const ownJob = tx.byName('service', preStartJobName(service))
  const others = stack === undefined ? [] : listRunningMigrations(tx, stack)
  return [service, ...(ownJob ? [ownJob] : []), ...others].find((one) => isOutdatedMigration(tx, one))
}
