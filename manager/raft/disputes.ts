import type { Member } from './membership.js'

/** In election timeouts. A member that was removed in the usual way stops at the first answer. */
const disputeMin = 3
const silenceMax = 10
const rivalsMax = 16

/**
 * The members of another group after `--force-new-cluster`: one side says that the other was removed, and the other
 * side goes on. Both sides list each other for as long as they are in contact.
 */
export class Disputes {
  /** By the id of the node. */
  private readonly disputes = new Map<string, { member: Member; firstTick: number; lastTick: number }>()

  constructor(
    private readonly nowTick: () => number,
    private readonly electionTicks: () => number,
  ) {}

  recordDispute(member: Member): void {
    this.forgetSilent()
    const known = this.disputes.get(member.nodeId)
    if (!known && this.disputes.size >= rivalsMax) return
    const lastTick = this.nowTick()
    this.disputes.set(member.nodeId, { member, firstTick: known?.firstTick ?? lastTick, lastTick })
  }

  list(): Member[] {
    this.forgetSilent()
    return [...this.disputes.values()]
      .filter(({ firstTick, lastTick }) => lastTick - firstTick >= disputeMin * this.electionTicks())
      .map(({ member }) => member)
  }

  private forgetSilent(): void {
    for (const [nodeId, { lastTick }] of this.disputes)
      if (this.nowTick() - lastTick > silenceMax * this.electionTicks()) this.disputes.delete(nodeId)
  }
}
