import { delay, type Clock } from './clock.js'
import { jittered, type Rng } from './rng.js'

/** The pause of a `Backoff` after so many failures in a row. */
export function backoffMs(rng: Rng, initialMs: number, maximumMs: number, failures: number): number {
  return jittered(rng, Math.min(maximumMs, initialMs * 2 ** Math.min(failures - 1, 30)), 0.2)
}

/** Pauses that double from `initialMs` up to `maximumMs`, each changed by up to a fifth at random. */
export class Backoff {
  private attempt = 0
  constructor(
    private readonly rng: Rng,
    private readonly initialMs: number,
    private readonly maximumMs: number,
  ) {}

  /** The pause before the next attempt, in milliseconds. */
  nextMs(): number {
    return backoffMs(this.rng, this.initialMs, this.maximumMs, ++this.attempt)
  }

  /** Call after a success. */
  reset(): void {
    this.attempt = 0
  }
}

/**
 * Repeats `work` until it succeeds, with the pauses of `backoff`, and passes each failure to `onFailure`. That may throw
 * to give up, or return a longer pause in milliseconds. Rejects with the signal's reason once it is aborted.
 */
export async function retry<T>(
  work: () => Promise<T>,
  { clock, backoff, signal }: { clock: Clock; backoff: Backoff; signal: AbortSignal },
  onFailure: (thrown: unknown) => number | void,
): Promise<T> {
  for (;;) {
    signal.throwIfAborted()
    try {
      return await work()
    } catch (thrown) {
      signal.throwIfAborted()
      const pauseMs = onFailure(thrown) ?? 0
      await delay(clock, Math.max(backoff.nextMs(), pauseMs), signal)
    }
  }
}
