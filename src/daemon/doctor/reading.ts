import { withTimeout, type Clock } from '#base/clock.js'
import { unavailable } from '#base/errors.js'

/** A share that hangs must not hold up the other checks. */
const waitMaxMs = 2_000

/** The answer of a disk or server that may hang. It is never asked twice at once. */
export class Reading<T> {
  value: T | undefined
  isKnown = false
  private pending: Promise<void> | undefined

  /** After a failure, the last value stays. */
  refresh(read: () => Promise<T>): Promise<void> {
    if (this.pending) return Promise.resolve()
    this.pending = read()
      .then((value) => void Object.assign(this, { value, isKnown: true }))
      .catch(() => undefined)
      .finally(() => (this.pending = undefined))
    return this.pending
  }
}

/** Waits for the refreshes that end soon. A later check gets the values of the others. */
export async function waitBriefly(clock: Clock, refreshes: readonly Promise<void>[]): Promise<void> {
  if (refreshes.length === 0) return
  await withTimeout(clock, waitMaxMs, Promise.all(refreshes), () => unavailable('no answer')).catch(() => undefined)
}
