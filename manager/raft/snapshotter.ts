import { StatusError } from '#base/errors.js'
import type { SnapshotMeta } from './core/message.js'
import type { Raft } from './core/raft.js'
import type { LogStorage, SnapshotExtra } from './log-storage.js'
import type { RaftNodeOptions, StateMachine } from './node-types.js'
import type { RaftSettings } from './settings.js'
import type { SnapshotSource } from './transport/peer.js'

const everyBytesDefault = 64 * 1024 * 1024

/** A snapshot that a caller waits for. */
interface Forced {
  /** Whether the state is ready to be saved. */
  readonly when: () => boolean
  readonly done: (meta: SnapshotMeta) => void
  readonly failed: (failure: unknown) => void
}

/** Regularly saves the state machine in the background, and removes the log that the snapshot covers. */
export class Snapshotter {
  private savedIndex: number
  private bytesSince = 0
  /** The size of the last snapshot that this process has saved. */
  private savedBytes = 0
  private saving: Promise<void> | undefined
  private forced: Forced | undefined
  /** A snapshot could not be read. The state in memory is whole, so a new one is due at once. */
  private damaged = false

  constructor(
    private readonly raft: Raft,
    private readonly storage: LogStorage,
    private readonly options: RaftNodeOptions,
    private readonly settings: () => RaftSettings,
    private readonly extra: () => SnapshotExtra,
  ) {
    this.savedIndex = raft.applied
  }

  get lastIndex(): number {
    return this.savedIndex
  }

  onApplied(bytes: number): void {
    this.bytesSince += bytes
  }

  /** The state machine was restored from a snapshot at `index`. */
  onRestored(index: number): void {
    this.savedIndex = Math.max(this.savedIndex, index)
    this.bytesSince = 0
  }

  /**
   * Starts a snapshot if enough entries were applied. Called between two turns, when the state matches
   * `raft.applied`.
   */
  maybeStart(machine: StateMachine): void {
    const { raft, options } = this
    if (this.saving || raft.pendingSnapshot) return
    const { snapshotEveryBytes = everyBytesDefault } = options
    const forced = this.forced?.when() ? this.forced : undefined
    // Wait for as many bytes as the whole state has, or a large state would be written again and again.
    const bytesMax = Math.max(snapshotEveryBytes, this.savedBytes)
    const due = raft.applied - this.savedIndex >= this.settings().entriesPerSnapshot || this.bytesSince >= bytesMax
    const term = raft.termAt(raft.applied)
    if ((!forced && !this.damaged && (!due || raft.applied === this.savedIndex)) || term === undefined) return
    this.damaged = false
    const meta: SnapshotMeta = { index: raft.applied, term, conf: raft.conf }
    this.savedIndex = meta.index
    this.bytesSince = 0
    if (forced) this.forced = undefined
    this.saving = this.save(meta, this.extra(), machine.snapshot())
      .then(
        () => forced?.done(meta),
        (thrown: unknown) => {
          // The log still has everything. The next attempt follows after as many entries again.
          options.log.error('could not save a Raft snapshot', { index: meta.index, err: thrown })
          forced?.failed(thrown)
        },
      )
      .finally(() => (this.saving = undefined))
  }

  /**
   * Saves a snapshot that starts after this call, and once `when` allows it, even at an index that was saved before.
   * Returns its position. Rejects if it cannot be saved, if another one is forced, and when `endForced` is called.
   */
  force(when: () => boolean): Promise<SnapshotMeta> {
    this.endForced(new StatusError('cancelled', 'another snapshot was requested'))
    return new Promise((done, failed) => (this.forced = { when, done, failed }))
  }

  /** Rejects the caller that waits for a snapshot. */
  endForced(failure: Error): void {
    this.forced?.failed(failure)
    this.forced = undefined
  }

  private async save(
    meta: SnapshotMeta,
    extra: SnapshotExtra,
    chunks: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
  ): Promise<void> {
    const { raft, storage, options } = this
    let bytes = 0
    const counted = async function* (): AsyncGenerator<Uint8Array> {
      for await (const chunk of chunks) {
        bytes += chunk.length
        yield chunk
      }
    }
    await storage.saveSnapshot(meta, extra, counted())
    this.savedBytes = bytes
    raft.snapshotSaved(meta)
    const { entriesBehindSnapshot, olderSnapshots } = this.settings()
    const compactTo = meta.index - entriesBehindSnapshot
    if (compactTo >= raft.firstIndex && !raft.pendingSnapshot) raft.compact(compactTo)
    await storage.release(compactTo, olderSnapshots)
    options.log.debug('saved a snapshot', { index: meta.index })
  }

  /** A saved snapshot to be streamed to a follower. If it cannot be read, the follower gets the next one. */
  async openForSending(meta: SnapshotMeta): Promise<SnapshotSource> {
    const failed = (thrown: unknown): never => {
      this.damaged = true
      throw thrown
    }
    const { header, chunks, close } = await this.storage.snapshots.read(meta).catch(failed)
    const { raftId: _, ...roster } = header.extra as SnapshotExtra
    const watched = async function* (): AsyncGenerator<Uint8Array> {
      try {
        yield* chunks
      } catch (thrown) {
        failed(thrown)
      }
    }
    return { roster, chunks: watched(), close }
  }

  /** Resolves when no snapshot is being saved. */
  async idle(): Promise<void> {
    await this.saving
  }
}
