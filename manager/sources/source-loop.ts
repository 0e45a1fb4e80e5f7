import { messageOf } from '#base/errors.js'
import { withoutMeasurements } from '#model/monitoring/problem-text.js'
import { deepEqual } from '#model/schema/equality.js'
import { runningBuildOf } from '#model/stacks/source-build.js'
import type { StackSource } from '#model/stacks/stack-source.js'
import { explainActivity } from '../stacks/rules/operations/activity-text.js'
import { findDeploymentBlocker } from '../stacks/rules/operations/turns.js'
import { cancelBuild, endAbandonedBuild, openBuildOf } from './builds.js'
import { deployCommit, needsWork, type DeployDeps, type Deployment } from './deploy-commit.js'
import { NewerCommits } from './newer-commits.js'
import { lookPeriodMs, Poller } from './poller.js'
import { Turns } from './turns.js'
import { holdsSchedules, scheduleHoldRemedy } from '../activities/rules/schedule-hold.js'
import { holdOf } from '../stacks/rules/hold.js'
import { sourceOf } from '../stacks/rules/source.js'
import type { Jobs } from '../store/loop-jobs.js'
import type { Loop } from '../store/loop-scope.js'
import { StoreLoop, type LoopDeps, type LoopHandler } from '../store/store-loop.js'
import type { ReadTx } from '../store/store.js'
import { explainOlderNodes } from '../store/releases.js'

export type SourceLoopDeps = LoopDeps & DeployDeps

/** A fetch that keeps failing may move much data each time. */
const pauseMaxMs = 16 * lookPeriodMs
/** It does not know of the holds and failures since its backup, and its volumes may still be on their way. */
const restoredError = `this swarm was restored from a backup: ${scheduleHoldRemedy}`

/** Deploys the new commits of stacks that follow a git repository. */
class SourceFollower implements LoopHandler {
  readonly name = 'sources'
  readonly ignoresTasks = true
  private readonly poller: Poller
  private readonly deployments: Jobs<Deployment>
  private readonly newerCommits: NewerCommits

  constructor(
    private readonly deps: SourceLoopDeps,
    loop: Loop,
  ) {
    this.poller = new Poller(deps, loop)
    const turns = new Turns(deps.clock)
    this.deployments = loop.jobs({
      run: (job, signal) => turns.run(() => deployCommit(deps, job, signal), signal),
      onFailure: ({ source }, thrown) => this.recordError(source, messageOf(thrown)),
      pauseMs: (failures) => Math.min(pauseMaxMs, lookPeriodMs * 2 ** (failures - 1)),
    })
    this.newerCommits = new NewerCommits(deps, loop, (job) => this.deployments.cancelWhere((one) => one === job))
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
    this.newerCommits.keepFor(running)
    const writes: Promise<void>[] = []
    for (const source of sources) {
      const answer = this.poller.answerFor(source)
      const job = running.find((one) => one.source.id === source.id)
      if (holdOf(tx, source.id) && source.head?.state === 'deploying' && runningBuildOf(source)) {
        writes.push(this.recordHold(source.id))
        continue
      }
      if (!job && openBuildOf(source)) {
        writes.push(this.recordAbandonedBuild(source.id))
        continue
      }
      if (job && answer?.error === '' && !this.isObsolete(tx, job, true)) this.newerCommits.check(job, answer)
      if (!answer || this.deployments.has(source.id)) continue
      const start = (): void =>
        this.deployments.start(source.id, { source: answer.source, commit: answer.commit, polled: answer })
      if (answer.error === '' && needsWork(tx, source, answer.commit)) {
        const blocker = findDeploymentBlocker(tx, 'followed-commit', source.id, this.deps.clock.nowMs())
        const wait = holdsSchedules(tx) ? restoredError : explainOlderNodes(tx)
        if (wait !== undefined) {
          if (!isRecorded(source, wait)) writes.push(this.recordError(source, wait))
        } else if (!blocker) start()
        // A user who waits for an answer must not wait for hours.
        else if (!blocker.isPassing && source.request > source.answered)
          writes.push(this.recordError(source, explainActivity(blocker.activity)))
      }
      // One failed poll is no problem, unless a user waits for it.
      else if (answer.error === '' || answer.failedBefore || source.request > source.answered)
        if (!isRecorded(source, answer.error)) writes.push(this.recordError(source, answer.error))
    }
    await Promise.all(writes)
  }

  /** Other settings end the work, and so does the cancellation of its build. A request or another commit ends the pause after a failure. */
  private isObsolete(tx: ReadTx, job: Deployment, isRunning: boolean): boolean {
    const source = sourceOf(tx, job.source.id)
    if (!source || !deepEqual(source.settings, job.source.settings)) return true
    if (!isRunning) return this.poller.answerFor(source)?.commit !== job.commit
    if (job.buildId === undefined) return false
    // A source that was removed and added again does not list the build.
    return (source.builds?.find(({ id }) => id === job.buildId)?.result ?? 'cancelled') === 'cancelled'
  }

  private recordHold(stack: string): Promise<void> {
    return this.deps.store.update((tx) => {
      const source = sourceOf(tx, stack)
      if (source?.head?.state === 'deploying' && holdOf(tx, stack))
        tx.update('stackSource', {
          ...cancelBuild(source, 'the stack was held'),
          head: { ...source.head, state: 'held' },
        })
    })
  }

  private recordAbandonedBuild(stack: string): Promise<void> {
    return this.deps.store.update((tx) => {
      const source = sourceOf(tx, stack)
      if (source) tx.update('stackSource', endAbandonedBuild(source, this.deps.clock.nowMs()))
    })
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
