import { delay, type Clock } from '#base/clock.js'
import type { Logger } from '#base/log.js'
import { Semaphore } from '#base/semaphore.js'

/** One kind of work that a loop does in the background, so that a slow node delays nothing else. */
export interface JobKind<Job> {
  /** The most jobs that run at once. The others wait in order. */
  readonly atOnce?: number
  /** The signal is aborted when the job is cancelled, or the loop stops. */
  run(job: Job, signal: AbortSignal): Promise<void>
  /** Logs or records a failure. Not called for a job that was cancelled. */
  onFailure(job: Job, thrown: unknown): void | Promise<void>
  /** The backoff: how long the key stays taken after so many failures in a row. Without it, failures are not counted. */
  pauseMs?(failures: number, job: Job): number
  /** Called when a job has ended, and again when its pause has. The loop runs afterwards. */
  onEnd?(job: Job): void
}

/** What jobs need from their loop. */
export interface JobOwner {
  readonly clock: Clock
  readonly log: Logger
  readonly signal: AbortSignal
  wake(): void
  countFailure(): void
}

interface Entry<Job> {
  readonly job: Job
  readonly aborter: AbortController
  state: 'running' | 'paused' | 'rested'
  failures: number
}

/**
 * The jobs of one kind, at most one for each key. Nothing repeats a job: the loop runs when its key is free again, and
 * starts it if the store still asks for it. Jobs outlive a `reset` of the handler.
 */
export class Jobs<Job> {
  private readonly entries = new Map<string, Entry<Job>>()
  private readonly limit: Semaphore

  constructor(
    private readonly owner: JobOwner,
    private readonly kind: JobKind<Job>,
  ) {
    this.limit = new Semaphore(kind.atOnce ?? Infinity)
    owner.signal.addEventListener('abort', () => this.cancelWhere(() => true))
  }

  /** Does nothing while the key is taken. The job begins after the caller's code, so never within its transaction. */
  start(key: string, job: Job): void {
    if (this.has(key) || this.owner.signal.aborted) return
    const entry: Entry<Job> = { job, aborter: new AbortController(), state: 'running', failures: this.failuresOf(key) }
    this.entries.set(key, entry)
    void this.perform(key, entry)
  }

  /** Whether the key is taken: its job has not ended, even if it was cancelled, or it pauses after a failure. */
  has(key: string): boolean {
    return (this.entries.get(key)?.state ?? 'rested') !== 'rested'
  }

  /** Whether a job that is started now has to wait for others. */
  get isFull(): boolean {
    return this.limit.full
  }

  /** The jobs that have not ended. */
  running(): Job[] {
    return [...this.entries.values()].filter(({ state }) => state === 'running').map(({ job }) => job)
  }

  /** The failures in a row, since the key's last success or cancellation. */
  failuresOf(key: string): number {
    return this.entries.get(key)?.failures ?? 0
  }

  /** Aborts the key's job, or ends its pause, and forgets its failures. */
  cancel(key: string): void {
    const entry = this.entries.get(key)
    entry?.aborter.abort(new Error('the work is no longer needed'))
    if (entry?.state !== 'running') this.entries.delete(key)
  }

  cancelWhere(matches: (job: Job, key: string) => boolean): void {
    for (const [key, { job }] of this.entries) if (matches(job, key)) this.cancel(key)
  }

  private async perform(key: string, entry: Entry<Job>): Promise<void> {
    const { signal } = entry.aborter
    const hasFailed = await this.attempt(entry)
    if (!hasFailed || signal.aborted || !this.kind.pauseMs) this.entries.delete(key)
    else {
      entry.state = 'paused'
      const pause = delay(this.owner.clock, this.kind.pauseMs(entry.failures, entry.job), signal)
      this.reportEnd(entry.job)
      await pause.catch(() => undefined)
      entry.state = 'rested'
    }
    this.reportEnd(entry.job)
  }

  /** Resolves with whether the job has failed. */
  private async attempt(entry: Entry<Job>): Promise<boolean> {
    const { signal } = entry.aborter
    try {
      await this.limit.run(async () => (signal.aborted ? undefined : this.kind.run(entry.job, signal)), signal)
      return false
    } catch (thrown) {
      if (signal.aborted) return false
      entry.failures++
      this.owner.countFailure()
      try {
        await this.kind.onFailure(entry.job, thrown)
      } catch (err) {
        this.owner.log.debug('cannot record that work in the background has failed', { err })
      }
      return true
    }
  }

  private reportEnd(job: Job): void {
    if (this.owner.signal.aborted) return
    this.kind.onEnd?.(job)
    this.owner.wake()
  }
}
