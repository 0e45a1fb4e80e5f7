/** An ssh login has failed or is lost, so the next request to its host logs in again. */
export class LoginError extends Error {
  constructor(
    message: string,
    /** Whether the host has turned the user away. Hosts ban an address after a few refusals. */
    readonly isRefused: boolean,
    cause?: unknown,
  ) {
    super(message, { cause })
  }
}

/** Returns the `LoginError` that an error is, or has among its causes. */
export function findLoginError(thrown: unknown): LoginError | undefined {
  if (thrown instanceof LoginError) return thrown
  return thrown instanceof Error ? findLoginError(thrown.cause) : undefined
}

/** The cause and the remedy, if OpenSSH has `said` that it distrusts the host at `url`, or that the host refuses the user. */
export function explainRefusal(url: string, said: string): string | undefined {
  // ssh takes no path of a socket.
  const command = `ssh ${url.split('/', 3).join('/')}`
  if (/Host key for .* has changed|IDENTIFICATION HAS CHANGED/.test(said))
    return `its host key has changed: run "${command}", which says what to do`
  if (said.includes('Host key verification failed'))
    return `its host key is unknown: run "${command}" once, and compare the fingerprint`
  if (said.includes('Permission denied (')) return `it refuses the login: make "${command}" work, or name another user`
  return undefined
}
