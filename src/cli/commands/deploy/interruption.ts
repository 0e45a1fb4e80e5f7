import { onAbort } from '#base/abort.js'
import { kindOf } from '#base/errors.js'
import { isBrokenConnection } from '#client/client.js'
import { DaemonError } from '#client/http.js'
import type { Context } from '../../context.js'
import { errorText, ExitError } from '../../errors.js'

/** Says what has become of the stack if a signal or a lost connection ends the command. The wait for verdicts says that itself. */
export class Interruption implements Disposable {
  private outcome: string
  private readonly listener: Disposable

  constructor(
    { signal, stderr }: Pick<Context, 'signal' | 'stderr'>,
    private readonly stack: string,
  ) {
    this.outcome = `Stack ${stack} was not changed.`
    this.listener = onAbort(signal, () => stderr.write(`\nInterrupted. ${this.outcome}\n`))
  }

  beginApplying(): void {
    this.outcome = `Stack ${this.stack} gets all of this deployment or none of it. See "skep status ${this.stack}".`
  }

  endApplying(): void {
    this.outcome = `Stack ${this.stack} is deployed. See "skep status ${this.stack}".`
  }

  /** Throws the error, with the outcome if the daemon has not answered. */
  explain(thrown: unknown): never {
    const isLost = isBrokenConnection(thrown) || (kindOf(thrown) === 'unavailable' && !(thrown instanceof DaemonError))
    throw isLost ? new ExitError(1, `${errorText(thrown)}\n${this.outcome}`) : thrown
  }

  [Symbol.dispose](): void {
    this.listener[Symbol.dispose]()
  }
}
