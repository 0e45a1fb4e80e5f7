import { anySignal } from '#base/abort.js'
import type { Clock } from '#base/clock.js'
import type { Logger } from '#base/log.js'
import type { Rng } from '#base/rng.js'
import { ConnectionRefusedError } from '#wire/grpc/error-status.js'
import type { InstallSnapshot, Message, PeerId } from '../core/message.js'
import type { Member, Removal, Roster } from '../membership.js'
import { MessageStream, type MessageStreamEvents, type SendBatches } from './message-stream.js'

/** A channel to one peer. The other side handles everything in order, or it is lost. */
export interface PeerChannel {
  /** Several may be open at once. */
  readonly send: SendBatches
  /** Resolves when the other side has the whole snapshot on disk. */
  sendSnapshot(
    message: InstallSnapshot,
    roster: Roster,
    chunks: AsyncIterable<Uint8Array>,
    signal: AbortSignal,
  ): Promise<void>
  close(): void
}

/** Opens channels, without waiting for the connection. */
export interface PeerDialer {
  dial(peer: Member): PeerChannel
}

/** The events that a peer reports to its owner. */
export interface PeerEvents {
  unreachable(id: PeerId): void
  /** The member's host refuses connections: its process is gone. */
  gone(id: PeerId): void
  /** A follower only answers its leader. To find out why that connection broke, it has to connect without a message. */
  isLeader(id: PeerId): boolean
  snapshotDone(id: PeerId, delivered: boolean): void
  /** The other side reports that this member was removed. */
  removed(by: Member, removal: Removal): void
}

export interface SnapshotSource {
  readonly roster: Roster
  readonly chunks: AsyncIterable<Uint8Array>
  close(): Promise<void>
}

/** A snapshot without progress for this long fails. */
const snapshotStallMs = 30_000

/**
 * One other member. Entries have a stream of their own: heartbeats and votes must not wait behind megabytes, or the
 * followers choose another leader while this one is busy.
 */
export class Peer {
  private readonly stopping = new AbortController()
  private readonly appends: MessageStream
  private readonly others: MessageStream
  private readonly channel: PeerChannel
  private readonly snapshots = new Set<Promise<void>>()
  private newestTerm = 0

  constructor(
    readonly member: Member,
    dialer: PeerDialer,
    private readonly clock: Clock,
    rng: Rng,
    private readonly events: PeerEvents,
    private readonly log: Logger,
  ) {
    const channel = dialer.dial(member)
    const open = (own: Omit<MessageStreamEvents, 'removed'>): MessageStream =>
      new MessageStream(
        (batches, signal) => channel.send(batches, signal),
        { ...own, removed: (removal) => events.removed(member, removal) },
        clock,
        rng,
        this.stopping.signal,
      )
    this.channel = channel
    this.appends = open({ broken: () => events.unreachable(member.raftId) })
    this.others = open({
      broken: (thrown) => this.lostConnection(thrown),
      isWatched: () => events.isLeader(member.raftId),
    })
  }

  /** Whether the last attempt to reach it failed. */
  get unreachable(): boolean {
    return this.others.isBroken
  }

  send(message: Message): void {
    // The member refuses entries of an older term, after it has read all their bytes.
    if (message.term > this.newestTerm) {
      this.newestTerm = message.term
      this.appends.clear()
    }
    const stream = message.kind === 'append' ? this.appends : this.others
    stream.send(message)
  }

  /** Sends a batch even if no message waits, so that the peer answers if this member was removed. */
  ping(): void {
    this.others.ping()
  }

  private lostConnection(thrown: unknown): void {
    if (thrown instanceof ConnectionRefusedError) this.events.gone(this.member.raftId)
    if (thrown === undefined || this.unreachable) return
    const { nodeId, address } = this.member
    this.log.warn('lost the connection to a manager', { peer: nodeId, address, err: thrown })
  }

  /** Streams a snapshot. `snapshotDone` reports the result. */
  sendSnapshot(message: InstallSnapshot, open: () => Promise<SnapshotSource>): void {
    const work = this.streamSnapshot(message, open).finally(() => this.snapshots.delete(work))
    this.snapshots.add(work)
  }

  private async streamSnapshot(message: InstallSnapshot, open: () => Promise<SnapshotSource>): Promise<void> {
    const { index } = message.snapshot
    const stalled = new AbortController()
    let over = false
    let timer = this.clock.setTimer(snapshotStallMs, () => stalled.abort(new Error('no progress')))
    const watched = async function* (clock: Clock, chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
      for await (const chunk of chunks) {
        timer.cancel()
        // A chunk was still being read when the transfer ended.
        if (over) return
        timer = clock.setTimer(snapshotStallMs, () => stalled.abort(new Error('no progress')))
        yield chunk
      }
    }
    try {
      const source = await open()
      try {
        using signal = anySignal(this.stopping.signal, stalled.signal)
        await this.channel.sendSnapshot(message, source.roster, watched(this.clock, source.chunks), signal)
      } finally {
        await source.close()
      }
      this.log.info('sent a snapshot', { to: this.member.nodeId, index })
      this.events.snapshotDone(this.member.raftId, true)
    } catch (thrown) {
      if (!this.stopping.signal.aborted)
        this.log.warn('could not send a snapshot', { to: this.member.nodeId, index, err: thrown })
      // Reported even if this channel was replaced, because the core waits for it.
      this.events.snapshotDone(this.member.raftId, false)
    } finally {
      over = true
      timer.cancel()
    }
  }

  /** Sends what is queued, for at most `graceMs`, then stops. */
  async drain(graceMs: number): Promise<void> {
    const timer = this.clock.setTimer(graceMs, () => this.stopping.abort(new Error('the peer was removed')))
    await Promise.all([this.appends.drain(), this.others.drain()])
    timer.cancel()
    await this.stop()
  }

  async stop(): Promise<void> {
    this.stopping.abort(new Error('the connection is closed'))
    await Promise.all([this.appends.waitUntilEnded(), this.others.waitUntilEnded(), ...this.snapshots])
    this.channel.close()
  }
}
