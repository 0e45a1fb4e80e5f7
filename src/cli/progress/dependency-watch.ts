import type { EngineApi } from '#client/engine.js'
import type { SwarmTask } from '#model/engine-api/extensions.js'
import { waitsForStartOrder } from '#model/task.js'
import { describeCanaryFigures } from '#model/services/canary-text.js'
import { FailedAttempts, isWaiting, waitingMaxMs, type Failure } from './failed-attempts.js'
import type { Rounds } from './rounds.js'
import type { Snapshot } from './updater.js'

/**
 * Watches the services that a service waits for, and those that they wait for. To the managers a dependency in a crash
 * loop may still come, so an update behind it never fails.
 */
export class DependencyWatch {
  private readonly attempts = new Map<string, FailedAttempts>()

  constructor(
    private readonly api: EngineApi,
    private readonly rounds: Rounds,
  ) {}

  /** Returns the failure of a dependency that will not become ready. */
  async check(snapshot: Snapshot, nowMs: number): Promise<Failure | undefined> {
    const names = new Set(awaitedBy(snapshot))
    if (names.size === 0) return undefined
    const services = new Map((await this.api.services.list()).map((service) => [service.Spec?.Name, service]))
    // The loop also visits the names that it adds.
    for (const name of names) {
      const service = services.get(name)
      if (!service) {
        if (nowMs - this.rounds.beganMs >= waitingMaxMs) return { text: `it waits for ${name}, which does not exist` }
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
      if (state === 'paused') return { text: `it waits for ${name} (${message})` }
      if (state.startsWith('rollback'))
        return { text: `it waits for ${name}, which was rolled back. Deploy or update ${name} again` }
      const tasks = await this.rounds.currentTasks(service.ID ?? name)
      const other = { ...snapshot, service, tasks }
      for (const further of awaitedBy(other)) names.add(further)
      if (tasks.some(waitsForTurn)) continue
      const attempts = this.attempts.get(name) ?? new FailedAttempts(this.rounds.beganMs)
      this.attempts.set(name, attempts)
      const failure = attempts.check(other, nowMs)
      if (failure) return { ...failure, text: `it waits for ${name}, which does not start either (${failure.text})` }
    }
    return undefined
  }
}

const waitsForTurn = (task: SwarmTask): boolean => isWaiting(task) && task.Status?.Message === waitsForStartOrder

/** The dependencies that a waiting task names in its error, where the services of a stack lack the stack's name. */
function awaitedBy({ service, tasks }: Snapshot): string[] {
  const words = tasks.find(waitsForTurn)?.Status?.Err?.split(' ') ?? []
  return (service.Spec?.Skep?.DependsOn ?? [])
    .map(({ Service: name = '' }) => name)
    .filter((name) => words.some((word) => name === word || name.endsWith(`_${word}`)))
}
