import { assert, unreachable } from '#base/assert.js'
import { changedConf, confChangeRefusal, encodeConfChange, type ConfChange } from './confchange.js'
import { campaign, checkQuorum, handleGone, handleTimeoutNow, handleVoteReply, handleVoteRequest } from './election.js'
import {
  EntryKind,
  noPeer,
  type ConfState,
  type HardState,
  type Message,
  type PeerId,
  type SnapshotMeta,
} from './message.js'
import type { ProgressState } from './progress.js'
import { Role, type ReadState, type Ready, type SoftState } from './ready.js'
import {
  appendAsLeader,
  broadcastAppend,
  broadcastHeartbeat,
  handleAppend,
  handleAppendReply,
  handleHeartbeat,
  handleHeartbeatReply,
  handleSnapshot,
  handleSnapshotReport,
  handleUnreachable,
  hasRoomFor,
  maybeCommit,
  releaseUncommitted,
  sendAppend,
  sendEntries,
  startRead,
} from './replication.js'
import { assertTicks, RaftState, type RaftConfig, type StoredState } from './state.js'

/** Why a proposal was refused. */
export type Refusal =
  'notLeader' | 'transferring' | 'tooLarge' | 'overloaded' | 'confChangePending' | 'lastVoter' | 'unknownPeer'

/** The position of an accepted proposal. It is lost if an entry of another leader's term replaces it. */
export type Proposed =
  | { readonly ok: true; readonly index: number; readonly term: number }
  | { readonly ok: false; readonly refusal: Refusal }

/** One member's progress as its leader sees it. */
export interface PeerStatus {
  readonly id: PeerId
  readonly learner: boolean
  readonly state: ProgressState
  readonly match: number
  readonly recentActive: boolean
}

export interface RaftStatus extends SoftState, HardState {
  readonly id: PeerId
  readonly applied: number
  readonly firstIndex: number
  readonly lastIndex: number
  readonly conf: ConfState
  readonly transferee: PeerId
  /** Empty unless this member leads. */
  readonly peers: readonly PeerStatus[]
}

/**
 * One member of a Raft group, without any I/O: it takes messages and ticks, and returns a `Ready`. It never waits, and
 * never throws for a message of a peer. An `AssertionError` means a bug or a damaged log. Design: the Raft thesis
 * (Ongaro, 2014) and etcd's raft.
 */
export class Raft {
  private readonly r: RaftState
  private previousSoft: SoftState
  private previousHard: HardState
  private outstanding: Ready | undefined
  /** Messages to this member, handled once the current turn is on disk. */
  private own: readonly Message[] = []
  /** Proposals made since the last turn are sent together, in one append per follower. */
  private broadcastDue = false

  constructor(config: RaftConfig, stored: StoredState) {
    this.r = new RaftState(config, stored)
    this.previousSoft = this.softState
    this.previousHard = stored.hardState ?? { term: 0, vote: noPeer, commit: 0 }
  }

  get id(): PeerId {
    return this.r.id
  }
  get term(): number {
    return this.r.term
  }
  get role(): Role {
    return this.r.role
  }
  get leader(): PeerId {
    return this.r.leader
  }
  /** The member to which leadership is being transferred, or `noPeer`. */
  get transferee(): PeerId {
    return this.r.transferee
  }
  get conf(): ConfState {
    return this.r.conf
  }
  get applied(): number {
    return this.r.log.applied
  }
  get committed(): number {
    return this.r.log.committed
  }
  get firstIndex(): number {
    return this.r.log.firstIndex
  }

  /** The term at an index, or undefined when it is compacted or not written yet. */
  termAt(index: number): number | undefined {
    return this.r.log.termAt(index)
  }

  private get softState(): SoftState {
    return { role: this.r.role, leader: this.r.leader }
  }

  status(): RaftStatus {
    const { r } = this
    const followed = r.role === Role.leader ? [...r.progress] : []
    const peers = followed.map(([id, { learner, state, match, recentActive }]) => ({
      id,
      learner,
      state,
      match,
      recentActive,
    }))
    return {
      ...this.softState,
      ...r.hardState,
      id: r.id,
      applied: r.log.applied,
      firstIndex: r.log.firstIndex,
      lastIndex: r.log.lastIndex,
      conf: r.conf,
      transferee: r.transferee,
      peers: peers.sort((a, b) => a.id - b.id),
    }
  }

  /**
   * Changes the times between heartbeats and before elections. Members may differ for a moment: at worst a follower
   * campaigns early, and is refused by those that still hear the leader.
   */
  setTicks(ticks: Pick<RaftConfig, 'electionTicks' | 'heartbeatTicks'>): void {
    const { config } = this.r
    if (ticks.electionTicks === config.electionTicks && ticks.heartbeatTicks === config.heartbeatTicks) return
    assertTicks(ticks)
    config.electionTicks = ticks.electionTicks
    config.heartbeatTicks = ticks.heartbeatTicks
    this.r.drawElectionTimeout()
  }

