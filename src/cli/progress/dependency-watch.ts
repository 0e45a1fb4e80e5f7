import { startFailures, waitingMaxMs } from '#model/services/start-limits.js'
import { waitsForPreStart } from '#model/task.js'
import { describeCanaryFigures } from '#model/services/canary-text.js'
import { FailedAttempts, waitsForTurn, type Failure } from './failed-attempts.js'
import type { Rounds } from './rounds.js'
import type { Snapshot } from './updater.js'

/**
 * Watches the services that a service waits for, and those that they wait for. To the managers a dependency in a crash
 * loop may still come, so an update behind it never fails.
 */
export class DependencyWatch {
  private readonly attempts = new Map<string, FailedAttempts>()

  constructor(private readonly rounds: Rounds) {}

  /**
   * Returns the failure of a dependency that will not become ready. With `onlyCanaries`, only one that waits for a user's
   * decision: the leader judges the others.
   */
  async check(snapshot: Snapshot, nowMs: number, { onlyCanaries = false } = {}): Promise<Failure | undefined> {
    const names = new Set(awaitedBy(snapshot))
    if (names.size === 0) return undefined
    const services = new Map((await this.rounds.allServices()).map((service) => [service.Spec?.Name, service]))
    // The loop also visits the names that it adds.
    for (const name of names) {
      const service = services.get(name)
      if (!service) {
        const isOverdue = !onlyCanaries && !name.endsWith('_pre-start') && nowMs - this.rounds.beganMs >= waitingMaxMs
        if (isOverdue) return { text: startFailures.missingDependency(name) }
        continue
      }
      const { State: state = '', Message: message = '' } = service.UpdateStatus ?? {}
      // The figures of such a canary decide by themselves.
      if (
        service.Skep?.Canary?.State === 'waiting' &&
        describeCanaryFigures(service) !== '' &&
        !service.Skep.Canary.Obstacle
      )
        continue
      if (onlyCanaries ? service.Skep?.Canary?.State === 'waiting' : state === 'paused')
        return { text: startFailures.pausedDependency(name, message) }
      if (!onlyCanaries && state.startsWith('rollback')) return { text: startFailures.rolledBackDependency(name) }
      const tasks = await this.rounds.currentTasks(service.ID ?? name)
      const other = { ...snapshot, service, tasks }
      for (const further of awaitedBy(other)) names.add(further)
      if (onlyCanaries || tasks.some(waitsForTurn)) continue
      const attempts = this.attempts.get(name) ?? new FailedAttempts()
      this.attempts.set(name, attempts)
      const failure = attempts.check(other, nowMs)
      if (failure) return { ...failure, text: startFailures.failedDependency(name, failure.text) }
    }
    return undefined
  }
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
