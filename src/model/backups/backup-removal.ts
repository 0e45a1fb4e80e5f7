import { asSentence } from '#base/sentence.js'

/** A removal is stored with the ids of all its data, so it has to fit into one entry of the log. */
export const removedBackupsMax = 500

export interface RemovalRequest {
  /** Or `wholeSwarm`. */
  stack: string
  /** Whole ids. */
  backupIds: string[]
  /** Also removes what failed backups of the stack have left. */
  isAll: boolean
  /** Only checks that the removal is allowed. */
  isDryRun: boolean
}

/** An admin's request to remove backups. It is stored until their data has left the repository. */
export interface BackupRemoval extends Pick<RemovalRequest, 'stack' | 'backupIds' | 'isAll'> {
  id: string
  requestedMs: number
  /** The snapshots and images that go with the backups. They are noted first, because only the backups name them. */
  partIds: string[]
  /** Why the last attempt has failed. The next one follows the nightly check. */
  error: string
  /** It was refused, and is not tried again. */
  isGivenUp: boolean
}

export interface RemovalJson {
  ID: string
  Stack: string
  /** Empty while it waits or runs. */
  Error: string
}

export function describeFailedRemoval({ error, isGivenUp }: BackupRemoval, title: string): string {
  const rest = isGivenUp ? '' : ' It is tried again each night.'
  return `The removal of backups of ${title} has failed. ${asSentence(error)}${rest}`
}
