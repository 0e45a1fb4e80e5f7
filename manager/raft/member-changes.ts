import { conflict, notFound, unavailable } from '#base/errors.js'
import { NotAppliedError } from '#wire/grpc/error-status.js'
import { ConfChangeKind, type ConfChange } from './core/confchange.js'
import type { PeerId } from './core/message.js'
import type { Raft } from './core/raft.js'
import { majority } from './core/quorum.js'
import { Role } from './core/ready.js'
import type { LeadershipWatch } from './leadership-watch.js'
import { encodeContext, newRaftId, type Member, type Membership } from './membership.js'
import type { RaftNodeOptions } from './node-types.js'
import type { Reachability } from './reachability.js'
import type { JoinResult } from './transport/service.js'

/** The parts of a node that membership changes need. */
interface ChangedGroup {
  readonly raft: Raft
  readonly membership: Membership
  readonly leadership: LeadershipWatch
  readonly reachability: Reachability
  /**
   * Resolves when the change is applied here. It may have to wait for another one, so `check` is called right before it
   * is proposed, and throws if it is no longer right.
   */
  propose(change: ConfChange, check: () => void): Promise<number>
  /** Resolves after the next turn or tick. Rejects if the member has stopped, so that none will come. */
  nextTurn(): Promise<void>
}

/** How many entries a learner may lag behind to become a voter. It then delays no commit for long. */
const caughtUpEntries = 100

/** A leader's changes to the membership, one at a time. */
export class MemberChanges {
  private busy = false
  /** Addresses that members reported and that differ from the roster. */
  private readonly moved = new Map<PeerId, string>()

  constructor(
    private readonly group: ChangedGroup,
    private readonly options: Pick<RaftNodeOptions, 'rng' | 'log' | 'address'>,
  ) {}

  /**
   * Adds a node. If the node was a member before, it has lost its log. The old member is removed and its id never
   * reused, because its votes are forgotten.
   */
  async join(nodeId: string, address: string): Promise<JoinResult> {
    this.assertLeader()
    const { membership } = this.group
    const previous = membership.byNode(nodeId)
    if (previous) await this.remove(previous.raftId)
    let raftId = newRaftId(this.options.rng)
    while (!membership.isFresh(raftId)) raftId = newRaftId(this.options.rng)
    await this.add({ raftId, nodeId, address })
    return { raftId, ...membership.roster }
  }

  async leave(nodeId: string): Promise<void> {
    this.assertLeader()
    const member = this.group.membership.byNode(nodeId)
    if (member) await this.remove(member.raftId)
  }

  async add(member: Member): Promise<void> {
    this.assertLeader()
    const check = (): void => {
      if (!this.group.membership.isFresh(member.raftId))
        throw conflict(`the Raft id ${member.raftId} is taken or was removed`)
    }
    const change = { kind: ConfChangeKind.addLearner, peer: member.raftId, context: encodeContext(member) }
    await this.group.propose(change, check)
  }

  async promote(raftId: PeerId): Promise<void> {
    const member = this.member(raftId)
    if (this.group.raft.conf.voters.includes(raftId)) return
    const change = { kind: ConfChangeKind.addVoter, peer: raftId, context: encodeContext(member) }
    // A vote of a member that was removed in the meantime would never be cast, and may cost the group its quorum.
    await this.group.propose(change, () => void this.member(raftId))
  }

  async updateAddress(raftId: PeerId, address: string): Promise<void> {
    const member = this.member(raftId)
    if (member.address === address) return
    const change = { kind: ConfChangeKind.update, peer: raftId, context: encodeContext({ ...member, address }) }
    await this.group.propose(change, () => void this.member(raftId))
  }

  async remove(raftId: PeerId): Promise<void> {
    const change = { kind: ConfChangeKind.remove, peer: raftId, context: new Uint8Array(0) }
    await this.group.propose(change, () => this.checkRemoval(raftId))
  }

