// A process of the pool. It runs one job after another, so that the source is loaded once and not for each file.
import { AssertionError } from 'node:assert'
import { spawnSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { setImmediate } from 'node:timers/promises'
import Mocha from 'mocha'
import { noCounts, type Counts } from './result.js'
import type { CheckJob, Job, TestJob } from './suites.js'
import { loadTypeScript } from '../support/typescript-loader.js'

export type Order = { run: Job } | { abort: true } | { endWithinMs: number }
/** Sent before each test and hook too, so that a crash loses no failure and the runner can say where it happened. */
export interface Report {
  counts: Counts
  /** The test or hook that starts. Undefined once the job has ended. */
  current?: string
}

const { endInTime } = createRequire(import.meta.url)('../../scripts/mocha-exit-guard.cjs') as {
  endInTime(options: { endMs?: number }): void
}

// The programs that tests start with these arguments keep V8's usual heap.
process.execArgv = [loadTypeScript]

/** A test's timeout is meant for a machine of its own. In the pool it shares the CPUs. */
const timeoutFactor = 4
let runner: Mocha.Runner | undefined
let isAborted = false
/** Assertions that have failed in a promise that nobody has awaited so far. */
const lostAssertions = new Map<Promise<unknown>, AssertionError>()

/** CPU time with that of ended children: fields 14 to 17 of proc_pid_stat(5), in hundredths of a second. */
function readCpuSeconds(): number {
  const fields = readFileSync('/proc/self/stat', 'utf8').split(') ').at(-1)?.split(' ') ?? []
  return fields.slice(11, 15).reduce((sum, ticks) => sum + Number(ticks), 0) / 100
}

async function runJob(job: Job): Promise<void> {
  const cpuBefore = readCpuSeconds()
  const counts = structuredClone(noCounts)
  const report = (current?: string): void => {
    counts.cpuSeconds = readCpuSeconds() - cpuBefore
    if (process.connected) process.send?.({ counts, current } satisfies Report)
  }
  try {
    if ('suite' in job) await runTests(job, counts, report)
    else runCheck(job, counts)
  } catch (thrown) {
    counts.failures.push(`cannot be run\n${describeError(thrown)}`)
  }
  report()
}

function runCheck({ command: [program = '', ...args] }: CheckJob, counts: Counts): void {
  const { status, signal, error, stdout, stderr } = spawnSync(program, args, { encoding: 'utf8', maxBuffer: 2 ** 26 })
  if (error) throw error
  process.stdout.write(stdout + stderr)
  if (status === 0) counts.passed++
  else counts.failures.push(`ended with ${signal ?? status}\n${describeError(stdout + stderr)}`)
}

async function runTests(job: TestJob, counts: Counts, report: (current: string) => void): Promise<void> {
  const mocha = new Mocha({ timeout: job.suite.timeoutMs, forbidOnly: true })
  for (const file of job.files) mocha.addFile(file)
  await mocha.loadFilesAsync()
  if (mocha.suite.total() === 0) counts.failures.push('defines no test')
  if (isAborted) return
  const stretched = new WeakSet<Mocha.Runnable>()
  const start = (step: Mocha.Runnable): void => {
    if (!stretched.has(step)) stretchTimeout(step)
    stretched.add(step)
    report(step.fullTitle())
  }
  await new Promise((resolve) => {
    runner = mocha
      .run(resolve)
      .on('test', start)
      .on('hook', start)
      .on('pass', () => counts.passed++)
      .on('pending', () => counts.skipped++)
      .on('fail', (test, error) => counts.failures.push(`${test.fullTitle()}\n${describeError(error)}`))
  })
  runner = undefined
  mocha.dispose()
  await setImmediate()
  for (const error of lostAssertions.values())
    counts.failures.push(`an assertion failed in a promise that nobody awaits\n${describeError(error)}`)
  lostAssertions.clear()
}

/** Also covers a timeout that the test sets while it runs. */
function stretchTimeout(step: Mocha.Runnable): void {
  const plain = step.timeout.bind(step)
  Object.assign(step, { timeout: (ms?: number) => (ms === undefined ? plain() : plain(ms * timeoutFactor)) })
  step.timeout(plain())
}

function abort(): void {
  isAborted = true
  runner?.abort()
}

function describeError(error: unknown): string {
  const calls = (error instanceof Error && error.stack?.match(/(?<=^ +)at .*/gm)) || []
  return [...String(error).slice(0, 1500).split('\n').slice(0, 30), ...calls.slice(0, 3)]
    .map((line) => `      ${line}`)
    .join('\n')
}

let endMs: number | undefined
process.on('message', (order: Order) => {
  if ('run' in order) void runJob(order.run)
  else if ('abort' in order) abort()
  else {
    endMs = order.endWithinMs
    process.disconnect?.()
  }
})
// This also happens if the runner is killed.
process.on('disconnect', () => {
  abort()
  endInTime({ endMs })
})
// Mocha lets a test pass that drops a rejection, or awaits it late. Here only a dropped assertion fails it.
process.on('unhandledRejection', (reason, promise) => {
  console.warn('unhandled rejection:', reason)
  if (reason instanceof AssertionError) lostAssertions.set(promise, reason)
})
process.on('rejectionHandled', (promise) => lostAssertions.delete(promise))
process.on('exit', () => {
  if (lostAssertions.size > 0) process.exitCode = 1
})
