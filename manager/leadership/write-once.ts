import { kindOf, messageOf, unavailable } from '#base/errors.js'
import type { IdSource } from '#base/id.js'
import { checkTerm, isWrite, type Leadership } from '#wire/forwarding/leader-proxy.js'
import { isLost, unknownOutcomeAdvice, type WriteRecord } from '#wire/forwarding/repeated-write.js'
import { FinalAnswerError, NotAppliedError } from '#wire/grpc/error-status.js'
import type { Attempt, CallContext, Handlers, ServiceTable, WriteId } from '#wire/service-table.js'
import { methodsOf, type AnyHandler } from '#wire/transport.js'
import type { Store, StoreEvent } from '../store/store.js'
import { withUpdate } from '../store/with-update.js'

/** Attempts follow each other within ten seconds, in which a swarm makes far fewer writes. */
const writesMaxDefault = 20_000

interface RecentWrite {
  /** The index of its entry in the log. Without one, the index at its arrival. */
  readonly index: number
  /** The term in which it arrived at this manager, unless the log has an entry of it. */
  readonly arrivedInTerm?: number
}

/**
 * Makes each write take effect at most once, however often it is sent and however late an attempt arrives.
 *
 * An attempt commits only in its own term, and its entries in the Raft log carry the id of the write. A leader serves
 * only after it has applied all entries of earlier terms, so it knows every attempt that has had an effect, and no
 * attempt of those terms can still have one. Of the attempts in its own term, it serves the first to arrive.
 */
export class WriteOnce implements WriteRecord, Disposable {
  /** By id, the oldest first. */
  private readonly recent = new Map<string, RecentWrite>()
  /** Writes with entries up to this index may be missing in `recent`. */
  private forgottenIndex = 0
  private readonly watch: Disposable

  constructor(
    private readonly deps: { store: Store; leadership: Leadership; ids: IdSource },
    private readonly writesMax = writesMaxDefault,
  ) {
    // The filter sees every event at once, so there is never one that the next leader has not seen.
    this.watch = deps.store.watch((event) => {
      this.observe(event)
      return false
    })
  }

  newId(): string {
    return this.deps.ids.objectId()
  }

  appliedIndex(): number {
    return this.deps.store.view().index
  }

  /** The handlers of a table. Each write gets new ones, which may change nothing but the store that they are given. */
  guard<M>(table: ServiceTable<M>, createHandlers: (store: Store) => Handlers<M>): Handlers<M> {
    const guarded: Record<string, unknown> = { ...createHandlers(this.deps.store) }
    for (const [name, method] of methodsOf(table)) {
      if (!isWrite(method)) continue
      guarded[name] = (request: unknown, call: CallContext) => {
        const handle = async (store: Store) => (createHandlers(store)[name] as AnyHandler)(request, call)
        return call.attempt ? this.serve(call.attempt, handle) : handle(this.deps.store)
      }
    }
    return guarded as Handlers<M>
  }

  [Symbol.dispose](): void {
    this.watch[Symbol.dispose]()
  }

  private async serve(attempt: Attempt, handle: (store: Store) => Promise<unknown>): Promise<unknown> {
    const { store, leadership } = this.deps
    const { term, write } = attempt
    if (write) this.admit(write, term)
    let possibleCommits = 0
    const update: Store['update'] = async (decide, bytesMax) => {
      checkTerm(leadership, attempt)
      possibleCommits++
      return store.update(decide, bytesMax, write?.id).catch((thrown: unknown) => {
        if (!isLost(thrown)) possibleCommits--
        throw thrown
      })
    }
    try {
      return await handle(withUpdate(store, update))
    } catch (thrown) {
      // Whatever the last transaction says, an earlier one may have had an effect.
      if (possibleCommits > 0) throw thrown instanceof NotAppliedError ? unavailable(thrown.message, thrown) : thrown
      if (kindOf(thrown) !== 'unavailable') throw thrown
      checkTerm(leadership, attempt)
      if (!(thrown instanceof NotAppliedError)) throw new FinalAnswerError(messageOf(thrown))
      if (write) this.recent.delete(write.id)
      throw thrown
    }
  }

  /** Throws unless this is certainly the first attempt that can have an effect. */
  private admit({ id, afterIndex }: WriteId, term: number): void {
    const earlier = this.recent.get(id)
    if (earlier && earlier.arrivedInTerm === undefined)
      throw new FinalAnswerError(
        "the change was stored, but the leader's answer was lost: look at the current state before trying again",
      )
    if (earlier?.arrivedInTerm === term)
      throw new FinalAnswerError(`the connection to the leader was lost: ${unknownOutcomeAdvice}`)
    if (afterIndex < this.forgottenIndex)
      throw new NotAppliedError('the manager that has sent this call is too far behind the leader')
    this.remember(id, { index: this.appliedIndex(), arrivedInTerm: term })
  }

  private observe(event: StoreEvent): void {
    if (event.table === 'restore') this.forgottenIndex = event.index
    else if (event.table === 'commit' && event.writeId !== undefined)
      this.remember(event.writeId, { index: event.index })
  }

  private remember(id: string, write: RecentWrite): void {
    this.recent.delete(id)
    this.recent.set(id, write)
    for (const [oldestId, { index }] of this.recent) {
      if (this.recent.size <= this.writesMax) return
      this.recent.delete(oldestId)
      this.forgottenIndex = Math.max(this.forgottenIndex, index)
    }
  }
}
