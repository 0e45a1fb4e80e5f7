import type { ClusterSpec } from '#model/cluster.js'
import type { Node } from '#model/node.js'
import { parseCertificate } from './root-ca.js'

/** The grace is this many lifetimes of a certificate, so whoever shortens the one shortens the other. */
const lifetimesOfGrace = 3

/** How long an admin's consent waits for its node. */
export const readmissionMs = 7 * 24 * 3600_000

/** How long after the end of its certificate a node returns without an admin. */
export const graceMsOf = ({ ca }: Pick<ClusterSpec, 'ca'>): number => (lifetimesOfGrace * ca.nodeCertExpiryNs) / 1e6

export interface Validity {
  notBeforeMs: number
  notAfterMs: number
}

export const isValidAt = ({ notBeforeMs, notAfterMs }: Validity, nowMs: number): boolean =>
  nowMs >= notBeforeMs && nowMs < notAfterMs

/** The leader asks this of each node that is down every few seconds, and parsing would be most of that work. */
const validities = new WeakMap<Node['certificate'], Validity | undefined>()

/** The dates of the last certificate that was issued for a node. Undefined if it has none. */
export function lastValidityOf({ certificate }: Pick<Node, 'certificate'>): Validity | undefined {
  if (!validities.has(certificate)) validities.set(certificate, readValidity(certificate.certificatePem ?? ''))
  return validities.get(certificate)
}

function readValidity(pem: string): Validity | undefined {
  try {
    const { validFrom, validTo } = parseCertificate(pem)
    return { notBeforeMs: Date.parse(validFrom), notAfterMs: Date.parse(validTo) }
  } catch {
    return undefined
  }
}

export function isPastGrace(node: Pick<Node, 'certificate'>, spec: Pick<ClusterSpec, 'ca'>, nowMs: number): boolean {
  return nowMs >= (lastValidityOf(node)?.notAfterMs ?? Infinity) + graceMsOf(spec)
}

export const isReadmitted = ({ certificate }: Pick<Node, 'certificate'>, nowMs: number): boolean =>
  nowMs < (certificate.readmittedUntilMs ?? -Infinity)
