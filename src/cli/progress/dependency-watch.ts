import { describeCanaryFigures } from '#model/services/canary-text.js'
import { startFailures } from '#model/services/start-limits.js'
import { waitsForPreStart } from '#model/task.js'
import type { Rounds } from './rounds.js'
import { waitsForTurn } from './task-states.js'
import type { Snapshot } from './updater.js'

/**
 * Says which canary a service waits for, directly or through others, if only a user can decide about it. The leader gives
 * no verdict until then.
 */
export async function findAwaitedCanary(rounds: Rounds, snapshot: Snapshot): Promise<string | undefined> {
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
      return startFailures.pausedDependency(name, service.UpdateStatus?.Message ?? '')
    }
    const tasks = await rounds.currentTasks(service.ID ?? name)
    for (const further of awaitedBy({ ...snapshot, service, tasks })) names.add(further)
  }
  return undefined
}

/** The dependencies that a waiting task names in its error, where the services of a stack lack the stack's name. */
function awaitedBy({ service, tasks }: Snapshot): string[] {
  const reason = tasks.find(waitsForTurn)?.Status?.Err
  if (reason === waitsForPreStart) return [`${service.Spec?.Name}_pre-start`]
  const words = reason?.split(' ') ?? []
  return (service.Spec?.Skep?.DependsOn ?? [])
    .map(({ Service: name = '' }) => name)
    .filter((name) => words.some((word) => name === word || name.endsWith(`_${word}`)))
}
