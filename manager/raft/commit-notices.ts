import type { Clock, Timer } from '#base/clock.js'
import type { Raft } from './core/raft.js'

/** How long a commit index waits for entries to travel with. */
const commitWaitMs = 5

/**
 * Tells the followers of commits that no later append has told them of. An append without entries and its answer cost
 * each member almost as much as a write does, and a busy leader sends new entries soon anyway.
 */
export class CommitNotices {
  private timer: Timer | undefined

  /** `send` makes the core send a commit index to the followers that lack it. */
  constructor(
    private readonly raft: Raft,
    private readonly clock: Clock,
    private readonly send: (index: number) => void,
  ) {}

  /** Called after anything that may have committed entries. */
  check(): void {
    if (this.timer || !this.raft.hasUnsentCommit) return
    const { committed } = this.raft
    this.timer = this.clock.setTimer(commitWaitMs, () => {
      this.timer = undefined
      this.send(committed)
    })
  }

  end(): void {
    this.timer?.cancel()
  }
}
