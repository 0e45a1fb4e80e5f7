import { listSome } from '#base/list-some.js'
import type { BackupStatus } from '../data/backup-status.js'
import type { Tone } from '../monitoring/health.js'
import { describeCopy, describeEgress, type CopySummaryJson } from '../stacks/copy-summary.js'

/** How the backups of a stack fare, as `skep status` and the dashboard show it. Times are in RFC 3339. */
export interface BackupSummary {
  /** It is `none` until `skep backup setup` has run, and `off` if the stack wants no backups. */
  State: BackupStatus['State'] | 'none' | 'off'
  LastTime?: string
  Error?: string
  /** The volumes and directories that have no backup, although nobody has opted out. */
  Missing: string[]
  /** The last test restore that had room. */
  Test?: { Passed: boolean; Time: string; Seconds: number }
  /** Set while a restore of the stack runs. */
  IsRestoring?: boolean
  /** Present for a fork, and for any other sealed copy. */
  Copy?: CopySummaryJson
}

export interface BackupLine {
  tone: Tone
  /** The text of a `last` line continues that word. */
  kind: 'last' | 'note'
  text: string
}

const dayMs = 86_400_000
const weekdays = ['Sunday', 'Monday', 'Tuesday', 'Wednesday', 'Thursday', 'Friday', 'Saturday']

/** The lines for people. A stack without data has none before the setup. */
export function describeBackups(summary: BackupSummary, nowMs: number): BackupLine[] {
  const { State, LastTime, Error: error = '', Missing, Test, IsRestoring, Copy } = summary
  const lines: BackupLine[] = []
  const add = (kind: BackupLine['kind'], tone: Tone, text: string): void => void lines.push({ kind, tone, text })
  if (LastTime !== undefined) {
    const time = `${describeDay(LastTime, nowMs)} at ${new Date(LastTime).toTimeString().slice(0, 5)}`
    add('last', State === 'ok' ? 'good' : 'idle', `backup ${time}`)
  }
  if (Test?.Passed) add('last', 'good', `test: restored ${describeDay(Test.Time, nowMs)}, in ${Test.Seconds} s`)
  else if (Test) add('last', 'bad', `test: FAILED ${describeDay(Test.Time, nowMs)}`)
  if (IsRestoring) add('note', 'busy', 'a restore is in progress')
  if (Copy) add('note', 'idle', `${describeCopy(Copy)}: ${describeEgress(Copy.Egress)}, and no backups`)
  else if (State === 'off') add('note', 'idle', 'backups are off')
  else if (State === 'failed') add('note', 'bad', `BACKUP FAILED: ${error}`)
  else if (State === 'overdue') add('note', 'bad', 'BACKUP OVERDUE')
  else if (State === 'held') add('note', 'warning', 'backups are paused, because the swarm was restored')
  else if (State === 'waiting' && Missing.length === 0) add('note', 'busy', 'the first backup is due')
  const remedy = State === 'none' ? ': run "skep backup setup"' : State === 'waiting' ? ' yet' : ''
  if (Missing.length > 0) add('note', 'warning', `no backup of ${listSome(Missing)}${remedy}`)
  return lines
}

/** `today`, `on Sunday` or `9 days ago`, in the reader's time zone. */
export function describeDay(time: string, nowMs: number): string {
  const midnightMsOf = (at: string | number): number => new Date(at).setHours(0, 0, 0, 0)
  // A day on which the clocks change has 23 or 25 hours.
  const days = Math.round((midnightMsOf(nowMs) - midnightMsOf(time)) / dayMs)
  if (days < 0) return `on ${time.slice(0, 10)}`
  if (days === 0) return 'today'
  return days < 7 ? `on ${weekdays[new Date(time).getDay()]}` : `${days} days ago`
}
