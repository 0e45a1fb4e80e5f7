import { readFileSync } from 'node:fs'
import { rename, writeFile } from 'node:fs/promises'
import { Backoff, retry } from '#base/backoff.js'
import type { Clock, Timer } from '#base/clock.js'
import { errnoOf, messageOf } from '#base/errors.js'
import type { Logger } from '#base/log.js'
import type { Rng } from '#base/rng.js'
import { unlessAborted } from '#base/abort.js'
import type { Delivery } from './delivery.js'
import { LogDecoder, logTimeUtc, type LogLine } from './log-line.js'
import { readRaw, type LogPosition, type LogWriter } from './read.js'
import type { LogSegments } from './segments.js'
import type { LogTarget } from './targets/target.js'

/** Long lines are sent in parts of this size, as in Docker. */
const chunkBytesMax = 16 * 1024
/** The number of lines per batch. */
const batchLinesMax = 500
const retryFirstMs = 500
const retryMaxMs = 30_000
/** How long the last lines of a removed container are retried. */
const farewellMaxMs = 10_000
const warnPeriodMs = 60_000
const recordDelayMs = 1_000
/** A target that takes nothing for this long is stalled. */
const stalledAfterMs = 5 * 60_000

/** How much of a log was sent. The time of the last line finds the position if its file was compressed. */
interface SentPosition extends LogPosition {
  lastTime?: string
}

export interface ShipperDeps {
  segments: LogSegments
  writer: LogWriter
  /** Opened when there is something to send. */
  target: () => Promise<LogTarget>
  /** The file with the position up to which lines were sent. */
  positionPath: string
  /** `mode=non-blocking`: lines further back are dropped, as in a ring buffer with this size. */
  bufferBytesMax?: number
  delivery: Delivery
  clock: Clock
  rng: Rng
  log: Logger
}

/**
 * Sends one container's log to its target. It reads the files that the supervisor writes, at its own pace, and records
 * its position. A slow or dead target blocks nothing, and the size of the files limits the backlog. After a crash,
 * lines since the last record are sent again, and none is lost.
 */
export class LogShipper {
  private readonly stopping = new AbortController()
  private readonly done: Promise<void>
  private lastWarnedMs = Number.NEGATIVE_INFINITY
  private dropped = 0
  private target: LogTarget | undefined
  private unrecorded: SentPosition | undefined
  private recordTimer: Timer | undefined
  /** Since when the target has taken nothing, and when the last lines were dropped. That is infinite while some wait. */
  private unsent: { sinceMs: number; untilMs: number } | undefined

  constructor(private readonly deps: ShipperDeps) {
    this.done = this.keepRunning()
  }

  /** Whether lines have been waiting for the target, or were dropped again and again, for a long time. */
  get isStalled(): boolean {
    if (!this.unsent) return false
    const [{ sinceMs, untilMs }, nowMs] = [this.unsent, this.deps.clock.monotonicMs()]
    return nowMs - untilMs < stalledAfterMs && Math.min(nowMs, untilMs) - sinceMs >= stalledAfterMs
  }

  /** Stops sending. The next shipper continues. */
  async stop(): Promise<void> {
    this.stopping.abort(new Error('the shipper stops'))
    await this.done
  }

  /** The container is being removed. The rest of its log is sent in the background for a while, from open files. */
  finish(): void {
    const timer = this.deps.clock.setTimer(farewellMaxMs, () => this.stopping.abort(new Error('the container is gone')))
    void this.done.finally(() => timer.cancel())
  }

  /** Resolves when everything was sent after the writer's end, or it was stopped. */
  waitUntilDone(): Promise<void> {
    return this.done
  }

  /** Other failures than the target's, such as missing descriptors, are retried too. */
  private async keepRunning(): Promise<void> {
    const { clock, rng, log } = this.deps
    const { signal } = this.stopping
    const backoff = new Backoff(rng, retryFirstMs, retryMaxMs)
    await retry(
      () => this.run(),
      { clock, backoff, signal },
      (err) => log.error('cannot send a log to its target, retrying', { err }),
    ).catch(() => undefined)
  }

