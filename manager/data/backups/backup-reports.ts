import type { BackupReports, LastBackup, ScheduleState } from '#model/data/backup-record.js'

/** What the leader takes from a node's report on a volume. */
export interface Report {
  progress: Pick<ScheduleState, 'endedMs' | 'goodMs' | 'tookMs' | 'tries' | 'error'>
  last?: Omit<LastBackup, 'secret'>
  isRunning: boolean
}

/** Far beyond any real time, and still one that a schedule can start from. */
const timeMaxMs = Date.UTC(2500, 0)

const limitText = (value: unknown, lengthMax: number): string => String(value).slice(0, lengthMax)
const limitNumber = (value: unknown, max = timeMaxMs): number =>
  Math.min(Math.max(0, Math.round(Number(value)) || 0), max)

/** Reads a node's answer by the names of the volumes, with a limit on all that gets into the store. Throws on nonsense. */
export function readReports(answer: unknown): { reports: Map<string, Report>; idleMs: number } {
  const { reports, idleMs } = answer as BackupReports
  const entries = reports.map(({ volume, state, last, isRunning }): [string, Report] => {
    const progress = {
      endedMs: limitNumber(state.endedMs),
      goodMs: limitNumber(state.goodMs),
      tookMs: limitNumber(state.tookMs, 24 * 3_600_000),
      tries: limitNumber(state.tries, 100),
      error: limitText(state.error, 1_000),
    }
    const made = last && {
      repository: last.repository,
      series: limitText(last.series, 64),
      id: limitText(last.id, 64),
      timeMs: limitNumber(last.timeMs),
    }
    return [volume, { progress, isRunning, ...(made && { last: made }) }]
  })
  return { reports: new Map(entries), idleMs: limitNumber(idleMs) }
}
