import type { Clock } from '#base/clock.js'
import { nextTurn } from '#base/time-slice.js'
import { lineTimeoutMs, type LinePattern } from '#sys/line-pattern.js'

/** How long a search may match before the daemon's other work gets a turn. */
const sliceMs = 10
/** A search earns this much time for each byte: 0.5 MB/s, where common patterns reach 10 to 80. */
const earnedMsPerByte = 0.002
/** What a line earns besides its text, in bytes. */
const headBytes = 50
/** The most time that a search can have in hand, and what it starts with. */
const creditMaxMs = 2_000

/** The pattern takes too much of the node's time. */
export class SlowPatternError extends Error {
  override readonly name = 'SlowPatternError'
  constructor() {
    super('the pattern is too slow on these lines: use a simpler one')
  }
}

/** Matches the lines of one subscription, within a budget of time. */
export class LineSearch {
  private creditMs = creditMaxMs
  private sliceSpentMs = 0
  /** Shared by the logs of all tasks, so that together they get one slice in a turn of the event loop. */
  private pause: Promise<void> | undefined

  constructor(
    private readonly pattern: LinePattern,
    private readonly clock: Clock,
  ) {}

  /** Throws `SlowPatternError` once the budget is spent. */
  async matches(line: Uint8Array): Promise<boolean> {
    while (this.pause) await this.pause
    if (this.creditMs < 0) throw new SlowPatternError()
    const begunMs = this.clock.monotonicMs()
    const found = this.pattern(textOf(line))
    if (found === undefined) {
      this.creditMs = -Infinity
      throw new SlowPatternError()
    }
    // More than the timeout means that the whole process stood still, which is not the pattern's fault.
    const spentMs = Math.min(this.clock.monotonicMs() - begunMs, lineTimeoutMs)
    this.creditMs = Math.min(creditMaxMs, this.creditMs + (line.length + headBytes) * earnedMsPerByte - spentMs)
    this.sliceSpentMs += spentMs
    if (this.sliceSpentMs >= sliceMs) this.pause = this.waitForNextTurn()
    return found
  }

  private async waitForNextTurn(): Promise<void> {
    await nextTurn()
    this.sliceSpentMs = 0
    this.pause = undefined
  }
}

/** The line without its end, which is CR LF with a terminal. */
function textOf(line: Uint8Array): string {
  let end = line.length
  if (line[end - 1] === 0x0a) end--
  if (line[end - 1] === 0x0d) end--
  return Buffer.from(line.buffer, line.byteOffset, end).toString()
}
