import { stackLabel } from '#model/stacks/stack.js'
import type { Loop } from '../store/loop-scope.js'
import { runSteps, type Steps } from '../store/steps.js'
import { StoreLoop, type LoopDeps, type LoopHandler, type StoreChange } from '../store/store-loop.js'
import type { ReadTx, WriteTx } from '../store/store.js'
import { isOpen, judge, withVerdict } from './outcome.js'
import { changeBytesMax } from './record.js'
import { dropOldRevisions, historyLimitOf } from './retention.js'

/** A look reads all tasks of a stack, so changes wait this long for it. */
const lookAfterMs = 1_000

/** Records how the newest revision of each stack ends, and drops revisions when the limit is lowered. */
class StackOutcomes implements LoopHandler {
  readonly name = 'stack outcomes'
  /** The stacks whose newest revision may still get another outcome. */
  private readonly open = new Set<string>()
  private readonly due = new Set<string>()

  constructor(
    private readonly deps: LoopDeps,
    private readonly loop: Loop,
  ) {}

  reset(tx: ReadTx): void {
    this.open.clear()
    for (const { id, revisions } of tx.list('stack')) {
      if (revisions.slice(-1).some(isOpen)) this.open.add(id)
      this.due.add(id)
    }
  }

  observe(change: StoreChange): void {
    if (change.table === 'task') this.lookSoon(change.object.serviceAnnotations.labels[stackLabel])
    else if (change.table === 'service') this.lookSoon(change.object.spec.labels[stackLabel])
    else if (change.table === 'stack') {
      const { id, revisions } = change.object
      if (change.action !== 'remove' && revisions.slice(-1).some(isOpen)) this.open.add(id)
      else this.open.delete(id)
      this.lookSoon(id)
    } else if (
      change.table === 'cluster' &&
      change.object.spec.stackHistoryLimit !== change.old?.spec.stackHistoryLimit
    )
      for (const { id } of this.deps.store.view().list('stack')) this.due.add(id)
  }

  async run(): Promise<void> {
    for (const name of this.due) {
      this.due.delete(name)
      if (await this.hasNews(name)) await this.deps.store.update((tx) => this.record(tx, name), changeBytesMax)
    }
  }

  private lookSoon(name: string | undefined): void {
    if (name !== undefined && this.open.has(name)) this.loop.wakeWithin(name, lookAfterMs, () => this.due.add(name))
  }

  /** Outside of a transaction, for which other writers would have to wait. */
  private async hasNews(name: string): Promise<boolean> {
    const { store, clock } = this.deps
    const view = store.view()
    const { revisions = [] } = view.get('stack', name) ?? {}
    const last = revisions.at(-1)
    if (revisions.length > historyLimitOf(view)) return true
    if (!last || !isOpen(last)) return false
    const verdict = await runSteps(judge(view, name, last, clock.nowMs()), clock, () => store.nextTurn())
    if (verdict.isTimed) this.lookSoon(name)
    return withVerdict(last, verdict, clock.nowMs()) !== last
  }

  private *record(tx: WriteTx, name: string): Steps {
    const stack = tx.get('stack', name)
    const last = stack?.revisions.at(-1)
    if (!stack || !last) return
    const nowMs = this.deps.clock.nowMs()
    const judged = withVerdict(last, yield* judge(tx, name, last, nowMs), nowMs)
    if (judged !== last) tx.update('stack', { ...stack, revisions: stack.revisions.with(-1, judged) })
    dropOldRevisions(tx, tx.get('stack', name) ?? stack)
  }
}

/** The loop that records how deployments end. Start it while leading. */
export function stackOutcomeLoop(deps: LoopDeps): StoreLoop {
  return new StoreLoop(deps, StackOutcomes)
}
