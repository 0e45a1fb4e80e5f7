import type { Clock, Timer } from '#base/clock.js'
import { activityOf } from '../kernel/process.js'

const sampleMs = 1_000
/** Node.js itself uses a little CPU time. */
const stirMax = 2

/** Called with the state of a working process. */
export interface SilenceListener {
  /** The process was idle for a second or two: waiting jobs get another process. */
  onQuiet: () => void
  /** The process is working again. */
  onActive: () => void
  /** The process was idle for the whole time. */
  onSilent: () => void
}

/**
 * Watches a process until the timer is cancelled. A process is silent if it used no CPU time for `limitMs`: then
 * it waits for a disk or file server. Long work does not count as silence.
 */
export function watchSilence(
  clock: Clock,
  pid: number,
  limitMs: number,
  listener: SilenceListener,
  activity: (pid: number) => number | undefined = activityOf,
): Timer {
  let known: number | undefined
  let sinceMs = 0
  let isQuiet = false
  const checkActivity = (): void => {
    const now = activity(pid)
    if (known === undefined || now === undefined || now > known + stirMax) {
      known = now
      sinceMs = clock.monotonicMs()
      if (isQuiet) listener.onActive()
      isQuiet = false
    } else {
      if (!isQuiet) listener.onQuiet()
      isQuiet = true
      if (clock.monotonicMs() - sinceMs >= limitMs) return listener.onSilent()
    }
    timer = clock.setTimer(sampleMs, checkActivity)
  }
  let timer = clock.setTimer(sampleMs, checkActivity)
  return { cancel: () => timer.cancel() }
}
