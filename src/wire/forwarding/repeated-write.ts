import { kindOf, messageOf, StatusError } from '#base/errors.js'
import { FinalAnswerError, NotAppliedError } from '../grpc/error-status.js'
import type { WriteId } from '../service-table.js'

/** The managers' record of the writes that were made, for those who send one. */
export interface WriteRecord {
  newId(): string
  /** The index up to which this manager has applied the Raft log. */
  appliedIndex(): number
}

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

  constructor(private readonly record: WriteRecord) {}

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
      if (kind !== 'deadline') return
      throw this.unknownOutcome
    }
    // A manager that was demoted meanwhile is refused before the leader looks for an earlier attempt.
    if (kind === 'forbidden' || kind === 'unauthorized') throw this.unknownOutcome ?? failure
    throw failure
  }
}
