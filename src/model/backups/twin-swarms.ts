/*
 * A recovered swarm has the id and key of its original, which may live on, as after a rehearsal. Both then write to one
 * repository, and neither may take the other's backups for its own. The time of its recovery tells a swarm from its twins.
 */

export interface Authored {
  timeMs: number
  /** When the swarm that has made the backup was recovered. Absent if it never was. */
  recoveredAtMs?: number
}

/** Whether a twin of the swarm has made the backup. A swarm inherits all backups from before its recovery. */
export function isOfTwin({ timeMs, recoveredAtMs = 0 }: Authored, ownRecoveredAtMs: number | undefined): boolean {
  return ownRecoveredAtMs !== undefined && recoveredAtMs !== ownRecoveredAtMs && timeMs > ownRecoveredAtMs
}

export function describeAuthor({ recoveredAtMs }: Authored): string {
  return recoveredAtMs
    ? `the swarm that was recovered at ${new Date(recoveredAtMs).toISOString()}`
    : 'the original swarm'
}
