import { StringDecoder } from 'node:string_decoder'
import type { Clock, Timer } from '#base/clock.js'

/** Longer lines of a plugin's output are split. */
const lineLengthMax = 4096

type Stream = 'stdout' | 'stderr'

/** Splits a plugin's output into lines, for each stream. */
export class OutputLines {
  private readonly rest: Record<Stream, string> = { stdout: '', stderr: '' }
  private readonly decoders = { stdout: new StringDecoder('utf8'), stderr: new StringDecoder('utf8') }

  constructor(private readonly write: (stream: Stream, line: string) => void) {}

  add(stream: Stream, data: Buffer): void {
    const lines = (this.rest[stream] + this.decoders[stream].write(data)).split('\n')
    this.rest[stream] = lines.pop() ?? ''
    for (const line of lines) this.writeLine(stream, line)
    while (this.rest[stream].length > lineLengthMax) {
      this.writeLine(stream, this.rest[stream].slice(0, lineLengthMax))
      this.rest[stream] = this.rest[stream].slice(lineLengthMax)
    }
  }

  /** Output without a newline at its end counts as a line. */
  end(): void {
    for (const stream of ['stdout', 'stderr'] as const) {
      this.writeLine(stream, this.rest[stream] + this.decoders[stream].end())
      this.rest[stream] = ''
    }
  }

  private writeLine(stream: Stream, line: string): void {
    for (let at = 0; at < line.length; at += lineLengthMax) this.write(stream, line.slice(at, at + lineLengthMax))
  }
}

/** Enough for a reader, but not too much for a disk: about 100 lines per second in the long run. */
const linesMax = 1_000
const periodMs = 10_000

/** Limits the lines per period in the log. Others are counted, and reported at the end of the period. */
export class LineLimit {
  private startedMs = -Infinity
  private logged = 0
  private leftOut = 0
  /** Present only if lines were dropped. */
  private timer: Timer | undefined

  constructor(
    private readonly clock: Clock,
    private readonly reportLeftOut: (count: number) => void,
  ) {}

  /** Whether another line may be logged. */
  allows(): boolean {
    const nowMs = this.clock.monotonicMs()
    if (nowMs - this.startedMs >= periodMs) {
      this.end()
      this.startedMs = nowMs
      this.logged = 0
    }
    if (this.logged < linesMax) {
      this.logged++
      return true
    }
    this.leftOut++
    this.timer ??= this.clock.setTimer(this.startedMs + periodMs - nowMs, () => this.end())
    return false
  }

  /** Called at the end of the period, or of the output. */
  end(): void {
    this.timer?.cancel()
    this.timer = undefined
    const { leftOut } = this
    this.leftOut = 0
    if (leftOut > 0) this.reportLeftOut(leftOut)
  }
}
