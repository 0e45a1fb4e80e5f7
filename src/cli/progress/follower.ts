import { kindOf, messageOf } from '#base/errors.js'
import type { RolloutJson, SwarmService } from '#model/engine-api/extensions.js'
import { failureOfVerdictJson } from '#model/engine-api/failures.js'
import type { Context } from '../context.js'
import { CanaryWatch } from './canary-watch.js'
import { findAwaitedCanary, findRunningMigration } from './dependency-watch.js'
import { describeSetback, type Setback } from './failure-report.js'
import type { ProgressLines } from './lines.js'
import type { Rounds } from './rounds.js'
import { ServiceProgress } from './service-progress.js'
import type { SlowStarts } from './slow-starts.js'
import { isJob, isRunning } from './task-states.js'
import type { Snapshot } from './updater.js'
import { WaitWithoutVerdict } from './without-verdict.js'

/** A change that a command has made. */
export interface FollowedChange {
  /** The service's name or id. */
  ref: string
  /** Its `ID` in the service's `Skep.Rollouts`. Without one, the command follows the change that is under way. */
  rollout?: number | undefined
}

export interface FollowOptions {
  /** The user has asked for the rollback, so it is no failure. */
  wantsRollback: boolean
  /** Whether to wait for figures that decide about a canary. */
  awaitsCanary: boolean
  /** One line with its name for each service, instead of one for each task. */
  isSummary: boolean
}

export interface Result {
  /** The closing line. */
  text?: string
  /** A closing line that only says that the service is done. */
  verified?: string
  warning?: string
  failure?: string
  /** It has no verdict yet, because it waits for a user's decision. */
  isAtCanary?: boolean
}

/** Follows one change of a service to its verdict. */
export class Follower {
  readonly ref: string
  result: Result | undefined
  private readonly shown: ServiceProgress
  private readonly canary: CanaryWatch
  /** The tasks that were up to date while the change was the newest. */
  private ownTaskIds = new Set<string | undefined>()
  private withoutVerdict: WaitWithoutVerdict | undefined
  private rollout: number | undefined
  private serviceId: string | undefined
  private migration: { service: SwarmService; taskId: string } | undefined

  constructor(
    private readonly context: Context,
    private readonly rounds: Rounds,
    lines: ProgressLines,
    change: FollowedChange,
    private readonly options: FollowOptions,
    private readonly slowStarts: SlowStarts,
  ) {
    this.ref = change.ref
    this.rollout = change.rollout
    this.shown = new ServiceProgress(lines, options.isSummary)
    this.canary = new CanaryWatch(context, lines, options.awaitsCanary, options.isSummary)
  }

  /** `web: 1 out of 2 tasks, waits until db is healthy` */
  get progress(): string | undefined {
    return this.shown.summary
  }

  /** Reads and shows the state of this round. Throws if the daemon does not answer. */
  async advance(): Promise<void> {
    if (this.result) return this.showMigration()
    const read = await this.rounds.service(this.ref).catch((thrown: unknown) => {
      if (kindOf(thrown) !== 'notFound') throw thrown
    })
    this.serviceId ??= read?.service.ID
    if (!read) return void (this.result = { failure: `Service ${this.ref} was removed.` })
    // A new service of the same name counts its changes from the start again.
    if (read.service.ID !== this.serviceId)
      return void (this.result = { failure: `Service ${this.ref} was replaced, by a restore or after its removal.` })
    const { service, atMs } = read
    const records = service.Skep?.Rollouts ?? []
    if (!this.withoutVerdict) this.rollout ??= records.find(({ Outcome }) => Outcome === 'running')?.ID
    const at = records.findIndex(({ ID }) => ID === this.rollout)
    const [own, next] = at < 0 ? [] : records.slice(at)
    // A record that is gone has had many successors.
    if (records.length > 0 && this.rollout !== undefined && (!own || own.Outcome === 'superseded'))
      return this.fail(service, { kind: 'superseded' })
    const isOpen = !own || own.Outcome === 'running'
    if (isOpen && service.Skep?.Canary?.State === 'waiting') return this.followCanary(service)
    if (service.Skep?.Schedule && own?.Outcome !== 'failed') {
      const { NextRun: nextRun = 'never' } = service.Skep.Schedule
      const text = `${service.Spec?.Name ?? this.ref} runs on its schedule. Next run: ${nextRun}`
      return void (this.result = { text })
    }
    const [tasks, activeNodes] = await Promise.all([
      this.rounds.currentTasks(service.ID ?? this.ref),
      this.rounds.activeNodes(),
    ])
    const snapshot = {
      service,
      tasks,
      activeNodes,
      rollback: service.UpdateStatus?.State?.startsWith('rollback') === true,
    }
    if (!next) this.ownTaskIds = new Set(tasks.map(({ ID }) => ID))
    const stableForMs = this.shown.update(snapshot, atMs)
    const verdict = own
      ? await this.readVerdict(own, next, snapshot)
      : this.ensureWaitWithoutVerdict(service).check(snapshot, stableForMs, atMs)
    await this.slowStarts.update(service, verdict ? [] : tasks)
    if (verdict !== 'completed') return verdict && this.fail(service, verdict)
    const taskId = this.options.isSummary ? await findRunningMigration(this.rounds, snapshot) : undefined
    if (taskId === undefined) return this.complete(service, own?.Message)
    this.migration = { service, taskId }
    this.result = {}
    this.shown.end(service, undefined, 'running')
  }

