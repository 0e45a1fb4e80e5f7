import { listSome } from '#base/list-some.js'
import type { Tone } from '../monitoring/health.js'
import { describeDay } from './backup-summary.js'

/** How far a stack's snapshots reach, as `skep status` and the dashboard show it. Times are in RFC 3339. */
export interface UndoSummary {
  /** Only those that can be restored at present. */
  Snapshots: number
  /** The others, and the hosts that are down or have lost their disks. */
  OutOfReach?: { Snapshots: number; Hosts: string[] }
  /** Both are absent without a snapshot. */
  OldestTime?: string
  NewestTime?: string
  /** 1, or 0 if the hourly snapshots are off. */
  EveryHours: number
  /** Why the last snapshot has failed, or is gone. */
  Error?: string
  /** Why no snapshot can be taken at present. */
  Obstacle?: string
  /** The volumes and directories that the newest one lacks, although nobody has opted out. */
  Lacks: string[]
}

const count = (snapshots: number): string => `${snapshots} snapshot${snapshots === 1 ? '' : 's'}`

/** The first line continues the word "undo". */
export function describeUndo(summary: UndoSummary, nowMs: number): { tone: Tone; text: string }[] {
  const { Snapshots, OutOfReach, OldestTime, EveryHours, Error: error, Obstacle, Lacks } = summary
  const since =
    OldestTime &&
    `${describeDay(OldestTime, nowMs).replace(/^on /, '')} at ${new Date(OldestTime).toTimeString().slice(0, 5)}`
  const reach = since ? `back to ${since}, by ${count(Snapshots)}` : `no snapshot ${OutOfReach ? 'at present' : 'yet'}`
  const warnings = [
    OutOfReach && `${count(OutOfReach.Snapshots)} cannot be restored without ${listSome(OutOfReach.Hosts)}`,
    error !== undefined && `the last snapshot is missing: ${error}`,
    Obstacle !== undefined && `no new snapshot can be taken, because ${Obstacle}`,
    Lacks.length > 0 && `the newest snapshot lacks ${listSome(Lacks)}`,
  ]
  return [
    { tone: since ? 'good' : 'idle', text: EveryHours === 0 ? `${reach}; hourly ones are off` : reach },
    ...warnings.flatMap((text) => (text ? { tone: 'warning' as const, text } : [])),
  ]
}
