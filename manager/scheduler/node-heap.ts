import type { NodeInfo } from './node-info.js'

interface Entry {
  readonly node: NodeInfo
  /** The rank when it was last computed. */
  rank: number
  /** The position in the constructor's list, which breaks ties. */
  readonly place: number
}

/**
 * Finds the best node for one task after another. The lowest rank is best. Placing tasks only raises ranks, so it is
 * enough to compute the rank of the top node again, and finding the best node takes logarithmic time.
 */
export class NodeHeap {
  private readonly entries: Entry[]

  /** If two nodes have the same rank, the first one is better. */
  constructor(
    nodes: readonly NodeInfo[],
    private readonly rankOf: (node: NodeInfo) => number,
  ) {
    this.entries = nodes.map((node, place) => ({ node, rank: rankOf(node), place }))
    for (let at = (this.entries.length >>> 1) - 1; at >= 0; at--) this.sink(at)
  }

  /** The best node for which `accepts` is true. Better ones for which it is false are removed for good. */
  findBest(accepts: (node: NodeInfo) => boolean): NodeInfo | undefined {
    const { entries } = this
    for (let top = entries[0]; top; top = entries[0]) {
      const rank = this.rankOf(top.node)
      if (rank !== top.rank) top.rank = rank
      else if (accepts(top.node)) return top.node
      else {
        const last = entries.pop() as Entry
        if (entries.length === 0) return undefined
        entries[0] = last
      }
      this.sink(0)
    }
    return undefined
  }

  private sink(from: number): void {
    const { entries } = this
    const entry = entries[from] as Entry
    let at = from
    for (;;) {
      let child = 2 * at + 1
      const left = entries[child]
      if (!left) break
      const right = entries[child + 1]
      if (right && isBetter(right, left)) child++
      const best = entries[child] as Entry
      if (!isBetter(best, entry)) break
      entries[at] = best
      at = child
    }
    entries[at] = entry
  }
}

function isBetter(a: Entry, b: Entry): boolean {
  return a.rank < b.rank || (a.rank === b.rank && a.place < b.place)
}
