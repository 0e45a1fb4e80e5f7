import { listSome } from '#base/list-some.js'
import type { SwarmService, SwarmTask } from '#model/engine-api/extensions.js'
import { failureOfTaskJson, failureOfUpdateJson } from '#model/engine-api/failures.js'
import type { Failure } from '#model/monitoring/failure.js'
import { describeFailure, describeRemedy } from '#model/monitoring/failure-text.js'
import { ProgressLines, type Progress } from './lines.js'
import { failureText, isJob, isWaiting, isWanted, latestFailure, monitorMsOf } from './task-states.js'
import { updaterFor, type Snapshot, type Updater } from './updater.js'
import { WaitingReasons } from './waiting-reasons.js'

/** Passes lines on if it is given others, and keeps the count of tasks among them. */
class CountingLines extends ProgressLines {
  count = 'waiting for tasks'

  constructor(private readonly others: ProgressLines | undefined) {
    super(undefined)
  }

  override show(progress: Progress): void {
    if (progress.id === 'overall progress' || progress.id === 'job progress') this.count = progress.text
    this.others?.show(progress)
  }
}

/** Draws the progress of one service: Docker's lines for its tasks, or with `isSummary` one line that has its name. */
export class ServiceProgress {
  /** The name, the count of tasks, and what they wait for. */
  summary: string | undefined
  private readonly details: CountingLines
  private readonly reasons: WaitingReasons
  private updater: Updater | undefined
  private convergedAtMs: number | undefined
  private taskIds = new Set<string | undefined>()
  private wasRollingBack = false
  private hasAwaitedSnapshot = false
  /** The message of a rollback that had ended before its tasks were seen running. */
  private atEnd: string | undefined

  constructor(
    private readonly lines: ProgressLines,
    private readonly isSummary: boolean,
  ) {
    this.details = new CountingLines(isSummary ? undefined : lines)
    this.reasons = new WaitingReasons(this.details)
  }

  /** Returns for how long the service has had all of its tasks, or undefined if it has not. */
  update(snapshot: Snapshot, nowMs: number): number | undefined {
    const { details } = this
    const { service, tasks } = snapshot
    const { State: state, Message: message = '' } = service.UpdateStatus ?? {}
    if (state === 'rollback_started' && !this.wasRollingBack && message !== '') {
      const failure = failureOfUpdateJson(service)
      details.show({ id: 'rollback', text: failure ? describeFailure(failure, 'A new task') : message })
    }
    this.wasRollingBack = state === 'rollback_started'
    if (state === 'rollback_completed' && this.convergedAtMs === undefined) this.atEnd = message
    this.updater ??= updaterFor(service, details)
    const isConverged = (isJob(service) && this.convergedAtMs !== undefined) || this.updater.update(snapshot)
    const awaited = service.Skep?.StopWait?.Members ?? []
    this.reasons.show(tasks, nowMs)
    this.reasons.showStopWait(service, nowMs)
    if (!isConverged && this.convergedAtMs !== undefined) details.show({ id: 'verify', text: 'Detected task failure' })
    // A task may have been replaced between two rounds.
    const ids = tasks.filter(isWanted).map(({ ID }) => ID)
    const sinceMs = ids.every((id) => this.taskIds.has(id)) ? this.convergedAtMs : undefined
    this.taskIds = new Set(ids)
    this.convergedAtMs = isConverged ? (sinceMs ?? nowMs) : undefined
    const stableForMs = this.convergedAtMs === undefined ? undefined : nowMs - this.convergedAtMs
    const seconds = Math.ceil((monitorMsOf(service) - (stableForMs ?? Infinity)) / 1000)
    if (seconds > 0 && !isJob(service))
      details.show({ id: 'verify', text: `Waiting ${seconds} seconds to verify that tasks are stable...` })
    const step = isConverged ? (isJob(service) ? '' : 'verifying that they are stable') : waitOf(tasks)
    // A migration whose last run has ended has no task that could show this wait.
    const ofSnapshot = service.Skep?.SnapshotWait
    if (ofSnapshot || this.hasAwaitedSnapshot) details.show({ id: 'snapshot', text: ofSnapshot ?? 'ended' })
    this.hasAwaitedSnapshot = Boolean(ofSnapshot)
    const obstacle = findObstacle(tasks)
    const hasRemedy = obstacle !== undefined && describeRemedy(obstacle) !== undefined
    const wait = ofSnapshot ?? (awaited.length > 0 ? `waits for ${listSome(awaited)}` : step)
    this.showSummary(service, wait, { hasRemedy })
    return stableForMs
  }

  /** `verified` is the closing line for a service whose tasks run, and `word` ends its summary. */
  end(service: SwarmService, verified: string | undefined, word: string): void {
    this.showSummary(service, word, { isDone: word !== 'running' })
    if (verified === undefined || isJob(service)) return
    this.details.show({ id: 'verify', text: verified })
    if (this.atEnd) this.details.show({ id: 'rollback', text: this.atEnd })
  }

  private showSummary(
    { Spec: spec, ID: id = '' }: SwarmService,
    state: string,
    marks: Pick<Progress, 'isDone' | 'hasRemedy'>,
  ): void {
    const [name, text] = [spec?.Name ?? id, [this.details.count, state].filter(Boolean).join(', ')]
    this.summary = `${name}: ${text}`
    if (this.isSummary) this.lines.show({ id: name, text, ...marks })
  }
}

function findObstacle(tasks: readonly SwarmTask[]): Failure | undefined {
  const task = tasks.find(isWaiting)
  return task && failureOfTaskJson(task)
}

/** What the tasks that do not run yet are waiting for. */
function waitOf(tasks: readonly SwarmTask[]): string {
  const failure = findObstacle(tasks)
  // A program that is not ready may only be starting. If it fails, the report has the remedy.
  const waiting = failure?.kind === 'not-ready' ? failure.detail : tasks.find(isWaiting)?.Status?.Err
  if (waiting) return waiting.replaceAll('\n', ' ')
  const states = new Set(tasks.filter(isWanted).map(({ Status }) => Status?.State))
  if (states.has('starting')) return 'waits until a task is ready'
  if (states.has('preparing')) return 'waits until a task has its image'
  const failed = states.has('ready') ? latestFailure(tasks) : undefined
  if (failed) return `waits for a restart after ${failureText(failed).replaceAll('\n', ' ')}`
  return states.has('ready') ? 'waits until an old task has stopped' : ''
}
