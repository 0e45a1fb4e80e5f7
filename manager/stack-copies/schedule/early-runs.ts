import { wholeSwarm, type StackBackupRecord } from '#model/backups/stack-backup-record.js'
import type { Survey } from './survey.js'
import { findSavedGroup, findSkipReason } from '../rules/stack-data.js'

/** A new database has this long to create its files, and changes in a row share one backup. */
export const newDataDelayMs = 2 * 60_000
/** A deployment that turns out bad is mostly rolled back by then. */
export const newRevisionDelayMs = 10 * 60_000
/** A new revision needs a new backup of its data. Above these limits, that is left to the schedule. */
const cheapBytesMax = 2 * 1024 ** 3
const cheapPauseMaxMs = 2_000

/** Decides about the backups that do not wait for their schedule. Each cause leads to one run, even if that fails. */
export class EarlyRuns {
  private readonly byStack = new Map<string, { cause: string; dueMs: number }>()

  /** Infinity if the stack can wait. The times are on the monotonic clock. */
  findDueMs(survey: Survey, record: StackBackupRecord, nowMs: number): number {
    const [need, known] = [findNeed(survey, record), this.byStack.get(survey.stack)]
    const cause = need?.cause ?? ''
    if (known?.cause === cause) return known.dueMs
    const dueMs = need ? Math.min(known?.dueMs ?? Infinity, nowMs + need.delayMs) : Infinity
    this.byStack.set(survey.stack, { cause, dueMs })
    return dueMs
  }

  /** For a failed backup whose node has come back. */
  retrySoon(stack: string, nowMs: number): void {
    const known = this.byStack.get(stack)
    if (known) known.dueMs = Math.min(known.dueMs, nowMs + newDataDelayMs)
  }

  noteRun(survey: Survey, record: StackBackupRecord): void {
    this.byStack.set(survey.stack, { cause: findNeed(survey, record)?.cause ?? '', dueMs: Infinity })
  }

  forget(stack: string): void {
    this.byStack.delete(stack)
  }
}

function findNeed(
  { stack, included, fingerprint, recoveredAtMs }: Survey,
  { last }: StackBackupRecord,
): { cause: string; delayMs: number } | undefined {
  if (last && last.timeMs < recoveredAtMs) return { cause: 'recovery', delayMs: 0 }
  const unsaved = included.filter((one) => !findSavedGroup(last, one) && !findSkipReason(last, one))
  // Data that cannot be saved must not be frozen again after each deployment.
  const version = unsaved.length > 0 && stack !== wholeSwarm ? '' : fingerprint
  const cause = [version, ...new Set(unsaved.map(({ source, nodeId }) => `${nodeId}/${source.name}`))].join()
  if (!last || unsaved.length > 0) return { cause, delayMs: newDataDelayMs }
  if (last.fingerprint === fingerprint) return undefined
  if (stack === wholeSwarm) return { cause, delayMs: newDataDelayMs }
  const isCheap = last.bytes <= cheapBytesMax && last.pauseMs <= cheapPauseMaxMs
  return isCheap ? { cause, delayMs: newRevisionDelayMs } : undefined
}
