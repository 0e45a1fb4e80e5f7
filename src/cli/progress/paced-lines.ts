import type { Clock } from '#base/clock.js'
import { goDuration } from '#base/human-duration.js'
import type { OutputStream } from '../context.js'
import { ProgressLines, type Progress } from './lines.js'
import { waitedMinMs } from './waiting-reasons.js'

/** A shorter wait is ordinary. */
const firstPauseMs = 20_000
/** Some CI systems end a job that prints nothing for a few minutes. */
const pauseMaxMs = 120_000

/**
 * Progress for a log file, where no line can be taken back. It says what the command waits for once that has taken long, and
 * again after pauses that double: at 20 s, 1 min, 2 min 20 s, and then every 2 min. Texts without a name are printed at once.
 */
export class PacedLines extends ProgressLines {
  private readonly states = new Map<string, Progress>()
  private readonly obstaclesDueMs = new Map<string, number>()
  private readonly startMs: number
  private pauseMs = firstPauseMs
  private dueMs = firstPauseMs

  constructor(
    out: OutputStream,
    private readonly clock: Clock,
  ) {
    super(out)
    this.startMs = clock.monotonicMs()
  }

  override show(progress: Progress): void {
    if (progress.id === undefined) super.show(progress)
    else this.states.set(progress.id, progress)
  }

  /** Prints the first line that is not done. Services are shown in their start order, so the others may be waiting for it. */
  override endRound(): void {
    const waitedMs = this.clock.monotonicMs() - this.startMs
    const open = [...this.states.values()].filter(({ isDone }) => !isDone)
    for (const state of open) if (state.hasRemedy) this.showObstacle(state, waitedMs)
    const [first] = open
    if (waitedMs < this.dueMs || !first) return
    this.pauseMs = Math.min(2 * this.pauseMs, pauseMaxMs)
    this.dueMs = waitedMs + this.pauseMs
    const time = goDuration(Math.floor(waitedMs / 1000) * 1e9)
    const more = open.length > 1 ? `, ${open.length - 1} more to come` : ''
    // A remedy has had its own line.
    super.show({ text: `${first.id}: ${first.hasRemedy ? 'still waits' : first.text} (${time} so far${more})` })
  }

  private showObstacle({ id, text }: Progress, waitedMs: number): void {
    const line = `${id}: ${text}`
    if (waitedMs < this.obstaclesDueMs.getOrInsert(line, waitedMs + waitedMinMs)) return
    this.obstaclesDueMs.set(line, Infinity)
    super.show({ text: line })
  }
}
