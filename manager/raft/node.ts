import { alignedDelayMs, type Timer } from '#base/clock.js'
import { StatusError, unavailable } from '#base/errors.js'
import { nextTurn } from '#base/time-slice.js'
import type { NamedKey } from '#sys/aes-gcm.js'
import { NotAppliedError } from '#wire/grpc/error-status.js'
import { Applier } from './applier.js'
import { ConfChangeKind, type ConfChange } from './core/confchange.js'
import { noPeer, EntryKind, type InstallSnapshot, type Message, type PeerId } from './core/message.js'
import { LostEntriesError } from './core/raft-log.js'
import { Raft, type Refusal } from './core/raft.js'
import type { Ready } from './core/ready.js'
import { raftDefaults } from './core/state.js'
import { IncomingSnapshots } from './incoming-snapshots.js'
import { LateAppends } from './late-appends.js'
import { LeadershipWatch } from './leadership-watch.js'
import type { Loaded, LogStorage, SnapshotExtra } from './log-storage.js'
import { MemberChanges } from './member-changes.js'
import { Membership, type Member, type Roster } from './membership.js'
import type { Leadership, MemberStatus, NodeStatus, RaftNodeOptions, Stopped } from './node-types.js'
import { openLog } from './open-log.js'
import { abortable, leadershipLost, Proposals, Reads } from './pending.js'
import { Reachability } from './reachability.js'
import { refusalError } from './refusal.js'
import { renewDataKey } from './renewal.js'
import { Rivals } from './rivals.js'
import { loneLeaderPeriodMs, raftSettingsDefault, tickMsDefault, type RaftSettings } from './settings.js'
import { Snapshotter } from './snapshotter.js'
import { Transport } from './transport/transport.js'
import type { JoinResult, RaftReceiver } from './transport/service.js'
import { Turns } from './turns.js'

/**
 * One manager's part in the Raft group: the core, its log on disk, the connections to the others, and the state
 * machine. It survives a crash at any moment, because nothing is sent to others or returned to callers before it is on
 * disk.
 */
export class RaftNode implements RaftReceiver, AsyncDisposable {
  private readonly raft: Raft
  private readonly transport: Transport
  private readonly membership: Membership
  private readonly proposals = new Proposals()
  private readonly reads: Reads
  private readonly snapshotter: Snapshotter
  private readonly applier: Applier
  private readonly incoming: IncomingSnapshots
  private readonly leadership: LeadershipWatch
  private readonly reachability: Reachability
  private readonly changes: MemberChanges
  private readonly lateAppends: LateAppends
  private readonly settings: () => RaftSettings
  private readonly turns = new Turns()
  private readonly memberListeners = new Set<() => void>()
  readonly rivals: Rivals
  private ticks = 0
  private ticker: Timer | undefined
  private isResting = false
  private refusing = false
  private ending: Stopped | undefined
  private readonly running: Promise<void>
  private resolveStopped: (stopped: Stopped) => void = () => undefined
  /** Resolves when the node has stopped, was removed from the group, or its disk failed. */
  readonly stopped: Promise<Stopped>

