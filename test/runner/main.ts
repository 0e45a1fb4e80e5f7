// `npm test` after its set-up. See docs/internals/testing.md.
import { availableParallelism, totalmem } from 'node:os'
import { join, relative } from 'node:path'
import { downloadNode } from '../../scripts/download-node.mjs'
import { readArguments } from './arguments.js'
import { Pool } from './pool.js'
import { Progress } from './progress.js'
import { formatSummary, type Result } from './result.js'
import { clearResults, readResults, resultsFolder, writeResults } from './results-folder.js'
import { knownNames, listJobs, root } from './suites.js'
import { expectedSeconds, longestFirst, measureSlowdown, recordTimes } from './times.js'
import { orderByTurn, readChange } from './turns.js'

const { jobs, omissions, parallel, withinSeconds, continues, records } = readArguments(process.argv.slice(2))
/** Most files with daemons wait for half of their time. More than eight labs exceed default limits of the kernel. */
const size = parallel ?? Math.min(2 * availableParallelism(), 8, Math.ceil(totalmem() / 2 ** 30 / 1.5))
const [jobMaxMs = 0, graceMs = 0] = (process.env['SKEP_SUITE_LIMITS_MS'] ?? '2700000,60000').split(',').map(Number)
/** A file that has taken both this long and this many times its recorded time hangs: it does not merely lack time. */
const [overdueMinSeconds, overdueFactor] = [600, 5]

const results = continues ? readResults() : []
clearResults({ keepsLogs: continues })
const listPassed = (): Result[] =>
  results.filter((one) => one.passed > 0 && one.failures.length === 0 && !one.isLeftOut)

const stop = new AbortController()
const progress = new Progress(jobs, () => pool.running)
const pool: Pool = new Pool({
  size,
  logFolder: resultsFolder,
  jobMaxMs,
  graceMs,
  stop: stop.signal,
  hasTimeFor: (job) =>
    process.uptime() + expectedSeconds(job) * measureSlowdown(listPassed()) < (withinSeconds ?? Infinity),
  isOverdue: (job, seconds) =>
    seconds > Math.max(overdueMinSeconds, overdueFactor * expectedSeconds(job) * measureSlowdown(listPassed())),
  findNode: (version) => (version ? downloadNode(join(root, '.cache'), version, process.arch) : process.execPath),
  onResult: (result, output) => {
    results.push(result)
    progress.show(result, output)
  },
})

let interruptedAtMs: number | undefined
function interrupt(): void {
  // One Ctrl-C arrives twice: from the terminal and from npm.
  if (interruptedAtMs !== undefined && performance.now() - interruptedAtMs > 1000)
    for (const worker of pool.running.values()) worker.kill()
  if (interruptedAtMs === undefined) console.log('\nThe running tests end and clean up. Interrupt again to kill them.')
  interruptedAtMs ??= performance.now()
  stop.abort()
}
process.on('SIGINT', interrupt).on('SIGTERM', interrupt).on('SIGHUP', interrupt)
// Nobody reads the output any more, as after `npm test | head`.
process.stdout.on('error', () => interruptedAtMs ?? interrupt())

console.log(
  `Running ${jobs.length} files and checks, up to ${size} at once. Output and times: ${relative('.', resultsFolder)}`,
)
if (withinSeconds === undefined) await pool.run(longestFirst(jobs))
else {
  setTimeout(() => stop.abort(), withinSeconds * 1000).unref()
  await pool.run(orderByTurn(jobs, readChange(), (withinSeconds * size) / measureSlowdown(listPassed())))
}
progress.end()

const hasFailed = results.some(({ failures }) => failures.length > 0)
// A killed process leaves its labs behind.
if ((hasFailed || stop.signal.aborted) && process.getuid?.() === 0) await (await import('../lab/lab.js')).Lab.sweep()
writeResults(results)
if (records) recordTimes(listPassed(), knownNames.flatMap(listJobs))
if (interruptedAtMs === undefined) {
  console.log(formatSummary(results, omissions))
  process.exitCode = hasFailed || results.every(({ isLeftOut }) => isLeftOut) ? 1 : 0
} else {
  const ended = results.filter(({ isLeftOut, failures }) => !isLeftOut || failures.length > 0)
  console.log(`${formatSummary(ended, omissions)}, then interrupted`)
  process.exitCode = 130
}