  /** Throws `conflict` if the others would have no quorum. */
  private checkRemoval(raftId: PeerId): void {
    const member = this.member(raftId)
    const { raft, reachability } = this.group
    const { voters } = raft.conf
    if (voters.includes(raftId)) {
      const rest = voters.filter((id) => id !== raftId)
      if (rest.length === 0) {
        throw conflict(
          `can't remove manager ${member.nodeId}: it is the last one, and without it the swarm's state is lost; leave the swarm with --force instead`,
        )
      }
      const reachable = rest.filter((id) => reachability.isReachable(id)).length
      if (reachable < majority(rest.length)) {
        throw conflict(
          `can't remove member from the raft: this would result in a loss of quorum (${reachable} of the ${rest.length} managers that remain ${reachable === 1 ? 'is' : 'are'} reachable)`,
        )
      }
    }
  }

  async transferLeadership(to?: PeerId): Promise<void> {
    this.assertLeader()
    const { raft, leadership, reachability, nextTurn } = this.group
    const status = raft.status()
    const best = status.peers
      .filter((peer) => !peer.learner && peer.id !== raft.id && reachability.isReachable(peer.id))
      .sort((a, b) => b.match - a.match)[0]
    const target = to ?? best?.id
    if (target === undefined) throw unavailable('there is no other reachable manager to hand the leadership to')
    if (target === raft.id) return
    const result = raft.transferLeadership(target)
    if (!result.ok) throw notFound(`there is no manager with Raft id ${target} that can lead`)
    const { term } = status
    // The core gives up after an election timeout. The new leader is known before then, or the transfer failed.
    for (;;) {
      if (raft.role === Role.leader && raft.transferee !== target) {
        throw unavailable('the manager chosen did not take over the leadership in time: this one remains the leader')
      }
      await nextTurn()
      if (!leadership.isLeader && raft.term > term && leadership.leader()) return
    }
  }

  /** A member reported its address. */
  recordAddress(member: Member): void {
    const known = this.group.membership.get(member.raftId)
    if (known && known.nodeId === member.nodeId && known.address !== member.address)
      this.moved.set(member.raftId, member.address)
    else this.moved.delete(member.raftId)
  }

  /** Called on each tick. Records moved members, and promotes learners, one at a time. */
  tick(): void {
    const { raft, membership, leadership } = this.group
    if (this.busy || !leadership.isLeader) return
    const own = membership.get(raft.id)
    if (own && own.address !== this.options.address) this.moved.set(own.raftId, this.options.address)
    for (const [raftId, address] of this.moved) {
      this.moved.delete(raftId)
      if (!membership.get(raftId)) continue
      this.inBackground('noted the new address of a manager', raftId, this.updateAddress(raftId, address))
      return
    }
    this.promoteLearner()
  }

  /**
   * Promotes a learner that has caught up to a voter. Called after each of the learners' messages, because the group
   * counts on the new manager only from then on.
   */
  promoteLearner(): void {
    const { raft, leadership, reachability } = this.group
    if (this.busy || raft.conf.learners.length === 0 || !leadership.isLeader) return
    const { peers, lastIndex } = raft.status()
    const ready = peers.find(
      (peer) =>
        peer.learner &&
        peer.match > 0 &&
        peer.match + caughtUpEntries >= lastIndex &&
        reachability.isReachable(peer.id),
    )
    if (ready)
      this.inBackground('a new manager has caught up and takes part in votes', ready.id, this.promote(ready.id))
  }

  private inBackground(what: string, raftId: PeerId, work: Promise<void>): void {
    const { log } = this.options
    this.busy = true
    work
      .then(() => log.info(what, { raftId }))
      .catch((thrown: unknown) => log.warn('cannot change the members of the Raft group', { raftId, err: thrown }))
      .finally(() => (this.busy = false))
  }

  private member(raftId: PeerId): Member {
    this.assertLeader()
    const member = this.group.membership.get(raftId)
    if (!member) throw notFound(`no manager with Raft id ${raftId}`)
    return member
  }

  private assertLeader(): void {
    const { leadership } = this.group
    if (leadership.isLeader) return
    const leader = leadership.leader()
    const where = leader ? `ask the leader at ${leader.address}` : 'there is no leader now'
    throw new NotAppliedError(`this manager does not lead the swarm: ${where}`)
  }
}
