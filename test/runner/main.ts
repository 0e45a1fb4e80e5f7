// `npm test` after its set-up. See docs/internals/testing.md.
import { spawnSync } from 'node:child_process'
import { availableParallelism, totalmem } from 'node:os'
import { join, relative } from 'node:path'
import { downloadNode } from '../../scripts/download-node.mjs'
import { readArguments } from './arguments.js'
import { compileSources } from './compile.mjs'
import { Pool, type PoolOptions } from './pool.js'
import { Progress } from './progress.js'
import { formatSummary, hasPassed } from './result.js'
import { clearResults, readResults, resultsFolder, writeResults } from './results-folder.js'
import { Resumption } from './resumption.js'
import { runFailedAlone } from './second-run.js'
import { knownNames, listJobs, needsRoot, root } from './suites.js'
import { longestFirst, recordTimes } from './times.js'
import { loadTypeScript } from '../support/typescript-loader.js'

const {
  jobs: selected,
  omissions,
  parallel,
  withinSeconds,
  continues,
  resumeFile,
  records,
} = readArguments(process.argv.slice(2))
/** Most files with daemons wait for half of their time. More than eight labs exceed default limits of the kernel. */
const size = parallel ?? Math.min(2 * availableParallelism(), 8, Math.ceil(totalmem() / 2 ** 30 / 1.5))
const [jobMaxMs = 0, graceMs = 0] = (process.env['SKEP_SUITE_LIMITS_MS'] ?? '3600000,60000').split(',').map(Number)

const results = continues ? readResults() : []
clearResults({ keepsLogs: continues })

const resumption = resumeFile === undefined ? undefined : new Resumption(selected, resumeFile, root, process.env)
const open = selected.filter((job) => !results.some(({ name }) => name === job.name))
const earlierPasses = open.flatMap((job) => resumption?.findPass(job) ?? [])
if (earlierPasses.length > 0)
  console.log(`${earlierPasses.length} files have passed in an earlier run. Remove ${resumeFile} to run them again.`)
const jobs = open.filter((job) => !resumption?.findPass(job))

const stop = new AbortController()
const progress = new Progress(jobs, () => pool.running)
const settings: Omit<PoolOptions, 'size' | 'onResult'> = {
  logFolder: resultsFolder,
  jobMaxMs,
  graceMs,
  stop: stop.signal,
  findNode: (version) => (version ? downloadNode(join(root, '.cache'), version, process.arch) : process.execPath),
}
let pool: Pool = new Pool({
  ...settings,
  size,
  onResult: (result, output) => {
    // A run that leaves out tests has not passed.
    if (result.isLeftOut && interruptedAtMs === undefined)
      result.failures.push(`not run to its end within the ${withinSeconds} s of this run`)
    results.push(result)
    resumption?.record(result)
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

/** The sweep has a process of its own, because Ctrl-C also ends the esbuild with which this one may load modules. */
function sweep(): void {
  const suites = new Set(jobs.flatMap((job) => (needsRoot(job) && 'suite' in job ? job.suite.name : [])))
  if (suites.size === 0) return
  spawnSync(process.execPath, [loadTypeScript, 'test/runner/sweep-main.ts', ...suites], {
    cwd: root,
    stdio: 'inherit',
  })
}

// A few files are quicker with only what they import.
if (jobs.length > size) compileSources()
console.log(
  `Running ${jobs.length} files and checks, up to ${size} at once. Output and times: ${relative('.', resultsFolder)}`,
)
if (withinSeconds !== undefined) setTimeout(() => stop.abort(), withinSeconds * 1000).unref()
await pool.run(longestFirst(jobs))
progress.end()

const hasFailed = results.some(({ failures }) => failures.length > 0)
if (hasFailed || stop.signal.aborted) sweep()
// The only job of a run has been alone already.
if (hasFailed && jobs.length > 1 && !stop.signal.aborted) {
  await runFailedAlone(jobs, results, (onResult) => (pool = new Pool({ ...settings, size: 1, onResult })))
  sweep()
}
if (records) recordTimes(results.filter(hasPassed), knownNames.flatMap(listJobs))
// Only now, because they have no times to record.
results.push(...earlierPasses)
writeResults(results)
if (interruptedAtMs === undefined) {
  console.log(formatSummary(results, omissions))
  process.exitCode = hasFailed ? 1 : 0
} else {
  const ended = results.filter(({ isLeftOut, failures }) => !isLeftOut || failures.length > 0)
  console.log(`${formatSummary(ended, omissions)}, then interrupted`)
  process.exitCode = 130
}