  /** One unit of time has passed. */
  tick(): void {
    const { r } = this
    r.electionElapsed++
    if (r.role !== Role.leader) {
      if (r.electionElapsed < r.electionTimeout) return
      // A member that cannot be elected still drops a silent leader: its lease would block the others' election.
      if (!r.promotable) r.becomeFollower(r.term, noPeer)
      else {
        r.electionElapsed = 0
        campaign(r, 'preVote')
      }
      return
    }
    if (r.electionElapsed >= r.config.electionTicks) {
      r.electionElapsed = 0
      if (checkQuorum(r)) return
      // The transfer took too long: accept proposals again.
      r.transferee = noPeer
    }
    if (++r.heartbeatElapsed >= r.config.heartbeatTicks) {
      r.heartbeatElapsed = 0
      broadcastHeartbeat(r)
    }
  }

  /** Campaigns now instead of waiting for the timeout, for the first member of a new group. */
  campaign(): void {
    campaign(this.r, 'preVote')
  }

  /** Handles a message from a peer. */
  step(m: Message): void {
    const { r } = this
    if (m.term !== 0 && m.term > r.term && !this.acceptNewerTerm(m)) return
    if (m.term !== 0 && m.term < r.term) {
      this.answerOlderTerm(m)
      return
    }
    switch (m.kind) {
      case 'preVote':
      case 'vote':
        handleVoteRequest(r, m)
        return
      case 'preVoteReply':
      case 'voteReply':
        handleVoteReply(r, m)
        return
      case 'append':
        if (this.follow(m.from)) handleAppend(r, m)
        return
      case 'heartbeat':
        if (this.follow(m.from)) handleHeartbeat(r, m)
        return
      case 'snapshot':
        if (this.follow(m.from)) handleSnapshot(r, m)
        return
      case 'appendReply':
        if (r.role === Role.leader) handleAppendReply(r, m)
        return
      case 'heartbeatReply':
        if (r.role === Role.leader) handleHeartbeatReply(r, m)
        return
      case 'timeoutNow':
        if (r.role === Role.follower) handleTimeoutNow(r, m)
        return
      case 'readIndex':
        if (r.role === Role.leader) startRead(r, m.from, m.context)
        return
      case 'readIndexReply':
        r.readStates.push({ context: m.context, index: m.index })
        return
      default:
        unreachable(m)
    }
  }

  /** Returns false if the message is to be dropped. */
  private acceptNewerTerm(m: Message): boolean {
    const { r } = this
    if (m.kind === 'preVote' || m.kind === 'vote') {
      // While the leader is alive, only a leadership transfer may start an election. Raft thesis, 4.2.3.
      const inLease = r.leader !== noPeer && r.electionElapsed < r.config.electionTicks
      if (inLease && !m.force) return false
    }
    // The term of a pre-vote is not in force yet. Its refusal contains one that is.
    if (m.kind === 'preVote' || (m.kind === 'preVoteReply' && !m.reject)) return true
    const fromLeader = m.kind === 'append' || m.kind === 'heartbeat' || m.kind === 'snapshot'
    r.becomeFollower(m.term, fromLeader ? m.from : noPeer)
    return true
  }

  /** Tells a peer that is behind the current term. Without this, a member that was cut off could never return. */
  private answerOlderTerm(m: Message): void {
    const { r } = this
    if (m.from === r.id) return
    if (m.kind === 'append' || m.kind === 'heartbeat' || m.kind === 'snapshot') {
      r.send({ kind: 'appendReply', to: m.from, index: 0, reject: false, hintIndex: 0, hintTerm: 0 })
    } else if (m.kind === 'preVote') r.send({ kind: 'preVoteReply', to: m.from, reject: true })
  }

  /** Follows the sender as the leader of this term. False if that is impossible. */
  private follow(leader: PeerId): boolean {
    const { r } = this
    // Two leaders in one term mean that the peer is faulty. This member keeps leading.
    if (r.role === Role.leader || (r.role === Role.follower && r.leader !== noPeer && r.leader !== leader)) return false
    if (r.role !== Role.follower) r.becomeFollower(r.term, leader)
    r.electionElapsed = 0
    r.leader = leader
    return true
  }

  /** Adds an entry to the log if this member leads. The next `ready` replicates it. */
  propose(data: Uint8Array): Proposed {
    return this.admit(EntryKind.normal, data)
  }

