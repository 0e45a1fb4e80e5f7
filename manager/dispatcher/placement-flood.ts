import type { Clock } from '#base/clock.js'

/** More placements within a period are a flood. */
const floodTasks = 500
const periodMs = 1_000
/** With 50 nodes in a turn of `WakeQueue`, 250 hear of their tasks each second. */
const floodPauseMs = 200

/**
 * Notices when tasks are placed by the thousand. A message to a node and the node's report cost five times as much as
 * placing a task, so the nodes are then told less often, and of several tasks at once. All tasks run sooner that way.
 */
export class PlacementFlood {
  private sinceMs = -Infinity
  private placed = 0
  private untilMs = -Infinity

  constructor(private readonly clock: Clock) {}

  /** How long assignments wait after a turn. */
  get restMs(): number {
    return this.clock.monotonicMs() < this.untilMs ? floodPauseMs : 0
  }

  /** So many tasks got their nodes just now. */
  count(tasks: number): void {
    if (tasks === 0) return
    const nowMs = this.clock.monotonicMs()
    if (nowMs - this.sinceMs >= periodMs) [this.sinceMs, this.placed] = [nowMs, 0]
    this.placed += tasks
    if (this.placed > floodTasks) this.untilMs = nowMs + periodMs
  }
}
