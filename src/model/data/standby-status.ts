import { shortDuration } from '#base/human-duration.js'
import { asSentence } from '#base/sentence.js'
import { describeTime } from '../monitoring/problem-text.js'
import { copyOverdueAtMs, goodCopyOf, promisedPeriodMsOf, type VolumeStandby } from './volume-standby.js'

/** How the standby copy of a volume fares. A manager's API shows it as `Status.Standby` of the volume. */
export interface StandbyStatus {
  /** `failed` comes before `overdue`. `waiting` is before the first copy on a second node, and after a restore. */
  State: 'waiting' | 'ok' | 'failed' | 'overdue'
  Every: string
  /** The node that gets the next copy. */
  Target?: string
  /** The node with the last good copy, the moment that it shows, and how long ago that was. */
  LastNode?: string
  LastTime?: string
  AgeSeconds?: number
  /** For how long containers were frozen for that copy. */
  LastFreezeSeconds?: number
  Error?: string
}

export interface VolumeStandbyStatus {
  volumes: string[]
  primary: { id: string; name: string; isDown: boolean }
  isOverdue: boolean
  /** Set if the last good copy has the data that a restore or a rollback has replaced. */
  isBeforeRestore?: boolean
  notice: string
  status: StandbyStatus
}

export function standbyStatusOf(record: VolumeStandby, isPrimaryDown: boolean, nowMs: number): VolumeStandbyStatus {
  const { volumes, primaryId, primaryName, targetName, error, notice } = record
  const copy = goodCopyOf(record)
  const isOverdue = nowMs >= copyOverdueAtMs(record)
  const withoutError = isOverdue ? 'overdue' : copy && !copy.isBeforeRestore ? 'ok' : 'waiting'
  const freeze = copy?.freezes.recent.at(-1)
  const status: StandbyStatus = {
    State: error === '' ? withoutError : 'failed',
    Every: shortDuration(promisedPeriodMsOf(record) * 1e6),
    ...(targetName !== '' && { Target: targetName }),
    ...(copy && {
      LastNode: copy.nodeName,
      LastTime: new Date(copy.momentMs).toISOString(),
      AgeSeconds: Math.max(0, Math.ceil((nowMs - copy.momentMs) / 1000)),
    }),
    ...(freeze && { LastFreezeSeconds: freeze.pauseMs / 1000 }),
    ...(error !== '' && { Error: error }),
  }
  const primary = { id: primaryId, name: primaryName, isDown: isPrimaryDown }
  return { volumes, primary, isOverdue, notice, status, ...(copy?.isBeforeRestore && { isBeforeRestore: true }) }
}

/** A sentence about a copy that has failed or is overdue. Undefined if all is well. */
export function describeStandbyFault({ volumes, primary, status }: VolumeStandbyStatus): string | undefined {
  if (status.State !== 'failed' && status.State !== 'overdue') return undefined
  const subject = `the standby copy of volume ${volumes.join(', ')} on ${primary.name}${primary.isDown ? ', which is down,' : ''}`
  const last =
    status.LastTime === undefined
      ? 'There is no good copy.'
      : `The last good copy, on ${status.LastNode}, is from ${describeTime(status.LastTime)}.`
  return status.State === 'failed'
    ? `${subject} has failed. ${asSentence(status.Error ?? '')} ${last}`
    : `${subject} is overdue. ${last}`
}

/** The attributes of the events `copy` that a change of a record leads to. A round that goes as the last one did has none. */
export function standbyEventsOf(old: VolumeStandby | undefined, record: VolumeStandby): Record<string, string>[] {
  const { last, error, notice, isOverdue } = record
  const events: Record<string, string>[] = []
  const copy: Record<string, string> = last
    ? { standby: last.nodeName, moment: new Date(last.momentMs).toISOString() }
    : {}
  const wasWell = old?.last?.nodeId === last?.nodeId && old?.error === error && old.isOverdue === isOverdue
  if (last && last.momentMs !== old?.last?.momentMs && !wasWell) events.push({ result: 'done', ...copy })
  if (error !== '' && error !== old?.error) events.push({ result: 'failed', error, ...copy })
  if (isOverdue && !old?.isOverdue) events.push({ result: 'overdue', ...copy })
  if (notice !== '' && notice !== old?.notice) events.push({ result: 'kept-aside', message: notice })
  return events
}
