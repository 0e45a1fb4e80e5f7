import { invalid, kindOf, messageOf } from '#base/errors.js'
import type { Logger } from '#base/log.js'
import type { NamedKey } from '#sys/aes-gcm.js'
import { changedConf, ConfChangeKind, decodeConfChange, encodeConfChange, type ConfChange } from './core/confchange.js'
import {
  emptyConf,
  EntryKind,
  type ConfState,
  type Entry,
  type HardState,
  type PeerId,
  type SnapshotMeta,
} from './core/message.js'
import type { StoredState } from './core/state.js'
import { droppedContext, encodeContext, Membership, type Member, type Roster } from './membership.js'
import type { Disk } from './wal/disk.js'
import { KeyRing } from './wal/encryption.js'
import { damageError } from './wal/segment.js'
import { SnapshotStore, type SnapshotHeader } from './wal/snapshot-file.js'
import { Wal, type WalContent } from './wal/wal.js'

/** The contents of each snapshot besides the state machine: this member's id, and all members. */
export interface SnapshotExtra extends Roster {
  readonly raftId: PeerId
}

export interface LogStorageOptions {
  readonly dir: string
  readonly disk: Disk
  readonly log: Logger
  readonly segmentBytes?: number
  /** The first key encrypts everything that is written, and all of them decrypt. */
  readonly dataKeys?: readonly NamedKey[]
  /** Entries kept after a snapshot. Called when the snapshot is restored, because it contains the setting. */
  readonly entriesBehindSnapshot: () => number
}

/** Restores a snapshot's chunks into the state machine. */
export type Restore = (index: number, chunks: AsyncIterable<Uint8Array>) => Promise<void>

/** A member's state, as read from disk. */
export interface Loaded {
  readonly raftId: PeerId
  readonly roster: Roster
  readonly stored: StoredState
}

const noneYet = { index: 0, term: 0 } as const
/** Kept besides the newest one, which may be damaged. */
const olderSnapshotsMin = 1

/** A member's directory: `wal/` and `snap/`. */
export class LogStorage {
  private constructor(
    readonly wal: Wal,
    readonly snapshots: SnapshotStore,
    private readonly ring: KeyRing | undefined,
    private readonly content: WalContent,
    private readonly options: LogStorageOptions,
  ) {}

  static async open(options: LogStorageOptions): Promise<LogStorage> {
    const { dir, disk, log } = options
    const ring = options.dataKeys && new KeyRing(options.dataKeys)
    const sealing = ring ? { sealer: ring } : {}
    const snapshots = new SnapshotStore({ disk, folder: `${dir}/snap`, log, ...sealing })
    await snapshots.open()
    const segments = options.segmentBytes === undefined ? {} : { segmentBytes: options.segmentBytes }
    const { wal, content } = await Wal.open({ disk, folder: `${dir}/wal`, log, ...segments, ...sealing })
    return new LogStorage(wal, snapshots, ring, content, options)
  }

  /** Nothing was ever written: this is a new member. */
  get isEmpty(): boolean {
    return this.content.marks.length === 0
  }

  /**
   * Starts the first member of a new group. The first entry adds the member itself, so that others learn of it when
   * they join.
   */
  async bootstrap(self: Member): Promise<Loaded> {
    const first = await this.initial(self.raftId, { members: [self], removed: [] })
    const entry = confEntry(1, 1, { kind: ConfChangeKind.addVoter, peer: self.raftId, context: encodeContext(self) })
    const hardState: HardState = { term: 1, vote: 0, commit: 1 }
    await this.wal.append({ snapshot: noneYet, entries: [entry], hardState }, true)
    return { ...first, stored: { ...first.stored, entries: [entry], hardState } }
  }

  /** Starts a member that joined an existing group. It knows only the addresses of the others. */
  async join(raftId: PeerId, roster: Roster): Promise<Loaded> {
    const first = await this.initial(raftId, roster)
    await this.wal.append({ snapshot: noneYet }, true)
    return first
  }

  private async initial(raftId: PeerId, roster: Roster): Promise<Loaded> {
    const meta: SnapshotMeta = { ...noneYet, conf: emptyConf }
    await this.snapshots.commit(
      await this.snapshots.write({ meta, extra: { raftId, ...roster } satisfies SnapshotExtra }, []),
    )
    return { raftId, roster, stored: { snapshot: meta, compacted: noneYet, entries: [], conf: emptyConf } }
  }

  /** Reads an existing member, and restores the newest snapshot that is not damaged. */
  async load(restore: Restore): Promise<Loaded> {
    const header = await this.restoreNewest(restore)
    const { meta } = header
    const { raftId, ...roster } = header.extra as SnapshotExtra
    const { hardState } = this.content
    const all = this.content.entries
    const first = all[0]
    const last = all.at(-1)?.index ?? meta.index
    if (first && first.index > meta.index + 1)
      throw damageError(`the entries ${meta.index + 1} to ${first.index - 1} after the snapshot are missing`)
    if (hardState && hardState.commit > Math.max(last, meta.index)) {
      throw damageError(
        `${this.options.dir}/wal ends at entry ${last}, but entry ${hardState.commit} was committed: it was cut short`,
      )
    }
    // An entry from before the snapshot gives the term for the check of those that follow it.
    const firstKept = meta.index - this.options.entriesBehindSnapshot()
    const base = all.find((entry) => entry.index >= firstKept)
    const compacted =
      base && base.index <= meta.index ? { index: base.index, term: base.term } : { index: meta.index, term: meta.term }
    const entries = all.filter((entry) => entry.index > compacted.index)
    const stored: StoredState = {
      snapshot: meta,
      compacted,
      entries,
      conf: meta.conf,
      ...(hardState ? { hardState } : {}),
    }
    return { raftId, roster, stored }
  }

