import { isDeepStrictEqual } from 'node:util'
import type { SwarmService } from '#model/engine-api/extensions.js'
import { autoscaleLabel } from '#model/services/autoscale.js'
import { taskIdIn } from '#model/services/rollout-record.js'
import type { DependencyWatch } from './dependency-watch.js'
import { FailedAttempts } from './failed-attempts.js'
import type { Setback } from './failure-report.js'
import { isJob, monitorMsOf } from './task-states.js'
import type { Snapshot } from './updater.js'

/** Judges a change by the service's tasks, where there is no verdict to read: under a leader of 0.3.0. */
export class OwnJudgement {
  private readonly attempts = new FailedAttempts()
  private readonly version: unknown
  /** Why the update was rolled back. */
  private rolledBack: string | undefined
  /** When a service that scales by itself first had all of its tasks, and how many. */
  private converged: { atMs: number; replicas: number | undefined } | undefined

  /** `service` is as it was first read after the change. */
  constructor(
    service: SwarmService,
    private readonly wantsRollback: boolean,
  ) {
    this.version = versionOf(service)
  }

  /** Whether a user has given the service another spec. */
  isSuperseded(service: SwarmService): boolean {
    if (isDeepStrictEqual(versionOf(service), this.version)) return false
    const { State: state = '', Message: message = '' } = service.UpdateStatus ?? {}
    return this.wantsRollback || !state.startsWith('rollback') || message.startsWith('manually')
  }

  /** `stableForMs` is undefined unless the service has all of its tasks. Returns undefined while the wait goes on. */
  async check(
    snapshot: Snapshot,
    stableForMs: number | undefined,
    nowMs: number,
    dependencies: DependencyWatch,
  ): Promise<'completed' | Setback | undefined> {
    const { service } = snapshot
    const { State: state = '', Message: message = '' } = service.UpdateStatus ?? {}
    if (state.endsWith('paused'))
      return { kind: 'failed', message, task: taskIdIn(message), paused: state === 'paused' ? 'update' : 'rollback' }
    if (state.startsWith('rollback') && !this.wantsRollback) this.rolledBack ??= message
    const { rolledBack } = this
    const lastingMs = this.despiteScaling(service, stableForMs, nowMs)
    // During an update, the managers decide whether it has failed.
    const isRollingOut = state === 'updating' || state === 'rollback_started'
    const own = isRollingOut ? undefined : this.attempts.check(snapshot, nowMs)
    if (lastingMs === undefined) {
      const failure = own ?? (await dependencies.check(snapshot, nowMs))
      return failure && { kind: 'failed', message: failure.text, task: failure.task, rolledBack }
    }
    if (isRollingOut || (lastingMs < monitorMsOf(service) && !isJob(service))) return undefined
    return rolledBack === undefined || isJob(service)
      ? 'completed'
      : { kind: 'rolled-back', message: rolledBack, isOver: true }
  }

  /** Tasks that automatic scaling adds or removes afterwards are no failure, and must not make the wait endless. */
  private despiteScaling({ Spec: spec }: SwarmService, stableForMs: number | undefined, nowMs: number) {
    const replicas = spec?.Mode?.Replicated?.Replicas
    if (spec?.Labels?.[autoscaleLabel] !== undefined && this.converged && this.converged.replicas !== replicas)
      return nowMs - this.converged.atMs
    this.converged = stableForMs === undefined ? undefined : { atMs: nowMs - stableForMs, replicas }
    return stableForMs
  }
}

/** The spec without what the managers change by themselves. */
function versionOf({ Spec: spec = {} }: SwarmService): unknown {
  const { Mode: mode, TaskTemplate: task, ...rest } = spec
  return [rest, { ...task, ForceUpdate: 0 }, spec.Labels?.[autoscaleLabel] === undefined && mode]
}
