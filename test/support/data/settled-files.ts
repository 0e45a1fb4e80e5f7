import type { Clock } from '#base/clock.js'
import { settleMs } from '#engine/volume/capture/change-tracker.js'
import { systemClock } from '#sys/system-clock.js'
import { eventually } from '../eventually.js'

/** Two of the longest ticks by which a kernel stamps files. */
const shortSettleMs = 20

/** So far ahead that a capture takes a file for settled after 20 ms. */
export const hastyClock: Clock = { ...systemClock, nowMs: () => Date.now() + settleMs - shortSettleMs }

/** Returns `hastyClock` once all that was written so far is settled by it. */
export async function settleFiles(): Promise<Clock> {
  const untilMs = Date.now() + shortSettleMs + 1
  await eventually('the files are settled', () => Date.now() > untilMs, { everyMs: 5 })
  return hastyClock
}
