import { withTimeout } from '#base/clock.js'
import { messageOf, unavailable } from '#base/errors.js'
import { Semaphore } from '#base/semaphore.js'
import { withoutMeasurements } from '#model/monitoring/problem-text.js'
import { deepEqual } from '#model/schema/equality.js'
import type { StackSource } from '#model/stacks/stack-source.js'
import { deployCommit, needsWork } from './deploy-commit.js'
import type { GitHost } from './git-host.js'
import { lookPeriodMs, Poller, type Answer } from './poller.js'
import { holdsSchedules, scheduleHoldRemedy } from '../activities/rules/schedule-hold.js'
import { awaitsImageVerdict, sourceOf } from '../stacks/rules/source.js'
import type { Jobs } from '../store/loop-jobs.js'
import type { Loop } from '../store/loop-scope.js'
import { StoreLoop, type LoopDeps, type LoopHandler } from '../store/store-loop.js'
import type { ReadTx } from '../store/store.js'

export interface SourceLoopDeps extends LoopDeps {
  git: GitHost
}

/**
 * One push can concern all stacks, so they take turns. A turn ends after `turnMs` while its work goes on, so that a long
 * build or a server that hangs holds up no other stack.
 */
const turnsAtOnce = 4
const turnMs = 10_000
/** A fetch that keeps failing may move much data each time. */
const pauseMaxMs = 16 * lookPeriodMs
/** It does not know of the holds and failures since its backup, and its volumes may still be on their way. */
const restoredError = `this swarm was restored from a backup: ${scheduleHoldRemedy}`

/** Deploys the new commits of stacks that follow a git repository. */
class SourceFollower implements LoopHandler {
  readonly name = 'sources'
  readonly ignoresTasks = true
  private readonly poller: Poller
  private readonly deployments: Jobs<Answer>
  private readonly turns = new Semaphore(turnsAtOnce)

  constructor(
    private readonly deps: SourceLoopDeps,
    loop: Loop,
  ) {
    this.poller = new Poller(deps, loop)
    this.deployments = loop.jobs({
      run: (answer, signal) => this.deployInTurn(answer, signal),
      onFailure: ({ source }, thrown) => this.recordError(source, messageOf(thrown)),
      pauseMs: (failures) => Math.min(pauseMaxMs, lookPeriodMs * 2 ** (failures - 1)),
    })
  }

  /** Each run reads all sources. */
  reset(): void {}
  observe(): void {}

  async run(): Promise<void> {
    const tx = this.deps.store.view()
    const sources = tx.list('stackSource')
    this.poller.poll(sources)
    const running = this.deployments.running()
    this.deployments.cancelWhere((job) => this.isObsolete(tx, job, running.includes(job)))
    const writes: Promise<void>[] = []
    for (const source of sources) {
      const answer = this.poller.answerFor(source)
      if (!answer || this.deployments.has(source.id)) continue
      if (answer.error === '' && needsWork(tx, source, answer.commit)) {
        if (holdsSchedules(tx)) {
          if (!isRecorded(source, restoredError)) writes.push(this.recordError(source, restoredError))
        } else if (!awaitsImageVerdict(tx, source.id, this.deps.clock.nowMs()))
          this.deployments.start(source.id, answer)
      }
      // One failed poll is no problem, unless a user waits for it.
      else if (answer.error === '' || answer.failedBefore || source.request > source.answered)
        if (!isRecorded(source, answer.error)) writes.push(this.recordError(source, answer.error))
    }
    await Promise.all(writes)
  }

  /** Other settings end the work. A request or another commit only ends the pause after a failure. */
  private isObsolete(tx: ReadTx, job: Answer, isRunning: boolean): boolean {
    const source = sourceOf(tx, job.source.id)
    if (!source || !deepEqual(source.settings, job.source.settings)) return true
    return !isRunning && this.poller.answerFor(source)?.commit !== job.commit
  }

  private async deployInTurn(answer: Answer, signal: AbortSignal): Promise<void> {
    const started = await this.turns.run(async () => {
      const work = deployCommit(this.deps, answer, signal)
      await withTimeout(this.deps.clock, turnMs, work, () => unavailable('the turn is over')).catch(() => undefined)
      return { work }
    }, signal)
    await started.work
  }

  /** Answers the request that the source had. An empty error ends an earlier one. */
  private recordError({ id, request }: StackSource, error: string): Promise<void> {
    return this.deps.store.update((tx) => {
      const source = sourceOf(tx, id)
      if (source?.request === request && !isRecorded(source, error))
        tx.update('stackSource', { ...source, error, answered: request })
    })
  }
}

/** An error that differs only in a time or a port is not worth a write each minute. */
function isRecorded(source: StackSource, error: string): boolean {
  return source.answered === source.request && withoutMeasurements(source.error) === withoutMeasurements(error)
}

/** The loop that follows git repositories. Start it while leading. */
export function sourceLoop(deps: SourceLoopDeps): StoreLoop<SourceLoopDeps> {
  return new StoreLoop(deps, SourceFollower)
}
