import { TransferMeter, type ByteCounts } from '#base/byte-progress.js'
import type { Clock } from '#base/clock.js'
import type { OutputStream } from './context.js'
import { ProgressLines } from './progress/lines.js'
import { fitToColumns, textWidth } from './terminal-text.js'

/** Without a terminal, a step that ends sooner gets no line. */
const slowStepMs = 3_000
/** Without a terminal, the lines of a step come this often at first, and then ever more rarely. */
const repeatMinMs = 10_000

interface Step {
  meter: TransferMeter
  startMs: number
  /** Without a terminal, the earliest time of its next line. */
  dueMs: number
}

/** The progress of long work on data, such as a backup: its step, the bytes and the time left. */
export class WorkLines {
  /** Other texts go through these too, or the next redrawing would overwrite them. */
  readonly lines: ProgressLines
  /** By line and step, because the steps of nodes that work side by side take turns. */
  private readonly steps = new Map<string, Step>()

  /** Without a stream, nothing is drawn. */
  constructor(
    private readonly out: OutputStream | undefined,
    private readonly clock: Pick<Clock, 'monotonicMs'>,
    private readonly quietMs = slowStepMs,
  ) {
    this.lines = new ProgressLines(out)
  }

  show(id: string, text: string, counts: ByteCounts = { doneBytes: 0, totalBytes: 0 }): void {
    const nowMs = this.clock.monotonicMs()
    const step = this.steps.getOrInsertComputed(`${id}\n${text}`, () => ({
      meter: new TransferMeter(),
      startMs: nowMs,
      dueMs: nowMs + this.quietMs,
    }))
    const figures = step.meter.describe(counts, nowMs)
    const end = figures && ` (${figures})`
    if (this.out?.isTTY) {
      // The line is redrawn, so it cannot be wrapped. The figures matter more than the end of a list of volumes.
      const room = (this.out.columns || 80) - textWidth(`${id}: ${end} `)
      this.lines.show({ id, text: (textWidth(text) <= room ? text : `${fitToColumns(text, room - 1)}…`) + end })
    } else if (nowMs >= step.dueMs) {
      step.dueMs = nowMs + Math.max(repeatMinMs, (nowMs - step.startMs) / 3)
      this.lines.show({ id, text: text + end })
    }
  }

  /** A line that stays. Without a terminal, the steps that go on are not repeated below it. */
  print(text: string): void {
    this.lines.show({ text, transient: 'hint' })
  }

  /** The last word of a line on a terminal. Elsewhere the result that follows says enough. */
  finish(id: string, text: string): void {
    if (this.out?.isTTY) this.lines.show({ id, text })
  }

  end(): void {
    this.lines.end()
  }
}
