// The times of earlier runs. They order the jobs, and decide nothing about what passes.
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Result } from './result.js'
import type { Job } from './suites.js'

/** A line has a job's wall time and CPU time in seconds, and its name. */
const recordPath = join(import.meta.dirname, 'times.txt')
/** Shorter jobs are left out of the record. */
const recordedMinSeconds = 2

type Times = Pick<Result, 'name' | 'wallSeconds' | 'cpuSeconds'>

const recorded = new Map<string, Times>(
  [...readFileSync(recordPath, 'utf8').matchAll(/^ *([\d.]+) +([\d.]+) (.+)$/gm)].map(([, wall, cpu, name = '']) => [
    name,
    { name, wallSeconds: Number(wall), cpuSeconds: Number(cpu) },
  ]),
)

export function expectedSeconds(job: Job): number {
  return recorded.get(job.name)?.wallSeconds ?? ('suite' in job ? job.suite.usualSeconds : 1)
}

export const expectedCpuSeconds = (job: Job): number => recorded.get(job.name)?.cpuSeconds ?? expectedSeconds(job)

export const longestFirst = <T extends Job>(jobs: T[]): T[] =>
  jobs.toSorted((a, b) => expectedSeconds(b) - expectedSeconds(a))

export function formatTimes(times: Times[]): string {
  const column = (seconds: number): string => seconds.toFixed(1).padStart(6)
  const rows = times.map((one) => `${column(one.wallSeconds)} ${column(one.cpuSeconds)} ${one.name}\n`)
  return `  wall    CPU of\n${rows.join('')}`
}

/** Replaces the recorded times of these jobs, and drops the times of jobs that no longer exist. */
export function recordTimes(results: Times[], existing: Job[]): void {
  const newest = new Map([...recorded.values(), ...results].map((times) => [times.name, times]))
  const kept = existing.flatMap(({ name }) => newest.get(name) ?? [])
  writeFileSync(recordPath, formatTimes(kept.filter(({ wallSeconds }) => wallSeconds >= recordedMinSeconds)))
}
