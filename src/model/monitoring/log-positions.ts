import { RecentMap } from '#base/recent-map.js'

/** A log that is followed for months meets ever new tasks. Its readers remember this many, those that wrote last. */
export const rememberedTasksMax = 20_000

/** The last line that was read of a task's log. */
export interface LogPosition {
  taskId: string
  /** RFC 3339 with nanoseconds. */
  timestamp: string
  /** The number of lines with this time that were read. */
  lines: number
}

/** How far the logs of tasks were read, so that a reader can continue without losing or repeating lines. */
export class LogPositions {
  private readonly last = new RecentMap<string, LogPosition>(rememberedTasksMax)

  constructor(positions: readonly LogPosition[] = []) {
    for (const position of positions) this.last.set(position.taskId, position)
  }

  /** Notes a line that was passed on. Lines of one task come in their order. */
  recordLine({ taskId, timestamp }: { taskId: string; timestamp: string }): void {
    const before = this.last.get(taskId)
    const lines = before?.timestamp === timestamp ? before.lines + 1 : 1
    this.last.set(taskId, { taskId, timestamp, lines })
  }

  of(taskId: string): LogPosition | undefined {
    return this.last.get(taskId)
  }

  list(): LogPosition[] {
    return this.last.values()
  }
}
