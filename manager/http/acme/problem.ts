import type { IncomingHttpHeaders } from 'node:http'

const typePrefix = 'urn:ietf:params:acme:error:'
const textLengthMax = 600
const subproblemsMax = 5

/** A refusal by the authority: a problem document (RFC 8555, 6.7), or an answer that breaks the protocol. */
export class AcmeProblem extends Error {
  override readonly name = 'AcmeProblem'
  constructor(
    message: string,
    /** The problem's type without its prefix, such as `badNonce`. Empty if there is none. */
    readonly type = '',
    /** The HTTP status of the refused request, or 0 if the problem is part of an order or challenge. */
    readonly status = 0,
    readonly retryAfterMs = 0,
  ) {
    super(message)
  }
}

/** The authority cannot be reached or is out of order. A request may succeed if it is repeated later. */
export class AuthorityAway extends Error {
  override readonly name = 'AuthorityAway'
  constructor(
    message: string,
    /** The HTTP status, or 0 without an answer. */
    readonly status = 0,
    readonly retryAfterMs = 0,
  ) {
    super(message)
  }
}

/** The name does not lead to the swarm. Finding that out has cost no order. */
export class NameUnreachable extends Error {}

/** The members of a JSON object. Any other value has none. */
export function membersOf(value: unknown): Record<string, unknown> {
  return typeof value === 'object' && value !== null ? (value as Record<string, unknown>) : {}
}

/** The type of a problem document, and its text with the subproblems' texts (RFC 8555, 6.7.1). */
export function readProblem(document: unknown): { type: string; text: string } {
  const { subproblems } = membersOf(document)
  const parts = Array.isArray(subproblems) ? (subproblems as unknown[]).slice(0, subproblemsMax) : []
  const texts = [document, ...parts].map((part) => {
    const { detail, identifier } = membersOf(part)
    const { value } = membersOf(identifier)
    const type = typeOf(part)
    const subject = typeof value === 'string' ? `${value}: ` : ''
    return `${subject}${typeof detail === 'string' ? detail : ''}${type && ` (${type})`}`.trim()
  })
  return { type: typeOf(document), text: printable(texts.filter((text) => text !== '').join('; ')) }
}

function typeOf(document: unknown): string {
  const { type } = membersOf(document)
  return typeof type === 'string' && type.startsWith(typePrefix) ? type.slice(typePrefix.length) : ''
}

/** Text of another party as one short line, safe for a terminal. */
export function printable(text: string, lengthMax = textLengthMax): string {
  return text.slice(0, lengthMax).replace(/[\p{C}\s]+/gu, ' ')
}

/** The longest limit of Let's Encrypt lasts a week. A wrong header must not stop renewals for longer. */
export const retryAfterMaxMs = 7 * 24 * 3_600_000

/** The pause that `Retry-After` asks for, as seconds or a date (RFC 9110, 10.2.3). 0 without one. */
export function retryAfterMs(headers: IncomingHttpHeaders, nowMs: number): number {
  const text = headers['retry-after']?.trim() ?? ''
  const pauseMs = /^\d+$/.test(text) ? Number(text) * 1_000 : Date.parse(text) - nowMs
  return pauseMs > 0 ? Math.min(pauseMs, retryAfterMaxMs) : 0
}
