import type { SwarmTask } from '#model/engine-api/extensions.js'
import { isWaiting } from './failed-attempts.js'
import type { ProgressLines } from './lines.js'
import { barsMax, errorLengthMax } from './task-states.js'

/** Shorter waits are part of an ordinary update. */
const waitedMinMs = 3_000

/** Prints once why a task waits, if the line of the task cannot hold the reason: its end often says what to do. */
export class WaitingReasons {
  private readonly printed = new Set<string>()
  private waiting: { reason: string; sinceMs: number } | undefined

  constructor(private readonly lines: ProgressLines) {}

  show(tasks: readonly SwarmTask[], nowMs: number): void {
    const reason = tasks.find(isWaiting)?.Status?.Err ?? ''
    if (this.waiting?.reason !== reason) this.waiting = { reason, sinceMs: nowMs }
    const isShown = reason.length <= errorLengthMax && tasks.length <= barsMax
    if (reason === '' || isShown || this.printed.has(reason) || nowMs - this.waiting.sinceMs < waitedMinMs) return
    this.printed.add(reason)
    this.lines.show({ text: `A task is waiting: ${reason}` })
  }
}
