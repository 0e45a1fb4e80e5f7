import type { KeyedSequencer } from '#base/keyed-sequencer.js'
import { createLatch } from '#base/latch.js'
import type { JobCall } from '#model/backups/backup-jobs.js'

/** A backup's turn in one of this host's queues. The backup may give it up for a while. */
export class WriteTurn implements Disposable {
  private end: (() => void) | undefined
  private queue: string | undefined

  constructor(
    private readonly writes: KeyedSequencer,
    private readonly chooseQueue: () => Promise<string>,
    private readonly onProgress: JobCall['onProgress'],
  ) {}

  /** Waits for the backups that have asked earlier, unless it has the turn already. Returns whether there were any. */
  async take(): Promise<boolean> {
    if (this.end) return false
    this.queue ??= await this.chooseQueue()
    const isBusy = this.writes.isBusy(this.queue)
    if (isBusy) this.onProgress?.({ phase: 'opening', waitsFor: 'another backup of this host to the same repository' })
    const [begun, ended] = [createLatch(), createLatch()]
    this.end = ended.release
    void this.writes.run(this.queue, () => {
      begun.release()
      return ended.promise
    })
    await begun.promise
    return isBusy
  }

  leave(): void {
    this.end?.()
    this.end = undefined
  }

  [Symbol.dispose](): void {
    this.leave()
  }
}
