import { Backoff } from '#base/backoff.js'
import { delay, type Clock } from '#base/clock.js'
import { kindOf, messageOf } from '#base/errors.js'
import type { IdSource } from '#base/id.js'
import type { Logger } from '#base/log.js'
import type { Rng } from '#base/rng.js'
import type { Subscription } from '#base/watch-queue.js'
import type { Fault } from '#model/monitoring/problem.js'
import { LoopScope, type Loop } from './loop-scope.js'
import { finishSteps, stepForAWhile, type Steps } from './steps.js'
import type { ReadTx, Store, StoreEvent } from './store.js'
import { withUpdate } from './with-update.js'

/** The runs of a loop keep failing with this error. Without one, a run hangs. */
export interface Stuck {
  error?: string
}

/** The dependencies of every loop of a leader. */
export interface LoopDeps {
  store: Store
  clock: Clock
  rng: Rng
  ids: IdSource
  log: Logger
}

/** A change of one object, as loops receive it. */
export type StoreChange = Exclude<StoreEvent, { table: 'commit' | 'restore' }>

/** The work of a loop. `StoreLoop` decides when it runs. */
export interface LoopHandler {
  /** The name of the loop in the log and in metrics. */
  readonly name: string
  /** Changes of tasks, which are most of all changes, neither reach `observe` nor cause a run. */
  readonly ignoresTasks?: boolean
  /** Forgets everything and reads the whole store. Called at the start, and whenever changes may have been missed. */
  reset(tx: ReadTx): void
  /** The part of `reset` that may take long. Neither `observe` nor `run` is called before it has ended. */
  read?(tx: ReadTx): Steps
  /** Records what a change requires, in commit order. Must be fast, and may be called while `run` is waiting. */
  observe(change: StoreChange): void
  /** Does the recorded work. Never runs twice at once. After a failure, `reset` is called and it runs again. */
  run(): Promise<void>
  /** Notes that the wall clock was set, which no timer follows. A run comes next. */
  clockWasSet?(): void
  /** The faults that only this loop can see. */
  listFaults?(): Fault[]
}

/** What a loop has done since it started. */
export interface LoopFigures {
  runs: number
  /** Of runs and of jobs. */
  failures: number
  /** The time of the runs that have ended, with their waits for commits. */
  runMs: number
  /** How long the current run has lasted. 0 between runs. */
  currentRunMs: number
}

/** A loop is stuck when no run has ended well for this long, although it has work. */
const stuckAfterMs = 45_000

const isNotCommit = ({ table }: StoreEvent): boolean => table !== 'commit'
const isNotOfTask = ({ table }: StoreEvent): boolean => table !== 'task' && table !== 'commit'

/**
 * Runs a handler on the store while this manager leads. Changes that arrive while a run waits for its commit are
 * handled together by the next one, so bursts are combined without a delay.
 */
export class StoreLoop<Deps extends LoopDeps = LoopDeps> implements AsyncDisposable {
  private readonly deps: LoopDeps
  private readonly handler: LoopHandler
  private readonly scope: LoopScope
  private wanted = false
  /** Set during a run, on the monotonic clock. */
  private runningSinceMs: number | undefined
  /** Set from a failed run until one succeeds. */
  private failing: { sinceMs: number; error: string } | undefined
  /** When it last began a transaction. A long run that keeps writing does not hang. */
  private wroteAtMs = -Infinity
  private readonly totals = { runs: 0, failures: 0, runMs: 0 }
  /** Set while the handler reads the store, with the events that have come since. */
  private reading: { steps: Steps; backlog: StoreEvent[][] } | undefined
  private wakeRunner: (() => void) | undefined
  private subscription: Subscription<StoreEvent> | undefined
  private ending: Promise<unknown> | undefined
  private readonly backoff: Backoff

  /** The handler gets a store that refuses its transactions once the loop has stopped, however late they come. */
  constructor(deps: Deps, Handler: new (deps: Deps, loop: Loop) => LoopHandler) {
    this.deps = deps
    this.backoff = new Backoff(deps.rng, 20, 5_000)
    this.scope = new LoopScope(deps, () => this.wake())
    const store = withUpdate(deps.store, (...transaction) => {
      this.wroteAtMs = deps.clock.monotonicMs()
      return this.stopped ? Promise.reject(this.scope.signal.reason as Error) : deps.store.update(...transaction)
    })
    this.handler = new Handler({ ...deps, store }, this.scope)
  }

  get name(): string {
    return this.handler.name
  }

  /** Reads the store and starts. Returns at once. */
  start(): void {
    this.resubscribe()
    this.ending = Promise.all([this.pump(), this.runPasses()])
  }

  figures(): LoopFigures {
    const { runs, failures, runMs } = this.totals
    const nowMs = this.deps.clock.monotonicMs()
    const currentRunMs = nowMs - (this.runningSinceMs ?? nowMs)
    return { runs, failures: failures + this.scope.jobFailures, runMs, currentRunMs }
  }

