/* What a new spec means for migrations. The loop of the start order does the rest. */
import { failureMessage } from '#model/monitoring/failure-message.js'
import { awaitedNamesOf, mayStart, type Service, type ServiceSpec, type StartOrder } from '#model/service.js'
import { hasActivity } from '#model/services/activity.js'
import { stackLabel } from '#model/stacks/stack.js'
import { runsOrRestarts } from '#model/services/restart-policy.js'
import { TaskState } from '#model/task-state.js'
import type { Task } from '#model/task.js'
import { deepEqual, taskSpecsEqual } from '#model/schema/equality.js'
import {
  followsMigration,
  isMigration,
  isRunningMigration,
  listRunningMigrations,
  runsToEnd,
  waitForMigration,
} from '../orchestrator/rules/migrations.js'
import { isSameRevision } from '../stacks/rules/same-revision.js'
import type { ReadTx, WriteTx } from '../store/store.js'
import type { CheckContext } from './check.js'
import { makesSameTasks } from './worked.js'

type Written = Omit<Service, 'meta'>

/** A deployment writes its services one by one, so a service that awaits this one may be written already, or not yet. */
function isAwaited(tx: WriteTx, spec: ServiceSpec, alongside: CheckContext['alongside']): boolean {
  if (!runsToEnd(spec)) return false
  if ([tx.base, tx].some((state) => state.servicesAwaiting(spec.name).length > 0)) return true
  return [...(alongside?.values() ?? [])].some((other) => awaitedNamesOf(other).includes(spec.name))
}

/** Makes the new version wait if a migration is running. This happens in the change's own transaction, before any rollout can begin. */
export function holdForMigration<T extends Written>(
  tx: WriteTx,
  old: Service | undefined,
  next: T,
  alongside: CheckContext['alongside'],
): T {
  // A rollback may be waiting for a migration that hangs. The forced update that ends it must not start another run.
  if (old?.startOrder?.skipsRun && isSameRevision(old.spec, next.spec)) return next
  const { skipsRun: _, skipsHooks: _old, ...kept } = next.startOrder ?? { waitsFor: '', followed: {} }
  const order = old && haveHooksRun(old, next.spec) ? { ...kept, skipsHooks: true } : kept
  const service = next.startOrder ? { ...next, startOrder: order } : next
  const stack = next.spec.labels[stackLabel]
  let running = old && isRunningMigration(tx.base, old) ? old : undefined
  if (!running && stack !== undefined && !next.spec.before)
    if ((old && followsMigration(old.spec)) || isAwaited(tx, next.spec, alongside))
      [running] = listRunningMigrations(tx, stack)
  return running ? { ...service, startOrder: waitingFor(order, running) } : service
}

function haveHooksRun(old: Service, spec: ServiceSpec): boolean {
  const hooks = spec.before?.preStart ?? []
  if (hooks.length === 0 || !(mayStart(old, old.specVersion) || old.startOrder?.skipsHooks)) return false
  return makesSameTasks(old.spec, spec) && deepEqual(old.spec.before?.preStart, hooks)
}

/**
 * A rollback gives a migration its earlier spec, but does not run it. Alembic, Flyway and Prisma refuse a database that is
 * ahead of their files, which must not keep the earlier code from coming back.
 */
export function skipMigration<T extends Written>(
  tx: WriteTx,
  old: Service,
  next: T,
  alongside: CheckContext['alongside'],
): T {
  if (next.spec.mode.kind !== 'replicated' || !isAwaited(tx, next.spec, alongside)) return next
  const order = { waitsFor: '', followed: next.startOrder?.followed ?? {}, skipsRun: true }
  return { ...next, startOrder: isRunningMigration(tx.base, old) ? waitingFor(order, old) : order }
}

/** If a migration has failed, deploying the same file runs it again, as `compose up` does. */
export function withRetry(tx: ReadTx, old: Service, spec: ServiceSpec): ServiceSpec {
  if (old.jobStatus || !isMigration(tx, old) || !makesSameTasks(old.spec, spec)) return spec
  const tasks = tx.tasksByService(old.id)
  if (tasks.some(runsOrRestarts) || !(hasFailed(old) || wasOnlySkipped(old, tasks))) return spec
  return { ...spec, task: { ...spec.task, forceUpdate: spec.task.forceUpdate + 1 } }
}

function hasFailed(service: Service): boolean {
  return hasActivity(service, 'failed') || service.rollouts?.recent.at(-1)?.outcome === 'failed'
}

/** Whether a rollback has led to a version that is not known to have succeeded. A run that was skipped has no node. */
function wasOnlySkipped({ spec }: Service, tasks: readonly Task[]): boolean {
  const done = tasks.filter(
    (task) =>
      task.status.state === TaskState.complete &&
      taskSpecsEqual(spec.task, { ...task.spec, forceUpdate: spec.task.forceUpdate }),
  )
  return done.length > 0 && done.every(({ nodeId }) => nodeId === '')
}

function waitingFor(order: StartOrder, migration: Service): StartOrder {
  const failure = waitForMigration(migration)
  return { ...order, waitsFor: failureMessage(failure), failure }
}
