import type { Pool, PoolOptions } from './pool.js'
import { hasPassed, type Result } from './result.js'
import type { Job } from './suites.js'

/**
 * Runs each failed file once more, alone and in a new process, to tell a race from a plain fault. The outcome is only noted
 * in the file's result: its failures and counts stay those of the first run.
 */
export async function runFailedAlone(
  jobs: Job[],
  results: Result[],
  createPool: (onResult: PoolOptions['onResult']) => Pool,
): Promise<void> {
  for (const first of results.filter(({ failures }) => failures.length > 0)) {
    const job = jobs.find((one) => 'suite' in one && one.name === first.name)
    if (!job) continue
    console.log(`Running ${job.name} once more, alone.`)
    const seconds: Result[] = []
    await createPool((result, output) => {
      seconds.push(result)
      if (result.failures.length > 0) console.log(output)
    }).run([job])
    if (seconds.some(({ isLeftOut }) => isLeftOut)) return
    first.secondRun = seconds.every(hasPassed) ? 'passed' : 'failed'
  }
}
