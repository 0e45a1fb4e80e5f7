import type { SwarmService, SwarmTask } from '#model/engine-api/extensions.js'
import type { ProgressLines } from './lines.js'
import { barsMax, errorLengthMax, isWaiting } from './task-states.js'

/** Shorter waits are part of an ordinary update. */
export const waitedMinMs = 3_000

/** The members of a cluster wait for each other in every update, each for its start and its monitoring period. */
const stopWaitedMinMs = 20_000

/** For whom the service's stops wait, and the override. */
export function describeStopWait({
  Spec: spec,
  Skep: extensions,
  UpdateStatus: update,
}: SwarmService): string | undefined {
  const wait = extensions?.StopWait
  if (!wait || wait.Members.length === 0) return wait?.Message
  const name = spec?.Name ?? ''
  const back =
    update?.State === 'updating' ? ` If the new version does not work, run "skep service rollback ${name}".` : ''
  return `${wait.Message}${back} To risk the quorum, run "skep service proceed ${name}".`
}

/** Prints once why a task waits, if the line of the task cannot hold the reason: its end often says what to do. */
export class WaitingReasons {
  private readonly printed = new Set<string>()
  private waiting: { reason: string; sinceMs: number } | undefined
  private stopWait: { text: string | undefined; sinceMs: number } | undefined

  constructor(private readonly lines: ProgressLines) {}

  show(tasks: readonly SwarmTask[], nowMs: number): void {
    const reason = tasks.find(isWaiting)?.Status?.Err ?? ''
    if (this.waiting?.reason !== reason) this.waiting = { reason, sinceMs: nowMs }
    const isShown = reason.length <= errorLengthMax && tasks.length <= barsMax
    if (reason === '' || isShown || this.printed.has(reason) || nowMs - this.waiting.sinceMs < waitedMinMs) return
    this.printed.add(reason)
    this.lines.show({ text: `A task is waiting: ${reason}` })
  }

  /** Prints once for whom the service waits, if that lasts. */
  showStopWait(service: SwarmService, nowMs: number): void {
    const text = describeStopWait(service)
    if (!this.stopWait || this.stopWait.text !== text) this.stopWait = { text, sinceMs: nowMs }
    if (text === undefined || this.printed.has(text) || nowMs - this.stopWait.sinceMs < stopWaitedMinMs) return
    this.printed.add(text)
    this.lines.show({ text })
  }
}