  /**
   * A migration that outlasts the monitoring period gets a good verdict, and can still fail. The services that wait for it
   * then report the failure, so this only keeps its line true.
   */
  private async showMigration(): Promise<void> {
    if (!this.migration) return
    const { service, taskId } = this.migration
    const tasks = await this.rounds.currentTasks(service.ID ?? this.ref).catch((thrown: unknown) => {
      if (kindOf(thrown) !== 'notFound') throw thrown
      return []
    })
    const state = tasks.find(({ ID }) => ID === taskId)?.Status?.State ?? 'ended'
    if (state === 'running') return
    this.migration = undefined
    if (state === 'complete') this.complete(service, undefined)
    else this.shown.end(service, undefined, state)
  }

  private ensureWaitWithoutVerdict(service: SwarmService): WaitWithoutVerdict {
    const warn = (text: string): unknown => this.context.stderr.write(`${text}\n`)
    return (this.withoutVerdict ??= new WaitWithoutVerdict(service, this.options.wantsRollback, warn))
  }

  /** `next` is the record after the command's own. After an automatic rollback, the command waits for that too. */
  private async readVerdict(
    own: RolloutJson,
    next: RolloutJson | undefined,
    snapshot: Snapshot,
  ): Promise<'completed' | Setback | undefined> {
    if (own.Outcome === 'running') {
      const canary = await findAwaitedCanary(this.rounds, snapshot)
      return canary && { kind: 'failed', failure: canary }
    }
    const failure = failureOfVerdictJson(own)
    if (!failure) return own.Outcome === 'completed' ? 'completed' : { kind: 'superseded' }
    if (own.Outcome === 'failed') return { kind: 'failed', failure, taskId: own.TaskID }
    if (next?.Outcome === 'running') return undefined
    const ofRollback = next?.Outcome === 'failed' && failureOfVerdictJson(next)
    return ofRollback
      ? { kind: 'failed', failure: ofRollback, taskId: next.TaskID, rolledBack: failure }
      : { kind: 'rolled-back', failure, isOver: next?.Outcome === 'completed' }
  }

  private followCanary(service: SwarmService): void {
    try {
      if (!this.canary.shouldWait(service)) this.result = { isAtCanary: true }
    } catch (thrown) {
      this.result = { failure: messageOf(thrown) }
    }
  }

  private complete(service: SwarmService, remark: string | undefined): void {
    const what = isJob(service) ? `Job ${this.ref} complete` : `Service ${this.ref} converged`
    this.shown.end(service, what, 'done')
    this.result = this.options.isSummary ? { verified: `verify: ${what}` } : {}
    if (remark) this.result.warning = `${service.Spec?.Name ?? this.ref}: ${remark}`
  }

  private async fail(service: SwarmService, setback: Setback): Promise<void> {
    const failure = await describeSetback(this.context, service, setback)
    const isBack = setback.kind === 'rolled-back' && setback.isOver
    const isServing = setback.kind === 'failed' && this.options.isSummary && (await this.runsEarlierVersion(service))
    const word = isServing ? 'stopped updating; the earlier version still runs' : setback.kind.replace('-', ' ')
    this.shown.end(service, isBack ? `Service ${this.ref} converged` : undefined, word)
    this.result = { failure }
  }

  private async runsEarlierVersion({ ID: id = '' }: SwarmService): Promise<boolean> {
    const tasks = await this.context.api.tasks.list({ service: [id], 'desired-state': ['running'] }).catch(() => [])
    return tasks.some((task) => isRunning(task) && !this.ownTaskIds.has(task.ID))
  }
}