  private constructor(
    private readonly options: RaftNodeOptions,
    private readonly storage: LogStorage,
    loaded: Loaded,
  ) {
    const { clock, rng, log, address, nodeId, stateMachine: machine } = options
    const { settings = () => raftSettingsDefault } = options
    const { electionTicks, heartbeatTicks } = settings()
    const { proposals } = this
    const raft = new Raft({ ...raftDefaults, electionTicks, heartbeatTicks, id: loaded.raftId, rng }, loaded.stored)
    const membership = new Membership(loaded.roster)
    const self: Member = { raftId: loaded.raftId, nodeId, address }
    this.raft = raft
    this.membership = membership
    this.rivals = new Rivals({
      raft,
      membership,
      loaded,
      isAbsent: options.isAbsent,
      nowTick: () => this.ticks,
      electionTicks: () => settings().electionTicks,
    })
    this.settings = settings
    this.reads = new Reads(rng.below(2 ** 32) * 2 ** 16, (context) => raft.readIndex(context))
    this.lateAppends = new LateAppends(raft, clock, (index) => this.callCore(() => raft.sendHeldBack(index)))
    this.transport = new Transport({
      self: loaded.raftId,
      dialer: options.dialer(self),
      clock,
      rng,
      log,
      openSnapshot: (meta) => this.snapshotter.openForSending(meta),
      events: {
        unreachable: (id) => this.callCore(() => this.raft.reportUnreachable(id)),
        gone: (id) => this.callCore(() => this.raft.reportGone(id)),
        isLeader: (id) => id === this.raft.leader,
        snapshotDone: (id, delivered) => this.callCore(() => this.raft.reportSnapshot(id, delivered)),
        removed: (by, removal) => {
          if (this.rivals.givesWay(by, removal))
            this.end({ reason: 'removed', by, ...(!removal.byMajority && { isDropped: true }) })
        },
      },
    })
    const snapshotter = new Snapshotter(
      raft,
      storage,
      options,
      settings,
      () => ({ raftId: loaded.raftId, ...membership.roster }) satisfies SnapshotExtra,
    )
    this.snapshotter = snapshotter
    this.incoming = new IncomingSnapshots(storage.snapshots)
    this.applier = new Applier({
      raft,
      machine,
      membership,
      snapshotter,
      proposals,
      clock,
      log,
      snapshots: storage.snapshots,
      onMembers: (change) => this.membersChanged(change),
      ended: () => this.ending !== undefined,
    })
    const leadership = new LeadershipWatch(raft, membership, log, () => proposals.failAll(leadershipLost()))
    const reachability = new Reachability(
      raft,
      () => this.ticks,
      () => 2 * settings().electionTicks,
      (id) => this.transport.isUnreachable(id),
    )
    this.leadership = leadership
    this.reachability = reachability
    this.changes = new MemberChanges(
      {
        raft,
        membership,
        leadership,
        reachability,
        propose: (change, check) => this.proposeConfChange(change, check),
        nextTurn: () => (this.ending ? Promise.reject(this.endedError()) : this.turns.next()),
      },
      options,
    )
    this.transport.update(membership.list())
    this.stopped = new Promise((resolve) => (this.resolveStopped = resolve))
    this.running = this.run()
    this.scheduleTick()
  }

  /**
   * Opens the log in `dir`, or starts one as `start` says, and takes part from then on. Throws what `openLog` throws.
   */
  static async open(options: RaftNodeOptions): Promise<RaftNode> {
    const { storage, loaded } = await openLog(options)
    try {
      const node = new RaftNode(options, storage, loaded)
      // A single member need not wait for an election timeout.
      if (options.start?.kind === 'bootstrap' || options.forceNewCluster) node.campaignWhenApplied()
      return node
    } catch (thrown) {
      await storage.close()
      throw thrown
    }
  }

  get raftId(): PeerId {
    return this.raft.id
  }

  get term(): number {
    return this.raft.term
  }

  /**
   * Whether proposals are accepted: this member leads, and has applied everything that was committed before its term.
   */
  get isLeader(): boolean {
    return this.leadership.isLeader
  }

  /** The leader, as far as this member knows. */
  leader(): Member | undefined {
    return this.leadership.leader()
  }

  status(): NodeStatus {
    const { id, role, term, leader, commit, applied, firstIndex, lastIndex, peers } = this.raft.status()
    return {
      raftId: id,
      role,
      term,
      leader,
      committed: commit,
      applied,
      firstIndex,
      lastIndex,
      snapshotIndex: this.snapshotter.lastIndex,
      peers,
    }
  }

  members(): MemberStatus[] {
    const { learners } = this.raft.conf
    return this.membership.list().map((member) => ({
      ...member,
      learner: learners.includes(member.raftId),
      leader: member.raftId === this.raft.leader,
      reachable: this.reachability.isReachable(member.raftId),
    }))
  }

  nodeIdOf(raftId: PeerId): string | undefined {
    return this.membership.get(raftId)?.nodeId
  }

  addressOf(raftId: PeerId): string | undefined {
    return this.membership.get(raftId)?.address
  }

  /** Calls `listener` now and after each change of the leader. Returns a function that stops it. */
  onLeadership(listener: (leadership: Leadership) => void): () => void {
    return this.leadership.subscribe(listener)
  }

