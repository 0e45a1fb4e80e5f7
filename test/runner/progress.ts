import { formatCounts, type Counts, type Result } from './result.js'
import type { Job } from './suites.js'
import { expectedSeconds } from './times.js'
import type { Worker } from './worker.js'

/** After this time without a result, the running tests are listed. */
const silenceMaxMs = 30_000

const briefly = (counts: Counts): string => formatCounts([counts]).replaceAll(/, 0 \w+/g, '')
const formatMinutes = (seconds: number): string =>
  `${Math.floor(seconds / 60)}:${String(Math.floor(seconds % 60)).padStart(2, '0')}`

/** Prints a line for each job that ends, with the share of the expected work that is done. */
export class Progress {
  private readonly ended = new Set<string>()
  private readonly timer: NodeJS.Timeout
  private cpuSeconds = 0

  constructor(
    private readonly jobs: Job[],
    running: () => Map<Job, Worker>,
  ) {
    this.timer = setInterval(() => {
      for (const [{ name }, { current, counts }] of running())
        this.print('running', `${name}: ${briefly(counts)}, now: ${current}`)
    }, silenceMaxMs)
  }

  /** The job's output is printed only if it has failed, or is the only job. */
  show(result: Result, output: string): void {
    const { name, failures, isLeftOut, wallSeconds, cpuSeconds } = result
    this.ended.add(name)
    this.cpuSeconds += cpuSeconds
    if (isLeftOut && failures.length === 0) return
    if (failures.length > 0 || this.jobs.length === 1) console.log(output)
    const state = failures.length > 0 ? 'FAILED' : result.passed === 0 && result.skipped > 0 ? 'skipped' : 'ok'
    this.print(state, `${name}: ${briefly(result)} (${wallSeconds.toFixed(1)} s, CPU ${cpuSeconds.toFixed(1)} s)`)
    this.timer.refresh()
  }

  end(): void {
    clearInterval(this.timer)
    console.log(`This run took ${formatMinutes(process.uptime())}, and ${formatMinutes(this.cpuSeconds)} of CPU time.`)
  }

  private print(state: string, text: string): void {
    const sum = (jobs: Job[]): number => jobs.reduce((total, job) => total + expectedSeconds(job), 0)
    const percent = Math.floor(100 * (sum(this.jobs.filter(({ name }) => this.ended.has(name))) / sum(this.jobs)))
    const time = formatMinutes(process.uptime())
    console.log(`${time.padStart(5)} ${String(percent).padStart(3)}% ${state.padEnd(7)} ${text}`)
  }
}
