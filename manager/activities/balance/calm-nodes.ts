import { NodeState, type Node } from '#model/node.js'
import { isActive } from './scope.js'

/** How long a node has to be ready and active before tasks move to it by themselves. */
export const calmAfterReadyMs = 60_000
/** Each further time that a node was down within this window makes it wait four times as long, up to the window. */
const flapWindowMs = 3600_000
const downsMax = 8

/** When nodes may receive tasks. Times are monotonic. To a new leader, every node has just come back. */
export class CalmNodes {
  private readonly calmAtMs = new Map<string, number>()
  private readonly downsAtMs = new Map<string, number[]>()

  /** Returns whether the node has just become ready and active. */
  setNode(node: Node, old: Node | undefined, nowMs: number): boolean {
    const { id } = node
    if (old && old.status.state !== NodeState.down && node.status.state === NodeState.down)
      this.downsAtMs.set(id, [...(this.downsAtMs.get(id) ?? []), nowMs].slice(-downsMax))
    if (!isActive(node)) this.calmAtMs.delete(id)
    if (!isActive(node) || this.calmAtMs.has(id)) return false
    const downs = this.downsAtMs.get(id)?.filter((atMs) => nowMs - atMs < flapWindowMs).length ?? 0
    this.calmAtMs.set(id, nowMs + Math.min(flapWindowMs, calmAfterReadyMs * 4 ** Math.max(0, downs - 1)))
    return true
  }

  removeNode(id: string): void {
    this.calmAtMs.delete(id)
    this.downsAtMs.delete(id)
  }

  isCalm(id: string, nowMs: number): boolean {
    return (this.calmAtMs.get(id) ?? Infinity) <= nowMs
  }

  /** The first time after `afterMs` at which a node becomes calm. Infinity if none does. */
  nextCalmMs(afterMs: number): number {
    let nextMs = Infinity
    for (const atMs of this.calmAtMs.values()) if (atMs > afterMs) nextMs = Math.min(nextMs, atMs)
    return nextMs
  }
}
