import { rfc3339, withTimeout, type Timer } from '#base/clock.js'
import type { HealthcheckResult, HealthConfig } from '#model/engine-api/container.js'
import { awaitedLabel } from '#model/services/sleep.js'
import type { Container, HealthChecks } from '../container.js'
import type { HealthRecord } from '../container-record.js'
import type { EngineContext } from '../context.js'
import { CheckCommand, type CommandResult } from './check-command.js'
import { findFaultOfHost, unstartedPrefix } from './unstarted-checks.js'

const resultsKept = 5
const nsPerMs = 1e6

/** The pause before an early check is this share of the time since the start, so a slow program is checked less often. */
const earlyPauseShare = 0.2
const earlyPauseMinMs = 10

/** Docker's defaults, in milliseconds. */
const defaults = { intervalMs: 30_000, timeoutMs: 30_000, startPeriodMs: 0, startIntervalMs: 5_000, retries: 3 }

interface HealthPlan {
  command: string[]
  intervalMs: number
  timeoutMs: number
  startPeriodMs: number
  startIntervalMs: number
  retries: number
}

/** The command and times of the health check. Undefined if there is none. */
export function healthPlan(
  config: HealthConfig | undefined,
  shell: readonly string[] | null | undefined,
): HealthPlan | undefined {
  const [kind, ...rest] = config?.Test ?? []
  if (!config || kind === undefined || kind === '' || kind === 'NONE' || rest.length === 0) return undefined
  const ms = (ns: number | undefined, otherwise: number): number => (ns ? ns / nsPerMs : otherwise)
  return {
    command: kind === 'CMD-SHELL' ? [...(shell?.length ? shell : ['/bin/sh', '-c']), rest[0] ?? ''] : rest,
    intervalMs: ms(config.Interval, defaults.intervalMs),
    timeoutMs: ms(config.Timeout, defaults.timeoutMs),
    startPeriodMs: ms(config.StartPeriod, defaults.startPeriodMs),
    startIntervalMs: ms(config.StartInterval, defaults.startIntervalMs),
    retries: config.Retries || defaults.retries,
  }
}

/** The health after another result. Failures in the start period do not count until the first success. */
export function nextHealth(
  health: HealthRecord,
  result: HealthcheckResult,
  plan: { retries: number; inStartPeriod: boolean },
): HealthRecord {
  const log = [...health.log, result].slice(-resultsKept)
  if (result.ExitCode === 0) return { status: 'healthy', failingStreak: 0, log }
  if (plan.inStartPeriod && health.status === 'starting') return { status: 'starting', failingStreak: 0, log }
  const failingStreak = health.failingStreak + 1
  return { status: failingStreak >= plan.retries ? 'unhealthy' : health.status, failingStreak, log }
}

/** Whether a container is still healthy only because its check has more retries than usual. */
export function keepsFailing(status: string | undefined, failingStreak = 0): boolean {
  return status === 'healthy' && failingStreak >= defaults.retries
}

/** Starts the health checks of a container that was just started or adopted, which keeps its last health. */
export function startHealthChecks(context: EngineContext, container: Container, adopted = false): void {
  const { state, config } = container.record
  const plan = healthPlan(config.Healthcheck, config.Shell)
  if (!plan) {
    delete state.health
    return
  }
  if (!adopted || !state.health) state.health = { status: 'starting', failingStreak: 0, log: [] }
  container.healthChecks?.stop()
  container.healthChecks = context.ending.aborted ? undefined : new Checks(context, container, plan)
}

export function stopHealthChecks(container: Container): void {
  container.healthChecks?.stop()
  container.healthChecks = undefined
}

/** How often to check whether an ended check has stopped. */
const endRecheckMs = 20
/** Processes that a check left behind may keep its output open. After this many tries, the wait ends. */
const endChecksMax = 50

class Checks implements HealthChecks {
  private timer: Timer | undefined
  private currentCheck: Promise<void> | undefined
  private command: CheckCommand | undefined
  private stopped = false
  private readonly frozenBeforeMs: number

  constructor(
    private readonly context: EngineContext,
    private readonly container: Container,
    private readonly plan: HealthPlan,
  ) {
    this.frozenBeforeMs = container.frozenMs
    this.schedule()
  }

