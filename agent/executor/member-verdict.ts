import { deepEqual } from '#model/schema/equality.js'
import type { TrafficCheck } from '#model/services/traffic-check.js'
import type { TrafficStatus } from '#model/task.js'
import { TrafficVerdict } from './traffic-verdict.js'

const passed: TrafficStatus = { passes: true, reason: '' }
/** A former primary may answer for a while before it closes its port. That says nothing about its replicas. */
const steppingDownMs = 60_000

/**
 * The status of a task with a traffic check. A check for the primary has three verdicts, each with the check's retries:
 * whether the task passes, whether it answers at all, and whether it has caught up as a replica.
 */
export class MemberVerdict {
  private readonly passing: TrafficVerdict
  private readonly answering: TrafficVerdict
  private caughtUp: TrafficVerdict
  private hasAnswered: boolean
  private passedAtMs = -Infinity
  private replicaPasses = 0

  /** `last` is the status of an earlier daemon, if there is one. */
  constructor(
    private readonly check: TrafficCheck,
    last: TrafficStatus | undefined,
  ) {
    const { retries } = check
    const verdict = last && { passes: last.passes, reason: last.reason }
    const isReplica = last?.passes === false && last.away === undefined
    this.hasAnswered = last?.hasAnswered === true
    this.passing = new TrafficVerdict(retries, verdict)
    this.answering = new TrafficVerdict(retries, last?.away === 'silent' ? verdict : last && passed)
    this.caughtUp = new TrafficVerdict(retries, last?.away === 'behind' ? verdict : isReplica ? passed : undefined)
  }

  get status(): TrafficStatus | undefined {
    const { status } = this.passing
    if (!status || status.passes || !this.check.selectsPrimary) return status
    const failed = { ...status, ...(this.hasAnswered && { hasAnswered: true }) }
    if (this.answering.status?.passes === false) return { ...failed, ...this.answering.status, away: 'silent' }
    if (!this.check.replica || this.caughtUp.status?.passes) return failed
    return { ...failed, reason: this.caughtUp.status?.reason ?? 'there is no result yet', away: 'behind' }
  }

  /** Whether the task answers that it is not the primary. */
  get isReplica(): boolean {
    return this.passing.status?.passes === false && this.answering.status?.passes === true
  }

  /** Takes a result of the traffic check. Returns whether the status has changed. */
  note(result: TrafficStatus, nowMs: number): boolean {
    return this.changesBy(() => {
      this.passing.note({ passes: result.passes, reason: result.reason }, nowMs)
      const hasChanged = this.answering.note(result.away ? result : passed, nowMs)
      // A new reason usually waits, but an update judges a new check by the first answer.
      if (hasChanged && this.check.selectsPrimary && this.isReplica && !result.passes)
        this.passing.status = { passes: false, reason: result.reason }
      if (result.passes) [this.hasAnswered, this.passedAtMs] = [false, nowMs]
      else this.hasAnswered ||= !result.away && nowMs - this.passedAtMs > steppingDownMs
    })
  }

  /** Takes a result of the check for replicas. Returns whether the status has changed. */
  noteReplica(result: TrafficStatus, nowMs: number): boolean {
    this.replicaPasses = result.passes ? this.replicaPasses + 1 : 0
    // A stuck replica looks connected for a moment at each attempt, and one such pass would let another member stop.
    if (result.passes && this.caughtUp.status?.passes === false && this.replicaPasses < this.check.retries) return false
    return this.changesBy(() => this.caughtUp.note(result, nowMs))
  }

  /** Takes the task out at once. Returns whether the status has changed. */
  fail(reason: string, nowMs: number): boolean {
    return this.changesBy(() => {
      this.passing.fail(reason, nowMs)
      this.answering.fail(reason, nowMs)
    })
  }

  private changesBy(change: () => void): boolean {
    const before = this.status
    change()
    // A former primary, or a replica that was silent, has to show that it has caught up.
    if (!this.isReplica && this.caughtUp.status) this.caughtUp = new TrafficVerdict(this.check.retries, undefined)
    return !deepEqual(before, this.status)
  }
}
