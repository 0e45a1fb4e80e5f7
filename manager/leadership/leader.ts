import { unlessAborted } from '#base/abort.js'
import { TimeLimit, withTimeout, type Clock } from '#base/clock.js'
import { watchWallClock } from '#base/clock-watch.js'
import type { Logger } from '#base/log.js'
import { nextTurn } from '#base/time-slice.js'
import type { LoopFigures, Stuck } from '../store/store-loop.js'

/** Far more than the largest swarm needs, because a start that is given up begins again from nothing. */
const startMaxMs = 60_000
/** A loop can do nothing more once it is told to stop, so this only lets it clean up. */
const stopMaxMs = 5_000

/**
 * Something that runs only while this manager leads. Each term gets new ones. Disposing must end its effects at once,
 * also before or during its start: the next term does not wait for it beyond a deadline.
 */
export interface LeaderLoop extends AsyncDisposable {
  readonly name: string
  /** Starts. Returns at once, or resolves when it can serve. */
  start(): void | Promise<void>
  clockWasSet?(): void
  figures?(): LoopFigures
  whyStuck?(): Stuck | undefined
}

/** The metrics of one loop. Each term runs a new instance under the same name. */
export interface LoopReport {
  name: string
  /** How often one has not stopped in time, in all terms. */
  abandoned: number
  /** The figures of the current term, if this manager leads. */
  figures: LoopFigures | undefined
}

interface Term {
  readonly ended: AbortController
  loops: LeaderLoop[]
  /** The loop whose start was begun last. */
  starting?: { loop: LeaderLoop; done: Promise<void> }
  started?: Promise<void>
  clockWatch?: Disposable
}

/** Starts loops when this manager becomes the leader, and stops them when it no longer is. */
export class Leader implements AsyncDisposable {
  private term: Term | undefined
  /** Resolves when the loops of all ended terms have stopped, or were abandoned. */
  private stopped: Promise<unknown> = Promise.resolve()
  private closed = false
  private readonly abandoned = new Map<string, number>()

  /** `makeLoops` creates the loops of a term. */
  constructor(
    private readonly deps: { clock: Clock; log: Logger },
    private readonly makeLoops: () => LeaderLoop[],
  ) {}

  /**
   * This manager became the leader. Resolves once its loops run, or once it has stopped leading again. If one fails to
   * start, or hangs, all are stopped and it rejects: the next call begins with new ones.
   */
  async lead(): Promise<void> {
    if (this.closed) return
    const term = (this.term ??= { ended: new AbortController(), loops: [] })
    await (term.started ??= this.startLoops(term))
  }

  /** This manager is no longer the leader. Resolves once each loop has stopped, or was abandoned. */
  async resign(): Promise<void> {
    const { term } = this
    this.term = undefined
    term?.ended.abort()
    term?.clockWatch?.[Symbol.dispose]()
    // All are told at once, so that one that hangs keeps no other running.
    const stops = term?.loops.toReversed().map((loop) => this.stopLoop(loop, term)) ?? []
    this.stopped = Promise.all([this.stopped, ...stops]).then(() => undefined)
    await this.stopped
  }

  reports(): LoopReport[] {
    const current = new Map(this.term?.loops.map((loop) => [loop.name, loop]))
    return [...new Set([...current.keys(), ...this.abandoned.keys()])].map((name) => ({
      name,
      abandoned: this.abandoned.get(name) ?? 0,
      figures: current.get(name)?.figures?.(),
    }))
  }

  /** Stops for good. */
  [Symbol.asyncDispose](): Promise<void> {
    this.closed = true
    return this.resign()
  }

  private async startLoops(term: Term): Promise<void> {
    const { signal } = term.ended
    await this.stopped
    try {
      signal.throwIfAborted()
      term.loops = this.makeLoops()
      term.clockWatch = watchWallClock(this.deps.clock, () => {
        for (const loop of term.loops) loop.clockWasSet?.()
      })
      for (const loop of term.loops) {
        signal.throwIfAborted()
        const hangs = (): Error => new Error(`${loop.name}: has not started within ${startMaxMs / 1000}s`)
        using limit = new TimeLimit(this.deps.clock, startMaxMs, hangs, signal)
        term.starting = { loop, done: Promise.resolve(loop.start()) }
        await unlessAborted(term.starting.done, limit.signal)
        // Each reads the whole store. The other managers must hear from their leader in between.
        await nextTurn()
      }
    } catch (thrown) {
      if (signal.aborted) return
      await this.resign()
      throw thrown
    }
  }

  private async stopLoop(loop: LeaderLoop, { starting }: Term): Promise<void> {
    const { clock, log } = this.deps
    const { name } = loop
    const abandon = (): Error => {
      this.abandoned.set(name, (this.abandoned.get(name) ?? 0) + 1)
      return new Error(`it hangs, and is abandoned after ${stopMaxMs / 1000}s`)
    }
    try {
      const start = starting?.loop === loop ? starting.done.catch(() => undefined) : undefined
      await withTimeout(clock, stopMaxMs, Promise.all([loop[Symbol.asyncDispose](), start]), abandon)
    } catch (err) {
      log.error(`${name}: has not stopped properly`, { err })
    }
  }
}