  listFaults(): Fault[] {
    return this.handler.listFaults?.() ?? []
  }

  clockWasSet(): void {
    if (!this.handler.clockWasSet) return
    this.handler.clockWasSet()
    this.wake()
  }

  /** Undefined unless a run hangs, or all runs have failed for some time. */
  whyStuck(): Stuck | undefined {
    const nowMs = this.deps.clock.monotonicMs()
    if (this.failing && nowMs - this.failing.sinceMs >= stuckAfterMs) return { error: this.failing.error }
    const idleMs = nowMs - Math.max(this.runningSinceMs ?? nowMs, this.wroteAtMs)
    return idleMs >= stuckAfterMs ? {} : undefined
  }

  /** Ends the timers, jobs and writes at once. Then it waits for an unfinished run to end. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.scope[Symbol.dispose]()
    this.subscription?.close()
    this.wake()
    await this.ending
  }

  private get stopped(): boolean {
    return this.scope.signal.aborted
  }

  private wake(): void {
    this.wanted = true
    const wake = this.wakeRunner
    this.wakeRunner = undefined
    wake?.()
  }

  private resubscribe(): void {
    this.subscription?.close()
    const { tx, events } = this.deps.store.viewAndWatch(this.handler.ignoresTasks ? isNotOfTask : isNotCommit)
    this.subscription = events
    this.scope.cancelTimers()
    this.handler.reset(tx)
    const backlog: StoreEvent[][] = []
    const steps = this.catchUp(tx, backlog)
    this.reading = { steps, backlog }
    // A run that waits for its commit must not go on with a part of the store.
    if (this.runningSinceMs !== undefined) finishSteps(steps)
    else stepForAWhile(steps, this.deps.clock, tx.count('task'))
    this.wake()
  }

  private *catchUp(tx: ReadTx, backlog: StoreEvent[][]): Steps {
    if (this.handler.read) yield* this.handler.read(tx)
    for (const batch of backlog) {
      this.observe(batch)
      yield
    }
    this.reading = undefined
  }

  private async pump(): Promise<void> {
    while (!this.stopped) {
      const events = this.subscription
      if (!events) return
      try {
        const batch = await events.takeAll()
        if (this.stopped) return
        if (batch === undefined) {
          // The queue was closed by `resubscribe` after a failed run, or by the end of the store.
          if (this.subscription === events) return
          continue
        }
        this.deliver(batch)
      } catch (thrown) {
        if (this.stopped) return
        this.deps.log.info(`${this.handler.name}: restarts from a new view of the store`, { err: thrown })
        this.resubscribe()
      }
    }
  }

  private deliver(batch: StoreEvent[]): void {
    if (batch.some((event) => event.table === 'restore')) return this.resubscribe()
    if (this.reading) this.reading.backlog.push(batch)
    else this.observe(batch)
  }

  private observe(batch: StoreEvent[]): void {
    let changed = false
    for (const event of batch) {
      if (event.table === 'commit' || event.table === 'restore') continue
      this.handler.observe(event)
      changed = true
    }
    if (changed) this.wake()
  }

  private async runPasses(): Promise<void> {
    while (!this.stopped) {
      if (!this.wanted) await new Promise<void>((resolve) => (this.wakeRunner = resolve))
      if (this.stopped) return
      // Wait one turn of the event loop, to include everything that was committed at the same time.
      await this.deps.store.nextTurn()
      if (this.stopped) return
      try {
        if (this.reading) {
          stepForAWhile(this.reading.steps, this.deps.clock, this.deps.store.view().count('task'))
          continue
        }
        this.wanted = false
        await this.runOnce()
        this.backoff.reset()
        this.failing = undefined
      } catch (thrown) {
        await this.recover(thrown)
      }
    }
  }

  private async runOnce(): Promise<void> {
    const { clock } = this.deps
    const sinceMs = (this.runningSinceMs = clock.monotonicMs())
    try {
      await this.handler.run()
    } finally {
      this.runningSinceMs = undefined
      this.totals.runs++
      this.totals.runMs += clock.monotonicMs() - sinceMs
    }
  }

  private async recover(thrown: unknown): Promise<void> {
    if (this.stopped) return
    this.totals.failures++
    this.failing = { sinceMs: this.failing?.sinceMs ?? this.deps.clock.monotonicMs(), error: messageOf(thrown) }
    const level = kindOf(thrown) === 'unavailable' ? 'debug' : 'error'
    this.deps.log[level](`${this.handler.name}: failed and will try again`, { err: thrown })
    await delay(this.deps.clock, this.backoff.nextMs(), this.scope.signal).catch(() => undefined)
    if (!this.stopped) this.resubscribe()
  }
}
