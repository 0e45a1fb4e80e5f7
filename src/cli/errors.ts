import { errnoOf, messageOf } from '#base/errors.js'
import { DaemonError } from '#client/http.js'
import { escapeInLines } from './terminal-text.js'

/** Ends the command with this exit code. The message is written unchanged to standard error. */
export class ExitError extends Error {
  override readonly name = 'ExitError'
  constructor(
    readonly code: number,
    message = '',
  ) {
    super(message)
  }
}

/** A docker command in a message of the daemon, as in `Use "docker swarm init"`. */
const dockerCommand = /(?<=["'`])docker (?=[a-z])/g

/**
 * The text of an error for users. Messages of the daemon are marked as such. They are Docker's, because clients match
 * on them, but the commands in them get their names here.
 */
export function errorText(thrown: unknown): string {
  // This one word is all that Node.js says about an answer that breaks off.
  if (errnoOf(thrown) === 'ECONNRESET' && messageOf(thrown) === 'aborted')
    return 'the connection broke before the answer was complete'
  return escapeInLines(
    thrown instanceof DaemonError
      ? `Error response from daemon: ${thrown.message.replace(dockerCommand, 'skep ')}`
      : messageOf(thrown),
  )
}
