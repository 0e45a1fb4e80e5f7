import { kindOf } from '#base/errors.js'
import { shortCommit } from '#model/stacks/stack-source.js'
import { cancelBuild } from './builds.js'
import { checkOutNewest, type DeployDeps, type Deployment } from './deploy-commit.js'
import { lookPeriodMs, type Answer } from './poller.js'
import { Turns } from './turns.js'
import { sourceOf } from '../stacks/rules/source.js'
import type { Jobs } from '../store/loop-jobs.js'
import type { Loop } from '../store/loop-scope.js'

interface Check {
  job: Deployment
  answer: Answer
}

/**
 * Ends the work on a commit once a newer one changes the stack. The newer one is rendered first, because in a repository
 * with frequent pushes to other directories, a long build would otherwise never finish.
 */
export class NewerCommits {
  private readonly checks: Jobs<Check>

  constructor(
    private readonly deps: DeployDeps,
    loop: Loop,
    private readonly cancel: (job: Deployment) => void,
  ) {
    const turns = new Turns(deps.clock)
    this.checks = loop.jobs({
      run: (check, signal) => turns.run(() => this.compare(check, signal), signal),
      // The older commit goes on, and the deployment of the newer one reports the error.
      onFailure: () => undefined,
      pauseMs: () => lookPeriodMs,
    })
  }

  /** `answer` is the latest poll of the stack that `job` works on. */
  check(job: Deployment, answer: Answer): void {
    // A job that waits for its turn will fetch the newest commit.
    if (!job.hasBegun || answer.commit === job.commit || answer.commit === job.passedCommit) return
    const running = this.checks.running()
    // A new poll ends the pause after a failure.
    this.checks.cancelWhere((one) => one.job === job && one.answer !== answer && !running.includes(one))
    this.checks.start(job.source.id, { job, answer })
  }

  /** Ends the checks for all other deployments. */
  keepFor(running: readonly Deployment[]): void {
    this.checks.cancelWhere(({ job }) => !running.includes(job))
  }

  private async compare({ job, answer }: Check, signal: AbortSignal): Promise<void> {
    let digest: string | undefined
    try {
      await using checkout = await checkOutNewest(this.deps, job, signal)
      // The branch may have moved since it was polled.
      answer.commit = checkout.commit
      if (checkout.commit === job.commit) return
      digest = (await checkout.render()).digest
    } catch (thrown) {
      if (kindOf(thrown) !== 'invalid' || signal.aborted) throw thrown
    }
    if (digest !== undefined && digest === job.digest) {
      job.passedCommit = answer.commit
      return
    }
    const isCancelled = await this.deps.store.update((tx) => {
      const source = sourceOf(tx, job.source.id)
      if (signal.aborted || !source) return false
      if (source.head?.state !== 'deploying') return job.buildId === undefined
      tx.update('stackSource', cancelBuild(source, `commit ${shortCommit(answer.commit)} is newer`))
      return true
    })
    if (isCancelled) this.cancel(job)
    // The commit has reached the services, and its job is about to end.
    else job.passedCommit = answer.commit
  }
}
