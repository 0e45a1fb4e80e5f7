import { StatusError } from '#base/errors.js'

/** The error for an operation whose caller disconnected. */
export function toAbortError(signal: AbortSignal): Error {
  return signal.reason instanceof Error ? signal.reason : new StatusError('cancelled', 'the caller went away')
}
