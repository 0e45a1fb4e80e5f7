/** Leads the copies of one moment from their first passes to the freeze. */
import { anySignal, unlessAborted } from '#base/abort.js'
import { delay, type Clock } from '#base/clock.js'
import { errorCodeOf, messageOf, StatusError } from '#base/errors.js'
import { goDuration } from '#base/human-duration.js'
import { maxPauseLabel } from '#model/data/backup-labels.js'
import { PostponedError, type PassRequest } from '../watch/watch.js'
import type { BoundSource } from './bound-source.js'
import type { Capturer } from './capturer.js'
import { Convergence } from './convergence.js'

/** Containers that are frozen together. */
export interface Freeze {
  containerCount: number
  /** How long the kernel has needed. Most processes were frozen meanwhile, so this is a part of the pause. */
  waitedMs: number
}

export interface Freezer {
  whileWritersFrozen<T>(
    names: readonly string[],
    signal: AbortSignal,
    work: (freeze: Freeze) => Promise<T>,
    pauseMaxMs?: number,
  ): Promise<T>
  /** Brings the data that belongs to these volumes, but is in a container's layer, into them. No writer may run meanwhile. */
  saveCompanions?(names: readonly string[], signal: AbortSignal): Promise<void>
}

/** Lets the captures of several nodes share one moment. A capture that fails stops waiting for it. */
export interface CaptureBarrier {
  /** Is called after the live passes. The freeze waits for it. */
  beforeFreeze(): Promise<void>
  /** Is asked after that. A moment that other nodes share cannot be postponed. */
  isShared(): boolean
  /** Is called once the writers are frozen. The thaw waits for it, and for the last pass. */
  whileFrozen(): Promise<void>
}

/** A source that the kernel cannot watch, so that its freeze grows with its data. */
export interface Strain {
  name: string
  /** Set for a directory or file of the host. */
  path: string | undefined
  /** How long its last freeze took, or would have taken. */
  forecastMs: number
  pauseMaxMs: number
  /** Why it is not watched. It completes "because ...". */
  reason: string
  /** By the monotonic clock. */
  atMs: number
}

export interface MomentSources {
  /** By the names of the sources. All have had their first pass before `takeMoment`. */
  capturers: ReadonlyMap<string, Capturer>
  bound: ReadonlyMap<string, BoundSource>
  use: <T>(name: string, act: (source: string) => Promise<T>) => Promise<T>
  barrier?: CaptureBarrier | undefined
  pauseMaxMs: number
  /** Gets what the passes find out, by the names of the sources. */
  strains: Map<string, Strain>
  signal: AbortSignal
}

/**
 * A freeze that meets more than its budget ends at once, and another live pass does the work. The first takes about a tenth
 * of a second. The budgets grow, so that writers that are always this busy still get their moment.
 */
const budgets = [1, 4, 16].map((factor) => ({ names: 500 * factor, bytes: 8 * 2 ** 20 * factor }))
const waitingPassEveryMs = 500

export class MomentPasses {
  /** The sum of the freezes. */
  pauseMs = 0
  private lastCatchUpMs = 0
  private readonly startMs: number
  private readonly convergence: Convergence

  /** The first passes begin now. */
  constructor(
    private readonly deps: { engine: Freezer; clock: Clock },
    private readonly sources: MomentSources,
  ) {
    this.startMs = deps.clock.monotonicMs()
    this.convergence = new Convergence(deps.clock)
  }

  /** See `TrackedPass`. If the disk is too slow just now, it may have recovered by the last pass. */
  async interruptWriters(...names: string[]): Promise<boolean> {
    try {
      return await this.freeze(names, () => Promise.resolve(true))
    } catch (thrown) {
      if (errorCodeOf(thrown) !== 'pause-limit') throw thrown
      this.pauseMs += this.sources.pauseMaxMs
      return false
    }
  }

  /** Returns the time of the moment. Throws with the code `pause-limit`. */
  async takeMoment(): Promise<number> {
    const { barrier, capturers } = this.sources
    await this.approachFreeze(this.convergence)
    if (barrier) await this.keepUpUntil(barrier.beforeFreeze())
    for (const budget of budgets) {
      // To repeat a freeze that walks a tree would only add to the pause.
      if (barrier?.isShared() || [...capturers.values()].some((one) => one.unwatchedBecause !== undefined)) break
      try {
        return await this.copyUnderPause(budget)
      } catch (thrown) {
        if (!(thrown instanceof PostponedError)) throw thrown
      }
      const convergence = new Convergence(this.deps.clock)
      await this.catchUp()
      await this.approachFreeze(convergence)
    }
    return this.copyUnderPause(undefined)
  }

