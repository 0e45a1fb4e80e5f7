import type { Clock, Timer } from '#base/clock.js'
import type { Raft } from './core/raft.js'

/**
 * How long an append waits, so that later entries can share its message. If a follower fails, a write is late by at
 * most twice this time.
 */
const waitMs = 5
/** While entries are being committed, the wait is repeated this often. */
const waitsMax = 5

/**
 * Sends what the core has held back: see `Raft.sendHeldBack`. Each append and its answer cost both members almost as much
 * as a write does, however little is in it.
 */
export class LateAppends {
  private timer: Timer | undefined

  /** `send` calls `Raft.sendHeldBack`. */
  constructor(
    private readonly raft: Pick<Raft, 'holdsBack' | 'committed'>,
    private readonly clock: Clock,
    private readonly send: (commit: number) => void,
  ) {}

  /** Called after anything that may have added or committed entries. */
  check(): void {
    if (!this.timer && this.raft.holdsBack) this.wait(waitsMax)
  }

  private wait(waitsLeft: number): void {
    const { committed } = this.raft
    this.timer = this.clock.setTimer(waitMs, () => {
      this.timer = undefined
      if (waitsLeft > 1 && this.raft.committed > committed) this.wait(waitsLeft - 1)
      else this.send(committed)
    })
  }

  end(): void {
    this.timer?.cancel()
  }
}
