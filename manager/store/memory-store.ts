import { assert } from '#base/assert.js'
import type { Clock } from '#base/clock.js'
import { messageOf, StatusError, unavailable } from '#base/errors.js'
import { TimeSlice } from '#base/time-slice.js'
import { WatchQueue, type Subscription } from '#base/watch-queue.js'
import { transactionBytesMax } from '#model/size-limits.js'
import { NotAppliedError } from '#wire/grpc/error-status.js'
import { eventOf, idOf, type ChangeCodec, type ReleasedAddress, type StoreAction } from './change.js'
import { readSnapshot, writeSnapshot } from './snapshot.js'
import { Draft, emptyState, type State } from './state.js'
import { finishSteps, isSteps, runSteps, type Steps } from './steps.js'
import type { ReadTx, Store, StoreEvent, TableName, Tables, WriteTx } from './store.js'
import { declarations, type TableDeclaration } from './tables.js'
import { Transaction } from './transaction.js'
import { View } from './view.js'

/** How the store commits. It knows only this interface, not Raft. */
export interface Proposer {
  /**
   * Replicates `data`. Resolves with its index after it was committed and applied to this process' state machine. Calls
   * are applied in order, with nothing in between: a manager proposes only after it leads and has applied everything
   * committed before its term. Rejects with `unavailable` if this manager does not lead, or loses leadership before the
   * result is known. All proposals after a failed one also fail, until the caller could know of it.
   */
  propose(data: Uint8Array): Promise<number>
  /** The Raft term. A proposer that always leads has none. */
  term?(): number
}

/** With much less, messages crowd the loops out: at 8 ms, a new leader of 5,000 nodes took twice as long to place tasks. */
const turnBudgetMs = 24

/** Thrown for a transaction that is too large. `batch` then retries with half of it. */
export class TransactionTooLargeError extends StatusError {
  constructor(bytes: number, bytesMax: number, object?: string) {
    super(
      'invalid',
      object === undefined
        ? `the change takes ${bytes} bytes, more than the ${bytesMax} that one transaction may have: split it, or make its objects smaller`
        : `${object} takes ${bytes} bytes, more than the ${bytesMax} that one object may have: make it smaller`,
    )
  }
}

export interface StoreOptions {
  watchQueueLengthMax?: number
  /** Runs at the end of each transaction, and may add writes to it. A fork does not run it. */
  beforeCommit?: (tx: Transaction) => Steps
}

/** A transaction that is being committed. */
interface Pending {
  readonly data: Uint8Array
  readonly writeId: string | undefined
  actions: readonly StoreAction[]
  /** The version of its objects until it is applied. */
  readonly version: number
  /** The state after it and everything proposed before it. */
  state: State
  /** Settles when the result is known. */
  outcome: Promise<unknown>
}

/** Called by the log's applier on every manager, in the order of the log. */
interface StoreMachine {
  /** Applies one committed change. Deterministic: the same log makes the same state everywhere. */
  apply(index: number, data: Uint8Array): void
  /**
   * The applied state, in chunks of at most about 256 KiB. Later changes are not visible in it. `released` are
   * addresses that the next leader may not give away yet.
   */
  snapshot(released?: readonly ReleasedAddress[]): Iterable<Uint8Array>
  /** Replaces everything with a snapshot taken at `index`. Its chunks may have any size. Throws if it is damaged. */
  restore(index: number, chunks: Iterable<Uint8Array> | AsyncIterable<Uint8Array>): Promise<void>
}

/**
 * The replicated store in memory. Transactions decide against the newest state, including proposals that are not
 * committed, so that many can run at once. Readers see what is applied.
 */
export class MemoryStore implements Store, StoreMachine {
  private applied: State = emptyState
  private appliedIndex = 0
  private pending: Pending[] = []
  private lastVersion = 0
  private deciding = false
  /** Whether a transaction is being decided in steps. */
  private isPaused = false
  /** Starts the transactions that wait for that one. */
  private readonly waiting: (() => void)[] = []
  /** Counts how often the newest state has changed other than by a transaction that was decided here. */
  private interruptions = 0
  private readonly watchers: WatchQueue<StoreEvent>
  private readonly slice: TimeSlice

  constructor(
    private readonly proposer: Proposer,
    private readonly codec: ChangeCodec,
    private readonly clock: Clock,
    private readonly options: StoreOptions = {},
  ) {
    this.watchers = new WatchQueue<StoreEvent>(options.watchQueueLengthMax)
    this.slice = new TimeSlice(turnBudgetMs, clock)
  }

