import { hasActivity } from '#model/services/activity.js'
import { emptyEndpointOf, needSameTasks } from '#model/networks/empty-endpoint.js'
import { deepEqual, taskSpecsEqual, withoutCredentials } from '#model/schema/equality.js'
import { UpdateState, type Service, type ServiceSpec } from '#model/service.js'
import { defaultMonitorMs, monitorMsOf, trialMsOf } from '#model/services/lasting.js'
import { withoutDefaults } from '#model/services/service-defaults.js'
import { isAsleep, maySleep } from '#model/services/sleep.js'
import { TaskState } from '#model/task-state.js'
import type { Task } from '#model/task.js'
import { fallbackOf, type ServiceVersion } from '#model/services/worked.js'
import { isBack, isPrimary, passesTrafficCheck, trafficCheckOf } from '#model/services/traffic.js'
import { isMigration } from '../orchestrator/rules/migrations.js'
import type { ReadTx, WriteTx } from '../store/store.js'
import { missingReferences } from './service-conflicts.js'

/*
 * The record of the last version that worked. Tasks are the evidence, so it is brought up to date before they may go: at
 * each change of the spec, and at the end of a rollout, of a scheduled run, and of a version's first wake.
 */

/** The service with what its tasks show about its current version. */
export function withWorked(tx: ReadTx, service: Service, nowMs: number): Service {
  const { current, previous } = service.worked
  return { ...service, worked: { current: current || hasWorkingTask(tx, service, nowMs), previous } }
}

/** Call it after the tasks were watched for the update's monitor time, or have ended. */
export function recordWorked(tx: WriteTx, serviceId: string, nowMs: number): void {
  const service = tx.get('service', serviceId)
  if (!service || service.worked.current) return
  if (hasWorkingTask(tx, service, nowMs, true))
    tx.update('service', { ...service, worked: { ...service.worked, current: true } })
}

/** The previous spec and the `worked` flags that `service` has after an update to this version. */
export function historyAfterUpdate(
  tx: ReadTx,
  service: Service,
  { spec, specVersion }: ServiceVersion,
): Partial<Service> {
  const { current, previous } = service.worked
  const isSame = makesSameTasks(service.spec, spec) && deepEqual(service.spec.task.placement, spec.task.placement)
  const keeps = keepsPrevious(tx, service, spec)
  // Other services have tasks that show the start order that nothing is to be rolled out.
  const staysReady = isSame && (isAsleep(spec) || service.runs !== undefined) && !hasActivity(service, 'held')
  const startOrder = { followed: service.startOrder?.followed ?? {}, waitsFor: '', readyVersion: specVersion }
  return {
    ...(!keeps && { previousSpec: service.spec, previousSpecVersion: service.specVersion }),
    worked: { current: current && isSame, previous: keeps ? previous : current },
    ...(staysReady && spec.before && { startOrder }),
  }
}

/**
 * As `fallbackOf`, unless a user has removed a network, secret or config of that version. An earlier migration is no
 * substitute for a later one.
 */
export function findFallback(tx: ReadTx, service: Service): ServiceVersion | undefined {
  const fallback = fallbackOf(service)
  if (fallback && isMigration(tx, service)) return undefined
  return fallback && (service.canary || missingReferences(tx, fallback.spec.task).length === 0) ? fallback : undefined
}

/** A change of placement alone moves tasks, and brings no version to try. */
export function makesSameTasks(a: ServiceSpec, b: ServiceSpec): boolean {
  const portsOf = (spec: ServiceSpec) => emptyEndpointOf({ spec }).spec
  return taskSpecsEqual(a.task, b.task) && needSameTasks(portsOf(a), portsOf(b))
}

/**
 * Whether an update to `next` leaves the spec that a rollback restores as it is: nothing changes, or the current spec
 * did not work. So a rollback leads to the last version that worked, however many attempts followed it.
 */
function keepsPrevious(tx: ReadTx, service: Service, next: ServiceSpec): boolean {
  if (!service.previousSpec) return false
  const toComparable = (spec: ServiceSpec): ServiceSpec => ({
    ...withoutDefaults(spec),
    task: withoutCredentials(spec.task),
  })
  if (deepEqual(toComparable(service.spec), toComparable(next))) return true
  if (service.canary || service.updateStatus?.state === UpdateState.paused) return true
  const { current, previous } = service.worked
  if (current || previous) return !current
  // Nothing is known of the previous version, whose tasks may have been down when it was replaced. This one is on trial.
  return (
    hasActivity(service, 'held') ||
    tx.tasksByService(service.id).some(({ desiredState }) => desiredState <= TaskState.running)
  )
}

/** An update that is paused has failed, and a canary has yet to be promoted, whatever their tasks do. */
function hasWorkingTask(tx: ReadTx, service: Service, nowMs: number, wasMonitored = false): boolean {
  if (service.canary || hasActivity(service, 'failed')) return false
  const { id, spec, specVersion } = service
  const tasks = tx
    .tasksByService(id)
    .filter((task) => task.specVersion === specVersion || taskSpecsEqual(spec.task, task.spec))
  const state = service.updateStatus?.state
  const isRollingOut = state === UpdateState.updating
  // Replicas look the same under a version that can have no primary.
  if (isRollingOut && trafficCheckOf({ spec: spec.task })?.selectsPrimary && !tasks.some(isPrimary)) return false
  // A program that crashes soon after each start runs now and then. Its failed tasks may have left the history, but an
  // update or a first wake that has ended without a record had no task that lasted.
  const hadTrial = state === UpdateState.completed || (maySleep(spec) && service.worked.previous && !isRollingOut)
  const isSuspect = hadTrial || tasks.some(({ status }) => status.state === TaskState.failed)
  const monitorMs = monitorMsOf(spec.update)
  // A task that has only just started may be about to crash, so it displaces no version that has worked. If none has, a
  // task that runs is better than nothing, after crashes once it has lasted for the usual monitor time.
  const firstMs = isSuspect ? Math.max(monitorMs, defaultMonitorMs) : -Infinity
  const unwatchedMs = service.worked.previous ? trialMsOf(monitorMs, isSuspect) : firstMs
  const lastingMs = wasMonitored ? monitorMs : unwatchedMs
  const works = (task: Task): boolean => {
    const { state, timestampMs, appliedAtMs = timestampMs } = task.status
    if (task.jobIteration !== undefined) return state === TaskState.complete
    return state === TaskState.running && (passesTrafficCheck(task) || isBack(task)) && nowMs - appliedAtMs >= lastingMs
  }
  // Older tasks count unless they are being replaced or removed, as for a constraint that no node may meet.
  const isReplaced = (task: Task): boolean =>
    isRollingOut || (state === UpdateState.rollbackStarted && !deepEqual(task.spec.placement, spec.task.placement))
  const stays = (task: Task): boolean => !isReplaced(task) && task.desiredState < TaskState.shutdown
  return tasks.some((task) => works(task) && (task.specVersion === specVersion || stays(task)))
}
