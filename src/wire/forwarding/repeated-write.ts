import { kindOf, messageOf, StatusError } from '#base/errors.js'
import { FinalAnswerError, NotAppliedError } from '../grpc/error-status.js'
import type { WriteId } from '../service-table.js'

/** The managers' record of the writes that were made, for those who send one. */
export interface WriteRecord {
  newId(): string
  /** The index up to which this manager has applied the Raft log. */
  appliedIndex(): number
  /** False while a manager of 0.2.0 may lead, which keeps no such record. */
  isKeptByAll(): boolean
}

/**
 * The only writes that are repeated without the record, as in 0.2.0: the second attempt is refused as long as the name
 * is taken, or because its base version is gone. This list does not grow.
 */
const guardedByNameOrVersion =
  /^(create(Service|Network|Secret|Config|Volume)|update(Cluster|Node|Service|Secret|Config|Volume)|(move|promote)Volume)$/

export const unknownOutcomeAdvice =
  'the outcome of this call is not known, look at the current state before trying again'

/** Whether the call may have reached the leader, and its answer is missing. */
export function isLost(failure: unknown): boolean {
  const isAnswered = failure instanceof NotAppliedError || failure instanceof FinalAnswerError
  return kindOf(failure) === 'unavailable' && !isAnswered
}

/** The attempts of one write, as their sender sees them. All have the same id, so the leader makes only one. */
export class RepeatedWrite {
  /** The error for the caller, from the first lost attempt on. */
  unknownOutcome: StatusError | undefined
  private write: WriteId | undefined
  private isRecorded = true

  constructor(
    private readonly method: string,
    private readonly record: WriteRecord,
  ) {}

  nextId(): WriteId {
    // As long as no attempt can have had an effect, the next one is as good as a new write.
    if (!this.write || !this.unknownOutcome)
      this.write = { id: this.record.newId(), afterIndex: this.record.appliedIndex() }
    return this.write
  }

  /** An attempt has failed. Throws the error for the caller, unless another attempt may follow. */
  throwUnlessRepeatable(failure: unknown): void {
    if (failure instanceof NotAppliedError) return
    const kind = kindOf(failure)
    if (isLost(failure) || kind === 'deadline') {
      this.unknownOutcome = new StatusError(kind, `${messageOf(failure)}: ${unknownOutcomeAdvice}`, { cause: failure })
      this.isRecorded &&= this.record.isKeptByAll()
      if (kind !== 'deadline' && (this.isRecorded || guardedByNameOrVersion.test(this.method))) return
      throw this.unknownOutcome
    }
    // A manager that was demoted meanwhile is refused before the leader looks for an earlier attempt.
    if (kind === 'forbidden' || kind === 'unauthorized') throw this.unknownOutcome ?? failure
    // Without the record, an earlier attempt may have succeeded and caused this refusal.
    if (!this.isRecorded && (kind === 'outOfSequence' || kind === 'conflict')) throw this.unknownOutcome ?? failure
    throw failure
  }
}
