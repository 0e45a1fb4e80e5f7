import { existsSync } from 'node:fs'
import { parseArgs } from 'node:util'
import { isMissingHaproxy } from '../support/http/haproxy.js'
import { skipPrefix } from '../support/skip.js'
import { defaultNames, knownNames, listJobs, runsAlone, type Job } from './suites.js'
import { isLight } from './times.js'

const usage = `Usage: npm test -- [OPTIONS] [SUITE | FILE | DIRECTORY]...

Suites: quick ${knownNames.join(' ')}
Without one, all but long and host run. quick is types, lint, format and the light unit files.

  --parallel N       Run N files at once
  --within SECONDS   End after this time, and name the files that did not run
  --continue         Add to the results of the last run
  --record           Write the files' times to test/runner/times.txt`

export interface Arguments {
  jobs: Job[]
  parallel: number | undefined
  withinSeconds: number | undefined
  continues: boolean
  records: boolean
}

/** Ends the process with the usage if an argument is wrong. */
export function readArguments(args: string[]): Arguments {
  try {
    const { values, positionals } = parseArgs({
      args,
      allowPositionals: true,
      options: {
        parallel: { type: 'string' },
        within: { type: 'string' },
        continue: { type: 'boolean' },
        record: { type: 'boolean' },
        help: { type: 'boolean', short: 'h' },
      },
    })
    if (values.help) {
      console.log(usage)
      process.exit(0)
    }
    const jobs = (positionals.length > 0 ? positionals : defaultNames.filter(runsByDefault)).flatMap(findJobs)
    checkRoot(jobs)
    return {
      jobs: [...new Map(jobs.map((job) => [job.name, job])).values()],
      parallel: readCount('--parallel', values.parallel),
      withinSeconds: readCount('--within', values.within),
      continues: values.continue ?? false,
      records: values.record ?? false,
    }
  } catch (thrown) {
    console.error(`${(thrown as Error).message}\n\n${usage}`)
    return process.exit(2)
  }
}

function findJobs(name: string): Job[] {
  if (name === 'quick') {
    const light = listJobs('unit').filter((job) => isLight(job) && !runsAlone(job))
    return [...['types', 'lint', 'format'].flatMap(listJobs), ...light]
  }
  if (isMissingHaproxy(name)) throw new Error(`${name} is missing: run scripts/setup.sh --test`)
  const jobs = listJobs(name)
  if (jobs.length === 0) throw new Error(`'${name}' is no suite, test file or directory with tests`)
  return jobs
}

function checkRoot(jobs: Job[]): void {
  const names = new Set(jobs.flatMap((job) => ('suite' in job && job.suite.needsRoot ? job.suite.name : [])))
  if (names.size > 0 && process.getuid?.() !== 0)
    throw new Error(`The tests of ${[...names].join(' and ')} need root: run this as root, or run "npm test -- quick"`)
}

function readCount(flag: string, text: string | undefined): number | undefined {
  if (text === undefined) return undefined
  if (!/^[1-9]\d{0,5}$/.test(text)) throw new Error(`${flag} needs a whole number from 1 to 999999, not '${text}'`)
  return Number(text)
}

/** The set-up gets other HAProxys with apt, so only a machine without apt may lack them. */
function runsByDefault(name: string): boolean {
  if (!isMissingHaproxy(name) || process.env['CI'] === 'true' || existsSync('/usr/bin/apt-get')) return true
  // The line follows the summary, where it is seen.
  process.once('exit', () => console.log(`${skipPrefix}${name} is missing: the set-up needs apt to unpack it`))
  return false
}
