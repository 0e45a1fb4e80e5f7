import type { NamedKey } from '#sys/aes-gcm.js'
import type { Raft } from './core/raft.js'
import type { LogStorage } from './log-storage.js'
import { abortable } from './pending.js'
import type { Snapshotter } from './snapshotter.js'
import type { Turns } from './turns.js'

export interface RenewalDeps {
  readonly raft: Raft
  readonly storage: LogStorage
  readonly snapshotter: Snapshotter
  readonly turns: Turns
  /** Throws if the member has stopped. */
  readonly checkRunning: () => void
}

/**
 * Encrypts everything that a member has on disk with the first of `keys`, all of which must be durable already:
 *
 *  1. New entries go into a new segment, encrypted with the first key.
 *  2. A snapshot is saved once it covers all earlier segments.
 *  3. Those segments, and the snapshots before it, are removed.
 *
 * Resolves when nothing is encrypted with another key. Repeating it after a crash at any point has the same result.
 * Waits as long as entries from before the first step are neither applied nor replaced, as without a quorum.
 */
export async function renewDataKey(
  keys: readonly NamedKey[],
  { raft, storage, snapshotter, turns, checkRunning }: RenewalDeps,
  signal?: AbortSignal,
): Promise<void> {
  const checkWanted = (): void => {
    checkRunning()
    signal?.throwIfAborted()
  }
  checkWanted()
  await storage.sealWith(keys)
  for (;;) {
    const left = await storage.otherwiseSealed()
    if (left === 'nothing') return
    checkWanted()
    if (left === 'coming') {
      // This snapshot was started before, so another one is needed after it.
      await turns.next()
      continue
    }
    // Entries at the end that were replaced are not needed: the new ones are in the new segment.
    const isCovered = (): boolean =>
      raft.applied >= Math.min(storage.wal.otherwiseSealedTo ?? 0, raft.status().lastIndex)
    const saved = snapshotter.force(isCovered)
    turns.wake()
    await storage.dropOtherwiseSealed(await abortable(saved, signal))
  }
}