  /** Proposes one step of a membership change. */
  proposeConfChange(change: ConfChange): Proposed {
    const { r } = this
    if (r.role === Role.leader) {
      if (r.pendingConfIndex > r.log.applied) return { ok: false, refusal: 'confChangePending' }
      const refusal = confChangeRefusal(r.conf, change)
      if (refusal) return { ok: false, refusal }
    }
    const proposed = this.admit(EntryKind.confChange, encodeConfChange(change))
    if (proposed.ok) r.pendingConfIndex = proposed.index
    return proposed
  }

  private admit(kind: EntryKind, data: Uint8Array): Proposed {
    const { r } = this
    // A removed leader that has not applied its removal would miscount the quorum.
    if (r.role !== Role.leader || !r.progress.has(r.id)) return { ok: false, refusal: 'notLeader' }
    if (r.transferee !== noPeer) return { ok: false, refusal: 'transferring' }
    if (data.length > r.config.proposalBytesMax) return { ok: false, refusal: 'tooLarge' }
    if (!hasRoomFor(r, data.length)) return { ok: false, refusal: 'overloaded' }
    const index = appendAsLeader(r, [{ kind, data }])
    this.broadcastDue = true
    return { ok: true, index, term: r.term }
  }

  /** Applies a committed membership change. Call it for each such entry, in order. Returns the new configuration. */
  applyConfChange(change: Pick<ConfChange, 'kind' | 'peer'>): ConfState {
    const { r } = this
    const leaving = r.progress.get(change.peer)
    const conf = changedConf(r.conf, change)
    const removed = leaving && !conf.voters.includes(change.peer) && !conf.learners.includes(change.peer)
    // This is the last chance to tell a removed member that its removal is committed.
    if (removed && r.role === Role.leader && change.peer !== r.id) sendAppend(r, change.peer, leaving, true)
    r.setConf(conf)
    for (const id of r.progress.keys())
      if (!conf.voters.includes(id) && !conf.learners.includes(id)) r.progress.delete(id)
    for (const [ids, learner] of [
      [conf.voters, false],
      [conf.learners, true],
    ] as const) {
      for (const id of ids) {
        const known = r.progress.get(id)
        if (known) known.learner = learner
        else {
          const added = r.newProgress(id, learner)
          // Counts as active until it has had time to answer. Otherwise the next quorum check would fail.
          added.recentActive = true
          r.progress.set(id, added)
        }
      }
    }
    if (r.role !== Role.leader) return conf
    if (!r.voters.has(r.id)) {
      r.becomeFollower(r.term, noPeer)
      return conf
    }
    if (removed && r.transferee === change.peer) r.transferee = noPeer
    // A smaller group may now have a quorum, and a new member needs its first append.
    if (maybeCommit(r)) broadcastAppend(r)
    else
      for (const [id, progress] of r.progress)
        if (id !== r.id && progress.match === 0) sendAppend(r, id, progress, true)
    return conf
  }

  /**
   * Requests a read barrier. A `ReadState` with the same context follows when the leader is confirmed. Nothing follows
   * without a leader or after a lost message: then ask again.
   */
  readIndex(context: number): void {
    const { r } = this
    if (r.role === Role.leader) startRead(r, r.id, context)
    else if (r.leader !== noPeer) r.send({ kind: 'readIndex', to: r.leader, term: 0, context })
  }

  /** Transfers leadership to a voter. Proposals are refused until it took over, or for an election timeout. */
  transferLeadership(to: PeerId): { readonly ok: true } | { readonly ok: false; readonly refusal: Refusal } {
    const { r } = this
    const progress = r.progress.get(to)
    if (r.role !== Role.leader) return { ok: false, refusal: 'notLeader' }
    if (!progress || progress.learner) return { ok: false, refusal: 'unknownPeer' }
    if (to === r.id || r.transferee === to) return { ok: true }
    r.transferee = to
    r.electionElapsed = 0
    if (progress.match === r.log.lastIndex) r.send({ kind: 'timeoutNow', to })
    else sendAppend(r, to, progress, true)
    return { ok: true }
  }

  /** Whether `sendHeldBack` has anything to send. */
  get holdsBack(): boolean {
    const { r } = this
    if (r.role !== Role.leader) return false
    for (const [id, progress] of r.progress) {
      if (id === r.id || progress.state !== 'replicate' || progress.blocked) continue
      if (progress.sentCommit < r.log.committed || (progress.spare && progress.next <= r.log.lastIndex)) return true
    }
    return false
  }

  /**
   * A leader holds back a commit index until it has entries to send with it, and a few entries for followers that the
   * last commit did not need. This sends those entries, and the commit index to followers that were not sent `index` or a
   * later one. Without this call, they get both after the next heartbeat.
   */
  sendHeldBack(index: number): void {
    if (this.r.role === Role.leader) broadcastAppend(this.r, index)
  }

