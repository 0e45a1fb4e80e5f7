import type { Clock } from '#base/clock.js'
import { FloodGauge } from '#base/flood-gauge.js'
import { messagesPerTurnMax } from '#base/wake-queue.js'
import type { StoreEvent } from '../store/store.js'

/** More tasks in a second are a flood. */
const floodTasks = 500
/** The nodes that hear of their tasks each second while tasks are placed, and while they are only started or stopped. */
const placingNodesPerSecond = 100
const changingNodesPerSecond = 400
/** With thousands of nodes there are more, so that none waits longer than this. */
const roundMaxMs = 20_000

/**
 * Notices when tasks are placed, started or stopped by the thousand. A message to a node and the node's report cost five
 * times as much as placing a task, so the nodes are then told less often, and of several tasks at once. All tasks run
 * sooner that way.
 */
export class AssignmentPace {
  private readonly placements: FloodGauge
  private readonly changes: FloodGauge

  constructor(clock: Clock) {
    this.placements = new FloodGauge(clock, floodTasks)
    this.changes = new FloodGauge(clock, floodTasks)
  }

  /** How long assignments wait after a turn of `WakeQueue`. */
  restMs(nodeCount: number): number {
    if (!this.placements.isFlood && !this.changes.isFlood) return 0
    const nodesPerSecond = this.placements.isFlood ? placingNodesPerSecond : changingNodesPerSecond
    return messagesPerTurnMax * Math.min(1_000 / nodesPerSecond, roundMaxMs / nodeCount)
  }

  observe(batch: readonly StoreEvent[]): void {
    let [placed, changed] = [0, 0]
    for (const event of batch) {
      if (event.table !== 'task' || event.action !== 'update') continue
      if (event.old.nodeId !== event.object.nodeId) placed++
      else if (event.old.desiredState !== event.object.desiredState) changed++
    }
    this.placements.count(placed)
    this.changes.count(changed)
  }
}
