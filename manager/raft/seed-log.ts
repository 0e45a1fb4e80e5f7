import { assert } from '#base/assert.js'
import type { Logger } from '#base/log.js'
import type { NamedKey } from '#sys/aes-gcm.js'
import { LogStorage } from './log-storage.js'
import type { Member } from './membership.js'
import { realDisk } from './wal/disk.js'

interface SeedOptions {
  dir: string
  dataKeys: readonly NamedKey[]
  self: Member
  snapshot: { index: number; chunks: Iterable<Uint8Array> }
  log: Logger
}

/**
 * Creates the log of a new group with one member, which begins with a snapshot. The members of the group that the
 * snapshot came from do not count as removed: told so, they would give up their logs.
 */
export async function seedLog({ dir, dataKeys, self, snapshot, log }: SeedOptions): Promise<void> {
  const storage = await LogStorage.open({ dir, dataKeys, log, disk: realDisk, entriesBehindSnapshot: () => 0 })
  try {
    assert(storage.isEmpty, `${dir} has no log`)
    const { index, chunks } = snapshot
    const meta = { index, term: 1, conf: { voters: [self.raftId], learners: [] } }
    await storage.saveSnapshot(meta, { raftId: self.raftId, members: [self], removed: [] }, chunks)
    await storage.wal.append({ hardState: { term: 1, vote: 0, commit: index } }, true)
  } finally {
    await storage.close()
  }
}
