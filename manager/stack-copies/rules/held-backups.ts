import { listAllGroups } from '#model/backups/stack-backup.js'
import type { ReadTx } from '../../store/store.js'

const lossCodes = ['volume-vanished', 'volume-shrunk', 'volume-went-back']

/** The last snapshots from before a volume's known loss. A node names them only with its first backup after that. */
export function listSnapshotsBeforeLosses(tx: ReadTx): string[] {
  const losses = tx.list('problem').filter(({ code, endedMs }) => lossCodes.includes(code) && endedMs === undefined)
  return tx.list('stackBackup').flatMap(({ last }) => {
    const outlived = listAllGroups(last).filter(({ timeMs, sources }) =>
      losses.some(
        ({ subject, sinceMs }) =>
          timeMs < sinceMs && sources.some(({ name, hasLostContent }) => name === subject.name && !hasLostContent),
      ),
    )
    return [...(last?.heldIds ?? []), ...outlived.map(({ snapshotId }) => snapshotId)]
  })
}