  private async run(): Promise<void> {
    const { segments, writer, positionPath, bufferBytesMax } = this.deps
    const { signal } = this.stopping
    const decoder = new LogDecoder(chunkBytesMax)
    const start = readPosition(positionPath)
    // The file may be compressed or gone. Then times show what was sent.
    let sentUntil = start?.lastTime === undefined ? undefined : logTimeUtc(start.lastTime)
    let lastTime = start?.lastTime
    try {
      const options = {
        follow: true,
        ...(start && { from: start }),
        ...(bufferBytesMax !== undefined && { lagBytesMax: bufferBytesMax }),
      }
      for await (const chunk of readRaw(segments, writer, options, signal)) {
        if (chunk.droppedBytes > 0) this.noteDropped(chunk.droppedBytes)
        const isEnd = chunk.idle && writer.ended
        let lines = decoder.decode(chunk.data)
        if (isEnd) lines.push(...decoder.flush())
        if (sentUntil !== undefined) {
          const until = sentUntil
          // Compare texts, because milliseconds as numbers do not distinguish nanoseconds.
          const first = lines.findIndex((line) => logTimeUtc(line.time) > until)
          const goesOn = chunk.position.ino === start?.ino && chunk.position.head === start.head
          if (!goesOn) lines = first < 0 ? [] : lines.slice(first)
          if (goesOn || first >= 0) sentUntil = undefined
        }
        for (let at = 0; at < lines.length; at += batchLinesMax) await this.sendAll(lines.slice(at, at + batchLinesMax))
        lastTime = lines.at(-1)?.time ?? lastTime
        // Record only positions where an entry starts, because the decoder's content will be read again.
        if (lines.length > 0)
          this.recordPositionLater({
            ...chunk.position,
            atBytes: chunk.position.atBytes - decoder.heldBytes,
            ...(lastTime !== undefined && { lastTime }),
          })
      }
    } finally {
      this.target?.close()
      this.target = undefined
      this.recordTimer?.cancel()
      this.recordTimer = undefined
      await this.record()
    }
  }

  /** Records a position soon, but not for every line. */
  private recordPositionLater(position: SentPosition): void {
    this.unrecorded = position
    this.recordTimer ??= this.deps.clock.setTimer(recordDelayMs, () => {
      this.recordTimer = undefined
      void this.record()
    })
  }

  private async sendAll(lines: readonly LogLine[]): Promise<void> {
    const { clock, rng, delivery } = this.deps
    const { signal } = this.stopping
    const backoff = new Backoff(rng, delivery.retryFirstMs, Math.max(delivery.retryFirstMs, retryMaxMs))
    let failures = 0
    const nowMs = clock.monotonicMs()
    const sinceMs = this.unsent && nowMs - this.unsent.untilMs < stalledAfterMs ? this.unsent.sinceMs : nowMs
    this.unsent = { sinceMs, untilMs: Infinity }
    const send = async (): Promise<void> => {
      if (failures > delivery.retriesMax) {
        this.unsent = { sinceMs, untilMs: clock.monotonicMs() }
        return
      }
      this.target ??= await this.deps.target()
      // A name server may be slow, and ignores the signal.
      await unlessAborted(this.target.send(lines, signal), signal)
      this.unsent = undefined
    }
    await retry(send, { clock, backoff, signal }, (thrown) => {
      const next = ++failures > delivery.retriesMax ? 'were dropped, as its options say' : 'are kept and sent later'
      this.warn(`the log's target takes nothing: ${messageOf(thrown)}; ${lines.length} lines ${next}`)
    })
  }

  private async record(): Promise<void> {
    const position = this.unrecorded
    this.unrecorded = undefined
    if (!position) return
    const { positionPath } = this.deps
    try {
      // Do not wait for the disk. After a power failure, some lines are sent twice.
      await writeFile(`${positionPath}.new`, JSON.stringify(position), { mode: 0o600 })
      await rename(`${positionPath}.new`, positionPath)
    } catch (thrown) {
      // It is removed with the container's directory.
      if (errnoOf(thrown) !== 'ENOENT') this.warn(`cannot record how far a log was sent: ${messageOf(thrown)}`)
    }
  }

  private noteDropped(bytes: number): void {
    this.dropped += bytes
    this.warn(`${this.dropped} bytes of a log were dropped: its target is further behind than what is kept`)
  }

  private warn(text: string): void {
    const nowMs = this.deps.clock.monotonicMs()
    if (nowMs - this.lastWarnedMs < warnPeriodMs) return
    this.lastWarnedMs = nowMs
    this.deps.log.warn(text)
  }
}

/** The record of an earlier shipper. Undefined if there is none that can be read. */
function readPosition(path: string): SentPosition | undefined {
  try {
    const { ino, head, atBytes, lastTime } = JSON.parse(readFileSync(path, 'utf8')) as Partial<SentPosition>
    if (typeof ino !== 'number' || typeof head !== 'string' || typeof atBytes !== 'number' || atBytes < 0)
      return undefined
    return { ino, head, atBytes, ...(typeof lastTime === 'string' && { lastTime }) }
  } catch {
    return undefined
  }
}
