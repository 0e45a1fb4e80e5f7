// The record of the inputs with which the tests of the skip rules have last passed.
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { groups } from './groups.js'
import { Inputs } from './inputs.js'
import { emptyResult, hasPassed, type Result } from './result.js'
import { findSkipRule, inputsOfAll } from './skip-rules.js'
import { root, type Job } from './suites.js'

interface Pass {
  inputs: string
  tests: number
}

export class Passes {
  private readonly recorded = new Map<string, Pass>()
  /** The hashes by the name of the job. They are taken before the run, because somebody may edit files during it. */
  private readonly current = new Map<string, string | undefined>()

  /** A line of the record has the hash of a job's inputs, the number of its tests, and its name. */
  constructor(
    jobs: Job[],
    private readonly path = join(import.meta.dirname, 'passes.txt'),
  ) {
    const text = existsSync(path) ? readFileSync(path, 'utf8') : ''
    for (const [, inputs = '', tests, name = ''] of text.matchAll(/^(\w{16}) +(\d+) (.+)$/gm))
      this.recorded.set(name, { inputs, tests: Number(tests) })

    const inputs = new Inputs(root)
    const short = new Set(groups.short().map(({ name }) => name))
    for (const job of jobs) {
      const rule = short.has(job.name) ? undefined : findSkipRule(job)
      if (rule)
        this.current.set(job.name, inputs.hash([...inputsOfAll, ...rule.inputs], 'files' in job ? job.files : []))
    }
  }

  /** The result that stands for the job, if it has passed with the same inputs. */
  skip(job: Job): Result | undefined {
    const pass = this.recorded.get(job.name)
    if (!pass || pass.inputs !== this.current.get(job.name)) return undefined
    const reason = `it has passed, and nothing of ${findSkipRule(job)?.subject} has changed since`
    return { ...emptyResult(job.name), skipped: pass.tests, skipReasons: [reason] }
  }

  /** A job that fails loses its entry. One that has skipped a test gets none. */
  record(results: Result[], existing: Job[]): void {
    for (const result of results) {
      const inputs = this.current.get(result.name)
      if (result.failures.length > 0) this.recorded.delete(result.name)
      else if (inputs !== undefined && hasPassed(result) && result.skipped === 0)
        this.recorded.set(result.name, { inputs, tests: result.passed })
    }
    const lines = existing.flatMap(({ name }) => {
      const pass = this.recorded.get(name)
      return pass ? [`${pass.inputs} ${String(pass.tests).padStart(5)} ${name}\n`] : []
    })
    writeFileSync(this.path, `inputs           tests of\n${lines.join('')}`)
  }
}
