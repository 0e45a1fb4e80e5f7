import type { KillTimers } from '#agent/task-leases.js'
import type { Timer } from '#base/clock.js'
import type { Process } from './process.js'
import type { SimClock } from '../sim-clock.js'

const repeatMs = 200

/** The shells of `ShellKillTimers`, which last until their host loses power. */
export class SimKillTimers {
  private readonly timers = new Map<string, { atMs: number; timer: Timer }>()

  constructor(
    private readonly clock: SimClock,
    private readonly kill: (containerRef: string) => void,
  ) {}

  viewOf(process: Process): KillTimers {
    return {
      set: (taskId, ref, atMs) => process.dead || this.arm(taskId, ref, atMs, atMs - this.clock.monotonicMs()),
      read: (taskId) => this.timers.get(taskId)?.atMs,
      cancel: (taskId) => process.dead || this.cancel(taskId),
      keepOnly: (isLeased) => {
        for (const taskId of [...this.timers.keys()]) if (!isLeased(taskId)) this.cancel(taskId)
      },
    }
  }

  powerOff(): void {
    for (const taskId of [...this.timers.keys()]) this.cancel(taskId)
  }

  private arm(taskId: string, ref: string, atMs: number, inMs: number): void {
    this.cancel(taskId)
    const timer = this.clock.setTimer(Math.max(0, inMs), () => {
      this.arm(taskId, ref, atMs, repeatMs)
      this.kill(ref)
    })
    this.timers.set(taskId, { atMs, timer })
  }

  private cancel(taskId: string): void {
    this.timers.get(taskId)?.timer.cancel()
    this.timers.delete(taskId)
  }
}
