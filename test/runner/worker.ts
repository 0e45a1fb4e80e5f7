import { spawn, type ChildProcess } from 'node:child_process'
import { closeSync, fstatSync, openSync, readFileSync, readSync } from 'node:fs'
import { delimiter, dirname, join } from 'node:path'
import { noCounts, type Counts } from './result.js'
import { root, type Job } from './suites.js'
import type { Order, Report } from './worker-main.js'
import { loadTypeScript } from '../support/typescript-loader.js'

export interface WorkerOptions {
  node: string
  env: NodeJS.ProcessEnv | undefined
  logPath: string
  /** How long an aborted job may take for its current test and its clean-up, and a process to end after its last job. */
  graceMs: number
}

/** A process says itself what keeps it alive, unless its event loop is blocked. This is the extra time for that. */
const overdueMs = 30_000
/** Of a job's longer output, only the beginning and the end are read. */
const outputMaxBytes = 2 ** 19

/**
 * A worker has all of the source in its heap. With V8's defaults, the buffers of tests make it mark that heap again and again,
 * and forget compiled code that the next file needs. Parallel marking gains nothing while all CPUs are busy. A still
 * larger heap would slow down the start of every program, which begins as a copy of the worker.
 */
const heapFlags = [
  ...['--min-semi-space-size=16', '--max-semi-space-size=16', '--initial-old-space-size=320'],
  ...['--external-memory-accounted-in-global-limit', '--no-flush-bytecode', '--single-threaded-gc'],
]

/** The runner's side of `worker-main.ts`. */
export class Worker {
  /** The test or hook that started last. */
  current = ''
  /** Of its present job, so far. */
  counts = noCounts
  /** The names of the jobs that it has run. */
  readonly history: string[] = []
  private readonly child: ChildProcess
  /** Resolves to the exit code or signal. */
  private readonly ended: Promise<string>
  private readonly log: number
  private readBytes = 0
  /** Whether `run` has already accounted for the end of the process. */
  private endedInJob = false

  constructor(private readonly options: WorkerOptions) {
    this.log = openSync(options.logPath, 'a+')
    const env = { ...process.env, ...options.env }
    // Programs that begin with `#!/usr/bin/env node` get the same version.
    if (options.node !== process.execPath) env['PATH'] = [dirname(options.node), env['PATH']].join(delimiter)
    // Linux shares CPU time among sessions first (sched(7), "autogroup"), and each daemon of a lab has its own. In one
    // session, all tests together would get no more than one daemon.
    this.child = spawn(options.node, [...heapFlags, loadTypeScript, join(import.meta.dirname, 'worker-main.ts')], {
      cwd: root,
      env,
      stdio: ['ignore', this.log, this.log, 'ipc'],
      detached: true,
    })
    // What its tests have started must not outlive it.
    this.child.once('exit', () => this.kill())
    this.ended = new Promise((resolve) => {
      this.child.once('error', ({ message }) => resolve(message))
      this.child.once('close', (code, signal) => resolve(signal ?? `exit code ${code}`))
    })
  }

  /** Once `signal` aborts, the remaining tests are left out, and the process is killed unless the job ends in time. */
  async run(job: Job, signal: AbortSignal): Promise<Counts> {
    this.history.push(job.name)
    this.current = 'its start'
    this.counts = noCounts
    let killer: NodeJS.Timeout | undefined
    const abort = (): void => {
      this.send({ abort: true })
      // A check has nothing to clean up.
      killer = setTimeout(() => this.kill(), 'suite' in job ? this.options.graceMs : 0)
    }
    signal.addEventListener('abort', abort)
    const done = new Promise<undefined>((resolve) => {
      this.child.on('message', (report: Report) => {
        this.counts = report.counts
        if (report.current === undefined) resolve(undefined)
        else this.current = report.current
      })
    })
    this.send({ run: job })
    const how = await Promise.race([done, this.ended])
    clearTimeout(killer)
    signal.removeEventListener('abort', abort)
    this.child.removeAllListeners('message')
    this.endedInJob = how !== undefined
    const { counts } = this
    if (how === undefined || signal.aborted) return counts
    return { ...counts, failures: [...counts.failures, `its process ended with ${how}, in: ${this.current}`] }
  }

  /** 0 once it has ended. See proc_pid_status(5). */
  readResidentBytes(): number {
    try {
      return 1024 * Number(/^VmRSS:\s*(\d+)/m.exec(readFileSync(`/proc/${this.child.pid}/status`, 'utf8'))?.[1] ?? 0)
    } catch {
      return 0
    }
  }

  /** Returns the output of the process since the last call. */
  takeOutput(): string {
    const [from, to] = [this.readBytes, fstatSync(this.log).size]
    this.readBytes = to
    const read = (position: number, bytes: number): string => {
      const buffer = Buffer.alloc(bytes)
      return buffer.toString('utf8', 0, readSync(this.log, buffer, { position }))
    }
    if (to - from <= outputMaxBytes) return read(from, Math.max(0, to - from))
    const half = outputMaxBytes / 2
    return `${read(from, half)}\n… the whole output is in ${this.options.logPath} …\n${read(to - half, half)}`
  }

  /** Lets the process end by itself. Returns a failure if a test has left something that keeps it alive, or throws. */
  async end(): Promise<string | undefined> {
    this.send({ endWithinMs: this.options.graceMs })
    const killer = setTimeout(() => this.kill(), this.options.graceMs + overdueMs)
    const how = await this.ended
    clearTimeout(killer)
    const output = this.takeOutput()
    closeSync(this.log)
    return this.endedInJob || how === 'exit code 0' ? undefined : `ended with ${how}\n${output.slice(0, 3000)}`
  }

  /** Kills the process with the programs that it has started. */
  kill(): void {
    try {
      if (this.child.pid !== undefined) process.kill(-this.child.pid, 'SIGKILL')
    } catch {
      // They have ended already.
    }
  }

  private send(order: Order): void {
    // If the process has died, `ended` says so.
    this.child.send(order, () => undefined)
  }
}