  private async restoreNewest(restore: Restore): Promise<SnapshotHeader> {
    const known = new Set(this.content.marks.map((mark) => `${mark.index}/${mark.term}`))
    // A snapshot without a mark in the log was written just before a crash, and nothing relies on it.
    const candidates = (await this.snapshots.list()).filter((one) => known.has(`${one.index}/${one.term}`))
    let failure: unknown
    for (const candidate of candidates) {
      try {
        const snapshot = await this.snapshots.read(candidate)
        try {
          if (candidate.index > 0) await restore(candidate.index, snapshot.chunks)
        } finally {
          await snapshot.close()
        }
        return snapshot.header
      } catch (thrown) {
        // The snapshot is whole, and needs a later release. An earlier one would only make the log look damaged.
        if (kindOf(thrown) === 'unsupported') throw thrown
        failure ??= thrown
        this.options.log.error('cannot use a snapshot', { index: candidate.index, err: thrown })
      }
    }
    if (failure) throw failure instanceof Error ? failure : new Error(messageOf(failure))
    throw damageError(`${this.options.dir}/snap contains none of the snapshots that the log needs`)
  }

  /**
   * Recovery from lost quorum. Everything in the log counts as committed, then all other members are removed. Writes
   * that only the lost members had are gone.
   */
  async forceNewCluster(loaded: Loaded, self: Member): Promise<Loaded> {
    const { stored } = loaded
    const term = Math.max(stored.hardState?.term ?? 0, stored.snapshot.term, 1)
    const membership = new Membership(loaded.roster)
    let conf: ConfState = stored.snapshot.conf
    for (const entry of stored.entries) {
      if (entry.kind !== EntryKind.confChange || entry.index <= stored.snapshot.index) continue
      const change = decodeConfChange(entry.data)
      conf = changedConf(conf, change)
      membership.apply(change)
    }
    let index = stored.entries.at(-1)?.index ?? stored.snapshot.index
    const context = encodeContext(self)
    const changes: ConfChange[] = [{ kind: ConfChangeKind.addVoter, peer: self.raftId, context }]
    const others = new Set([...conf.voters, ...conf.learners, ...membership.list().map((member) => member.raftId)])
    others.delete(self.raftId)
    for (const peer of others) changes.push({ kind: ConfChangeKind.remove, peer, context: droppedContext })
    const entries = changes.map((change) => confEntry(term, ++index, change))
    const hardState: HardState = {
      term,
      vote: stored.hardState?.term === term ? stored.hardState.vote : 0,
      commit: index,
    }
    await this.wal.append({ entries, hardState }, true)
    return { ...loaded, stored: { ...stored, entries: [...stored.entries, ...entries], hardState } }
  }

  /** Puts a snapshot of this member's state machine into place, and marks it in the log. */
  async saveSnapshot(
    meta: SnapshotMeta,
    extra: SnapshotExtra,
    chunks: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
  ): Promise<void> {
    await this.snapshots.commit(await this.snapshots.write({ meta, extra }, chunks))
    await this.wal.append({ snapshot: { index: meta.index, term: meta.term } }, true)
  }

  /** Removes old snapshots, and the segments that neither they nor entries after `compactedTo` need. */
  async release(compactedTo: number, olderSnapshots: number): Promise<void> {
    const oldest = await this.snapshots.prune(1 + Math.max(olderSnapshots, olderSnapshotsMin))
    await this.wal.release(Math.min(oldest, compactedTo))
  }

  /** Encrypts with the first of these keys from now on. Throws `invalid` if this log is not encrypted. */
  async sealWith(keys: readonly NamedKey[]): Promise<void> {
    if (!this.ring) throw invalid('the Raft log of this manager is not sealed')
    this.ring.use(keys)
    // After this, everything that was being written with another key is on disk.
    await this.wal.append({}, true)
  }

  /**
   * Whether anything is encrypted with another key than the current one: `there` on disk, or `coming`, which must be
   * waited for.
   */
  async otherwiseSealed(): Promise<'nothing' | 'there' | 'coming'> {
    const { inPlace, coming } = await this.snapshots.otherwiseSealed()
    if (coming) return 'coming'
    return inPlace.length > 0 || this.wal.otherwiseSealedTo !== undefined ? 'there' : 'nothing'
  }

  /**
   * Removes what is encrypted with other keys than the current one: all such segments, which must have no live entry
   * after this snapshot, and the snapshots up to it. The new snapshot is verified first, because no older one is left
   * afterwards.
   */
  async dropOtherwiseSealed(saved: SnapshotMeta): Promise<void> {
    await this.snapshots.verify(saved)
    await this.wal.releaseOtherwiseSealed()
    const { inPlace } = await this.snapshots.otherwiseSealed()
    await this.snapshots.remove(inPlace.filter(({ index }) => index <= saved.index))
  }

  close(): Promise<void> {
    return this.wal.close()
  }
}

function confEntry(term: number, index: number, change: ConfChange): Entry {
  return { term, index, kind: EntryKind.confChange, data: encodeConfChange(change) }
}