  /** Calls `listener` after each change of the members. Returns a function that stops it. */
  onMembers(listener: () => void): () => void {
    this.memberListeners.add(listener)
    return () => void this.memberListeners.delete(listener)
  }

  /**
   * Replicates `data`. Resolves with its index after it was committed and applied here. Proposals of one leader are
   * applied in order. Rejects with `NotAppliedError` if this member does not lead, and with `unavailable` if it loses
   * leadership first. In both cases, all later proposals fail too until the caller could know. Aborting the signal ends
   * the wait, not the proposal.
   */
  propose(data: Uint8Array, signal?: AbortSignal): Promise<number> {
    if (signal?.aborted)
      return Promise.reject(new StatusError('cancelled', 'the change was cancelled before it was proposed'))
    if (this.ending) return Promise.reject(new NotAppliedError(this.endedError().message))
    if (this.refusing) return Promise.reject(new NotAppliedError('a change made just before was refused'))
    const result = this.isLeader ? this.raft.propose(data) : ({ ok: false, refusal: 'notLeader' } as const)
    if (!result.ok) {
      this.refusing = true
      setImmediate(() => (this.refusing = false))
      return Promise.reject(this.toRefusalError(result.refusal, data.length))
    }
    this.turns.wake()
    return abortable(this.proposals.wait(result.index, result.term), signal)
  }

  /** Waits for the change before. `check` is called after that, and throws if this one is no longer right. */
  private async proposeConfChange(change: ConfChange, check: () => void): Promise<number> {
    for (;;) {
      if (this.ending) throw this.endedError()
      check()
      const result = this.isLeader
        ? this.raft.proposeConfChange(change)
        : ({ ok: false, refusal: 'notLeader' } as const)
      if (result.ok) {
        this.turns.wake()
        return this.proposals.wait(result.index, result.term)
      }
      if (result.refusal !== 'confChangePending') throw this.toRefusalError(result.refusal, 0)
      await this.turns.next()
    }
  }

  /**
   * A read barrier. When it resolves, everything that was committed anywhere before the call is applied here. Returns
   * an index up to which entries are applied. Works on followers too.
   */
  async readIndex(signal?: AbortSignal): Promise<number> {
    if (this.ending) throw this.endedError()
    const read = this.reads.wait(this.ticks)
    this.callCore(() => undefined)
    return abortable(read, signal)
  }

  /** As `readIndex`, and at once for a single member, which nobody can have replaced. */
  async confirmRead(): Promise<void> {
    const { voters } = this.raft.conf
    if (this.ending || voters.length !== 1 || voters[0] !== this.raft.id || !this.isLeader) await this.readIndex()
  }

  /** Adds a node as a learner, which becomes a voter when it has caught up. Leader only. */
  join(nodeId: string, address: string): Promise<JoinResult> {
    return this.changes.join(nodeId, address)
  }

  /** Removes a node's member, if it has one. Leader only. */
  leave(nodeId: string): Promise<void> {
    return this.changes.leave(nodeId)
  }

  /** Leader only. Refuses with `conflict` to remove the last manager, or one that the quorum needs. */
  removeMember(raftId: PeerId): Promise<void> {
    return this.changes.remove(raftId)
  }

  /** Transfers leadership to `to`, or to the most advanced voter. Resolves when it took over. */
  transferLeadership(to?: PeerId): Promise<void> {
    return this.changes.transferLeadership(to)
  }

  /**
   * Encrypts the log and snapshots with the first of `keys`, all of which must be on disk already. Resolves when
   * nothing needs another key. One call at a time. Rejects if the signal is aborted or the disk fails, and with
   * `unavailable` if the member stops.
   */
  renewDataKey(keys: readonly NamedKey[], signal?: AbortSignal): Promise<void> {
    const { raft, storage, snapshotter, turns } = this
    const checkRunning = (): void => {
      if (this.ending) throw this.endedError()
    }
    return renewDataKey(keys, { raft, storage, snapshotter, turns, checkRunning }, signal)
  }

  /** Handles messages from a peer. False if the sender was removed. */
  receive(messages: readonly Message[], sender: Member | undefined): boolean {
    if (this.ending) throw this.endedError()
    if (sender && this.rivals.findRemoval(sender.raftId, messages)) return false
    if (sender) this.recordPeerAddress(sender)
    this.callCore(() => {
      for (const message of messages) {
        if (this.rivals.isForeign(message)) continue
        this.reachability.recordContact(message.from)
        this.raft.step(message)
      }
      this.changes.promoteLearner()
    })
    return !messages.some((message) => this.membership.isRemoved(message.from))
  }

