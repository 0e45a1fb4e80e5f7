import type { Leader, Leadership } from '#wire/forwarding/leader-proxy.js'
import type { RaftNode } from '../raft/node.js'

/**
 * The current leader, for calls that must reach it. This manager counts as the leader only when it is ready to serve,
 * which is after the store of a new cluster has its first objects.
 */
export class LeaderTracker implements Leadership {
  private readonly listeners = new Set<() => void>()
  private node: RaftNode | undefined
  private ready = false
  private currentTerm = 0

  /** Follows the Raft node from now on. Returns a function that stops it. */
  follow(node: RaftNode): () => void {
    this.node = node
    return node.onLeadership(({ isLeader, term }) => {
      this.currentTerm = term
      if (!isLeader) this.ready = false
      this.notifyListeners()
    })
  }

  setReady(): void {
    this.ready = true
    this.notifyListeners()
  }

  current(): Leader | undefined {
    if (!this.node) return undefined
    if (this.node.isLeader) return this.ready ? { self: true } : undefined
    const leader = this.node.leader()
    if (!leader || leader.raftId === this.node.raftId) return undefined
    return { self: false, nodeId: leader.nodeId, address: leader.address }
  }

  /** A follower knows its leader before Raft announces it, as while it applies its log after a restart. */
  term(): number {
    return this.node && !this.node.isLeader ? this.node.term : this.currentTerm
  }

  onChange(listener: () => void): () => void {
    this.listeners.add(listener)
    return () => void this.listeners.delete(listener)
  }

  private notifyListeners(): void {
    for (const listener of this.listeners) listener()
  }
}
