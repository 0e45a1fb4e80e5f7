import { describeCanaryFigures } from '#model/services/canary-text.js'
import type { Failure } from '#model/monitoring/failure.js'
import { failureOfTaskJson } from '#model/engine-api/failures.js'
import type { Rounds } from './rounds.js'
import type { Snapshot } from './updater.js'
import { isRunning, isWaiting } from './task-states.js'

/**
 * Says which canary a service waits for, directly or through others, if only a user can decide about it. The leader gives
 * no verdict until then.
 */
export async function findAwaitedCanary(rounds: Rounds, snapshot: Snapshot): Promise<Failure | undefined> {
  const names = new Set(awaitedBy(snapshot))
  if (names.size === 0) return undefined
  const services = new Map((await rounds.allServices()).map((service) => [service.Spec?.Name, service]))
  // The loop also visits the names that it adds.
  for (const name of names) {
    const service = services.get(name)
    if (!service) continue
    const canary = service.Skep?.Canary
    if (canary?.State === 'waiting') {
      // The figures of such a canary decide by themselves.
      if (describeCanaryFigures(service) !== '' && !canary.Obstacle) continue
      const remedy = `continue with "skep service promote ${name}", or cancel with "skep service rollback ${name}"`
      return { kind: 'dependency-paused', name, cause: { kind: 'waiting', detail: 'waits at its canary', remedy } }
    }
    const tasks = await rounds.currentTasks(service.ID ?? name)
    for (const further of awaitedBy({ ...snapshot, service, tasks })) names.add(further)
  }
  return undefined
}

/** The id of the service's running task, if it gets one attempt and another service waits for its end. */
export async function findRunningMigration(rounds: Rounds, { service, tasks }: Snapshot): Promise<string | undefined> {
  const running = tasks.find(isRunning)
  if (!running || service.Spec?.TaskTemplate?.RestartPolicy?.Condition !== 'none') return undefined
  const isAwaited = (await rounds.allServices())
    .flatMap(({ Spec }) => Spec?.Skep?.DependsOn ?? [])
    .some(({ Service, Condition }) => Service === service.Spec?.Name && Condition === 'service_completed_successfully')
  return isAwaited ? running.ID : undefined
}

/** The dependencies of a service that waits for any of them. One that waits at its canary is always among those. */
function awaitedBy({ service, tasks }: Snapshot): string[] {
  const waits = tasks.some((task) => isWaiting(task) && failureOfTaskJson(task)?.kind === 'dependencies')
  return waits ? (service.Spec?.Skep?.DependsOn ?? []).map(({ Service: name = '' }) => name) : []
}