  view(): ReadTx {
    return new View(this.applied, this.appliedIndex)
  }

  async update<T>(decide: (tx: WriteTx) => T | Steps<T>, bytesMax = transactionBytesMax, writeId?: string): Promise<T> {
    // A decision within another would be lost, because the outer one started without it.
    assert(!this.deciding, 'a transaction was begun while another one decides: decide first, then begin the next')
    if (!this.isPaused) return this.transact(decide, bytesMax, writeId)
    const checkUninterrupted = this.watchInterruptions()
    return new Promise((resolve) => {
      const decideIfUninterrupted: typeof decide = (tx) => {
        checkUninterrupted()
        return decide(tx)
      }
      this.waiting.push(() => resolve(this.transact(decideIfUninterrupted, bytesMax, writeId)))
    })
  }

  nextTurn(): Promise<void> {
    return this.slice.nextTurn()
  }

  watch(accept?: (event: StoreEvent) => boolean): Subscription<StoreEvent> {
    return this.watchers.subscribe(accept)
  }

  viewAndWatch(accept?: (event: StoreEvent) => boolean): { tx: ReadTx; events: Subscription<StoreEvent> } {
    return { tx: this.view(), events: this.watch(accept) }
  }

  fork(): MemoryStore {
    const propose = async (data: Uint8Array): Promise<number> => {
      copy.apply(copy.appliedIndex + 1, data)
      return copy.appliedIndex
    }
    const copy = new MemoryStore({ propose }, this.codec, this.clock)
    copy.applied = this.applied
    copy.appliedIndex = this.appliedIndex
    return copy
  }

  apply(index: number, data: Uint8Array): void {
    assert(index > this.appliedIndex, `entry ${index} applied after ${this.appliedIndex}`)
    const own = this.pending[0]
    const before = this.applied
    let events: (StoreEvent | undefined)[]
    let writeId: string | undefined
    if (own && sameBytes(own.data, data)) {
      // This transaction was decided here, so its state is known. Its objects get their version now, as on every other
      // manager.
      this.pending.shift()
      writeId = own.writeId
      events = own.actions.map((action) => {
        stamp(action, index)
        return eventOf(index, action, before[action.table].rows.get(idOf(action)))
      })
      this.applied = own.state
    } else {
      const draft = new Draft(before)
      const change = this.codec.decode(data, before.task.rows)
      writeId = change.writeId
      events = change.actions.map((action) => {
        stamp(action, index)
        return eventOf(index, action, draft.perform(action))
      })
      this.applied = draft.state
      this.interruptions++
      this.rebase()
    }
    this.appliedIndex = index
    for (const event of events) if (event) this.watchers.publish(event)
    this.watchers.publish({ table: 'commit', action: 'commit', index, ...(writeId !== undefined && { writeId }) })
  }

  snapshot(released?: readonly ReleasedAddress[]): Iterable<Uint8Array> {
    return writeSnapshot(this.applied, this.codec, released)
  }

  async restore(index: number, chunks: Iterable<Uint8Array> | AsyncIterable<Uint8Array>): Promise<void> {
    const { state, released } = await readSnapshot(chunks, this.codec)
    this.pending = []
    this.interruptions++
    this.applied = state
    this.appliedIndex = index
    this.watchers.publish({ table: 'restore', action: 'restore', index, released })
  }

  private async transact<T>(
    decide: (tx: WriteTx) => T | Steps<T>,
    bytesMax: number,
    writeId: string | undefined,
  ): Promise<T> {
    const head = this.pending.at(-1)?.state ?? this.applied
    this.lastVersion--
    const tx = new Transaction(head, this.appliedIndex, Math.floor(this.clock.nowMs()), this.lastVersion)
    let decided: T | Steps<T>
    this.deciding = true
    try {
      decided = decide(tx)
    } finally {
      this.deciding = false
    }
    const proposal = this.propose(tx, head, bytesMax, writeId)
    if (!isSteps(decided)) {
      await finishSteps(proposal)
      return decided
    }
    const steps = decided
    const { result, outcome } = await this.runAlone(function* () {
      return { result: yield* steps, outcome: yield* proposal }
    })
    await outcome
    return result
  }

