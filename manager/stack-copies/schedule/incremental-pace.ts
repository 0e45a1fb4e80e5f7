import { dayMs } from '#model/backups/retention.js'
import { incrementalEveryMs, newestBackupOf, type StackBackupRecord } from '#model/backups/stack-backup-record.js'

/** A run begins early by twice the time that the last one took, so that its moment arrives in time. */
const leadMaxMs = 2 * 60_000
/** For the first run after a whole backup, and under a new leader. */
const firstLeadMs = 60_000
/** Data that the kernel does not watch is read whole. That may take this share of the time, and its freeze the other. */
const readingShare = 1 / 20
const pauseShare = 1 / 200
/** Only after so many failures in a row do the attempts become rarer. */
const promptFailuresMax = 2
const retryMaxMs = 30 * 60_000
const afterOvertakenMs = 30_000
/**
 * Each snapshot adds an index file, which every start of restic loads until the next prune, and a row to every listing. So the
 * stacks share this many a day, and fewer while no old ones are removed.
 */
const snapshotsPerDay = { usual: 6_000, withoutExpiry: 500 }

export interface IncrementalEnd {
  /** By the monotonic clock. */
  startedMs: number
  endedMs: number
  /** How many have failed in a row, with this one. */
  failures: number
  isOvertaken: boolean
  /** How many it has added to the repository. */
  snapshotCount: number
  /** The pause, if it has read data whole that the next one has to read whole again. */
  unwatchedPauseMs: number | undefined
}

/** Decides when each stack's next incremental backup is due. The times are on the monotonic clock, unless they say so. */
export class IncrementalPace {
  /** No stack's run begins before this time. */
  resumesAtMs = -Infinity
  private readonly dueMs = new Map<string, number>()
  /** The stacks whose last run has read data whole that the kernel does not watch. */
  readonly unwatched = new Set<string>()

  /** A new leader goes by the time of the newest backup. Infinity without one. */
  findDueMs(record: StackBackupRecord, nowMs: number, wallNowMs: number): number {
    const newest = newestBackupOf(record)
    if (!newest) return Infinity
    const ageMs = Math.max(0, wallNowMs - newest.timeMs)
    const dueMs = this.dueMs.get(record.id) ?? nowMs + incrementalEveryMs - firstLeadMs - ageMs
    this.dueMs.set(record.id, dueMs)
    return dueMs
  }

  noteRun(stack: string, end: IncrementalEnd, doBackupsExpire: boolean): void {
    const costMs = (end.snapshotCount * dayMs) / snapshotsPerDay[doBackupsExpire ? 'usual' : 'withoutExpiry']
    // The allowance of one period may be spent at once.
    this.resumesAtMs = Math.max(this.resumesAtMs, end.endedMs - incrementalEveryMs) + costMs
    this.dueMs.set(stack, findNextMs(end))
    this.unwatched[end.unwatchedPauseMs === undefined ? 'delete' : 'add'](stack)
  }

  /** Call it after any other backup of the stack, with the record as it was before. */
  noteWholeRun(before: StackBackupRecord, { last }: StackBackupRecord, nowMs: number): void {
    if (last?.id === before.last?.id) return
    this.dueMs.delete(before.id)
    // A volume with a schedule of its own was not due, so the newest backup now has older data of it than the one before.
    if (last?.data.some(({ timeMs }) => timeMs < (before.incremental?.timeMs ?? 0) && last.wholeAtMs === undefined))
      this.dueMs.set(before.id, nowMs)
  }

  forget(stack: string): void {
    this.dueMs.delete(stack)
    this.unwatched.delete(stack)
  }
}

function findNextMs({ startedMs, endedMs, failures, isOvertaken, unwatchedPauseMs }: IncrementalEnd): number {
  const tookMs = endedMs - startedMs
  if (isOvertaken) return endedMs + afterOvertakenMs
  if (failures > promptFailuresMax)
    return endedMs + Math.min(retryMaxMs, incrementalEveryMs * 2 ** (failures - promptFailuresMax))
  const usualMs = incrementalEveryMs - Math.min(leadMaxMs, 2 * tookMs)
  if (unwatchedPauseMs === undefined) return startedMs + usualMs
  return startedMs + Math.max(usualMs, tookMs / readingShare, unwatchedPauseMs / pauseShare)
}
