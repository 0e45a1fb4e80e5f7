import { StatusError, type ErrorKind } from '#base/errors.js'

/** A container or plugin may not start. `reason` is for sentences that name it themselves. */
export class StartRefusal extends StatusError {
  constructor(
    kind: ErrorKind,
    subject: string,
    readonly reason: string,
    cause?: unknown,
  ) {
    super(kind, `cannot start ${subject}: ${reason}`, { cause })
  }
}
