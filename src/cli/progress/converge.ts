import { constants } from 'node:os'
import { kindOf } from '#base/errors.js'
import { goDuration } from '#base/human-duration.js'
import { describeRevisionMessage } from '#model/engine-api/failures.js'
import { describeFaultOrigin } from '#model/stacks/proof.js'
import type { Context } from '../context.js'
import { errorText, ExitError } from '../errors.js'
import { escapeInLines } from '../terminal-text.js'
import { openBriefLines } from './brief-lines.js'
import { Follower, type FollowedChange, type FollowOptions } from './follower.js'
import { ProgressLines } from './lines.js'
import { Rounds } from './rounds.js'
import { SlowStarts } from './slow-starts.js'
import type { WaitFlags } from './wait-flags.js'
import { waitedMinMs } from './waiting-reasons.js'

/** As with `timeout` of GNU coreutils. */
export const timeoutCode = 124
export const endingSignals: readonly NodeJS.Signals[] = ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGQUIT']
/** How long a command goes on asking without an answer. An election or a restart of the daemon is over by then. */
const silenceMaxMs = 60_000
const lastingErrors = new Set(['invalid', 'unauthorized', 'forbidden', 'notFound', 'unsupported'])

export interface WaitOptions extends Omit<WaitFlags, 'detach'>, Partial<FollowOptions> {
  /** The revision of a stack that the changes make up. */
  revision?: { stack: string; number: number }
  /** The caller undoes the changes unless they complete. */
  isUndone?: boolean
  /** A revision that has failed although its tasks have run ends the wait without an error, because the caller reports it. */
  acceptsRun?: boolean
  /** The caller sums up the verdicts, so only a long wait leaves lines of progress. Without it, they are Docker's. */
  isBrief?: boolean
}

/**
 * Shows the progress of changes of services until each has its verdict. Throws an `ExitError` unless all have completed:
 * with 1 and the reasons, with 124 after the timeout, and with 128 plus its number after a signal. The last two end only
 * the waiting. An update that stops at its canary for a user's decision has done what was asked.
 */
export async function followChanges(
  context: Context,
  changes: readonly FollowedChange[],
  options: WaitOptions,
): Promise<void> {
  if (changes.length === 0 && !options.revision) return
  const wait = new Wait(context, changes, options)
  let stop = (_code: number): void => undefined
  const stopped = new Promise<number>((resolve) => (stop = resolve))
  using _signals = context.takeSignals((signal) => {
    if (endingSignals.includes(signal)) stop(128 + constants.signals[signal])
  })
  const { timeout: timeoutNs } = options
  const timer = timeoutNs ? context.clock.setTimer(timeoutNs / 1e6, () => stop(timeoutCode)) : undefined
  try {
    // The wait ends even if the daemon does not answer.
    const code = await Promise.race([wait.run(), stopped])
    const failures = wait.end(code === undefined)
    if (options.isUndone && code !== undefined)
      failures.push(
        code === timeoutCode ? `Not ready after ${goDuration(timeoutNs ?? 0)}.` : 'Interrupted.',
        ...wait.progress(),
      )
    else if (code === timeoutCode)
      failures.push(`Stopped waiting after ${goDuration(timeoutNs ?? 0)}. The deployment goes on.`, ...wait.hints())
    else if (code !== undefined) wait.showLeaving()
    if (code !== undefined || failures.length > 0) throw new ExitError(code ?? 1, escapeInLines(failures.join('\n')))
  } finally {
    timer?.cancel()
  }
}

/** Prints the daemon's warnings, then follows the change unless `detach`. */
export async function warnAndFollow(
  context: Context,
  change: FollowedChange,
  warnings: readonly string[] | null | undefined,
  { detach, quiet = false, timeout, rollback = false }: WaitFlags & { rollback?: boolean },
): Promise<void> {
  for (const warning of warnings ?? []) context.stderr.write(`${warning}\n`)
  if (!detach) await followChanges(context, [change], { quiet, timeout, wantsRollback: rollback })
}

class Wait {
  private readonly context: Context
  private readonly lines: ProgressLines
  private readonly rounds: Rounds
  private readonly slowStarts: SlowStarts
  private readonly followers: Follower[]
  private readonly failures: string[] = []
  private readonly isSummary: boolean
  private isEnded = false
  private revisionWait: { message: string; showAtMs: number } | undefined

  constructor(
    outer: Context,
    changes: readonly FollowedChange[],
    private readonly options: WaitOptions,
  ) {
    const { quiet, wantsRollback = false, awaitsCanary = true, isSummary = changes.length > 1 } = options
    this.isSummary = isSummary
    const { lines, context } = options.isBrief
      ? openBriefLines(outer, quiet)
      : { lines: new ProgressLines(quiet ? undefined : outer.stdout), context: outer }
    this.context = context
    this.lines = lines
    this.rounds = new Rounds(
      context,
      changes.map(({ ref }) => ref),
    )
    this.slowStarts = new SlowStarts(context, this.lines, { quiet: quiet === true, mayGoBack: !options.isUndone })
    const own = { wantsRollback, awaitsCanary, isSummary }
    this.followers = changes.map(
      (change) => new Follower(context, this.rounds, this.lines, change, own, this.slowStarts),
    )
  }

