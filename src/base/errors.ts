/**
 * The error catalogue. Every failure that a caller can react to is a `StatusError` with one of these kinds. HTTP and
 * gRPC each map a kind to a status in one place. The project writes a kind as a string, `'notFound'`; the object is for
 * users of the client library, and to list the kinds.
 */
export const ErrorKind = {
  /** The request is wrong, and repeating it cannot succeed. HTTP 400. */
  invalid: 'invalid',
  /** Missing or wrong credentials. HTTP 401. */
  unauthorized: 'unauthorized',
  /** The caller is known but not allowed. HTTP 403. */
  forbidden: 'forbidden',
  /** The named thing does not exist. HTTP 404. */
  notFound: 'notFound',
  /** The name is taken, or the object's state forbids the operation. HTTP 409. */
  conflict: 'conflict',
  /** The object already has the requested state. HTTP 304. */
  notModified: 'notModified',
  /** The object changed since it was read: "update out of sequence". HTTP 500, as Docker answers. */
  outOfSequence: 'outOfSequence',
  /** A limit of this daemon was reached. HTTP 429. */
  exhausted: 'exhausted',
  /** Not possible now or on this node: no leader, not a manager, shutting down. HTTP 503. */
  unavailable: 'unavailable',
  /** It took too long. HTTP 504. */
  deadline: 'deadline',
  /** The caller went away or cancelled. HTTP 499. */
  cancelled: 'cancelled',
  /** Not supported. HTTP 501. */
  unsupported: 'unsupported',
  /** A bug or a failing host. HTTP 500. */
  internal: 'internal',
} as const
export type ErrorKind = (typeof ErrorKind)[keyof typeof ErrorKind]

/**
 * Errors that a caller tells from others of their kind. A code travels beside the message over HTTP, gRPC and the
 * questions to nodes, so the message can be reworded. A code is never renamed, because other releases send and read it.
 */
export const errorCodes = [
  /** The daemon does not know the route. */
  'no-route',
  /** An authorization plugin has refused the request. */
  'denied-by-plugin',
  'not-a-manager',
  /** A new node has several addresses, and none was named. */
  'several-addresses',
  /** The kind `outOfSequence`, for which the Engine API has no status. */
  'out-of-sequence',
  'no-such-image',
  /** The managers have refused a request for several changes as a whole. */
  'changes-refused',
  /** The change has concerns, so the managers make it only for a client that names its plan. */
  'needs-consent',
  /** The secret stays, because it opens backups. */
  'secret-kept',
  /** The node has no session with the managers, or lost it before it answered. */
  'no-session',
  /** The caller is a node that was removed from the swarm. */
  'node-removed',
  /** The node has not answered a question in time. */
  'late-answer',
  /** The node has no record of the volume's move. */
  'unknown-move',
  /** A copy of a volume would have frozen its containers for too long. */
  'pause-limit',
  /** A running container is in the way of a restore. */
  'volume-in-use',
  /** A copy or a restore does not fit on the node's disk. */
  'no-room',
  /** The node has no staged data for the restore, so it has to be staged again. */
  'not-staged',
  /** The node no longer has a kept set, or has given up the attempt to make it. */
  'not-kept',
  'repository-gone',
  'repository-password',
  'repository-damaged',
  /** The credentials of a repository may not delete its files. */
  'delete-refused',
  /** The OCI runtime is missing, or cannot be run. */
  'broken-runtime',
  /** A step of a build reads files that the client has left out. */
  'source-not-sent',
] as const
export type ErrorCode = (typeof errorCodes)[number]

/** An error with a kind from the catalogue. Its message names the object and the remedy. */
export class StatusError extends Error {
  override readonly name = 'StatusError'
  /** It is not named `code`, which is the errno of Node.js. */
  declare readonly errorCode?: ErrorCode
  constructor(
    readonly kind: ErrorKind,
    message: string,
    options?: { cause?: unknown; errorCode?: ErrorCode | undefined },
  ) {
    super(message, options)
    if (options?.errorCode) this.errorCode = options.errorCode
  }
}

/** The message of anything that was thrown. */
export function messageOf(thrown: unknown): string {
  return thrown instanceof Error ? thrown.message : String(thrown)
}

/** The kind of anything that was thrown. `internal` for everything but a `StatusError`. */
export function kindOf(thrown: unknown): ErrorKind {
  return thrown instanceof StatusError ? thrown.kind : 'internal'
}

/** The code of anything that was thrown, if it has one. */
export function errorCodeOf(thrown: unknown): ErrorCode | undefined {
  return thrown instanceof StatusError ? thrown.errorCode : undefined
}

/** The code that a peer has sent. Undefined if it has sent none, or one of a later release. */
export function parseErrorCode(sent: unknown): ErrorCode | undefined {
  return errorCodes.find((code) => code === sent)
}

/** The error with another message, and the same kind and code. */
export function withMessage(thrown: unknown, message: string): StatusError {
  return new StatusError(kindOf(thrown), message, { errorCode: errorCodeOf(thrown) })
}

/** The `code` of a Node.js system error (`ENOENT`, `EEXIST`, ...), or undefined. */
export function errnoOf(thrown: unknown): string | undefined {
  if (thrown instanceof Error && 'code' in thrown && typeof thrown.code === 'string') return thrown.code
  return undefined
}

/** Each creates an error of the kind in its name. `cause` is the original error, if any. */
export const invalid = (message: string, cause?: unknown) => new StatusError('invalid', message, { cause })
export const notFound = (message: string, cause?: unknown) => new StatusError('notFound', message, { cause })
export const conflict = (message: string, cause?: unknown) => new StatusError('conflict', message, { cause })
export const unavailable = (message: string, cause?: unknown) => new StatusError('unavailable', message, { cause })
export const internal = (message: string, cause?: unknown) => new StatusError('internal', message, { cause })
