import type { Clock } from '#base/clock.js'
import { messageOf } from '#base/errors.js'
import { nextTurn } from '#base/time-slice.js'
import { compileLinePattern } from '#sys/line-pattern.js'
import type { LogMessage } from '#model/control.js'
import { LogMerge } from '#model/monitoring/log-merge.js'
import { publishPeriodMs } from '#wire/services/logbroker-service.js'
import { LineSearch } from './line-search.js'
import type { LogHooks } from './task-log.js'
import type { Upload, UploadPart } from './upload.js'

/**
 * Sends the lines that match a pattern, sorted by time. Without lines it sends empty messages, so that the leader can
 * tell a long search from a node that is away.
 */
export class SortedUpload implements Upload {
  private readonly merge: LogMerge<object>
  private search: Promise<LineSearch> | undefined
  private openCount = 0
  private failure: string | undefined

  /** An empty pattern selects all lines. */
  constructor(
    private readonly clock: Clock,
    private readonly pattern: string,
  ) {
    this.merge = new LogMerge(clock)
  }

  add(read: (hooks: LogHooks) => AsyncIterable<LogMessage>): void {
    const source = {}
    this.holdWithSource(source, this.pump(source, read))
  }

  holdForPast(work: Promise<void>): void {
    this.holdWithSource({}, work)
  }

  hold(work: Promise<void>): void {
    this.openCount++
    const release = (): void => {
      if (--this.openCount === 0) this.merge.close()
    }
    work.then(release, release)
  }

  async *parts(): AsyncGenerator<UploadPart, void, undefined> {
    const { merge, clock } = this
    if (this.openCount === 0) merge.close()
    let sent: Pick<UploadPart, 'progress'> & { atMs: number } = { progress: 'past', atMs: clock.monotonicMs() }
    while (!merge.isDone) {
      const messages = merge.take()
      const progress = sent.progress === 'live' || merge.isCaughtUp ? 'live' : 'past'
      const leftMs = sent.atMs + publishPeriodMs - clock.monotonicMs()
      if (messages.length > 0 || progress !== sent.progress || leftMs <= 0) {
        yield { messages, close: false, progress }
        sent = { progress, atMs: clock.monotonicMs() }
      } else {
        await merge.waitForChange(leftMs)
      }
      // Wait one turn of the event loop, so that the logs can fill the next message.
      await nextTurn()
    }
    yield { messages: [], close: true, progress: 'live', ...(this.failure !== undefined && { failure: this.failure }) }
  }

  [Symbol.dispose](): void {
    this.merge.close()
  }

  private holdWithSource(source: object, work: Promise<void>): void {
    this.merge.setAwaited(source, true)
    this.hold(work.finally(() => this.merge.setAwaited(source, false)))
  }

  private async pump(source: object, read: (hooks: LogHooks) => AsyncIterable<LogMessage>): Promise<void> {
    try {
      if (this.pattern !== '')
        this.search ??= compileLinePattern(this.pattern).then((pattern) => new LineSearch(pattern, this.clock))
      const search = await this.search
      const onCaughtUp = (): void => this.merge.setAwaited(source, false)
      for await (const line of read({ onCaughtUp, ...(search && { search }) }))
        if (!(await this.merge.send(source, [line]))) return
    } catch (thrown) {
      this.failure ??= messageOf(thrown)
      this.merge.close()
    }
  }
}
