import { createHash } from 'node:crypto'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Result } from './result.js'
import type { Job } from './suites.js'

/** A line has a job's wall time and CPU time in seconds, a checksum, and its name. */
const recordPath = join(import.meta.dirname, 'times.txt')
/** Shorter jobs are left out of the record. */
const recordedMinSeconds = 2

type Times = Pick<Result, 'name' | 'wallSeconds' | 'cpuSeconds'>

const lines = [...readFileSync(recordPath, 'utf8').matchAll(/^ *([\d.]+) +([\d.]+) +(?:([\da-f]{4}) )?(.+)$/gm)].map(
  ([, wall, cpu, checksum, name = '']) => ({ name, wallSeconds: Number(wall), cpuSeconds: Number(cpu), checksum }),
)
const recorded = new Map<string, Times>(lines.map((line) => [line.name, line]))

/** Only the runner writes it, so an estimate that somebody has typed has none. */
const checksumOf = ({ name, wallSeconds, cpuSeconds }: Times): string =>
  createHash('sha256')
    .update(`${wallSeconds.toFixed(1)} ${cpuSeconds.toFixed(1)} ${name}`)
    .digest('hex')
    .slice(0, 4)

const isMeasured = (line: (typeof lines)[number]): boolean => line.checksum === checksumOf(line)

export const listEstimates = (): string[] => lines.filter((line) => !isMeasured(line)).map(({ name }) => name)

export const isRecorded = (job: Job): boolean => recorded.has(job.name)

export function expectedSeconds(job: Job): number {
  return recorded.get(job.name)?.wallSeconds ?? ('suite' in job ? job.suite.usualSeconds : 1)
}

export const expectedCpuSeconds = (job: Job): number => recorded.get(job.name)?.cpuSeconds ?? expectedSeconds(job)

export const longestFirst = <T extends Job>(jobs: T[]): T[] =>
  jobs.toSorted((a, b) => expectedSeconds(b) - expectedSeconds(a))

export function formatTimes(times: Times[]): string {
  const column = (seconds: number): string => seconds.toFixed(1).padStart(6)
  const rows = times.map(
    (one) => `${column(one.wallSeconds)} ${column(one.cpuSeconds)} ${checksumOf(one)} ${one.name}\n`,
  )
  return `  wall    CPU  sum of\n${rows.join('')}`
}

/** Replaces the recorded times of these jobs, and drops estimates and the times of jobs that no longer exist. */
export function recordTimes(results: Times[], existing: Job[]): void {
  const newest = new Map([...lines.filter(isMeasured), ...results].map((times) => [times.name, times]))
  const kept = existing.flatMap(({ name }) => newest.get(name) ?? [])
  writeFileSync(recordPath, formatTimes(kept.filter(({ wallSeconds }) => wallSeconds >= recordedMinSeconds)))
}