  /**
   * Another source says where a member is. Members that moved at the same time cannot tell each other. While there is a
   * leader, its roster is better.
   */
  locate(nodeId: string, address: string): void {
    const member = this.membership.byNode(nodeId)
    if (member && this.raft.leader === noPeer) this.transport.updatePeerAddress({ ...member, address })
  }

  /** A peer reported its address: it may be new, or have moved. */
  private recordPeerAddress(sender: Member): void {
    this.transport.updatePeerAddress(sender)
    this.changes.recordAddress(sender)
  }

  /** Receives a snapshot from the leader: first to disk, then into the core. */
  async receiveSnapshot(
    message: InstallSnapshot,
    roster: Roster,
    chunks: AsyncIterable<Uint8Array>,
    sender: Member | undefined,
  ): Promise<void> {
    if (this.ending) throw this.endedError()
    if (message.to !== this.raft.id)
      throw new StatusError('notFound', `this is not the manager with Raft id ${message.to}`)
    if (sender) this.recordPeerAddress(sender)
    await this.incoming.receive(message.snapshot, { raftId: this.raft.id, ...roster }, chunks, () => {
      this.receive([message], sender)
      return this.raft.pendingSnapshot?.index === message.snapshot.index
    })
  }

  private scheduleTick(): void {
    this.ticker?.cancel()
    const { clock, tickMs = tickMsDefault } = this.options
    this.isResting = this.isLeader && this.membership.list().length === 1
    const delayMs = this.isResting ? alignedDelayMs(clock, loneLeaderPeriodMs) : tickMs
    this.ticker = clock.setTimer(delayMs, () => {
      if (this.ending) return
      this.scheduleTick()
      this.ticks += Math.ceil(delayMs / tickMs)
      this.callCore(() => {
        const settings = this.settings()
        this.raft.setTicks(settings)
        this.raft.tick()
        this.reads.tick(this.ticks, settings.electionTicks)
        this.changes.tick()
        if (this.ticks % settings.electionTicks === 0) this.askIfRemoved()
      })
      this.turns.onTurnEnded()
    })
  }

  /** A voter that missed its removal learns of it when it campaigns. A learner never does, and would wait for ever. */
  private askIfRemoved(): void {
    const { raft } = this
    if (raft.leader === noPeer && !raft.conf.voters.includes(raft.id)) this.transport.pingPeers()
  }

  /** Calls the core and wakes the loop. A bug there stops this node, not the process. */
  private callCore(action: () => void): void {
    if (this.ending) return
    try {
      action()
    } catch (thrown) {
      this.fail(thrown)
      return
    }
    this.transport.send(this.raft.takeMessages())
    this.answerReads()
    this.lateAppends.check()
    this.turns.wake()
  }

  /** Reads must not wait for a slow disk, so they are answered during a turn too. */
  private answerReads(): void {
    for (const read of this.raft.takeReadStates()) this.reads.onReadAnswered(read, this.ticks)
    this.reads.onApplied(this.raft.applied)
  }

  private async run(): Promise<void> {
    try {
      while (!this.ending) {
        if (this.raft.hasReady) await this.processReady(this.raft.ready())
        else {
          this.snapshotter.maybeStart(this.options.stateMachine)
          await this.turns.sleep()
        }
      }
    } catch (thrown) {
      this.fail(thrown)
    }
  }

