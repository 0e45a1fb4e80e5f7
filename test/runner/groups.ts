// The groups of jobs that span suites. Recorded times decide what is in them.
import { basename } from 'node:path'
import { knownNames, listJobs, runsAlone, type Job } from './suites.js'
import { expectedCpuSeconds, expectedSeconds } from './times.js'

/** Each feature in `test/e2e` has a file of this name, which is never long. */
export const mainPathFile = 'main-path.test.ts'
const everydayChecks = ['types', 'lint', 'format']

interface Seconds {
  wall: number
  cpu: number
}
/** A file that takes more is long. Of the suites without a limit, only the main paths are short. */
const shortMax: Record<string, Seconds> = {
  unit: { wall: 30, cpu: 5.4 },
  sim: { wall: 90, cpu: 25 },
  conformance: { wall: 30, cpu: 6 },
}
const quickMax: Seconds = { wall: 8, cpu: 3 }

const fits = (job: Job, max: Seconds): boolean => expectedSeconds(job) <= max.wall && expectedCpuSeconds(job) <= max.cpu

function isShort(job: Job): boolean {
  if (!('suite' in job)) return everydayChecks.includes(job.name)
  if (job.suite.name === 'e2e' && job.files.some((file) => basename(file) === mainPathFile)) return true
  const max = shortMax[job.suite.name]
  return max !== undefined && fits(job, max)
}

const isQuick = (job: Job): boolean =>
  'suite' in job ? job.suite.name === 'unit' && fits(job, quickMax) && !runsAlone(job) : isShort(job)

/** These run machines in QEMU, and only when they are named. */
const emulated = ['host', 'arm64']
const listAll = (): Job[] => knownNames.filter((name) => !emulated.includes(name)).flatMap(listJobs)

export const groups = {
  quick: (): Job[] => listAll().filter(isQuick),
  short: (): Job[] => listAll().filter(isShort),
  long: (): Job[] => listAll().filter((job) => !isShort(job)),
  all: listAll,
}

export const isGroup = (name: string): name is keyof typeof groups => Object.hasOwn(groups, name)