  /** Runs live passes until the freeze is as short as it can be. Throws if they show that it cannot end in time. */
  private async approachFreeze(convergence: Convergence): Promise<void> {
    const { capturers, pauseMaxMs, strains } = this.sources
    // A pass may also find that the kernel cannot watch its source.
    await this.converge(convergence)
    const names = [...capturers].flatMap(([name, one]) =>
      one.unwatchedBecause === undefined || one.isQuiet ? [] : name,
    )
    const findTooSlow = (): Strain | undefined =>
      names.flatMap((name) => strains.get(name) ?? []).find(({ forecastMs }) => forecastMs > pauseMaxMs)
    // Without a watch, a live pass does what the freeze would do. The first passes did more, so short ones are proof enough.
    if (names.length > 0 && this.deps.clock.monotonicMs() - this.startMs > pauseMaxMs / 4) {
      await this.catchUp(names)
      // That pass was the last to read the files that have come to rest.
      if (findTooSlow()) await this.catchUp(names)
      const slow = findTooSlow()
      if (slow) await this.refuseFreeze(slow, `It has to compare all files in the pause, because ${slow.reason}`)
      const again = new Convergence(this.deps.clock)
      await this.catchUp()
      await this.converge(again)
    }
    const [name] = this.listWatched()
    if (name !== undefined && this.lastCatchUpMs > pauseMaxMs)
      await this.refuseFreeze(
        { name, forecastMs: this.lastCatchUpMs },
        'Its data changes faster than the disk can copy it',
      )
  }

  /** Without a running writer, the copy may take any time. */
  private async refuseFreeze({ name, forecastMs }: Pick<Strain, 'name' | 'forecastMs'>, cause: string): Promise<void> {
    const { capturers, pauseMaxMs } = this.sources
    const { containerCount } = await this.freeze([...capturers.keys()], (freeze) => Promise.resolve(freeze))
    if (containerCount === 0) return
    const { subject, label } = this.describe(name)
    const [needed, allowed] = [Math.ceil(forecastMs / 100) * 100, pauseMaxMs].map((ms) => goDuration(ms * 1e6))
    throw pauseLimitError(
      `${subject} would need a pause of ${needed}, and may take ${allowed}. ${cause}. Allow more with ${label}, or stop its containers`,
    )
  }

  private async converge(convergence: Convergence): Promise<void> {
    while (this.listWatched().length > 0 && convergence.wantsAnotherPass()) await this.catchUp()
  }

  /** Other nodes may need an hour for their first passes. What is written meanwhile must not wait for the freeze. */
  private async keepUpUntil(released: Promise<void>): Promise<void> {
    const { signal } = this.sources
    const ended = new AbortController()
    const stop = (): void => ended.abort()
    released.then(stop, stop)
    using waiting = anySignal(signal, ended.signal)
    while (this.listWatched().length > 0 && !waiting.aborted) {
      await delay(this.deps.clock, waitingPassEveryMs, waiting).catch(() => undefined)
      if (!waiting.aborted) await this.catchUp()
    }
    await unlessAborted(released, signal)
  }

  private listWatched(): string[] {
    return [...this.sources.capturers].flatMap(([name, one]) =>
      one.catchUp && one.unwatchedBecause === undefined ? name : [],
    )
  }

  private async catchUp(names = this.listWatched()): Promise<void> {
    const { signal } = this.sources
    const startMs = this.deps.clock.monotonicMs()
    await this.runAll(names, (capturer, source) => capturer.catchUp?.(source, signal), signal)
    this.lastCatchUpMs = this.deps.clock.monotonicMs() - startMs
  }