  /** The transport could not deliver to a peer. */
  reportUnreachable(id: PeerId): void {
    handleUnreachable(this.r, id)
  }

  /** The process of a peer is known to be gone. A wrong report is safe, and costs at most a pre-vote. */
  reportGone(id: PeerId): void {
    handleGone(this.r, id)
  }

  /** Reports whether a snapshot of a `Ready` was delivered. Required for each. */
  reportSnapshot(id: PeerId, delivered: boolean): void {
    handleSnapshotReport(this.r, id, delivered)
  }

  /** A snapshot of the state machine is on disk. Followers that are far behind are sent this one from now on. */
  snapshotSaved(snapshot: SnapshotMeta): void {
    assert(snapshot.index <= this.r.log.applied, 'a snapshot holds only what was applied')
    if (snapshot.index > this.r.log.snapshot.index) this.r.log.snapshot = snapshot
  }

  /** Removes entries up to `index`, all of which the newest snapshot covers. */
  compact(index: number): void {
    this.r.log.compact(index)
  }

  /** Whether `ready` would return any work. */
  get hasReady(): boolean {
    if (this.outstanding) return false
    const { r } = this
    return (
      this.broadcastDue ||
      r.messages.length > 0 ||
      r.messagesAfterPersist.length > 0 ||
      r.readStates.length > 0 ||
      r.log.unstableEntries.length > 0 ||
      r.log.unstableSnapshot !== undefined ||
      r.log.hasNextCommitted ||
      this.hardChanged() ||
      this.softChanged()
    )
  }

  private hardChanged(): boolean {
    const { r, previousHard: p } = this
    return p.term !== r.term || p.vote !== r.vote || p.commit !== r.log.committed
  }

  private softChanged(): boolean {
    return this.previousSoft.role !== this.r.role || this.previousSoft.leader !== this.r.leader
  }

  /**
   * The messages that may be sent at once, also during a turn: heartbeats must not wait for a slow disk or a long
   * restore.
   */
  takeMessages(): readonly Message[] {
    const { r } = this
    const { messages } = r
    if (messages.length > 0) r.messages = []
    return messages
  }

  /** The confirmed reads, which need not wait for the next `ready` either. */
  takeReadStates(): readonly ReadState[] {
    const { r } = this
    const { readStates } = r
    if (readStates.length > 0) r.readStates = []
    return readStates
  }

  /** A snapshot from a leader that the next `ready` will contain. */
  get pendingSnapshot(): SnapshotMeta | undefined {
    return this.r.log.unstableSnapshot
  }

  /** The next turn's work. Call `advance` before the next one. */
  ready(): Ready {
    assert(!this.outstanding, 'the last ready was not advanced')
    const { r } = this
    if (this.broadcastDue) {
      this.broadcastDue = false
      if (r.role === Role.leader) for (const [id, progress] of r.progress) if (id !== r.id) sendEntries(r, id, progress)
    }
    const hardState = this.hardChanged() ? r.hardState : undefined
    const entries = [...r.log.unstableEntries]
    const snapshot = r.log.unstableSnapshot
    const syncs = entries.length > 0 || snapshot !== undefined
    const ready: Ready = {
      softState: this.softChanged() ? this.softState : undefined,
      hardState,
      snapshot,
      entries,
      mustSync:
        syncs ||
        (hardState !== undefined &&
          (hardState.term !== this.previousHard.term || hardState.vote !== this.previousHard.vote)),
      messages: r.messages,
      messagesAfterPersist: r.messagesAfterPersist.filter((m) => m.to !== r.id),
      committedEntries: r.log.nextCommitted(r.config.applyBytesMax),
      readStates: r.readStates,
    }
    this.own = r.messagesAfterPersist.filter((m) => m.to === r.id)
    r.messages = []
    r.messagesAfterPersist = []
    r.readStates = []
    if (ready.softState) this.previousSoft = ready.softState
    if (hardState) this.previousHard = hardState
    this.outstanding = ready
    return ready
  }

  /** The work of the last `ready` is done. */
  advance(): void {
    const ready = this.outstanding
    assert(ready, 'there is no ready to advance')
    this.outstanding = undefined
    const { r } = this
    if (ready.snapshot) r.log.stableSnapshotTo(ready.snapshot)
    const last = ready.entries.at(-1)
    if (last) r.log.stableTo(last.index, last.term)
    const applied = ready.committedEntries.at(-1)
    if (applied) {
      r.log.appliedTo(applied.index)
      releaseUncommitted(r, ready.committedEntries)
    }
    const { own } = this
    this.own = []
    for (const message of own) this.step(message)
  }
}
