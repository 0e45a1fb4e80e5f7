/*
 * A migration is the job of a `pre_start`, or a service that another awaits with `service_completed_successfully`. Once it
 * has begun, nothing that skep does by itself stops it, because that could leave a database half changed.
 */
import type { Failure } from '#model/monitoring/failure.js'
import { NodeState } from '#model/node.js'
import { isHelperJob } from '#model/jobs/helper-job.js'
import { isOneOff } from '#model/jobs/one-off.js'
import {
  awaitedNamesOf,
  isJobMode,
  StartCondition,
  type Service,
  type ServiceDependency,
  type ServiceSpec,
} from '#model/service.js'
import { mayEnd } from '#model/services/restart-policy.js'
import { stackLabel } from '#model/stacks/stack.js'
import { TaskState } from '#model/task-state.js'
import { isPlaced, isWanted, type Task } from '#model/task.js'
import type { ReadTx } from '../../store/store.js'

/** Whether the spec is that of a migration if another service awaits it. */
export const runsToEnd = ({ mode, task }: ServiceSpec): boolean => isJobMode(mode) || mayEnd(task)

/**
 * The spec's dependencies, and those that it inherits from each migration that it awaits. An application often awaits only
 * its migration, and leaves it to that to await the database.
 */
export function listDependenciesThrough(
  { before }: ServiceSpec,
  listInherited: (migration: string) => readonly ServiceDependency[],
): ServiceDependency[] {
  const keyOf = ({ service, condition }: ServiceDependency): string => `${service} ${condition}`
  const all = new Map((before?.dependsOn ?? []).map((own) => [keyOf(own), own]))
  // The loop also visits the entries that it adds.
  for (const { service, condition } of all.values())
    if (condition === StartCondition.completed)
      for (const one of listInherited(service)) if (!all.has(keyOf(one))) all.set(keyOf(one), one)
  return [...all.values()]
}

/** Whether a migration comes before the tasks of this spec. */
export const followsMigration = (spec: ServiceSpec): boolean =>
  Boolean(spec.before?.preStart.length) || awaitedNamesOf(spec).length > 0

export function isMigration(tx: ReadTx, { spec, runs, startOrder }: Service): boolean {
  if (isHelperJob(spec)) return !isOneOff(spec)
  // A deployment that waits for the running task may have given the service a spec that is no migration.
  if (startOrder?.failure?.kind === 'migration-running' && startOrder.failure.name === spec.name) return true
  return !runs && runsToEnd(spec) && tx.servicesAwaiting(spec.name).length > 0
}

/** Whether the task is a migration that has begun, and has to be left alone. A forced update ends one that hangs. */
export function isMigrating(tx: ReadTx, service: Service, task: Task): boolean {
  const hasBegun = isWanted(task) && task.desiredState > TaskState.ready && isPlaced(task)
  if (!hasBegun || task.status.state > TaskState.running) return false
  if (task.jobIteration === undefined && !mayEnd(task.spec)) return false
  if (service.spec.task.forceUpdate > task.spec.forceUpdate) return false
  const state = tx.get('node', task.nodeId)?.status.state ?? NodeState.down
  return state !== NodeState.down && isMigration(tx, service)
}

export function migratingTasksOf(tx: ReadTx, service: Service): Task[] {
  return isMigration(tx, service) ? tx.tasksByService(service.id).filter((task) => isMigrating(tx, service, task)) : []
}

/** The migrations that run in a stack. */
export function listRunningMigrations(tx: ReadTx, stack: string): Service[] {
  return tx.list('service').filter((one) => one.spec.labels[stackLabel] === stack && isRunningMigration(tx, one))
}

export const isRunningMigration = (tx: ReadTx, service: Service): boolean => migratingTasksOf(tx, service).length > 0

/** The reason to wait for a migration, with the command that ends it. */
export function waitForMigration({ spec }: Service): Failure {
  const command = `skep service ${isHelperJob(spec) ? 'rm' : 'update --force'} ${spec.name}`
  return { kind: 'migration-running', name: spec.name, remedy: `If it hangs, end it with "${command}"` }
}
