import type { Clock } from '#base/clock.js'
import type { Logger } from '#base/log.js'
import { TimeSlice } from '#base/time-slice.js'
import { ConfChangeKind, decodeConfChange, type ConfChange } from './core/confchange.js'
import { entryBytes, EntryKind, type Entry, type SnapshotMeta } from './core/message.js'
import type { Raft } from './core/raft.js'
import type { SnapshotExtra } from './log-storage.js'
import type { Membership } from './membership.js'
import type { StateMachine } from './node-types.js'
import type { Proposals } from './pending.js'
import type { Snapshotter } from './snapshotter.js'
import type { SnapshotStore } from './wal/snapshot-file.js'

/** Applying pauses for other work after this time. */
const applySliceMs = 10

export interface ApplierDeps {
  readonly raft: Raft
  readonly machine: StateMachine
  readonly membership: Membership
  readonly snapshots: SnapshotStore
  readonly snapshotter: Snapshotter
  readonly proposals: Proposals
  readonly clock: Clock
  readonly log: Logger
  /** The roster has changed: by this change, or by a snapshot if there is none. */
  readonly onMembers: (change?: ConfChange) => void
  /** Whether to stop applying. */
  readonly ended: () => boolean
}

/** Applies committed entries to the state machine and the roster. */
export class Applier {
  constructor(private readonly deps: ApplierDeps) {}

  /** Applies the entries in order. Stops early if the member has ended. */
  async apply(entries: readonly Entry[]): Promise<void> {
    const { machine, snapshotter, proposals, clock, ended } = this.deps
    const slice = new TimeSlice(applySliceMs, clock)
    for (const entry of entries) {
      if (entry.kind === EntryKind.confChange) this.applyConfChange(decodeConfChange(entry.data))
      else if (entry.data.length > 0) machine.apply(entry.index, entry.term, entry.data)
      snapshotter.onApplied(entryBytes(entry))
      proposals.onApplied(entry)
      if (ended()) return
      if (slice.isUsedUp) await slice.nextTurn()
    }
  }

  private applyConfChange(change: ConfChange): void {
    const { raft, membership, onMembers } = this.deps
    const before = raft.conf
    const after = raft.applyConfChange(change)
    // The core refused it: the last voter stays, also in the roster.
    if (after === before && change.kind !== ConfChangeKind.update) return
    membership.apply(change)
    onMembers(change)
  }

  /** Replaces everything with a snapshot that is on disk. */
  async restore(meta: Pick<SnapshotMeta, 'index' | 'term'>): Promise<void> {
    const { machine, membership, snapshots, snapshotter, log, onMembers } = this.deps
    const snapshot = await snapshots.read(meta)
    try {
      await machine.restore(meta.index, snapshot.chunks)
    } finally {
      await snapshot.close()
    }
    membership.restore(snapshot.header.extra as SnapshotExtra)
    onMembers()
    snapshotter.onRestored(meta.index)
    log.info('restored a snapshot from the leader', { index: meta.index })
  }
}
