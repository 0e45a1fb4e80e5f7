// Decides which files come first when the time may not suffice for all.
import { spawnSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { basename, resolve } from 'node:path'
import { root, type Job } from './suites.js'
import { expectedSeconds, longestFirst } from './times.js'

export interface Change {
  commit: string
  paths: string[]
}

/** A clone of the submitted branch does not know where the change began. It takes the commits of this time. */
const changeSeconds = 4 * 3600
/** The share of the time that is kept for wrong estimates. */
const margin = 0.2
const longSeconds = 90

/** The files that differ from the remote's main branch, or else those of the latest commits. None without git. */
export function readChange(): Change {
  const git = (...args: string[]): string[] =>
    spawnSync('git', args, { cwd: root, encoding: 'utf8' }).stdout?.match(/.+/g) ?? []
  const [commit = '', seconds] = git('log', '-1', '--format=%H%n%ct')
  const ahead = git('diff', '--name-only', '--merge-base', 'origin/HEAD')
  if (ahead.length > 0) return { commit, paths: ahead }
  return { commit, paths: git('log', '--name-only', '--format=', `--since=@${Number(seconds) - changeSeconds}`) }
}

const listWords = (path: string): string[] => path.split(/[^a-z]+/).map((word) => word.replace(/e?s?$/, ''))

/**
 * How much a change concerns a test file: 2 if the file itself has changed, and 1 if it names a changed file or page.
 * Otherwise the share of the words in its name that occur in changed paths: `volume-moves` for `manager/data/moves/volume.ts`.
 */
function rateConcern(file: string, paths: string[]): number {
  if (paths.includes(file)) return 2
  const text = readFileSync(resolve(root, file), 'utf8')
  if (paths.some((path) => text.includes(path.replace(/^[^/]+\/(.*)\.ts$/, '$1.js')))) return 1
  const changed = new Set(paths.flatMap(listWords))
  const words = listWords(basename(file, '.test.ts'))
  return words.filter((word) => changed.has(word)).length / words.length
}

/**
 * Orders jobs by how much the change concerns them. Equal ones take turns: each commit shuffles them differently. Those
 * at the front that surely fit into `seconds` start longest first. So do long ones that fit only with the margin,
 * because at the end they would run alone.
 */
export function orderByTurn(jobs: Job[], change: Change, seconds: number): Job[] {
  const ranked = jobs
    .map((job) => ({
      job,
      concern: 'files' in job ? Math.max(...job.files.map((file) => rateConcern(file, change.paths))) : 2,
      turn: createHash('sha256').update(`${change.commit} ${job.name}`).digest().readUInt32BE(),
    }))
    .sort((a, b) => b.concern - a.concern || a.turn - b.turn)
    .map(({ job }) => job)
  let sum = 0
  const early = ranked.filter((job) => {
    sum += expectedSeconds(job)
    return sum <= (expectedSeconds(job) >= longSeconds ? seconds : (1 - margin) * seconds)
  })
  return [...longestFirst(early), ...ranked.filter((job) => !early.includes(job))]
}
