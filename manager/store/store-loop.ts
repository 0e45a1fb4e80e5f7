import { Backoff } from '#base/backoff.js'
import { delay, type Clock } from '#base/clock.js'
import { kindOf } from '#base/errors.js'
import type { IdSource } from '#base/id.js'
import type { Logger } from '#base/log.js'
import type { Rng } from '#base/rng.js'
import type { Subscription } from '#base/watch-queue.js'
import { finishSteps, stepForAWhile, type Steps } from './steps.js'
import type { ReadTx, Store, StoreEvent } from './store.js'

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
  /** The name of the loop in the log. */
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
  /** Cancels timers. Called once more when an unfinished run has ended. */
  stop?(): void
}

const isNotCommit = ({ table }: StoreEvent): boolean => table !== 'commit'
const isNotOfTask = ({ table }: StoreEvent): boolean => table !== 'task' && table !== 'commit'

/**
 * Runs a handler on the store while this manager leads. Changes that arrive while a run waits for its commit are
 * handled together by the next one, so bursts are combined without a delay.
 */
export class StoreLoop implements AsyncDisposable {
  private stopped = false
  private wanted = false
  private isRunning = false
  /** Set while the handler reads the store, with the events that have come since. */
  private reading: { steps: Steps; backlog: StoreEvent[][] } | undefined
  private wakeRunner: (() => void) | undefined
  private subscription: Subscription<StoreEvent> | undefined
  private ending: Promise<unknown> | undefined
  private readonly aborter = new AbortController()
  private readonly backoff: Backoff

  constructor(
    private readonly deps: LoopDeps,
    private readonly handler: LoopHandler,
  ) {
    this.backoff = new Backoff(deps.rng, 20, 5_000)
  }

  /** Reads the store and starts. Returns at once. */
  start(): void {
    this.resubscribe()
    this.ending = Promise.all([this.pump(), this.runPasses()])
  }

  /** Runs the handler soon although nothing changed, because one of its timers fired. */
  wake(): void {
    this.wanted = true
    const wake = this.wakeRunner
    this.wakeRunner = undefined
    wake?.()
  }

  /** Stops, and waits for an unfinished run to end. */
  async [Symbol.asyncDispose](): Promise<void> {
    if (!this.stopped) {
      this.stopped = true
      this.handler.stop?.()
      this.subscription?.close()
      this.aborter.abort(new Error('the loop was stopped'))
      this.wake()
    }
    await this.ending
    // The unfinished run may have set new timers.
    this.handler.stop?.()
  }

  private resubscribe(): void {
    this.subscription?.close()
    const { tx, events } = this.deps.store.viewAndWatch(this.handler.ignoresTasks ? isNotOfTask : isNotCommit)
    this.subscription = events
    this.handler.reset(tx)
    const backlog: StoreEvent[][] = []
    const steps = this.catchUp(tx, backlog)
    this.reading = { steps, backlog }
    // A run that waits for its commit must not go on with a part of the store.
    if (this.isRunning) finishSteps(steps)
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
        this.isRunning = true
        await this.handler.run().finally(() => (this.isRunning = false))
        this.backoff.reset()
      } catch (thrown) {
        await this.recover(thrown)
      }
    }
  }

  private async recover(thrown: unknown): Promise<void> {
    if (this.stopped) return
    const level = kindOf(thrown) === 'unavailable' ? 'debug' : 'error'
    this.deps.log[level](`${this.handler.name}: failed and will try again`, { err: thrown })
    await delay(this.deps.clock, this.backoff.nextMs(), this.aborter.signal).catch(() => undefined)
    if (!this.stopped) this.resubscribe()
  }
}
