import { assert } from '#base/assert.js'
import type { Rng } from '#base/rng.js'
import { noPeer, type ConfState, type HardState, type Message, type MessageKind, type PeerId } from './message.js'
import { Progress } from './progress.js'
import { RaftLog, type StoredLog } from './raft-log.js'
import { PendingReads } from './read-index.js'
import { Role, type ReadState } from './ready.js'

/** The settings of one member. Ticks are the caller's unit of time. */
export interface RaftConfig {
  readonly id: PeerId
  /** A follower without a leader campaigns after this many ticks, plus up to as many again at random. */
  electionTicks: number
  /** Ticks between a leader's heartbeats. Must be less than `electionTicks`. */
  heartbeatTicks: number
  readonly rng: Rng
  /** The largest append. It always has at least one entry. */
  readonly appendBytesMax: number
  /** Limits of unanswered appends for each follower. */
  readonly inflightCountMax: number
  readonly inflightBytesMax: number
  /** The largest proposal. */
  readonly proposalBytesMax: number
  /** The total size of uncommitted proposals. New ones are refused beyond it. */
  readonly uncommittedBytesMax: number
  /** The most that one `Ready` contains to apply. */
  readonly applyBytesMax: number
}

/** Limits that fit a cluster's control plane. */
export const raftDefaults = {
  appendBytesMax: 1024 * 1024,
  inflightCountMax: 256,
  inflightBytesMax: 16 * 1024 * 1024,
  // With what travels beside it, an entry has to fit into a message of 16 MiB.
  proposalBytesMax: 12 * 1024 * 1024,
  uncommittedBytesMax: 64 * 1024 * 1024,
  applyBytesMax: 4 * 1024 * 1024,
} as const

/** The state from disk. `hardState` is absent on the first start. */
export interface StoredState extends StoredLog {
  readonly hardState?: HardState
  /** The configuration at the snapshot, or the one written by a recovery from lost quorum. */
  readonly conf: ConfState
}

/** A `Message` without the fields that `send` sets. */
type Outgoing<M = Message> = M extends Message ? Omit<M, 'from' | 'term'> & { from?: PeerId; term?: number } : never

/** These messages make promises that must survive a crash, so they wait for the disk. */
const afterPersist: ReadonlySet<MessageKind> = new Set(['appendReply', 'voteReply', 'preVoteReply'])

export function assertTicks({
  electionTicks,
  heartbeatTicks,
}: Pick<RaftConfig, 'electionTicks' | 'heartbeatTicks'>): void {
  assert(heartbeatTicks > 0 && electionTicks > heartbeatTicks, 'elections take longer than heartbeats')
}

/** One member's state, and the simple changes of its role. */
export class RaftState {
  readonly id: PeerId
  readonly log: RaftLog
  term = 0
  vote: PeerId = noPeer
  leader: PeerId = noPeer
  role: Role = Role.follower
  conf: ConfState
  voters: ReadonlySet<PeerId>
  progress = new Map<PeerId, Progress>()
  votes = new Map<PeerId, boolean>()
  reads = new PendingReads()
  readStates: ReadState[] = []
  messages: Message[] = []
  messagesAfterPersist: Message[] = []
  electionElapsed = 0
  heartbeatElapsed = 0
  electionTimeout = 0
  /** The member to which leadership is being transferred. */
  transferee: PeerId = noPeer
  /** No membership change may be proposed until the one at this index is applied. */
  pendingConfIndex = 0
  uncommittedBytes = 0

  constructor(
    readonly config: RaftConfig,
    stored: StoredState,
  ) {
    assert(Number.isSafeInteger(config.id) && config.id > 0, `raft id ${config.id} is not a positive safe integer`)
    assertTicks(config)
    this.id = config.id
    this.log = new RaftLog(stored)
    this.conf = stored.conf
    this.voters = new Set(stored.conf.voters)
    if (stored.hardState) {
      this.term = stored.hardState.term
      this.vote = stored.hardState.vote
      this.log.commitTo(stored.hardState.commit)
    }
    this.becomeFollower(this.term, noPeer)
  }

  get hardState(): HardState {
    return { term: this.term, vote: this.vote, commit: this.log.committed }
  }

  /** Whether this member can be elected: a voter that is not waiting for a snapshot. */
  get promotable(): boolean {
    return this.voters.has(this.id) && !this.log.unstableSnapshot
  }

  /** Completes the message in place, because a copy of objects of so many shapes is slow. */
  send(message: Outgoing): void {
    message.from = this.id
    message.term ??= this.term
    const full = message as Message
    if (full.to === this.id || afterPersist.has(full.kind)) this.messagesAfterPersist.push(full)
    else this.messages.push(full)
  }

  becomeFollower(term: number, leader: PeerId): void {
    this.reset(term)
    this.role = Role.follower
    this.leader = leader
  }

  /** A trial election. It changes nothing on disk, so a member that was cut off disturbs nobody. Raft thesis, 9.6. */
  becomePreCandidate(): void {
    assert(this.role !== Role.leader, 'a leader does not campaign')
    this.votes.clear()
    this.role = Role.preCandidate
    this.leader = noPeer
  }

  becomeCandidate(): void {
    assert(this.role !== Role.leader, 'a leader does not campaign')
    this.reset(this.term + 1)
    this.role = Role.candidate
    this.vote = this.id
  }

  reset(term: number): void {
    if (term !== this.term) {
      assert(term > this.term, `the term never goes back (${this.term} to ${term})`)
      this.term = term
      this.vote = noPeer
    }
    this.leader = noPeer
    this.electionElapsed = 0
    this.heartbeatElapsed = 0
    this.drawElectionTimeout()
    this.transferee = noPeer
    this.votes.clear()
    this.pendingConfIndex = 0
    this.uncommittedBytes = 0
    this.reads = new PendingReads()
    this.progress = new Map()
    for (const id of this.conf.voters) this.progress.set(id, this.newProgress(id, false))
    for (const id of this.conf.learners) this.progress.set(id, this.newProgress(id, true))
  }

  /** Draws the timeout at random, so that members do not campaign at the same time. */
  drawElectionTimeout(): void {
    this.electionTimeout = this.config.electionTicks + this.config.rng.below(this.config.electionTicks)
  }

  newProgress(id: PeerId, learner: boolean): Progress {
    const { inflightCountMax, inflightBytesMax } = this.config
    const progress = new Progress(this.log.lastIndex + 1, learner, inflightCountMax, inflightBytesMax)
    if (id === this.id) progress.match = this.log.lastIndex
    return progress
  }

  /** Sets the configuration that votes are counted with. The caller adjusts a leader's view of each member. */
  setConf(conf: ConfState): void {
    this.conf = conf
    this.voters = new Set(conf.voters)
  }
}
