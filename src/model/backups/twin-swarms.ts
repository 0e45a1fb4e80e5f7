/*
 * A recovered swarm has the id and key of its original, which may live on, as after a rehearsal. Both then write to one
 * repository, and neither may take the other's backups for its own. The time of its recovery tells a swarm from its twins.
 */
import { conflict } from '#base/errors.js'
import { shortId } from '#base/short-id.js'

export interface Authored {
  timeMs: number
  /** When the swarm that has made the backup was recovered. Absent if it never was. */
  recoveredAtMs?: number
  /** The earlier moment to which that swarm was recovered, until it is resumed. It may exist only to look at old data. */
  wentBackToMs?: number
}

/** The fields that tell who has made a backup. */
export const authorOf = ({ recoveredAtMs, wentBackToMs }: Omit<Authored, 'timeMs'>): Omit<Authored, 'timeMs'> => ({
  ...(recoveredAtMs ? { recoveredAtMs } : {}),
  ...(wentBackToMs !== undefined && { wentBackToMs }),
})

/** Whether a twin of the swarm has made the backup. A swarm inherits all backups from before its recovery. */
export function isOfTwin({ timeMs, recoveredAtMs = 0 }: Authored, ownRecoveredAtMs: number | undefined): boolean {
  return ownRecoveredAtMs !== undefined && recoveredAtMs !== ownRecoveredAtMs && timeMs > ownRecoveredAtMs
}

export function describeAuthor({ recoveredAtMs }: Authored): string {
  return recoveredAtMs
    ? `the swarm that was recovered at ${new Date(recoveredAtMs).toISOString()}`
    : 'the original swarm'
}

/**
 * The last record of each swarm that has written since the latest recovery, the newest first. Empty unless there are several.
 * Earlier twins do not count, because that recovery has chosen among them, unless its choice has dropped backups and nobody
 * has confirmed it. `records` has the oldest first.
 */
export function listRivals<Saved extends Authored>(records: readonly Saved[]): Saved[] {
  const latestMs = records.reduce((ms, { recoveredAtMs = 0 }) => Math.max(ms, recoveredAtMs), 0)
  const lastByAuthor = new Map(records.map((record) => [record.recoveredAtMs ?? 0, record]))
  const sinceMs = lastByAuthor.get(latestMs)?.wentBackToMs ?? latestMs
  const rivals = [...lastByAuthor].flatMap(([ms, last]) => (ms === latestMs || last.timeMs > sinceMs ? [last] : []))
  return rivals.length > 1 ? rivals.sort((a, b) => b.timeMs - a.timeMs) : []
}

/** Throws `conflict` if several swarms have written these records. Being the last to write does not make one the right one. */
export function refuseRivals(records: readonly (Authored & { id: string })[]): void {
  const ways = listRivals(records).map(
    (last) =>
      `  --at ${shortId(last.id)}   ${describeAuthor(last)}, whose last backup is of ${new Date(last.timeMs).toISOString()}`,
  )
  if (ways.length > 0)
    throw conflict(
      `two swarms have written to this repository, as after a trial recovery, or when an old host has booted again. Choose the one that has your data, and repeat the command with its option:\n${ways.join('\n')}`,
    )
}
