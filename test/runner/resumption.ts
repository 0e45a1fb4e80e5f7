// The record with which a run of many hours goes on after an interruption.
import { spawnSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { appendFileSync, mkdirSync } from 'node:fs'
import { dirname } from 'node:path'
import { readIfPresent } from '#sys/files.js'
import { Inputs } from './inputs.js'
import { emptyResult, hasPassed, type Result } from './result.js'
import type { Job } from './suites.js'

/** The inputs of every test file. Of the tests' code, only the file itself and what it imports count. */
const sharedInputs = ['.', ':!test/*.ts', ':!test/runner/*.txt']

/** A pass with short disturbances, or with other programs than those of this clone, does not count for a run without. */
const describeSettings = (env: NodeJS.ProcessEnv): string =>
  JSON.stringify(['TROUBLE_MINUTES', 'SKEP_DIST', 'SKEP_LAB_PLAIN'].map((name) => env[name]))

/** The commit, and the files that differ from it. */
const describeClone = (cwd: string): string =>
  spawnSync('git', ['--no-optional-locks', 'status', '--porcelain=v2', '--branch', '--no-ahead-behind'], {
    cwd,
    encoding: 'utf8',
  }).stdout

export class Resumption {
  /** The hashes by the name of the job, taken before the run. A check has none, because it reads all code. */
  private readonly current = new Map<string, string>()
  /** The number of tests by the name of the job, if its last run has passed with the same inputs. */
  private readonly passed = new Map<string, number>()
  private readonly cloneAtStart: string
  /** It stays set after a change is undone, because the workers keep the code that they have loaded. */
  private hasChanged = false

  /** A line of the record has the hash of a job's inputs, the number of its tests or 0 for a failure, and its name. */
  constructor(
    jobs: Job[],
    private readonly path: string,
    private readonly root: string,
    env: NodeJS.ProcessEnv,
  ) {
    this.cloneAtStart = describeClone(root)
    const inputs = new Inputs(root)
    const shared = inputs.hash(sharedInputs, [])
    for (const job of jobs) {
      if (shared === undefined || !('files' in job)) continue
      const own = inputs.hash(['package.json'], job.files)
      this.current.set(
        job.name,
        createHash('sha256')
          .update(`${shared} ${own} ${describeSettings(env)}`)
          .digest('hex')
          .slice(0, 16),
      )
    }
    for (const [, hash, tests, name = ''] of (readIfPresent(path) ?? '').matchAll(/^(\w{16}) (\d+) (.+)\n/gm))
      if (hash === this.current.get(name)) this.passed.set(name, Number(tests))
    mkdirSync(dirname(path), { recursive: true })
  }

  /** The result that stands for the job, if it need not run again. */
  findPass({ name }: Job): Result | undefined {
    const passed = this.passed.get(name)
    return passed ? { ...emptyResult(name), passed } : undefined
  }

  /** Writes at once, because the run may be killed. A job runs again if it has skipped a test, or run on other files. */
  record(result: Result): void {
    this.hasChanged ||= describeClone(this.root) !== this.cloneAtStart
    const tests = hasPassed(result) && result.skipped === 0 && !this.hasChanged ? result.passed : 0
    for (const name of result.suspects ?? [result.name]) {
      const hash = this.current.get(name)
      if (hash !== undefined) appendFileSync(this.path, `${hash} ${tests} ${name}\n`)
    }
  }
}
