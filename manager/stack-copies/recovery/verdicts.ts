import type { Service } from '#model/service.js'
import { getsTraffic } from '#model/services/traffic.js'
import type { Judged, StackVerdict } from '#model/stacks/proof.js'
import { judgeStack, type JudgeDeps } from '../../stacks/judge.js'
import type { ReadTx } from '../../store/store.js'

/** A verdict is renewed after this time, and forgotten if nobody has asked for it for so long. */
const freshMs = 10_000
const judgedAtOnceMax = 32

interface Entry {
  readAtMs: number
  isJudging: boolean
  last?: { verdict: StackVerdict; version: string; atMs: number }
}

/**
 * Has the judge look at the stacks of a recovery while somebody follows it. The report is about this moment, also when a command
 * is repeated days later, so only the first verdict is stored, by the stack's revision. It never waits for the judge, so a site that hangs holds up no other stack.
 */
export class RecoveryVerdicts implements Disposable {
  private readonly entries = new Map<string, Entry>()
  private readonly ended = new AbortController()
  private judgingCount = 0;

  [Symbol.dispose](): void {
    this.ended.abort()
  }

  /** Undefined until there is a verdict on the specs and tasks that the services have now. */
  read(deps: JudgeDeps, judged: Judged, services: readonly Service[], isPatient: boolean): StackVerdict | undefined {
    const nowMs = deps.clock.monotonicMs()
    const key = JSON.stringify(judged)
    const entry = this.entries.get(key) ?? { readAtMs: nowMs, isJudging: false }
    this.entries.set(key, entry)
    const version = describeVersion(deps.store.view(), services)
    if (entry.last?.version !== version || nowMs - entry.readAtMs > freshMs) delete entry.last
    entry.readAtMs = nowMs
    const isDue = !entry.last || nowMs - entry.last.atMs > freshMs
    if (isDue && !entry.isJudging && this.judgingCount < judgedAtOnceMax)
      void this.renew(entry, deps, judged, services, isPatient)
    return entry.last?.verdict
  }

  private async renew(
    entry: Entry,
    deps: JudgeDeps,
    judged: Judged,
    services: readonly Service[],
    isPatient: boolean,
  ): Promise<void> {
    const { store, clock, log } = deps
    const { signal } = this.ended
    entry.isJudging = true
    this.judgingCount++
    try {
      const verdict = await judgeStack(deps, judged, { isPatient, signal })
      entry.last = { verdict, version: describeVersion(store.view(), services), atMs: clock.monotonicMs() }
    } catch (err) {
      if (!signal.aborted) log?.warn('cannot judge a recovered stack', { of: judged, err })
    } finally {
      entry.isJudging = false
      this.judgingCount--
    }
  }
}

function describeVersion(tx: ReadTx, services: readonly Service[]): string {
  return services
    .flatMap(({ id }) => [
      `${id} ${tx.get('service', id)?.specVersion}`,
      ...tx.tasksByService(id).flatMap((task) => (getsTraffic(task) && task.jobIteration === undefined ? task.id : [])),
    ])
    .sort()
    .join()
}
