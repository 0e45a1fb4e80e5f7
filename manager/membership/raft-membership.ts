import { must } from '#base/assert.js'
import { withTimeout, type Clock, type Timer } from '#base/clock.js'
import { Reachability } from '#model/node.js'
import { NotAppliedError } from '#wire/grpc/error-status.js'
import type { RaftMember, RaftMembership } from './role-manager.js'
import type { Membership } from '../control/deps.js'
import type { RaftNode } from '../raft/node.js'
import type { MemberStatus } from '../raft/node-types.js'
import type { Proposer } from '../store/memory-store.js'

/** Reachability follows from messages, without an event of its own, so it is checked this often. */
const reachabilityCheckPeriodMs = 500
/** How long messages of other members wait for this one to open its log, before they are refused. */
const startWaitMs = 5_000

/**
 * The status of a member. A member that has not caught up has no vote yet. It does not count as reachable, because
 * readers of the status rely on it for the quorum.
 */
export function reachabilityOf({ learner, reachable }: Pick<MemberStatus, 'learner' | 'reachable'>): Reachability {
  if (!reachable) return Reachability.unreachable
  return learner ? Reachability.unknown : Reachability.reachable
}

/**
 * The Raft group as the store, the role manager and the control API use it. They are created before this manager has
 * joined it. Until then, the group has no members and refuses proposals and reads.
 */
export class RaftGroup implements Proposer, RaftMembership, Membership {
  private ownNode: RaftNode | undefined
  private resolveJoined = (): void => undefined
  private readonly whenJoined = new Promise<void>((resolve) => (this.resolveJoined = resolve))

  constructor(private readonly clock: Clock) {}

  /** This manager's own member of the group. Undefined while it starts. */
  get node(): RaftNode | undefined {
    return this.ownNode
  }
  set node(node: RaftNode) {
    this.ownNode = node
    this.resolveJoined()
  }

  /** Resolves when this manager has joined the group, or after `startWaitMs`. */
  joinedSoon(): Promise<void> {
    return withTimeout(this.clock, startWaitMs, this.whenJoined, isStarting).catch(() => undefined)
  }

  term(): number {
    return this.node?.term ?? 0
  }

  propose(data: Uint8Array): Promise<number> {
    return this.node ? this.node.propose(data) : Promise.reject(isStarting())
  }

  /** Resolves once a majority has confirmed that this manager leads. */
  confirmRead(): Promise<void> {
    return this.node ? this.node.confirmRead() : Promise.reject(isStarting())
  }

  get selfRaftId(): number {
    return this.joined.raftId
  }

  members(): readonly RaftMember[] {
    return this.statuses().map((member) => ({
      raftId: member.raftId,
      nodeId: member.nodeId,
      address: member.address,
      reachability: reachabilityOf(member),
    }))
  }

  isMember(nodeId: string): boolean {
    return this.statuses().some((member) => member.nodeId === nodeId)
  }

  canRemove(which: number | string): boolean {
    if (!this.node) return false
    const members = this.statuses()
    const rest = members.filter(({ raftId, nodeId, learner }) => !learner && raftId !== which && nodeId !== which)
    if (rest.length === members.filter(({ learner }) => !learner).length) return true
    return rest.length > 0 && rest.filter(({ reachable }) => reachable).length > rest.length / 2
  }

  hasEntry(raftId: number, index: number): boolean {
    return this.joined.status().peers.some(({ id, match }) => id === raftId && match >= index)
  }

  removeMember(raftId: number): Promise<void> {
    return this.joined.removeMember(raftId)
  }

  transferLeadership(): Promise<void> {
    return this.joined.transferLeadership()
  }

  subscribe(listener: () => void): () => void {
    let last = ''
    let timer: Timer | undefined
    const checkMembers = (): void => {
      timer?.cancel()
      const members = this.members()
      const now = JSON.stringify(members)
      if (now !== last) {
        last = now
        listener()
      }
      // A manager always reaches itself.
      if (members.length !== 1) timer = this.clock.setTimer(reachabilityCheckPeriodMs, checkMembers)
    }
    checkMembers()
    // A promoted node counts for the quorum as soon as it has its vote, so that is reported at once.
    const stop = this.joined.onMembers(checkMembers)
    return () => {
      stop()
      timer?.cancel()
    }
  }

  private get joined(): RaftNode {
    return must(this.node, 'this manager has joined the group')
  }

  private statuses(): readonly MemberStatus[] {
    return this.node?.members() ?? []
  }
}

const isStarting = (): Error => new NotAppliedError('this manager is starting')
