import { internal } from '#base/errors.js'
import type { SnapshotExtra } from './log-storage.js'
import type { SnapshotMeta } from './core/message.js'
import type { IncomingSnapshot, SnapshotStore } from './wal/snapshot-file.js'

type LogPosition = Pick<SnapshotMeta, 'index' | 'term'>

/**
 * Snapshots that the leader sent. They have a temporary name until the core accepts them, and are removed if it does
 * not. If a snapshot arrives twice, the second replaces the first.
 */
export class IncomingSnapshots {
  private readonly offered = new Map<string, IncomingSnapshot>()

  constructor(private readonly store: SnapshotStore) {}

  /**
   * Writes `chunks`, then calls `offer`, which returns whether the core accepts the snapshot. If `offer` throws,
   * nothing stays on disk.
   */
  async receive(
    meta: SnapshotMeta,
    extra: SnapshotExtra,
    chunks: AsyncIterable<Uint8Array>,
    offer: () => boolean,
  ): Promise<void> {
    const written = await this.store.write({ meta, extra }, chunks)
    const older = this.offered.get(keyOf(meta))
    this.offered.set(keyOf(meta), written)
    let taken = false
    try {
      taken = offer()
    } finally {
      if (!taken) {
        this.offered.delete(keyOf(meta))
        await this.store.discard(written)
      }
      if (older) await this.store.discard(older)
    }
  }

  /** The core accepted the snapshot: it gets its permanent name. */
  async commit(meta: LogPosition): Promise<void> {
    const written = this.offered.get(keyOf(meta))
    if (!written) throw internal(`the snapshot at index ${meta.index} was taken but is not on disk`)
    this.offered.delete(keyOf(meta))
    await this.store.commit(written)
    // Earlier snapshots, and copies of this one, are no longer needed.
    for (const [key, other] of this.offered) {
      if (other.header.meta.index > meta.index) continue
      this.offered.delete(key)
      await this.store.discard(other)
    }
  }
}

const keyOf = ({ index, term }: LogPosition): string => `${index}/${term}`
