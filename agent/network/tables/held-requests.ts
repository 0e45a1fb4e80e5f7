import { onAbort } from '#base/abort.js'
import { delay, type Clock } from '#base/clock.js'
import { getOrCreate } from '#base/get-or-create.js'
import type { Logger } from '#base/log.js'
import type { SleepState } from '#model/networks/network-table.js'
import { heldForMs } from '#model/services/sleep.js'

/** `passed`: the request may go on. `left`: its client has gone. */
export type HoldOutcome = 'passed' | 'failed' | 'late' | 'crowded' | 'left'

/** Asks the leader to wake a service. Rejects if none can be reached. */
export type WakeService = (serviceId: string) => Promise<void>

interface HeldRequestsDeps {
  /** The state of a service that may sleep and has no serving task, as far as it is applied. Undefined for all others. */
  stateOf: (serviceId: string) => SleepState | undefined
  wake: WakeService
  clock: Clock
  log: Logger
}

export const heldPerServiceMax = 1_000
const heldMax = 5_000
const wakeRetryMs = 100
/** The leader's answer comes before the tables that show it. */
const wakeRepeatMs = 1_000

/** Requests or connections that wait for a task of a service that sleeps. It asks the leader for as long as one waits. */
export class HeldRequests {
  private readonly held = new Map<string, Set<(outcome: HoldOutcome) => void>>()
  private readonly waking = new Map<string, AbortController>()
  private count = 0

  constructor(private readonly deps: HeldRequestsDeps) {}

  async hold(serviceId: string, left: AbortSignal): Promise<HoldOutcome> {
    const known = outcomeOf(this.deps.stateOf(serviceId))
    if (known) return known
    if (left.aborted) return 'left'
    if (this.count >= heldMax || (this.held.get(serviceId)?.size ?? 0) >= heldPerServiceMax) return 'crowded'
    const waiters = getOrCreate(this.held, serviceId, () => new Set())
    let release: (outcome: HoldOutcome) => void = () => undefined
    const released = new Promise<HoldOutcome>((resolve) => (release = resolve))
    const timer = this.deps.clock.setTimer(heldForMs, () => release('late'))
    using _left = onAbort(left, () => release('left'))
    waiters.add(release)
    this.count++
    this.reviewService(serviceId)
    const outcome = await released
    timer.cancel()
    waiters.delete(release)
    this.count--
    if (waiters.size === 0) {
      this.held.delete(serviceId)
      this.stopWaking(serviceId)
    }
    return outcome
  }

  /** Call it after each change of the states. */
  review(): void {
    for (const serviceId of this.held.keys()) this.reviewService(serviceId)
  }

  private reviewService(serviceId: string): void {
    const state = this.deps.stateOf(serviceId)
    const outcome = outcomeOf(state)
    if (outcome) for (const release of this.held.get(serviceId) ?? []) release(outcome)
    if (state !== 'asleep') this.stopWaking(serviceId)
    else if (!this.waking.has(serviceId)) void this.keepWaking(serviceId)
  }

  private stopWaking(serviceId: string): void {
    this.waking.get(serviceId)?.abort()
    this.waking.delete(serviceId)
  }

  private async keepWaking(serviceId: string): Promise<void> {
    const { clock, log, wake } = this.deps
    const stop = new AbortController()
    this.waking.set(serviceId, stop)
    while (!stop.signal.aborted) {
      let pauseMs = wakeRepeatMs
      try {
        await wake(serviceId)
      } catch (err) {
        log.debug('cannot ask the leader to wake a service', { service: serviceId, err })
        pauseMs = wakeRetryMs
      }
      await delay(clock, pauseMs, stop.signal).catch(() => undefined)
    }
  }
}

function outcomeOf(state: SleepState | undefined): HoldOutcome | undefined {
  if (state === undefined) return 'passed'
  return state === 'failed' ? 'failed' : undefined
}
