import { ExitError } from '../errors.js'

/** A step's name and its last lines of output. */
export interface FailedStep {
  name: string
  lines: string[]
}

/** A build has failed. `reason` is the builder's error, without the excerpt of the Dockerfile that `message` has. */
export class BuildError extends ExitError {
  constructor(
    code: number,
    message: string,
    readonly reason: string,
    readonly step: FailedStep | undefined,
  ) {
    super(code, message)
  }
}
