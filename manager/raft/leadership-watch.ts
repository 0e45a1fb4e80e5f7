import type { Logger } from '#base/log.js'
import type { Raft } from './core/raft.js'
import { Role } from './core/ready.js'
import { sameMember, type Member, type Membership } from './membership.js'
import type { Leadership } from './node-types.js'

/**
 * Reports changes of the leader to listeners. A member counts as the leader once it has applied an entry of its own
 * term, because it then knows everything that was committed before.
 */
export class LeadershipWatch {
  private announced: Leadership = { isLeader: false, term: 0, leader: undefined }
  private readonly listeners = new Set<(leadership: Leadership) => void>()

  /** `onLost` is called before the listeners when this member stops leading, or leads in a new term. */
  constructor(
    private readonly raft: Raft,
    private readonly membership: Membership,
    private readonly log: Logger,
    private readonly onLost: () => void,
  ) {}

  /** The last reported state. */
  get isLeader(): boolean {
    return this.announced.isLeader
  }

  /** The leader, as far as this member knows. */
  leader(): Member | undefined {
    return this.membership.get(this.raft.leader)
  }

  /** Calls `listener` now and after each change. Returns a function that stops it. */
  subscribe(listener: (leadership: Leadership) => void): () => void {
    this.listeners.add(listener)
    listener(this.announced)
    return () => void this.listeners.delete(listener)
  }

  /** Reads the state of the core. Called after each turn. */
  update(): void {
    const { raft, announced: previous } = this
    const isLeader = raft.role === Role.leader && raft.termAt(raft.applied) === raft.term
    const leader = this.leader()
    if (previous.isLeader && (!isLeader || previous.term !== raft.term)) this.onLost()
    if (previous.isLeader === isLeader && previous.term === raft.term && sameMember(previous.leader, leader)) return
    if (isLeader !== previous.isLeader)
      this.log.info(isLeader ? 'this manager is the leader' : 'this manager is a follower', {
        term: raft.term,
        leader: leader?.nodeId,
      })
    this.notifyListeners({ isLeader, term: raft.term, leader })
  }

  /** This member has stopped. */
  end(): void {
    if (this.announced.isLeader || this.announced.leader)
      this.notifyListeners({ isLeader: false, term: this.raft.term, leader: undefined })
  }

  private notifyListeners(leadership: Leadership): void {
    this.announced = leadership
    for (const listener of this.listeners) listener(leadership)
  }
}
