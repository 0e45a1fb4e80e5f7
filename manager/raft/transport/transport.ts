import type { Clock } from '#base/clock.js'
import type { Logger } from '#base/log.js'
import type { Rng } from '#base/rng.js'
import type { Message, PeerId, SnapshotMeta } from '../core/message.js'
import type { Member } from '../membership.js'
import { Peer, type PeerDialer, type PeerEvents, type SnapshotSource } from './peer.js'

export interface TransportOptions {
  readonly self: PeerId
  readonly dialer: PeerDialer
  readonly clock: Clock
  readonly rng: Rng
  readonly log: Logger
  readonly events: PeerEvents
  /** Opens the snapshot that a message of the core refers to. */
  readonly openSnapshot: (meta: SnapshotMeta) => Promise<SnapshotSource>
}

/** How long a removed member may take to receive its removal. */
const drainMs = 5_000

/** The connections to all other members. */
export class Transport {
  private readonly peers = new Map<PeerId, Peer>()
  private readonly ending = new Set<Promise<void>>()
  private addresses = new Map<PeerId, string>()
  private closed = false

  constructor(private readonly options: TransportOptions) {}

  send(messages: readonly Message[]): void {
    for (const message of messages) {
      const peer = this.peers.get(message.to)
      if (!peer) {
        // The member is not in the roster yet, or no longer. The core repeats messages, but expects a result for each
        // snapshot.
        if (message.kind === 'snapshot') this.options.events.snapshotDone(message.to, false)
        continue
      }
      if (message.kind === 'snapshot') peer.sendSnapshot(message, () => this.options.openSnapshot(message.snapshot))
      else peer.send(message)
    }
  }

  /** Contacts every peer without a Raft message. A peer that knows of this member's removal reports it. */
  pingPeers(): void {
    for (const peer of this.peers.values()) peer.ping()
  }

  /** The roster changed. Opens channels to members that are new or moved, and closes those to removed ones. */
  update(members: readonly Member[]): void {
    const wanted = new Map(members.map((member) => [member.raftId, member]))
    for (const [id, peer] of this.peers) {
      if (wanted.has(id)) continue
      this.peers.delete(id)
      this.end(peer.drain(drainMs))
    }
    for (const member of members) {
      // A member reports its move before the roster contains it. Only a change of the roster overrides the report.
      if (this.addresses.get(member.raftId) !== member.address || !this.peers.has(member.raftId))
        this.updatePeerAddress(member)
    }
    this.addresses = new Map(members.map((member) => [member.raftId, member.address]))
  }

  /** Opens a channel to a member that reported its address, or that is known to have moved. */
  updatePeerAddress(member: Member): void {
    const { self, dialer, clock, rng, events, log } = this.options
    if (this.closed || member.raftId === self) return
    const known = this.peers.get(member.raftId)
    if (known?.member.address === member.address) return
    if (known) this.end(known.stop())
    this.peers.set(member.raftId, new Peer(member, dialer, clock, rng, events, log))
  }

  isUnreachable(id: PeerId): boolean {
    return this.peers.get(id)?.unreachable ?? false
  }

  private end(work: Promise<void>): void {
    const tracked = work.finally(() => this.ending.delete(tracked))
    this.ending.add(tracked)
  }

  async close(): Promise<void> {
    this.closed = true
    for (const peer of this.peers.values()) this.end(peer.stop())
    this.peers.clear()
    await Promise.all(this.ending)
  }
}
