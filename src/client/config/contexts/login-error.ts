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
