import type { Clock } from '#base/clock.js'
import type { Logger } from '#base/log.js'
import type { Rng } from '#base/rng.js'
import type { NamedKey } from '#sys/aes-gcm.js'
import type { PeerId } from './core/message.js'
import type { PeerStatus } from './core/raft.js'
import type { Role } from './core/ready.js'
import type { Member } from './membership.js'
import type { PeerDialer } from './transport/peer.js'
import type { JoinResult } from './transport/service.js'
import type { RaftSettings } from './settings.js'
import type { Disk } from './wal/disk.js'

/** The application's state. `apply` is called once per entry, in order, and alike on every member. */
export interface StateMachine {
  /** Synchronous and deterministic. Must not throw for anything that was proposed. */
  apply(index: number, term: number, data: Uint8Array): void
  /** The state at the time of the call. Later changes must not be visible in it. */
  snapshot(): AsyncIterable<Uint8Array> | Iterable<Uint8Array>
  /** Replaces the state with a snapshot taken at `index`. If it fails, the old state stays. */
  restore(index: number, chunks: AsyncIterable<Uint8Array>): Promise<void>
}

/** How a member with an empty directory starts. */
export type RaftStart =
  | { readonly kind: 'bootstrap'; readonly raftId?: PeerId }
  /** With the answer of an existing member to `Join`. */
  | { readonly kind: 'join'; readonly joined: JoinResult }

export interface RaftNodeOptions {
  /** The directory of the log and the snapshots. */
  readonly dir: string
  readonly nodeId: string
  /** host:port at which the other managers reach this one. */
  readonly address: string
  readonly clock: Clock
  readonly rng: Rng
  readonly log: Logger
  /** Creates the dialer, once this member's Raft id is known. */
  readonly dialer: (self: Member) => PeerDialer
  readonly stateMachine: StateMachine
  /** How to start with an empty directory, which is an error without this. Ignored otherwise. */
  readonly start?: RaftStart
  /** Starts as the only member of the existing log: recovery from lost quorum. */
  readonly forceNewCluster?: boolean
  /** Whether the group has gone on without this node's member. See `Rivals`. */
  readonly isAbsent?: (nodeId: string) => boolean
  readonly tickMs?: number
  /** Called each time that a setting is needed, because the cluster may change them. */
  readonly settings?: () => RaftSettings
  /** A snapshot is also taken when the entries since the last one have this size. Default 64 MiB. */
  readonly snapshotEveryBytes?: number
  readonly segmentBytes?: number
  /** Keys of the log and snapshots, 32 bytes each. The first one encrypts, all of them decrypt. */
  readonly dataKeys?: readonly NamedKey[]
  /** The machine's own, unless a test passes another. */
  readonly disk?: Disk
}

/** A change of the leader, as this member sees it. */
export interface Leadership {
  readonly isLeader: boolean
  readonly term: number
  /** Undefined while no leader is known. */
  readonly leader: Member | undefined
}

export interface MemberStatus extends Member {
  readonly learner: boolean
  readonly leader: boolean
  /**
   * Whether the member was heard from recently. Only a leader hears from all members. Others judge by their
   * connections.
   */
  readonly reachable: boolean
}

/** Why a node has stopped. */
export interface Stopped {
  /**
   * `lost`: the log lacks entries that it once had. This member must not return, but its node may join as a new one.
   */
  readonly reason: 'stopped' | 'removed' | 'lost' | 'failed'
  readonly failure?: Error
  /** The member that has reported a removal which the log does not have. */
  readonly by?: Member
  /** Set if no majority is known to have decided that removal. */
  readonly isDropped?: true
}

export interface NodeStatus {
  readonly raftId: PeerId
  readonly role: Role
  readonly term: number
  readonly leader: PeerId
  readonly committed: number
  readonly applied: number
  readonly firstIndex: number
  readonly lastIndex: number
  readonly snapshotIndex: number
  /** The progress of each member, known to the leader only. Empty on others. */
  readonly peers: readonly PeerStatus[]
}