  /** Runs a pass on these sources side by side, and waits for all of them. */
  private async runAll(
    names: readonly string[],
    pass: (capturer: Capturer, source: string) => Promise<void> | undefined,
    signal: AbortSignal,
  ): Promise<void> {
    const { clock } = this.deps
    const { capturers, use } = this.sources
    const startMs = clock.monotonicMs()
    const results = await Promise.allSettled(
      [...capturers]
        .filter(([name]) => names.includes(name))
        .map(([name, capturer]) =>
          use(name, async (source) => pass(capturer, source)).finally(() =>
            this.noteStrain(name, capturer, clock.monotonicMs() - startMs),
          ),
        ),
    )
    signal.throwIfAborted()
    const failures = results.flatMap((result) => (result.status === 'rejected' ? [result.reason as unknown] : []))
    // A copy that has failed cannot go on, even if another one only wants to be postponed.
    if (failures.length > 0) throw failures.find((one) => !(one instanceof PostponedError)) ?? failures[0]
  }

  private noteStrain(name: string, { unwatchedBecause: reason, isQuiet }: Capturer, forecastMs: number): void {
    // A pass that was skipped says nothing about the next backup.
    if (isQuiet) return
    const { strains, bound, pauseMaxMs } = this.sources
    const source = bound.get(name)
    const path = source && source.folder + (source.only ?? '')
    if (reason === undefined) strains.delete(name)
    else strains.set(name, { name, path, forecastMs, pauseMaxMs, reason, atMs: this.deps.clock.monotonicMs() })
  }

  private async freeze<T>(names: string[], work: (freeze: Freeze) => Promise<T>): Promise<T> {
    const { engine, clock } = this.deps
    const { bound, pauseMaxMs, signal } = this.sources
    let startMs: number | undefined
    const written = names.flatMap((name) => bound.get(name)?.mountedAs ?? name)
    const timedWork = (freeze: Freeze): Promise<T> => {
      if (freeze.containerCount > 0) startMs = clock.monotonicMs() - freeze.waitedMs
      return work(freeze)
    }
    try {
      return await engine.whileWritersFrozen(written, signal, timedWork, pauseMaxMs)
    } finally {
      if (startMs !== undefined) this.pauseMs += clock.monotonicMs() - startMs
    }
  }

  private async copyUnderPause(budget: PassRequest['budget']): Promise<number> {
    const { clock } = this.deps
    const { capturers, barrier, pauseMaxMs } = this.sources
    const names = [...capturers.keys()]
    let copied: Promise<void> | undefined
    const paused = this.freeze(names, async ({ containerCount, waitedMs }) => {
      const timeMs = clock.nowMs()
      const late = new AbortController()
      const giveUp = (): void => late.abort(this.explainLimit())
      const timer = containerCount > 0 ? clock.setTimer(Math.max(0, pauseMaxMs - waitedMs), giveUp) : undefined
      const signal = anySignal(this.sources.signal, late.signal)
      try {
        // The containers go on even if the copy hangs in the kernel.
        copied = this.takeAll(names, budget, signal)
        await unlessAborted(Promise.all([copied, barrier?.whileFrozen()]), signal)
      } finally {
        timer?.cancel()
      }
      return timeMs
    })
    try {
      return await paused
    } catch (thrown) {
      throw !copied && errorCodeOf(thrown) === 'pause-limit' ? this.explainLimit(thrown) : thrown
    } finally {
      await copied?.catch(() => undefined)
    }
  }

  private async takeAll(names: string[], budget: PassRequest['budget'], signal: AbortSignal): Promise<void> {
    await this.deps.engine.saveCompanions?.(names, signal)
    await this.runAll(names, (capturer, source) => capturer.take(source, signal, budget), signal)
  }

  private describe(name: string): { subject: string; label: string } {
    const source = this.sources.bound.get(name)
    const path = source?.layer ?? source?.mountedAs[0]
    const owner = path === undefined ? "the volume's label" : 'a volume in its place that has the label'
    return { subject: `the copy of ${path ?? `volume ${name}`}`, label: `${owner} ${maxPauseLabel}` }
  }

  /** `freezeFailure` is given if the time was up before the copy could begin. */
  private explainLimit(freezeFailure?: unknown): StatusError {
    const [first = ''] = this.sources.capturers.keys()
    const { subject, label } = this.describe(first)
    const givenUp = `${subject} was given up after a pause of ${goDuration(this.sources.pauseMaxMs * 1e6)}`
    return pauseLimitError(
      freezeFailure
        ? `${givenUp}: ${messageOf(freezeFailure)}. Allow more with ${label}`
        : `${givenUp}: allow more with ${label}, or stop its containers`,
    )
  }
}

const pauseLimitError = (message: string): StatusError =>
  new StatusError('conflict', message, { errorCode: 'pause-limit' })