  /** Does the steps of a transaction, while other transactions wait. */
  private async runAlone<T>(begin: () => Steps<T>): Promise<T> {
    const checkUninterrupted = this.watchInterruptions()
    this.isPaused = true
    try {
      return await runSteps(this.guard(begin(), checkUninterrupted), this.clock, () => this.nextTurn())
    } finally {
      this.isPaused = false
      while (!this.isPaused && this.waiting.length > 0) this.waiting.shift()?.()
    }
  }

  /** The same steps, each of which counts as deciding and begins with `check`. */
  private *guard<T>(steps: Steps<T>, check: () => void): Steps<T> {
    for (;;) {
      check()
      this.deciding = true
      try {
        const step = steps.next()
        if (step.done) return step.value
      } finally {
        this.deciding = false
      }
      yield
    }
  }

  /** Returns a function that throws if the term has ended since, or the newest state has lost or gained a change. */
  private watchInterruptions(): () => void {
    const [term, interruptions] = [this.proposer.term?.(), this.interruptions]
    return () => {
      if (this.proposer.term?.() !== term || this.interruptions !== interruptions)
        throw new NotAppliedError('this manager stopped leading before the change was proposed')
    }
  }

  /** Ends the transaction and proposes its writes in the last step. Returns a promise of their commit. */
  private *propose(
    tx: Transaction,
    head: State,
    bytesMax: number,
    writeId: string | undefined,
  ): Steps<Promise<unknown> | undefined> {
    if (this.options.beforeCommit) yield* this.options.beforeCommit(tx)
    const { actions, state } = tx.finish()
    // It may have read uncommitted changes, so its result counts only once those are committed.
    if (actions.length === 0) return this.pending.at(-1)?.outcome
    yield
    const data = this.encode(actions, head, writeId)
    if (data.length > bytesMax) throw new TransactionTooLargeError(data.length, bytesMax)
    if (data.length > transactionBytesMax) yield* this.checkObjectSizes(actions, head)
    const pending: Pending = { data, writeId, actions, version: this.lastVersion, state, outcome: Promise.resolve() }
    this.pending.push(pending)
    pending.outcome = this.commit(pending)
    return pending.outcome
  }

  /** Loops have to be able to write each object again, in a transaction of the usual size. */
  private *checkObjectSizes(actions: readonly StoreAction[], before: State): Steps {
    for (const action of actions) {
      yield
      const { length } = this.encode([action], before, undefined)
      if (length <= transactionBytesMax || action.action === 'remove') continue
      const declaration = declarations[action.table] as TableDeclaration<Tables[TableName]>
      const name = declaration.name(action.object) ?? action.object.id
      throw new TransactionTooLargeError(length, transactionBytesMax, `${action.table} ${name}`)
    }
  }

  /** In the log, the version of every object is 0. */
  private encode(actions: readonly StoreAction[], before: State, writeId: string | undefined): Uint8Array {
    const provisional = this.lastVersion
    for (const action of actions) stamp(action, 0)
    try {
      return this.codec.encode({ actions, writeId }, before.task.rows)
    } finally {
      for (const action of actions) stamp(action, provisional)
    }
  }

  private async commit(pending: Pending): Promise<void> {
    try {
      await this.proposer.propose(pending.data)
    } catch (thrown) {
      this.abandon(pending)
      if (thrown instanceof StatusError) throw thrown
      throw unavailable(`the change could not be committed: ${messageOf(thrown)}`, thrown)
    }
  }

  /** Drops a failed proposal and those based on it, which the proposer fails too. */
  private abandon(failed: Pending): void {
    const at = this.pending.indexOf(failed)
    if (at < 0) return
    this.pending.length = at
    this.interruptions++
  }

  /** Applies pending transactions to a state that another change has modified. */
  private rebase(): void {
    let state = this.applied
    for (const pending of this.pending) {
      const draft = new Draft(state)
      // The entry may have only a part of a task, and the other managers take the rest from the modified state.
      const logged = this.codec.decode(pending.data, state.task.rows).actions
      pending.actions = pending.actions.map((action, at) => (action.table === 'task' && logged[at]) || action)
      for (const action of pending.actions) {
        stamp(action, pending.version)
        draft.perform(action)
      }
      state = pending.state = draft.state
    }
  }
}

/** Sets the version in place: nobody but the transaction that wrote the object can have it yet. */
function stamp(action: StoreAction, index: number): void {
  if (action.action !== 'remove') action.object.meta.version = index
}

function sameBytes(a: Uint8Array, b: Uint8Array): boolean {
  return a === b || (a.length === b.length && Buffer.compare(a, b) === 0)
}
