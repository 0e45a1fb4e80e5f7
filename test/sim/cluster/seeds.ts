import { fork, type ChildProcess } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { buildProgram } from '../../bench/scale/build-program.js'
import type { SeedResult } from './seed-process.js'

export interface SeedsOptions {
  first: number
  count: number
  turns: number
  /** How many processes run seeds at the same time. */
  jobs: number
}

/** A seed that runs or sleeps for longer has an endless loop, or waits for something that never comes. */
const seedMaxMs = 120_000
const watchEveryMs = 5_000
const progressEveryMs = 60_000
/** Stacks and young garbage take a tenth of the time. The command that repeats a seed prints the stacks. */
const nodeFlags = ['--stack-trace-limit=0', '--min-semi-space-size=32', '--max-semi-space-size=32']

/**
 * Runs many seeds in several processes, and prints those that break a promise, with a command that repeats each. Ctrl+C
 * ends it after the seeds that are running. Returns whether no promise was broken.
 */
export async function runSeeds(options: SeedsOptions): Promise<boolean> {
  const folder = await mkdtemp(join(tmpdir(), 'skep-seeds-'))
  try {
    return await runWith(await buildProgram(new URL('seed-process.ts', import.meta.url), folder), options)
  } finally {
    await rm(folder, { recursive: true, force: true })
  }
}

async function runWith(program: string, { first, count, turns, jobs }: SeedsOptions): Promise<boolean> {
  const startedMs = performance.now()
  let next = first
  let last = first + count
  let done = 0
  const broken: { seed: number; what: string }[] = []
  const repeat = (seed: number): string => `npm run sim -- --seed ${seed} --turns ${turns} --events`
  const stop = (): void => void (last = next)
  process.once('SIGINT', stop).once('SIGTERM', stop)
  const progress = setInterval(() => {
    const leftMinutes = Math.ceil((((performance.now() - startedMs) / Math.max(1, done)) * (count - done)) / 60_000)
    console.error(`${done} of ${count} seeds, ${broken.length} with a broken promise, about ${leftMinutes} min left`)
  }, progressEveryMs).unref()
  const work = async (): Promise<void> => {
    let child: ChildProcess | undefined
    while (next < last) {
      const seed = next++
      child ??= fork(program, { execArgv: nodeFlags })
      const failure = await failureOf(child, seed, turns)
      done++
      if (failure === undefined) continue
      broken.push({ seed, what: failure.split('\n', 1)[0] ?? '' })
      console.log(`${failure}\n  ${repeat(seed)}\n`)
      if (!child.connected || child.killed) child = undefined
    }
    child?.disconnect()
  }
  await Promise.all(Array.from({ length: Math.min(jobs, count) }, work))
  clearInterval(progress)
  process.off('SIGINT', stop).off('SIGTERM', stop)
  for (const { seed, what } of broken) console.log(`${what.slice(0, 200)}\n  ${repeat(seed)}`)
  const perHour = Math.round((done / (performance.now() - startedMs)) * 3_600_000)
  console.log(`${done} seeds from ${first} on, ${broken.length} with a broken promise (${perHour} seeds an hour)`)
  return broken.length === 0
}

async function failureOf(child: ChildProcess, seed: number, turns: number): Promise<string | undefined> {
  child.send({ seed, turns })
  const over = new AbortController()
  const timer = killIfStuck(child)
  const { signal } = over
  try {
    const ended = once(child, 'exit', { signal }).then(([code, killedBy]) => ({
      failure: `seed ${seed}: ${child.killed ? `it hung for ${seedMaxMs / 1_000} s` : `its process ended with ${String(killedBy ?? code)}`}`,
    }))
    const answered = once(child, 'message', { signal }).then(([result]) => result as SeedResult)
    return (await Promise.race([answered, ended])).failure
  } finally {
    clearInterval(timer)
    over.abort()
  }
}

/** The time in which the process is stopped, or waits for a CPU on a busy machine, does not count. */
function killIfStuck(child: ChildProcess): NodeJS.Timeout {
  let before = stateOf(child)
  let spentMs = 0
  return setInterval(() => {
    const now = stateOf(child)
    spentMs += now.sleeps ? watchEveryMs : now.cpuMs - before.cpuMs
    before = now
    if (spentMs > seedMaxMs) child.kill('SIGKILL')
  }, watchEveryMs)
}

/** Fields 3 and 14 of proc_pid_stat(5). A process that cannot be found there counts as sleeping. */
function stateOf({ pid }: ChildProcess): { sleeps: boolean; cpuMs: number } {
  try {
    const fields = readFileSync(`/proc/${String(pid)}/stat`, 'utf8')
      .replace(/^.*\) /, '')
      .split(' ')
    return { sleeps: fields[0] === 'S', cpuMs: Number(fields[11]) * 10 }
  } catch {
    return { sleeps: true, cpuMs: 0 }
  }
}
