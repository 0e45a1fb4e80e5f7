import { asSentence } from '#base/sentence.js'
import { describeTime } from '../monitoring/problem-text.js'
import type { LastBackup, ScheduleState } from './backup-record.js'
import { missedSinceMs, nextRunMs, overdueAtMs } from './backup-schedule.js'
import { hasRepositoryFault } from './repository-faults.js'

/** How the scheduled backups of a stack, or of the swarm, fare. */
export interface BackupStatus {
  /** `failed` comes before `overdue`. `waiting` is before the first backup, and `held` in a restored swarm that makes none yet. */
  State: 'held' | 'waiting' | 'ok' | 'failed' | 'overdue'
  Schedule?: string
  Repository?: string
  NextTime?: string
  LastID?: string
  LastTime?: string
  /** For how long the last backup has frozen containers. */
  LastFreezeSeconds?: number
  /** When the first backup was due that is missing, once it is overdue. */
  OverdueSince?: string
  Error?: string
  /** Set if the error is that the check has found damage in the repository. */
  Damaged?: boolean
}

const timeText = (ms: number): string => new Date(ms).toISOString()

export function backupStatusOf(
  state: ScheduleState,
  last: Pick<LastBackup, 'id' | 'timeMs' | 'pauseMs'> | undefined,
  nowMs: number,
): BackupStatus {
  const { settings, error } = state
  const isOverdue = nowMs >= overdueAtMs(state)
  const withoutError = isOverdue ? 'overdue' : last ? 'ok' : 'waiting'
  return {
    State: error === '' ? withoutError : 'failed',
    Schedule: settings.schedule,
    Repository: settings.repository,
    NextTime: timeText(nextRunMs(state)),
    ...(last && { LastID: last.id, LastTime: timeText(last.timeMs) }),
    ...(last?.pauseMs !== undefined && { LastFreezeSeconds: last.pauseMs / 1000 }),
    ...(isOverdue && { OverdueSince: timeText(missedSinceMs(state)) }),
    ...(error !== '' && { Error: error }),
    ...(hasRepositoryFault(state, 'repository-damaged') && { Damaged: true }),
  }
}

/** The rest of a sentence about a backup that has failed or is overdue, and then its cause and the last good backup. */
export function describeLateBackup({ State, Error: error = '', OverdueSince = '', LastTime }: BackupStatus): string {
  const state =
    State === 'failed' ? `has failed. ${asSentence(error)}` : `is overdue since ${describeTime(OverdueSince)}.`
  return `${state} ${LastTime === undefined ? 'There is no good backup yet' : `The last good backup is from ${describeTime(LastTime)}`}.`
}

/** The attributes of the events `backup` that a change of a schedule's state leads to. */
export function backupEventsOf(
  old: { schedule?: ScheduleState; last?: Pick<LastBackup, 'id' | 'repository'> } | undefined,
  { schedule, last }: { schedule?: ScheduleState; last?: Pick<LastBackup, 'id' | 'repository'> },
): Record<string, string>[] {
  const events: Record<string, string>[] = []
  if (last && last.id !== old?.last?.id) events.push({ result: 'done', backup: last.id, repository: last.repository })
  if (!schedule) return events
  const { error, endedMs, tries, isOverdue, settings } = schedule
  const { repository } = settings
  if (error !== '' && tries > 0 && endedMs !== old?.schedule?.endedMs)
    events.push({ result: 'failed', error, repository })
  if (isOverdue && !old?.schedule?.isOverdue) events.push({ result: 'overdue', repository })
  return events
}

export const damageRemedy =
  'Move the damaged packs, if any, out of its directory data, and back up twice. If the damage stays, use a new repository.'
