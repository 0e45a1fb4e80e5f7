import { isDeepStrictEqual } from 'node:util'
import type { SwarmService } from '#model/engine-api/extensions.js'
import { waitingMaxMs } from '#model/services/start-limits.js'
import type { Failure } from '#model/monitoring/failure.js'
import { failureOfVerdictJson, failureOfUpdateJson } from '#model/engine-api/failures.js'
import type { Setback } from './failure-report.js'
import { isJob, monitorMsOf, waitsForTurn } from './task-states.js'
import type { Snapshot } from './updater.js'

/** A service that starts at once is not worth a warning. */
const warnAfterMs = 20_000

/**
 * Waits as the docker client does, where no verdict is to come: until the daemon pauses the update, or all tasks have run
 * for the monitoring period. Docker's engine gives no verdicts. Nor does the leader give a second
 * one on a change that has failed, although its service may recover.
 */
export class WaitWithoutVerdict {
  /** Why the update was rolled back. */
  private rolledBack: Failure | undefined
  private lackingSinceMs: number | undefined
  private hasWarned = false

  /** `first` is the service as it was first read after the change. */
  constructor(
    private readonly first: SwarmService,
    private readonly wantsRollback: boolean,
    private readonly warn: (text: string) => void,
  ) {}

  /** `stableForMs` is undefined unless the service has all of its tasks. Returns undefined while the wait goes on. */
  check(snapshot: Snapshot, stableForMs: number | undefined, nowMs: number): 'completed' | Setback | undefined {
    const { service } = snapshot
    const { State: state = '', Message: message = '' } = service.UpdateStatus ?? {}
    if (state === 'paused' || state === 'rollback_paused') {
      const kind = state === 'paused' ? 'update-paused' : 'rollback-paused'
      const known = failureOfUpdateJson(service)
      return {
        kind: 'failed',
        failure: known?.kind === kind ? known : { kind, cause: { kind: 'error', detail: message } },
      }
    }
    if (snapshot.rollback && !this.wantsRollback)
      this.rolledBack ??= failureOfUpdateJson(service) ?? { kind: 'rolled-back' }
    else if (!isDeepStrictEqual(containerOf(service), containerOf(this.first))) return { kind: 'superseded' }
    const isRollingOut = state === 'updating' || state === 'rollback_started'
    if (stableForMs === undefined) return this.checkLack(snapshot, isRollingOut, nowMs)
    if (isJob(service)) return isRollingOut ? undefined : 'completed'
    if (isRollingOut || stableForMs < monitorMsOf(service)) return undefined
    return this.rolledBack === undefined ? 'completed' : { kind: 'rolled-back', failure: this.rolledBack, isOver: true }
  }

  /** A failed verdict stands if the service does not recover in time. Without one, the wait has no end. */
  private checkLack({ service, tasks }: Snapshot, isRollingOut: boolean, nowMs: number): Setback | undefined {
    const last = service.Skep?.Rollouts?.at(-1)
    if (last && isRollingOut && !tasks.some(waitsForTurn)) this.lackingSinceMs = nowMs
    const lackingMs = nowMs - (this.lackingSinceMs ??= nowMs)
    const failure = last?.Outcome === 'failed' && failureOfVerdictJson(last)
    if (failure) return lackingMs < waitingMaxMs ? undefined : { kind: 'failed', failure, taskId: last.TaskID }
    if (lackingMs < warnAfterMs || this.hasWarned) return undefined
    this.hasWarned = true
    this.warn(
      `The daemon gives no verdict on ${service.Spec?.Name}, so the command waits even if its tasks keep failing. Set a limit with --timeout.`,
    )
    return undefined
  }
}

const containerOf = ({ Spec: spec }: SwarmService): unknown => spec?.TaskTemplate?.ContainerSpec
