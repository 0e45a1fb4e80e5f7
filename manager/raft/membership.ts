import { invalid } from '#base/errors.js'
import type { Rng } from '#base/rng.js'
import { ConfChangeKind, type ConfChange } from './core/confchange.js'
import type { PeerId } from './core/message.js'

/** A manager as the group knows it. */
export interface Member {
  readonly raftId: PeerId
  /** The id of the node object. */
  readonly nodeId: string
  /** host:port of its gRPC server. */
  readonly address: string
}

/** The members, and the ids that may not return. Each snapshot contains them. */
export interface Roster {
  readonly members: readonly Member[]
  readonly removed: readonly PeerId[]
  /** Those of `removed` that a forced new cluster has dropped. */
  readonly dropped?: readonly PeerId[] | undefined
}

/** How a member has left the group. */
export interface Removal {
  /** False after a forced new cluster. */
  readonly byMajority: boolean
}

/** The context of a removal by a forced new cluster. Other removals have none. */
export const droppedContext = Uint8Array.of(1)

/** The members with their addresses, which the core does not know. Only applied entries change them. */
export class Membership {
  private members = new Map<PeerId, Member>()
  private removed = new Set<PeerId>()
  private dropped = new Set<PeerId>()

  constructor(roster: Roster = { members: [], removed: [] }) {
    this.restore(roster)
  }

  restore(roster: Roster): void {
    this.members = new Map(roster.members.map((member) => [member.raftId, member]))
    this.removed = new Set(roster.removed)
    this.dropped = new Set(roster.dropped)
  }

  get roster(): Roster {
    return { members: this.list(), removed: [...this.removed], dropped: [...this.dropped] }
  }

  list(): Member[] {
    return [...this.members.values()].sort((a, b) => a.raftId - b.raftId)
  }

  get(raftId: PeerId): Member | undefined {
    return this.members.get(raftId)
  }

  byNode(nodeId: string): Member | undefined {
    return this.list().find((member) => member.nodeId === nodeId)
  }

  isRemoved(raftId: PeerId): boolean {
    return this.removed.has(raftId)
  }

  isDropped(raftId: PeerId): boolean {
    return this.dropped.has(raftId)
  }

  /** Whether this group comes from a forced new cluster, so that the former one may still exist. */
  get hasDropped(): boolean {
    return this.dropped.size > 0
  }

  /** An id that this group has never used. */
  isFresh(raftId: PeerId): boolean {
    return !this.members.has(raftId) && !this.removed.has(raftId)
  }

  /** Applies a change. `refused` changes only concern the core. */
  apply(change: ConfChange): void {
    if (change.kind === ConfChangeKind.remove) {
      this.members.delete(change.peer)
      this.removed.add(change.peer)
      if (change.context.length > 0) this.dropped.add(change.peer)
    } else if (change.context.length > 0) {
      this.members.set(change.peer, { ...decodeContext(change.context), raftId: change.peer })
    }
  }
}

/** The data about the member in a membership change. */
export function encodeContext(member: Pick<Member, 'nodeId' | 'address'>): Uint8Array {
  return Buffer.from(JSON.stringify({ nodeId: member.nodeId, address: member.address }))
}

function decodeContext(context: Uint8Array): Pick<Member, 'nodeId' | 'address'> {
  const value: unknown = JSON.parse(Buffer.from(context).toString())
  if (typeof value === 'object' && value !== null && 'nodeId' in value && 'address' in value) {
    const { nodeId, address } = value
    if (typeof nodeId === 'string' && typeof address === 'string') return { nodeId, address }
  }
  throw invalid('a membership change contains no member')
}

/** A random id that is most likely unique. */
export function newRaftId(rng: Rng): PeerId {
  return rng.below(2 ** 16) * 2 ** 32 + rng.below(2 ** 32) + 1
}

/** Whether both are the same member at the same address, or both are absent. */
export function sameMember(a: Member | undefined, b: Member | undefined): boolean {
  return a?.raftId === b?.raftId && a?.address === b?.address
}
