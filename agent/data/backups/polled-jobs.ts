import type { Clock, Timer } from '#base/clock.js'
import { unavailable } from '#base/errors.js'
import type { JobCall, JobReport } from '#model/backups/backup-jobs.js'
import type { BackupProgress } from '#model/data/volume-backup.js'

const answerAfterMs = 1_000
/** Longer than an election takes. */
const abandonAfterMs = 30_000

interface Job<Result> {
  result: Promise<Result>
  aborter: AbortController
  state: { hasEnded: boolean; progress?: BackupProgress }
  /** Wakes the questions that wait for the end. */
  waiters: Set<() => void>
  timer?: Timer
}

/**
 * Work that outlasts a question. The leader asks until it has ended, and it is given up when nobody asks any more. Work
 * that is costly to repeat may go on without a leader, because the next one may take minutes to ask for it.
 */
export class PolledJobs<Result> implements AsyncDisposable {
  private readonly jobs = new Map<string, Job<Result>>()

  constructor(private readonly clock: Clock) {}

  /**
   * Starts or joins the job with this key. Once it has returned a result or an error, asking again starts a new job. If
   * `isAskerGone` says so, the silence was no decision, and the job goes on as far as it can alone.
   */
  async poll(
    key: string,
    work: (call: JobCall) => Promise<Result>,
    isAskerGone?: () => boolean,
  ): Promise<JobReport<Result>> {
    const job = this.jobs.get(key) ?? startJob(work)
    this.jobs.set(key, job)
    const endJob = (): void => {
      job.timer?.cancel()
      job.aborter.abort(unavailable('the managers no longer ask for the backup or restore'))
      if (this.jobs.get(key) === job) this.jobs.delete(key)
    }
    const onSilence = (): void => {
      const { hasEnded, progress } = job.state
      if (hasEnded || progress?.awaitsFreeze || !isAskerGone?.()) endJob()
      else job.timer = this.clock.setTimer(abandonAfterMs, onSilence)
    }
    job.timer?.cancel()
    job.timer = this.clock.setTimer(abandonAfterMs, onSilence)
    if (!job.state.hasEnded) await this.waitBriefly(job)
    if (!job.state.hasEnded) return { progress: job.state.progress }
    endJob()
    return { result: await job.result }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const { timer, aborter } of this.jobs.values()) {
      timer?.cancel()
      aborter.abort(unavailable('the daemon is stopping'))
    }
    await Promise.allSettled([...this.jobs.values()].map(({ result }) => result))
  }

  private waitBriefly({ waiters }: Job<Result>): Promise<void> {
    return new Promise((resolve) => {
      const wake = (): void => {
        timer.cancel()
        waiters.delete(wake)
        resolve()
      }
      const timer = this.clock.setTimer(answerAfterMs, wake)
      waiters.add(wake)
    })
  }
}

function startJob<Result>(work: (call: JobCall) => Promise<Result>): Job<Result> {
  const aborter = new AbortController()
  const state: Job<Result>['state'] = { hasEnded: false }
  const waiters = new Set<() => void>()
  const wakeAll = (): void => {
    for (const wake of waiters) wake()
  }
  const onProgress = (progress: BackupProgress): void => {
    state.progress = progress
    // Other nodes may be waiting for this one.
    if (progress.awaitsFreeze) wakeAll()
  }
  const result = work({ signal: aborter.signal, onProgress })
  const noteEnd = (): void => {
    state.hasEnded = true
    wakeAll()
  }
  result.then(noteEnd, noteEnd)
  return { result, aborter, state, waiters }
}