  stop(): void {
    this.stopped = true
    this.timer?.cancel()
  }

  async end(): Promise<void> {
    const { context } = this
    this.stop()
    for (let checks = 0; this.currentCheck && checks < endChecksMax; checks++) {
      this.command?.killIfStarted()
      await withTimeout(context.clock, endRecheckMs, this.currentCheck, () => new Error('not over')).catch(
        () => undefined,
      )
    }
    this.command?.giveUp()
    await this.currentCheck
  }

  /** `dueAtMs` is the time of the next regular check, if early ones have come before it. */
  private schedule(dueAtMs?: number): void {
    const { context, container, plan } = this
    const { state, config } = container.record
    const nowMs = context.clock.monotonicMs()
    const isStarting = state.health?.status === 'starting'
    const intervalMs =
      isStarting && this.inStartPeriod() ? Math.min(plan.startIntervalMs, plan.intervalMs) : plan.intervalMs
    const regularMs = isStarting && dueAtMs !== undefined ? Math.max(0, dueAtMs - nowMs) : intervalMs
    const earlyMs = Math.max(earlyPauseMinMs, (nowMs - container.upSinceMs) * earlyPauseShare)
    const isEarly = isStarting && config.Labels?.[awaitedLabel] === 'true' && earlyMs < regularMs
    this.timer = context.clock.setTimer(isEarly ? earlyMs : regularMs, () => {
      this.currentCheck = this.probe(isEarly)
        .catch((err: unknown) => context.log.warn('cannot run a health check', { container: container.id, err }))
        .then(() => {
          this.currentCheck = undefined
          // Since then, the container may have restarted with new checks, or the engine is closed.
          if (!this.stopped) this.schedule(isEarly ? nowMs + regularMs : undefined)
        })
    })
  }

  private inStartPeriod(): boolean {
    const { upSinceMs, frozenMs } = this.container
    return this.context.clock.monotonicMs() - upSinceMs - (frozenMs - this.frozenBeforeMs) < this.plan.startPeriodMs
  }

  /** An early check counts only if it passes, so the container has as long to become healthy as without them. */
  private async probe(isEarly: boolean): Promise<void> {
    const { context, container, plan } = this
    const { state } = container.record
    if (container.status !== 'running' || container.thawed || !state.health) return
    const { freezes } = container
    const startedMs = context.clock.nowMs()
    const during = this.inStartPeriod()
    const ended = await this.run()
    const { exitCode, output } = ended
    if (this.stopped || !state.health || (isEarly && exitCode !== 0)) return
    // The check was frozen with the container, so its failure says nothing.
    if (exitCode !== 0 && container.freezes !== freezes) return
    const result = {
      Start: rfc3339(startedMs),
      End: rfc3339(context.clock.nowMs()),
      ExitCode: exitCode,
      Output: output,
    }
    const fault = exitCode !== 0 && findFaultOfHost(context, container, ended)
    if (fault) {
      const unstarted = { count: (state.health.unstarted?.count ?? 0) + 1, fault }
      const marked = { ...result, ExitCode: -1, Output: unstartedPrefix + output }
      state.health = { ...state.health, log: [...state.health.log, marked].slice(-resultsKept), unstarted }
      return
    }
    context.observer.onHealthCheck(exitCode === 0)
    const { status: before, failingStreak } = state.health
    state.health = nextHealth(state.health, result, { retries: plan.retries, inStartPeriod: during })
    if (state.health.status !== before) {
      context.events.publish(
        'container',
        `health_status: ${state.health.status}`,
        container.id,
        container.eventAttributes(),
      )
      await context.store.save(container)
    } else if (keepsFailing(before, failingStreak) !== keepsFailing(before, state.health.failingStreak)) {
      for (const listener of container.streakListeners) listener()
      await context.store.save(container)
    }
  }

  private async run(): Promise<CommandResult> {
    this.command = new CheckCommand(this.context, this.container, this.plan.command)
    try {
      return await this.command.run(this.plan.timeoutMs)
    } finally {
      this.command = undefined
    }
  }
}
