/**
 * Prevents synchronous work from blocking everything else: `pause` gives the event loop a turn whenever this much time
 * has passed since the last one. It uses the real clock, because it protects the real event loop.
 */
export class TimeSlice {
  private startedMs = performance.now()

  constructor(private readonly sliceMs = 10) {}

  /** Undefined during the slice, which avoids a promise in the common case. Otherwise a promise to await. */
  pause(): Promise<void> | undefined {
    return performance.now() - this.startedMs < this.sliceMs ? undefined : this.giveWay()
  }

  /** Gives the event loop a turn at once, between two parts of work that would both fit into one slice only alone. */
  giveWay(): Promise<void> {
    return new Promise((resolve) =>
      setImmediate(() => {
        this.startedMs = performance.now()
        resolve()
      }),
    )
  }
}