  private async processReady(ready: Ready): Promise<void> {
    this.transport.send(ready.messages)
    this.lateAppends.check()
    const { hardState, entries, snapshot } = ready
    if (entries.length > 0 && ready.messages.length > 0) await messagesSent()
    if (snapshot) await this.incoming.commit(snapshot)
    if (hardState && onlyCommitsChanges(ready)) this.storage.wal.defer(hardState)
    else if (hardState || entries.length > 0 || snapshot) {
      const mark = snapshot && { index: snapshot.index, term: snapshot.term }
      await this.storage.wal.append({ hardState, entries, snapshot: mark }, ready.mustSync)
    }
    if (this.ending) return
    this.transport.send(ready.messagesAfterPersist)
    if (ready.committedEntries.length > 0 && ready.messagesAfterPersist.length > 0) await messagesSent()
    if (this.ending) return
    if (snapshot) await this.applier.restore(snapshot)
    await this.applier.apply(ready.committedEntries)
    if (this.ending) return
    for (const read of ready.readStates) this.reads.onReadAnswered(read, this.ticks)
    this.raft.advance()
    this.answerReads()
    this.lateAppends.check()
    this.leadership.update()
    this.snapshotter.maybeStart(this.options.stateMachine)
    this.turns.onTurnEnded()
  }

  /** The roster has changed, by a membership change or a snapshot. */
  private membersChanged(change: ConfChange | undefined): void {
    // A new member needs a channel for the messages that the change caused. A removed one still has its own for them.
    const added = change && this.membership.get(change.peer)
    if (added) this.transport.updatePeerAddress(added)
    this.transport.send(this.raft.takeMessages())
    this.transport.update(this.membership.list())
    if (change) this.reachability.recordContact(change.peer)
    if (this.isResting && !this.ending) this.scheduleTick()
    for (const listener of this.memberListeners) listener()
    if (change?.kind === ConfChangeKind.remove && change.peer === this.raft.id) this.end({ reason: 'removed' })
  }

  /** A single member campaigns at once, instead of waiting for the election timeout. */
  private campaignWhenApplied(): void {
    const attempt = async (): Promise<void> => {
      while (!this.ending && this.raft.applied < this.raft.committed) await this.turns.next()
      this.callCore(() => this.raft.campaign())
    }
    void attempt()
  }

  private toRefusalError(refusal: Refusal, bytes: number, leader = this.leader()): StatusError {
    return refusalError(refusal, bytes, leader?.raftId === this.raft.id ? undefined : leader)
  }

  private endedError(): StatusError {
    const why = { stopped: 'was stopped', removed: 'was removed from the swarm', lost: 'failed', failed: 'failed' }[
      this.ending?.reason ?? 'stopped'
    ]
    return unavailable(
      `this manager's Raft member ${why}${this.ending?.failure ? `: ${this.ending.failure.message}` : ''}`,
    )
  }

  private fail(thrown: unknown): void {
    const failure = thrown instanceof Error ? thrown : new Error(String(thrown))
    if (!this.ending) this.options.log.error(`the Raft member failed: ${failure.message}`, { err: failure })
    this.end({ reason: failure instanceof LostEntriesError ? 'lost' : 'failed', failure })
  }

  /** Stops the node. The first reason wins. Nothing is accepted any more, and the disk is closed in the background. */
  private end(stopped: Stopped): void {
    if (this.ending) return
    this.ending = stopped
    this.ticker?.cancel()
    this.lateAppends.end()
    const failure = this.endedError()
    this.proposals.failAll(failure)
    this.reads.failAll(failure)
    this.snapshotter.endForced(failure)
    this.leadership.end()
    this.turns.wake()
    this.turns.onTurnEnded()
    void this.close(stopped)
  }

  private async close(stopped: Stopped): Promise<void> {
    await this.running
    await this.transport.close()
    await this.snapshotter.idle()
    await this.storage
      .close()
      .catch((thrown: unknown) => this.options.log.warn('could not close the Raft log', { err: thrown }))
    this.resolveStopped(stopped)
  }

  /** Stops taking part. Acknowledged entries are on disk. Leadership is not transferred: see `transferLeadership`. */
  async stop(): Promise<void> {
    this.end({ reason: 'stopped' })
    await this.stopped
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop()
  }
}

/** Lets the streams write first, because other members wait for that, and encrypting or applying may take long. */
const messagesSent = (): Promise<void> => nextTurn()

/**
 * Whether all that the turn has to save is that some changes of the store are committed. That a change of the members
 * is committed is written at once: without it, a member that restarts may wait for votes of one that is gone.
 */
function onlyCommitsChanges({ mustSync, hardState, committedEntries }: Ready): boolean {
  return (
    !mustSync &&
    committedEntries.at(-1)?.index === hardState?.commit &&
    committedEntries.every(({ kind }) => kind === EntryKind.normal)
  )
}
