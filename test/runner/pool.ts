import { availableParallelism } from 'node:os'
import { join } from 'node:path'
import { anySignal } from '#base/abort.js'
import { skipPrefix } from '../support/skip.js'
import { emptyResult, type Result } from './result.js'
import type { Job, Suite } from './suites.js'
import { Worker } from './worker.js'

export interface PoolOptions {
  /** How many jobs run at once. */
  size: number
  /** For the output of the workers. */
  logFolder: string
  /** A job that takes longer is aborted, and fails. */
  jobMaxMs: number
  graceMs: number
  /** Aborts the running jobs, and leaves out the others. */
  stop: AbortSignal
  findNode(version: string | undefined): string
  onResult(result: Result, output: string): void
}

const emulatedJobMaxMs = 4 * 3_600_000
/**
 * Each program that a test starts begins as a copy of its worker. Beyond this size, that costs more than a new worker does.
 * Files that compute start few programs, and gain from the code that earlier ones have warmed up.
 */
const residentBytesMax = { computing: 900 * 2 ** 20, other: 350 * 2 ** 20 }
const suiteOf = (job: Job): Suite | undefined => ('suite' in job ? job.suite : undefined)
const emulates = (job: Job): boolean => suiteOf(job)?.emulates === true
const computes = (job: Job): boolean => !('suite' in job) || job.suite.computes === true

/** Runs jobs side by side, in processes that are used again for the next job of the same suite. */
export class Pool {
  readonly running = new Map<Job, Worker>()
  private idle: { suite: Suite | undefined; worker: Worker }[] = []
  private readonly endings: Promise<void>[] = []
  private workerCount = 0

  constructor(private readonly options: PoolOptions) {}

  /** Starts the jobs in their order. Ends all its workers, because a process can load a test file only once. */
  async run(jobs: Job[]): Promise<void> {
    const queue = [...jobs]
    const active = new Set<Promise<unknown>>()
    while (queue.length > 0 || active.size > 0) {
      const job = active.size < this.options.size ? this.takeNext(queue) : undefined
      if (!job) await Promise.race(active)
      else if (this.options.stop.aborted) this.options.onResult({ ...emptyResult(job.name), isLeftOut: true }, '')
      else {
        const done: Promise<unknown> = this.runJob(job).then(() => active.delete(done))
        active.add(done)
      }
      const needless = this.idle.filter(({ suite }) => !queue.some((next) => suiteOf(next) === suite))
      this.idle = this.idle.filter((one) => !needless.includes(one))
      for (const { worker } of needless) this.retire(worker)
    }
    await Promise.all(this.endings)
  }

  /**
   * One job that computes always runs, to use the CPU time that the others leave while they wait. Even such jobs wait for
   * a fifth of their time, so one more than there are CPUs runs once no others are left.
   */
  private takeNext(queue: Job[]): Job | undefined {
    const running = [...this.running.keys()]
    const computing = running.filter(computes).length
    const computingMax = availableParallelism() + Number(computing === running.length && queue.every(computes))
    const hasRoomFor = (job: Job): boolean =>
      computes(job) ? computing < computingMax : !(emulates(job) && running.some(emulates))
    const index = queue.findIndex(computing === 0 && queue.some(computes) ? computes : hasRoomFor)
    return index < 0 ? undefined : queue.splice(index, 1)[0]
  }

  private async runJob(job: Job): Promise<void> {
    const { stop, jobMaxMs, onResult } = this.options
    const suite = suiteOf(job)
    let worker: Worker
    try {
      worker = this.takeWorker(suite)
    } catch (thrown) {
      return onResult({ ...emptyResult(job.name), failures: [`cannot be started: ${String(thrown)}`] }, '')
    }
    this.running.set(job, worker)
    const started = performance.now()
    const limitMs = emulates(job) ? emulatedJobMaxMs : jobMaxMs
    const limit = new AbortController()
    const timer = setTimeout(() => limit.abort(`not over after ${limitMs / 1000} s, in: ${worker.current}`), limitMs)
    const counts = await worker.run(job, anySignal(stop, limit.signal))
    clearTimeout(timer)
    this.running.delete(job)

    const output = worker.takeOutput()
    const wallSeconds = (performance.now() - started) / 1000
    const failures = limit.signal.aborted ? [...counts.failures, String(limit.signal.reason)] : counts.failures
    const skipReasons = [...new Set(output.match(new RegExp(`(?<=^${skipPrefix}).*`, 'gm')))]
    onResult({ ...counts, name: job.name, failures, wallSeconds, skipReasons, isLeftOut: stop.aborted }, output)
    // A failed test may leave state in its process that would fail the next file.
    const isLarge = worker.readResidentBytes() > residentBytesMax[computes(job) ? 'computing' : 'other']
    if (failures.length > 0 || isLarge) this.retire(worker)
    else this.idle.push({ suite, worker })
  }

  private takeWorker(suite: Suite | undefined): Worker {
    const free = this.idle.findLast((one) => one.suite === suite)
    this.idle = this.idle.filter((one) => one !== free)
    if (free) return free.worker
    const { logFolder, graceMs, findNode } = this.options
    const logPath = join(logFolder, `${suite?.name ?? 'checks'}-${process.pid}-${++this.workerCount}.log`)
    return new Worker({ node: findNode(suite?.nodeVersion), env: suite?.env, logPath, graceMs })
  }

  private retire(worker: Worker): void {
    const { history } = worker
    const name = `the process of ${history.at(-1)}${history.length > 1 ? ` and ${history.length - 1} files before it` : ''}`
    this.endings.push(
      worker.end().then((failure) => {
        if (failure !== undefined)
          this.options.onResult({ ...emptyResult(name), failures: [failure], suspects: history }, history.join('\n'))
      }),
    )
  }
}
