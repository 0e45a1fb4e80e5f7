import type { PeerId } from './core/message.js'
import type { Raft } from './core/raft.js'
import { Role } from './core/ready.js'

/** Which members were heard from recently. Only a leader hears from all members. Others judge by their connections. */
export class Reachability {
  private readonly lastContactTick = new Map<PeerId, number>()

  /**
   * A member that is silent for more than `timeoutTicks` is unreachable. `channelBroken` tells whether a connection
   * failed.
   */
  constructor(
    private readonly raft: Raft,
    private readonly nowTick: () => number,
    private readonly timeoutTicks: () => number,
    private readonly channelBroken: (id: PeerId) => boolean,
  ) {}

  recordContact(id: PeerId): void {
    this.lastContactTick.set(id, this.nowTick())
  }

  /** As far as this member can tell. */
  isReachable(id: PeerId): boolean {
    const { raft } = this
    if (id === raft.id) return true
    if (raft.role !== Role.leader && id !== raft.leader) return !this.channelBroken(id)
    const lastContact = this.lastContactTick.get(id)
    return lastContact !== undefined && this.nowTick() - lastContact <= this.timeoutTicks()
  }
}
