import { isMissingHaproxy } from '../support/http/haproxy.js'
import { requiresPrograms } from '../support/skip.js'
import { groups, isGroup } from './groups.js'
import { listJobs, needsRoot, type Job } from './suites.js'

export interface Selection {
  jobs: Job[]
  /** A sentence for each part of the tests that does not run. */
  omissions: string[]
}

const suiteName = (job: Job): string => ('suite' in job ? job.suite.name : job.name)
const listSuites = (jobs: Job[]): string => [...new Set(jobs.map(suiteName))].join(', ')
const unique = (jobs: Job[]): Job[] => [...new Map(jobs.map((job) => [job.name, job])).values()]

/** A group leaves out what cannot run here, and says so. A suite or a file that cannot run is an error. */
export function selectJobs(names: string[], { isRoot }: { isRoot: boolean }): Selection {
  const named = names.filter((name) => !isGroup(name)).flatMap(findJobs)
  if (!isRoot && named.some(needsRoot))
    throw new Error(
      `The tests of ${listSuites(named.filter(needsRoot))} need root. Run this as root, or run "npm test" for the others.`,
    )

  let jobs = unique([...names.filter(isGroup).flatMap((name) => groups[name]()), ...named])
  const omissions: string[] = []
  const omit = (matches: (job: Job) => boolean, reason: string): void => {
    const omitted = jobs.filter(matches)
    if (omitted.length > 0) omissions.push(`${omitted.length} files of ${listSuites(omitted)}: ${reason}`)
    jobs = jobs.filter((job) => !matches(job))
  }
  if (!isRoot) omit(needsRoot, 'they need root')
  if (!requiresPrograms())
    omit((job) => isMissingHaproxy(suiteName(job)), 'the set-up needs apt to unpack that HAProxy')
  if (names.every((name) => name === 'short'))
    omissions.push(`${groups.long().length} long files and checks: "npm test -- long" runs them`)
  return { jobs, omissions }
}

function findJobs(name: string): Job[] {
  if (isMissingHaproxy(name)) throw new Error(`${name} is missing: run scripts/setup.sh --long`)
  const jobs = listJobs(name)
  if (jobs.length === 0) throw new Error(`'${name}' is no suite, test file or directory with tests`)
  return jobs
}