  async run(): Promise<undefined> {
    const { clock } = this.context
    let answeredAtMs = clock.monotonicMs()
    for (; !this.isEnded; await this.rounds.wait()) {
      try {
        if (await this.runRound()) break
        if (!this.isEnded) this.lines.endRound()
        answeredAtMs = clock.monotonicMs()
      } catch (thrown) {
        if (!lastingErrors.has(kindOf(thrown)) && clock.monotonicMs() - answeredAtMs < silenceMaxMs) continue
        this.failures.push(errorText(thrown))
        if (!this.options.isUndone)
          this.failures.push('The outcome is not known. The deployment goes on.', ...this.hints())
        break
      }
    }
    return undefined
  }

  /** Returns whether the wait is over. */
  private async runRound(): Promise<boolean> {
    this.showCount()
    // The others are still worth waiting for after one has failed.
    for (const follower of this.followers) if (!this.isEnded) await follower.advance()
    this.showCount()
    if (this.followers.some(({ result }) => !result)) return false
    const isGood = this.followers.every(({ result }) => result?.failure === undefined && !result?.isAtCanary)
    return !isGood || this.readRevision()
  }

  private showCount(): void {
    if (!this.isSummary || this.isEnded || this.followers.length === 0) return
    // Without a terminal, a brief line names a service, and counts the others.
    if (this.options.isBrief && !this.context.stdout.isTTY) return
    const done = this.followers.filter(({ result }) => result && result.failure === undefined).length
    this.lines.show({ id: 'overall progress', text: `${done} out of ${this.followers.length} services` })
  }

  /** Returns whether the stack's revision has its verdict. */
  private async readRevision(): Promise<boolean> {
    if (!this.options.revision) return true
    const { stack, number } = this.options.revision
    const read = await this.context.api.stacks.revision(stack, number).catch((thrown: unknown) => {
      // Later revisions have pushed it out, or an authorization plugin does not know the route.
      if (kindOf(thrown) === 'notFound') return { Outcome: 'superseded', Message: '' } as const
      if (kindOf(thrown) === 'forbidden') return { Outcome: 'completed', Message: '' } as const
      throw thrown
    })
    const { Outcome: outcome } = read
    if (this.options.acceptsRun && outcome === 'failed' && 'HasRun' in read) return true
    if (outcome === 'completed') return true
    if (outcome === 'running') {
      this.showRevisionWait(read.Message)
      return false
    }
    const what = { superseded: 'was superseded by a later change', rolled_back: 'was rolled back', failed: 'failed' }[
      outcome
    ]
    const cause = outcome === 'superseded' ? '' : ` ${describeRevisionMessage(read)}`
    const origin =
      'FaultOrigin' in read && read.FaultOrigin === 'earlier' ? ` ${describeFaultOrigin(read.FaultOrigin)}` : ''
    this.failures.push(
      `Revision ${number} of ${stack} ${what}.${cause}${origin}`,
      `See \`skep stack history ${stack}\`.`,
    )
    return true
  }

  /** All services are done, so only the revision can say what is left, such as the migration of an earlier one. */
  private showRevisionWait(message: string): void {
    const nowMs = this.context.clock.monotonicMs()
    if (this.revisionWait?.message !== message) this.revisionWait = { message, showAtMs: nowMs + waitedMinMs }
    if (message === '' || nowMs < this.revisionWait.showAtMs) return
    this.revisionWait.showAtMs = Infinity
    this.lines.show({ id: 'Still in progress', text: message })
  }

  /** Prints how the services have ended, in their order, and returns the texts of all failures. */
  end(isOver: boolean): string[] {
    this.isEnded = true
    this.slowStarts.end()
    if (isOver) this.lines.fold()
    else if (this.options.isBrief) this.lines.end()
    const results = this.followers.flatMap(({ result }) => result ?? [])
    const texts = results.flatMap(({ text, verified }) => text ?? (this.options.isBrief ? undefined : verified) ?? [])
    if (this.failures.length === 0) for (const text of texts) this.lines.show({ text })
    for (const { warning } of results) if (warning) this.context.stderr.write(escapeInLines(`${warning}\n`))
    return [...results.flatMap(({ failure }) => failure ?? []), ...this.failures]
  }

  /** What is still to come, and where to look for it. */
  hints(): string[] {
    return [...this.progress(), ...this.whereToLook(), ...this.slowStarts.wayBack]
  }

  progress(): string[] {
    return this.followers.filter(({ result }) => !result).flatMap((one) => one.progress ?? [])
  }

  showLeaving(): void {
    for (const text of ['Operation continuing in background.', ...this.whereToLook(), ...this.slowStarts.wayBack])
      this.lines.show({ text })
  }

  private whereToLook(): string[] {
    const { revision } = this.options
    const open = this.followers.find(({ result }) => !result)
    if (revision) return [`Use \`skep stack history ${revision.stack}\` to check progress.`]
    return open ? [`Use \`skep service ps ${open.ref}\` to check progress.`] : []
  }
}
