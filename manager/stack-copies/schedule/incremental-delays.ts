import { incrementalEveryMs, type IncrementalDelay } from '#model/backups/stack-backup-record.js'

/** One slow run, or a short check of the repository, is no problem. */
const gapMaxMs = 3 * incrementalEveryMs

/** Notices the stacks whose changes wait too long for their incremental backup. The times are on the monotonic clock. */
export class IncrementalDelays {
  private readonly byStack = new Map<string, { savedUntilMs: number; delay: IncrementalDelay | undefined }>()

  /** `recorded` stays under a new leader until that has seen a run come in time. */
  findDelay(
    stack: string,
    now: { atMs: number; cause: IncrementalDelay; recorded: IncrementalDelay | undefined },
  ): { delay: IncrementalDelay | undefined; lateInMs: number } {
    const known = this.byStack.getOrInsert(stack, { savedUntilMs: now.atMs, delay: now.recorded })
    const lateInMs = known.savedUntilMs + gapMaxMs - now.atMs
    if (lateInMs <= 0) known.delay ??= now.cause
    return { delay: known.delay, lateInMs }
  }

  /** A late run ends no delay, or a steady one would come and go with each run. */
  noteRun(stack: string, { startedMs, endedMs }: { startedMs: number; endedMs: number }): void {
    const known = this.byStack.get(stack)
    if (!known) return
    if (endedMs - known.savedUntilMs < gapMaxMs) known.delay = undefined
    known.savedUntilMs = startedMs
  }

  forget(stack: string): void {
    this.byStack.delete(stack)
  }
}
