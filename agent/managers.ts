import type { Rng } from '#base/rng.js'
import type { WeightedPeer } from '#wire/services/dispatcher-service.js'

/** More failures do not lower a manager's weight any further. */
const countedFailuresMax = 3

/**
 * The managers that this node knows, which are remembered across restarts. One is chosen at random in proportion to its
 * weight. A manager that failed counts less until it answers again. One that keeps failing is not chosen twice in a row,
 * because an attempt may take seconds, in which another one may have come back.
 */
export class ManagerList {
  private peers: readonly WeightedPeer[]
  private readonly failures = new Map<string, number>()
  private lastAnswered: string | undefined
  private lastFailed: string | undefined
  private suggested: string | undefined
  private lastSuggested: string | undefined
  private choseSuggested = false
  private own: { address: string; ended: AbortSignal } | undefined

  constructor(
    private readonly rng: Rng,
    initial: readonly WeightedPeer[],
  ) {
    this.peers = initial
  }

  get known(): readonly WeightedPeer[] {
    return this.peers
  }

  /** Sets the swarm's current managers. An empty list is ignored, because it would cut this node off. */
  update(peers: readonly WeightedPeer[]): void {
    if (peers.length === 0) return
    this.peers = peers
    for (const address of this.failures.keys()) {
      if (!peers.some((peer) => peer.address === address)) this.failures.delete(address)
    }
  }

  /**
   * This node is a manager until the signal is aborted. All that it has heard of may have been demoted since. They are
   * tried first, because a manager that they do not name may wait in vain for a leader.
   */
  addOwn(address: string, ended: AbortSignal): void {
    this.own = { address, ended }
  }

  /** Somebody says that a manager has moved there. It is tried once, in turns with the known ones. */
  suggest(address: string): void {
    this.suggested = address
    this.lastSuggested = address
  }

  /** As `bestFirst`, followed by the last suggestion. */
  get candidates(): string[] {
    return this.lastSuggested === undefined ? this.bestFirst : [...this.bestFirst, this.lastSuggested]
  }

  /** host:port of all managers, the one that answered last first, and then those that failed least. */
  get bestFirst(): string[] {
    const rank = ({ address }: WeightedPeer): number =>
      address === this.lastAnswered ? -1 : (this.failures.get(address) ?? 0)
    return [...this.peers].sort((a, b) => rank(a) - rank(b)).map(({ address }) => address)
  }

  /** host:port of a manager. Undefined if none is known. */
  choose(): string | undefined {
    const { own, suggested } = this
    this.choseSuggested = suggested !== undefined && !this.choseSuggested
    if (this.choseSuggested) {
      this.suggested = undefined
      return suggested
    }
    const lacksOwn = own && !own.ended.aborted && !this.peers.some(({ address }) => address === own.address)
    const triesOwn = lacksOwn && this.peers.every(({ address }) => this.failures.has(address))
    const peers = triesOwn ? [...this.peers, { address: own.address, weight: 1 }] : this.peers
    const avoided = peers.some(({ address }) => address !== this.lastFailed) ? this.lastFailed : undefined
    const weights = peers.map(({ address, weight }) => {
      const failures = this.failures.get(address) ?? 0
      if (failures >= countedFailuresMax && address === avoided) return 0
      return Math.max(1, weight) * 10 ** Math.max(0, countedFailuresMax - failures)
    })
    const total = weights.reduce((sum, weight) => sum + weight, 0)
    if (total === 0) return undefined
    let at = this.rng.below(total)
    for (const [i, weight] of weights.entries()) {
      at -= weight
      if (at < 0) return peers[i]?.address
    }
    return undefined
  }

  recordFailure(address: string): void {
    if (address !== this.own?.address && !this.peers.some((peer) => peer.address === address)) return
    this.failures.set(address, (this.failures.get(address) ?? 0) + 1)
    this.lastFailed = address
    if (this.lastAnswered === address) this.lastAnswered = undefined
  }

  /** The manager's host answers no probes, which counts as much as repeated failures. */
  recordLoss(address: string): void {
    this.failures.set(address, countedFailuresMax)
    if (this.lastAnswered === address) this.lastAnswered = undefined
  }

  recordSuccess(address: string): void {
    this.failures.delete(address)
    this.lastAnswered = address
  }
}
