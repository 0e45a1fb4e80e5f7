import { decodeConfChange } from './core/confchange.js'
import { EntryKind, noPeer, type Message, type PeerId } from './core/message.js'
import type { Raft } from './core/raft.js'
import { Disputes } from './disputes.js'
import type { Loaded } from './log-storage.js'
import { Membership, type Member, type Removal } from './membership.js'
import type { RaftNodeOptions } from './node-types.js'

export interface RivalsDeps extends Pick<RaftNodeOptions, 'isAbsent'> {
  readonly raft: Pick<Raft, 'id' | 'leader' | 'applied' | 'committed'>
  readonly membership: Membership
  readonly loaded: Loaded
  readonly nowTick: () => number
  readonly electionTicks: () => number
}

/**
 * Keeps this member's group apart from another one that has the same origin, as after `--force-new-cluster`.
 *
 * A member gives way when it is told of its removal, unless no majority has decided that removal and the member's own
 * group has gone on without the one that tells it.
 */
export class Rivals {
  /** The members that this one disputes its removal with. */
  readonly deniers: Disputes
  /** The removed members that go on all the same. */
  readonly holdouts: Disputes
  /** The members as of the last entry that was committed on disk. */
  private readonly stored: { index: number; membership: Membership }

  constructor(private readonly deps: RivalsDeps) {
    this.deniers = new Disputes(deps.nowTick, deps.electionTicks)
    this.holdouts = new Disputes(deps.nowTick, deps.electionTicks)
    const { roster, stored } = deps.loaded
    this.stored = { index: stored.hardState?.commit ?? 0, membership: new Membership(roster) }
    for (const { kind, index, data } of stored.entries)
      if (kind === EntryKind.confChange && index > stored.snapshot.index && index <= this.stored.index)
        this.stored.membership.apply(decodeConfChange(data))
  }

  /** `by` says that this member was removed, which its own log does not show. It repeats that with each answer. */
  givesWay(by: Member, { byMajority }: Removal): boolean {
    const { raft, isAbsent } = this.deps
    if (byMajority) return true
    // The entries that record the absence may be among those that wait.
    if (raft.applied < raft.committed) return false
    if (!isAbsent?.(by.nodeId)) return true
    this.deniers.recordDispute(by)
    return false
  }

  /** What to tell the sender of these messages. Undefined unless it is out of the group. */
  findRemoval(sender: PeerId, messages: readonly Message[]): Removal | undefined {
    const { raft } = this.deps
    const { membership } = this
    if (membership.isRemoved(sender)) return { byMajority: !membership.isDropped(sender) }
    if (membership.get(sender) || !messages.some(({ to }) => to === raft.id)) return undefined
    // Nobody joins an only member without its knowledge. So the sender has joined the group that this one has left by
    // force, or has forgotten with an older disk. In that case this log can still follow theirs, until it leads.
    const isAlone = membership.list().every(({ raftId }) => raftId === raft.id)
    return isAlone && (membership.hasDropped || raft.leader === raft.id) ? { byMajority: false } : undefined
  }

  /** Whether to discard a message. An entry of another group would mix the two logs. */
  isForeign(message: Message): boolean {
    const { raft } = this.deps
    const { membership } = this
    const { from, to } = message
    // Peers may still send messages to an address that belonged to another member.
    if (to !== raft.id || this.findRemoval(from, [message])) return true
    // If a new member of its own group leads, the former leader falls silent.
    return membership.hasDropped && !membership.get(from) && ![noPeer, from].includes(raft.leader)
  }

  /** While the log is replayed, the applied roster still has members that are long gone. */
  private get membership(): Membership {
    return this.deps.raft.applied < this.stored.index ? this.stored.membership : this.deps.membership
  }
}
