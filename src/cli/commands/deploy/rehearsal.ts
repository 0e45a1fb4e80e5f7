import { constants } from 'node:os'
import { delay } from '#base/clock.js'
import { kindOf } from '#base/errors.js'
import { humanDuration } from '#base/human-duration.js'
import type { Changes } from '#client/plans.js'
import { isSwitching } from '#model/backups/stack-restore.js'
import { rehearsalLifetimeMs } from '#model/stacks/stack-fork.js'
import type { Context } from '../../context.js'
import { errorText, ExitError } from '../../errors.js'
import { endingSignals } from '../../progress/converge.js'
import type { WaitFlags } from '../../progress/wait-flags.js'
import { escapeInLines } from '../../terminal-text.js'
import { waitUntil } from '../../wait-until.js'
import { followApplied } from '../../stack/apply.js'
import { explainFailure } from '../../stack/explain-failure.js'
import { removeWholeStack } from '../../stack/remove.js'
import { makeFork } from '../../stack/make-fork.js'
import { MigrationTimes } from './migration-times.js'
import { concludeRehearsal } from './rehearsal-result.js'
import type { Verdict } from './serving.js'

const samplePeriodMs = 100
const swapWaitMs = 60_000

/** One deployment to a fork that exists only for it. */
export class Rehearsal {
  private readonly context: Context
  private interruption: NodeJS.Signals | undefined

  constructor(
    context: Context,
    private readonly original: string,
    private readonly stack: string,
    private readonly flags: Omit<WaitFlags, 'detach'>,
  ) {
    // Only the innermost handler gets a signal, and each wait has its own.
    const takeSignals: Context['takeSignals'] = (handler) =>
      context.takeSignals((signal) => {
        if (endingSignals.includes(signal)) this.interruption = signal
        handler(signal)
      })
    this.context = Object.create(context, { takeSignals: { value: takeSignals } }) as Context
  }

  /** `changes` are those for the original. Throws an `ExitError` unless they work. The fork is removed either way. */
  async run(changes: Changes): Promise<void> {
    try {
      await this.forkAndDeploy(changes)
    } catch (thrown) {
      const unchanged = `Stack ${this.original} was not changed.`
      if (this.interruption)
        throw new ExitError(128 + constants.signals[this.interruption], `Interrupted. ${unchanged}`)
      const code = thrown instanceof ExitError ? thrown.code : 1
      throw new ExitError(code, escapeInLines(`The rehearsal failed: ${errorText(thrown)}\n${unchanged}`))
    } finally {
      await this.remove()
    }
  }

  private async forkAndDeploy(changes: Changes): Promise<void> {
    const { context, stack, original, flags } = this
    // A second signal ends the command at once, and leaves the fork to its lifetime.
    using signals = context.takeSignals(() => {
      if (this.interruption) signals[Symbol.dispose]()
    })
    // A deployment of nothing only begins the lifetime again.
    using _renewal = repeat(context, rehearsalLifetimeMs / 10, () => context.api.plans.apply({ Stack: stack }))
    const forked = await makeFork(context, stack, { From: original }, { goesOn: '', quiet: flags.quiet })
    // The new version may be the very fix for that.
    if (forked.Phase !== 'done')
      context.stderr.write(
        escapeInLines(`WARNING: the present version does not work in the fork: ${forked.SiteError ?? forked.Error}\n`),
      )
    const times = new MigrationTimes(context, stack)
    await times.sample()
    using _sampling = repeat(context, samplePeriodMs, () => times.sample())
    const { Sites: before = [] } = await context.api.stacks.revision(stack, forked.Revision)
    const verdict = await this.deploy(changes)
    await times.sample()
    this.checkInterruption()
    context.stdout.write(escapeInLines([...times.describe(), ...concludeRehearsal(verdict, before), ''].join('\n')))
  }

  /** Returns the judge's verdict on the fork. Throws if its services have failed. */
  private async deploy(changes: Changes): Promise<Verdict> {
    const { context, stack } = this
    const applied = await context.api.plans.apply({ ...changes, Stack: stack })
    this.checkInterruption()
    const specs = applied.Changes.flatMap(({ Kind, Action, Name }) =>
      Kind === 'service' && Action !== 'remove' ? { Name } : [],
    )
    const { Revision: number } = applied
    const readOwn = async () => (number === undefined ? undefined : await context.api.stacks.revision(stack, number))
    try {
      await followApplied(context, { stack, specs, applied }, { ...this.flags, isUndone: true, isBrief: true })
    } catch (thrown) {
      if (!(thrown instanceof ExitError) || thrown.code !== 1 || number === undefined) throw thrown
      // The report on the services advises commands for a stack that is about to go.
      const { cause = thrown.message, evidence = [] } = (await explainFailure(context, stack, number)) ?? {}
      const own = await readOwn().catch(() => undefined)
      // Without an origin, the new version has brought this fault, and the judge may know of others.
      if (own?.Outcome === 'failed' && own.Failure?.Kind === 'site-fails' && own.FaultOrigin)
        return { ...own, Outcome: 'failed' }
      throw new ExitError(1, [cause, ...evidence].join('\n'))
    }
    const own = await readOwn()
    if (own?.Proof) return { ...own, Outcome: 'completed' }
    // A deployment that changes nothing makes no revision.
    return context.api.stacks.verdict(stack, { isPatient: true })
  }

  private checkInterruption(): void {
    if (this.interruption) throw new ExitError(1, 'it was interrupted')
  }

  /** It waits for the volumes to go, because the original's snapshot may need their room. */
  private async remove(): Promise<void> {
    const { context, stack } = this
    const { restores } = context.api
    if (!this.flags.quiet) context.stdout.write(`Removing ${stack}\n`)
    try {
      await restores.cancel(stack).catch(async (thrown: unknown) => {
        if (kindOf(thrown) === 'notFound') return
        if (kindOf(thrown) !== 'conflict') throw thrown
        // A swap that ended after the removal would leave its volumes behind.
        await waitUntil(context, swapWaitMs, async () =>
          isSwitching((await restores.inspect(stack)).Phase) ? ['its data is still being put in place'] : [],
        )
      })
      const silent = Object.create(context, { stderr: { value: { write: () => true } } }) as Context
      await removeWholeStack(silent, stack, { volumes: true, purge: true })
    } catch (thrown) {
      const outlook = `The swarm removes the rest in ${humanDuration(rehearsalLifetimeMs)}, or once its nodes are back.`
      context.stderr.write(escapeInLines(`WARNING: cannot remove all of ${stack}: ${errorText(thrown)}\n${outlook}\n`))
    }
  }
}

/** Runs a step again and again until it is disposed of. The next round makes up for one that fails. */
function repeat({ clock }: Context, periodMs: number, step: () => Promise<unknown>): Disposable {
  const ended = new AbortController()
  const runRounds = async (): Promise<never> => {
    for (;;) {
      await delay(clock, periodMs, ended.signal)
      await step().catch(() => undefined)
    }
  }
  runRounds().catch(() => undefined)
  return { [Symbol.dispose]: () => ended.abort() }
}
