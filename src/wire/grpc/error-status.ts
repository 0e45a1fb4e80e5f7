import { Metadata, status as Status, type ServiceError } from '@grpc/grpc-js'
import { parseErrorCode, errorCodeOf, kindOf, messageOf, StatusError, type ErrorKind } from '#base/errors.js'
import { errorKinds, grpcMessageLengthMax, grpcStatusCodes } from '#base/grpc-status.js'
import type { CallFailure } from '../batch/batch-messages.js'

/**
 * `unavailable`, and the call certainly had no effect: there was no connection, or the manager does not lead. Any such
 * call can safely be repeated.
 */
export class NotAppliedError extends StatusError {
  constructor(message: string, options?: { cause?: unknown }) {
    super('unavailable', message, options)
  }
}

/** `unavailable`, and the leader's last word on a call: repeating it cannot change the outcome. */
export class FinalAnswerError extends StatusError {
  constructor(message: string) {
    super('unavailable', message)
  }
}

/** The host answers that no process listens at the address. A manager that is only slow or frozen never causes this. */
export class ConnectionRefusedError extends NotAppliedError {}

/** `forbidden`: only managers may make the call, and the caller is not a manager, or no longer one. */
export class NotAManagerError extends StatusError {
  constructor(path: string, nodeId: string, why: string) {
    super('forbidden', `${path} is for manager nodes; node ${nodeId} ${why}`)
  }

  /** The error as another manager reports it. */
  static fromMessage(message: string): NotAManagerError {
    return Object.assign(new NotAManagerError('', '', ''), { message })
  }
}

const kindKey = 'skep-error-kind'
const codeKey = 'skep-error-code'
const notDoneKey = 'skep-not-done'
const finalKey = 'skep-final'
const notAManagerKey = 'skep-not-a-manager'

/** The gRPC error for anything thrown. The kind is sent besides the code, which is less precise. */
export function toStatus(thrown: unknown): Error & { code: Status; details: string; metadata: Metadata } {
  const kind = kindOf(thrown)
  const metadata = new Metadata()
  metadata.set(kindKey, kind)
  const errorCode = errorCodeOf(thrown)
  if (errorCode) metadata.set(codeKey, errorCode)
  if (thrown instanceof NotAppliedError) metadata.set(notDoneKey, '1')
  if (thrown instanceof FinalAnswerError) metadata.set(finalKey, '1')
  if (thrown instanceof NotAManagerError) metadata.set(notAManagerKey, '1')
  const details = messageOf(thrown).slice(0, grpcMessageLengthMax)
  return Object.assign(new Error(details), { code: grpcStatusCodes[kind], details, metadata })
}

/** As `toStatus`, for a call in a batch. */
export function toFailure(thrown: unknown): CallFailure {
  const message = messageOf(thrown).slice(0, grpcMessageLengthMax)
  const errorCode = errorCodeOf(thrown)
  return {
    kind: kindOf(thrown),
    message,
    notApplied: thrown instanceof NotAppliedError,
    ...(errorCode && { errorCode }),
  }
}

/** The error for the caller of a failed call in a batch. */
export function fromFailure({ kind, message, notApplied, errorCode }: CallFailure): StatusError {
  if (notApplied) return new NotAppliedError(message)
  return new StatusError(kind in grpcStatusCodes ? (kind as ErrorKind) : 'internal', message, {
    errorCode: parseErrorCode(errorCode),
  })
}

/** The error for a caller that cancelled its call. */
export function abortError(signal: AbortSignal | undefined): Error {
  return signal?.reason instanceof StatusError
    ? signal.reason
    : new StatusError('cancelled', 'the call was cancelled', { cause: signal?.reason })
}

/** The error for the caller of a failed call to `address`. */
export function fromStatus(thrown: unknown, address: string): StatusError {
  if (!isServiceError(thrown)) {
    return thrown instanceof StatusError ? thrown : new StatusError('internal', messageOf(thrown), { cause: thrown })
  }
  const details = thrown.details
  const said = thrown.metadata?.get(kindKey)[0]
  if (typeof said === 'string' && said in grpcStatusCodes) {
    if (thrown.metadata.get(notDoneKey).length > 0) return new NotAppliedError(details)
    if (thrown.metadata.get(finalKey).length > 0) return new FinalAnswerError(details)
    if (thrown.metadata.get(notAManagerKey).length > 0) return NotAManagerError.fromMessage(details)
    const errorCode = parseErrorCode(thrown.metadata.get(codeKey)[0])
    return new StatusError(said as ErrorKind, details, { errorCode })
  }
  // It does not come from a handler, but from the connection or the library.
  if (
    /No connection established|Name resolution failed|Channel closed before call started|has been shut down/i.test(
      details,
    )
  ) {
    return new NotAppliedError(`cannot connect to ${address}: ${connectionReason(details)}`, { cause: thrown })
  }
  if (
    /RST_STREAM|Connection dropped|ECONN|socket|GOAWAY|Call cancelled/i.test(details) &&
    thrown.code !== Status.DEADLINE_EXCEEDED
  ) {
    return new StatusError('unavailable', `connection to ${address} was lost: ${details}`, { cause: thrown })
  }
  if (thrown.code === Status.UNIMPLEMENTED && details.includes('/skep.v1.Control/'))
    return new StatusError('unsupported', `the leader at ${address} runs an older release of skep: upgrade it first`, {
      cause: thrown,
    })
  const kind = errorKinds.get(thrown.code) ?? 'internal'
  return new StatusError(kind, kind === 'deadline' ? `no answer from ${address} in time` : `${address}: ${details}`, {
    cause: thrown,
  })
}

function connectionReason(details: string): string {
  return /Last error: (.*?)(?:\. Resolution note:.*)?$/s.exec(details)?.[1] ?? details
}

function isServiceError(thrown: unknown): thrown is ServiceError {
  return thrown instanceof Error && 'code' in thrown && typeof thrown.code === 'number' && 'details' in thrown
}
