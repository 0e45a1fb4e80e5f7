import type { Clock } from '#base/clock.js'
import { NodeState, type Node } from '#model/node.js'
import type { Loop } from '../store/loop-scope.js'

/** Up to so many missing nodes hold nothing up: a small swarm's are back at once. */
const missingMax = 100

/**
 * Limits placements while the nodes of a large swarm come back to a new leader. The first few would otherwise get all
 * waiting tasks, and keep them. With a tenth of the nodes back, a tenth of the tasks is placed, or one for each.
 */
export class ReturningNodes {
  private readonly missing = new Set<string>()
  private readonly ready = new Set<string>()
  private readonly sinceMs: number
  private placed = 0

  /** Nodes that are missing after `waitMs` may never come. The loop runs then. */
  constructor(
    private readonly clock: Clock,
    private readonly waitMs: () => number,
    private readonly loop: Loop,
  ) {
    this.sinceMs = clock.monotonicMs()
  }

  setNode({ id, status }: Node): void {
    this.removeNode(id)
    if (status.state === NodeState.unknown) this.missing.add(id)
    else if (status.state === NodeState.ready) this.ready.add(id)
  }

  removeNode(id: string): void {
    this.missing.delete(id)
    this.ready.delete(id)
  }

  notePlaced(count: number): void {
    this.placed += count
  }

  /** How many of the waiting tasks may be placed now. */
  countPlaceable(waiting: number): number {
    const all = this.ready.size + this.missing.size
    const leftMs = this.sinceMs + this.waitMs() - this.clock.monotonicMs()
    if (this.missing.size <= missingMax || leftMs <= 0) return waiting
    this.loop.wakeWithin('returning nodes', leftMs)
    const share = Math.ceil(((this.placed + waiting) * this.ready.size) / all)
    return Math.max(0, Math.max(share, this.ready.size) - this.placed)
  }
}
