import { errorCodeOf, StatusError } from '#base/errors.js'

/**
 * The error for a failed request. If the daemon lacks one of skep's own routes, that is `unsupported` with the code
 * `no-route`, because callers take `notFound` for an answer about their object.
 */
export function explainMissingRoute(thrown: unknown, method: string, path: string): unknown {
  if (errorCodeOf(thrown) !== 'no-route' || !path.startsWith('/skep/')) return thrown
  return new StatusError(
    'unsupported',
    `this daemon is Docker's engine or another release of skep: it lacks ${method} ${path}. For Docker's engine, use the docker command, or move to skep with "skep migrate"`,
    { cause: thrown, errorCode: 'no-route' },
  )
}
