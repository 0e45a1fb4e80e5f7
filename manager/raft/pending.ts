import { unlessAborted } from '#base/abort.js'
import { StatusError } from '#base/errors.js'
import type { Entry } from './core/message.js'
import type { ReadState } from './core/ready.js'

interface Waiter<T> {
  readonly resolve: (value: T) => void
  readonly reject: (failure: Error) => void
}

interface Proposal extends Waiter<number> {
  readonly term: number
}

/** Proposals in the log that wait for their result, by index. */
export class Proposals {
  private readonly waiting = new Map<number, Proposal>()

  wait(index: number, term: number): Promise<number> {
    return new Promise((resolve, reject) => this.waiting.set(index, { term, resolve, reject }))
  }

  /** An entry was applied. The proposal at its index succeeded, or another leader's entry replaced it. */
  onApplied(entry: Entry): void {
    const proposal = this.waiting.get(entry.index)
    if (!proposal) return
    this.waiting.delete(entry.index)
    if (proposal.term === entry.term) proposal.resolve(entry.index)
    else proposal.reject(leadershipLost())
  }

  failAll(failure: Error): void {
    for (const proposal of this.waiting.values()) proposal.reject(failure)
    this.waiting.clear()
  }
}

export const leadershipLost = (): StatusError =>
  new StatusError(
    'unavailable',
    'this manager lost its leadership before the change was committed: it may or may not take effect',
  )

/** Read barriers. Requests during a barrier share the next one. An unanswered barrier is repeated. */
export class Reads {
  private next: Waiter<number>[] = []
  private current: { context: number; readers: Waiter<number>[]; askedAtTick: number } | undefined
  private confirmed: { index: number; readers: Waiter<number>[] }[] = []

  constructor(
    private context: number,
    private readonly ask: (context: number) => void,
  ) {}

  wait(nowTick: number): Promise<number> {
    return new Promise((resolve, reject) => {
      this.next.push({ resolve, reject })
      this.start(nowTick)
    })
  }

  private start(nowTick: number): void {
    if (this.current || this.next.length === 0) return
    this.current = { context: ++this.context, readers: this.next, askedAtTick: nowTick }
    this.next = []
    this.ask(this.context)
  }

  /** Repeats barriers without an answer for `timeoutTicks`: the message or the leader may be gone. */
  tick(nowTick: number, timeoutTicks: number): void {
    const { current } = this
    if (!current || nowTick - current.askedAtTick < timeoutTicks) return
    this.current = undefined
    this.next = [...current.readers, ...this.next]
    this.start(nowTick)
  }

  onReadAnswered(read: ReadState, nowTick: number): void {
    if (this.current?.context !== read.context) return
    this.confirmed.push({ index: read.index, readers: this.current.readers })
    this.current = undefined
    this.start(nowTick)
  }

  /** Everything up to `index` is applied. */
  onApplied(index: number): void {
    if (this.confirmed.length === 0) return
    const due = this.confirmed.filter((one) => one.index <= index)
    if (due.length === 0) return
    this.confirmed = this.confirmed.filter((one) => one.index > index)
    for (const { readers, index: at } of due) for (const reader of readers) reader.resolve(at)
  }

  failAll(failure: Error): void {
    const all = [...this.next, ...(this.current?.readers ?? []), ...this.confirmed.flatMap((one) => one.readers)]
    this.next = []
    this.current = undefined
    this.confirmed = []
    for (const reader of all) reader.reject(failure)
  }
}

/** The result of `work`, or `cancelled` if the signal is aborted first. The work continues. */
export const abortable = <T>(work: Promise<T>, signal: AbortSignal | undefined): Promise<T> =>
  unlessAborted(
    work,
    signal,
    () => new StatusError('cancelled', 'the caller stopped waiting; the change may still take effect'),
  )
