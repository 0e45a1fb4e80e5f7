/** Synchronizes a node's loop: the loop sleeps until there is work, and others wait for its next turn. */
export class Turns {
  private wakeLoop: (() => void) | undefined
  private waiters: (() => void)[] = []

  /** The loop has no work. Resolves at the next `wake`. */
  sleep(): Promise<void> {
    return new Promise((resolve) => (this.wakeLoop = resolve))
  }

  wake(): void {
    const { wakeLoop } = this
    this.wakeLoop = undefined
    wakeLoop?.()
  }

  /** Resolves at the next `onTurnEnded`. */
  next(): Promise<void> {
    return new Promise((resolve) => this.waiters.push(resolve))
  }

  /** A turn or tick is over: conditions that others wait for may hold now. */
  onTurnEnded(): void {
    const { waiters } = this
    this.waiters = []
    for (const waiter of waiters) waiter()
  }
}
