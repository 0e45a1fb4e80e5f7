import { kindOf, type ErrorKind } from '#base/errors.js'

/** The HTTP status for each kind of error. Defined only here. */
export const statusOfKind: Record<ErrorKind, number> = {
  invalid: 400,
  unauthorized: 401,
  forbidden: 403,
  notFound: 404,
  conflict: 409,
  notModified: 304,
  outOfSequence: 500,
  exhausted: 429,
  unavailable: 503,
  deadline: 504,
  cancelled: 499,
  unsupported: 501,
  internal: 500,
}

/** The HTTP status for anything thrown. */
export function httpStatusOf(thrown: unknown): number {
  return statusOfKind[kindOf(thrown)]
}
