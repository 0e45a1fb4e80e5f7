// The directory with the output and the results of the last run.
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { emptyResult, type Result } from './result.js'
import { root } from './suites.js'
import { formatTimes } from './times.js'

export const resultsFolder = process.env['SKEP_SUITE_RESULTS'] ?? join(root, '.cache/results')
const resultsPath = join(resultsFolder, 'results.json')
const timesPath = join(resultsFolder, 'times.txt')

/** A run that has crashed leaves no results, which counts as a failure. */
export function readResults(): Result[] {
  if (existsSync(resultsPath)) return JSON.parse(readFileSync(resultsPath, 'utf8')) as Result[]
  return [{ ...emptyResult('the run before this one'), failures: ['has crashed or never started: it left no results'] }]
}

/** The logs of a run that still goes on always stay. The pool names them SUITE-PID-NUMBER.log. */
export function clearResults({ keepsLogs }: { keepsLogs: boolean }): void {
  mkdirSync(resultsFolder, { recursive: true })
  for (const path of [resultsPath, timesPath]) rmSync(path, { force: true })
  if (keepsLogs) return
  for (const name of readdirSync(resultsFolder)) {
    const pid = /-(\d+)-\d+\.log$/.exec(name)?.[1]
    if (pid && !existsSync(`/proc/${pid}`)) rmSync(join(resultsFolder, name), { force: true })
  }
}

export function writeResults(results: Result[]): void {
  writeFileSync(resultsPath, JSON.stringify(results))
  writeFileSync(timesPath, formatTimes(results.toSorted((a, b) => b.wallSeconds - a.wallSeconds)))
}
