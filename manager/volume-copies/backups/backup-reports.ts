import { repositoryFaults, type BackupReport, type BackupReports, type LastBackup } from '#model/data/backup-record.js'
import { stampField } from '#model/data/volume-stamp.js'

/** The state of a volume's backups, as its node has reported it. */
export interface Report {
  progress: BackupReport['state']
  last?: Omit<LastBackup, 'secret'>
  isRunning: boolean
}

/** Far beyond any real time, and still one that a schedule can start from. */
const timeMaxMs = Date.UTC(2500, 0)

const limitText = (value: string, lengthMax: number): string => value.slice(0, lengthMax)
const limitNumber = (value: number, max = timeMaxMs): number => Math.min(Math.max(0, Math.round(value)), max)

/** Reads a node's answer by the names of the volumes, with a limit on all that gets into the store. */
export function readReports({ reports, idleMs }: BackupReports): { reports: Map<string, Report>; idleMs: number } {
  const entries = reports.map(({ volume, state, last, isRunning }): [string, Report] => {
    const progress = {
      endedMs: limitNumber(state.endedMs),
      goodMs: limitNumber(state.goodMs),
      tookMs: limitNumber(state.tookMs, 24 * 3_600_000),
      tries: limitNumber(state.tries, 100),
      error: limitText(state.error, 1_000),
      ...(state.unusable && {
        unusable: {
          repository: limitText(state.unusable.repository, 1_000),
          faults: repositoryFaults.filter((fault) => state.unusable?.faults.includes(fault)),
        },
      }),
    }
    const made = last && {
      repository: last.repository,
      series: limitText(last.series, 64),
      id: limitText(last.id, 64),
      timeMs: limitNumber(last.timeMs),
      ...stampField(last.stamp),
      ...(last.repositoryCreatedMs !== undefined && { repositoryCreatedMs: limitNumber(last.repositoryCreatedMs) }),
      ...(last.pauseMs !== undefined && { pauseMs: limitNumber(last.pauseMs) }),
    }
    return [volume, { progress, isRunning, ...(made && { last: made }) }]
  })
  return { reports: new Map(entries), idleMs: limitNumber(idleMs) }
}
