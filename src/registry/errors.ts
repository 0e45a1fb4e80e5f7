import { errnoOf, messageOf, StatusError, type ErrorKind } from '#base/errors.js'
import { familiarName, familiarRepository, type Reference } from '#model/images/image-reference.js'

/** One entry of a registry's error document (distribution specification, "Error Codes"). */
export interface RegistryProblem {
  /** `MANIFEST_UNKNOWN`, ... */
  code: string
  message: string
}

/** A registry's refusal, with Docker's text: `manifest unknown: manifest unknown`. */
export class RegistryError extends Error {
  override readonly name = 'RegistryError'
  constructor(
    readonly status: number,
    readonly problems: readonly RegistryProblem[],
    message: string,
    /** How long the registry asks to wait, in milliseconds. */
    readonly retryAfterMs?: number,
  ) {
    super(message)
  }

  get code(): string {
    return this.problems[0]?.code ?? ''
  }

  /** Whether the failure may be temporary: the registry is overloaded or broken. */
  get passing(): boolean {
    return this.status >= 500 || this.status === 429 || this.status === 408
  }
}

/** A failed or lost connection. */
export class ConnectionError extends Error {
  override readonly name = 'ConnectionError'
  constructor(
    message: string,
    /** Whether the request never reached a server with this protocol. */
    readonly neverConnected: boolean,
    cause: unknown,
  ) {
    super(message, { cause })
  }

  /** Whether the server's certificate could not be verified. */
  get isUntrusted(): boolean {
    return isCertificateProblem(errnoOf(this.cause) ?? '')
  }
}

/** The content differs from what the registry or manifest announced. Retrying would not help. */
export class ContentMismatchError extends Error {
  override readonly name = 'ContentMismatchError'
}

/** The code of errors for a server that was reached and then fell silent. */
export const stalledCode = 'ESTALLED'

/** Codes for a server that cannot be reached now, but may be soon. */
const outageCodes = new Set(['ECONNREFUSED', 'EAI_AGAIN', 'EHOSTUNREACH', 'ENETUNREACH', 'ETIMEDOUT'])

/** Whether a server cannot be reached for a reason that may pass. */
export function isOutage(thrown: unknown): boolean {
  return thrown instanceof ConnectionError && outageCodes.has(errnoOf(thrown.cause) ?? '')
}

const neverConnectedCodes = new Set([
  'ECONNREFUSED',
  'ENOTFOUND',
  'EAI_AGAIN',
  'EHOSTUNREACH',
  'ENETUNREACH',
  'EPROTO',
  'ETIMEDOUT',
])

const ambiguousCodes = new Set(['ETIMEDOUT', 'EHOSTUNREACH', 'ENETUNREACH'])

/** Why a server was not reached, with Docker's text. */
export function connectionFailure(url: URL, thrown: unknown): string {
  const code = errnoOf(thrown) ?? ''
  const port = url.port === '' ? (url.protocol === 'https:' ? '443' : '80') : url.port
  const at = `${url.hostname}:${port}`
  switch (code) {
    case 'ECONNREFUSED':
      return `dial tcp ${at}: connect: connection refused`
    case 'ENOTFOUND':
      return `dial tcp: lookup ${url.hostname}: no such host`
    case 'EAI_AGAIN':
      return `dial tcp: lookup ${url.hostname}: temporary failure in name resolution`
    case 'EHOSTUNREACH':
      return `dial tcp ${at}: connect: no route to host`
    case 'ENETUNREACH':
      return `dial tcp ${at}: connect: network is unreachable`
    case 'ETIMEDOUT':
      return `dial tcp ${at}: i/o timeout`
    case 'ECONNRESET':
    case 'EPIPE':
      return 'connection reset by peer'
    case 'EPROTO':
    case 'ERR_SSL_WRONG_VERSION_NUMBER':
      return 'http: server gave HTTP response to HTTPS client'
    default:
      return isCertificateProblem(code) ? `tls: failed to verify certificate: ${messageOf(thrown)}` : messageOf(thrown)
  }
}

/** The error for a failed connection. `method` and `url` describe the request. */
export function connectionError(method: string, url: URL, thrown: unknown): ConnectionError {
  const code = errnoOf(thrown) ?? ''
  const verb = method[0] + method.slice(1).toLowerCase()
  const never =
    !wasConnected(thrown) && (neverConnectedCodes.has(code) || code.startsWith('ERR_SSL') || isCertificateProblem(code))
  return new ConnectionError(`${verb} "${url.origin}${url.pathname}": ${connectionFailure(url, thrown)}`, never, thrown)
}

/** The kernel reports some lost connections with the same codes as servers that cannot be reached. */
function wasConnected(thrown: unknown): boolean {
  const syscall = thrown instanceof Error && 'syscall' in thrown ? thrown.syscall : undefined
  return ambiguousCodes.has(errnoOf(thrown) ?? '') && (syscall === 'read' || syscall === 'write')
}

function isCertificateProblem(code: string): boolean {
  return /CERT|SELF_SIGNED|UNABLE_TO_|ERR_TLS/.test(code)
}

/** The error for a failed pull or look-up, with Docker's text. */
export function explainRead(thrown: unknown, reference: Reference): unknown {
  if (!(thrown instanceof RegistryError)) return explain(thrown)
  switch (thrown.code) {
    case 'DENIED':
      return new StatusError(
        'notFound',
        `pull access denied for ${familiarRepository(reference)}, repository does not exist or may require 'docker login': ${thrown.message}`,
        { cause: thrown },
      )
    case 'MANIFEST_UNKNOWN':
      return new StatusError('notFound', `manifest for ${familiarName(reference)} not found: ${thrown.message}`, {
        cause: thrown,
      })
    case 'NAME_UNKNOWN':
      return new StatusError('notFound', `repository ${familiarRepository(reference)} not found: ${thrown.message}`, {
        cause: thrown,
      })
    default:
      // Docker's text does not say which of a stack's or a build's images it is about.
      return new StatusError(kindOfStatus(thrown.status), `${thrown.message} (image ${familiarName(reference)})`, {
        cause: thrown,
      })
  }
}

/** Converts a refusal or failed connection to an error of the catalogue. Others stay unchanged. */
export function explain(thrown: unknown): unknown {
  if (thrown instanceof RegistryError)
    return new StatusError(kindOfStatus(thrown.status), thrown.message, { cause: thrown })
  if (thrown instanceof ConnectionError || thrown instanceof ContentMismatchError) {
    return new StatusError('internal', thrown.message, { cause: thrown })
  }
  return thrown
}

function kindOfStatus(status: number): ErrorKind {
  if (status === 401) return 'unauthorized'
  if (status === 403) return 'forbidden'
  if (status === 404) return 'notFound'
  if (status === 429) return 'exhausted'
  if (status >= 500) return 'unavailable'
  return 'internal'
}
