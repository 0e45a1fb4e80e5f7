import { rfc3339 } from '#base/clock.js'
import { asn1 } from './asn1.js'
import type { Certificate } from './certificate.js'
import { Extension } from './certificate.js'

const chainLengthMax = 8
/** A certificate with any other critical extension is refused. */
const handled: readonly string[] = Object.values(Extension)
/** Signature algorithms with MD5 and SHA-1, which can be forged. */
const weakAlgorithms = ['1.2.840.113549.1.1.4', '1.2.840.113549.1.1.5', '1.2.840.10045.4.1']

export interface ChainRules {
  roots: readonly Certificate[]
  /** Certificates that may link the first one to a root. They are not trusted by themselves. */
  intermediates: readonly Certificate[]
  /** The time at which every certificate of the chain has to be valid. */
  atMs: number
  /** The use that every certificate of the chain has to allow: one of `Purpose`. */
  purpose: string
}

/**
 * Checks that a certificate leads to a trusted root, by the rules of RFC 5280, section 6. Returns the root. Throws with
 * the reason if there is no such chain.
 */
export function requireChain(first: Certificate, rules: ChainRules): Certificate {
  const visited = new Set<Certificate>()
  const search = (certificate: Certificate, below: number): Certificate | string => {
    visited.add(certificate)
    const problem = problemOf(certificate, rules)
    if (problem !== undefined) return problem
    const root = rules.roots.find(({ x509 }) => x509.raw.equals(certificate.x509.raw))
    if (root) return root
    let failure = `no trusted authority issued the certificate of ${certificate.title}`
    if (below >= chainLengthMax || weakAlgorithms.includes(certificate.fields.algorithm)) return failure
    for (const issuer of [...rules.roots, ...rules.intermediates]) {
      const { x509 } = certificate
      if (visited.has(issuer) || !x509.checkIssued(issuer.x509) || !x509.verify(issuer.x509.publicKey)) continue
      if (!mayIssue(issuer, below)) {
        failure = `the certificate of ${issuer.title} may not issue that of ${certificate.title}`
        continue
      }
      const found = search(issuer, below + 1)
      if (typeof found !== 'string') return found
      failure = found
    }
    return failure
  }
  const found = search(first, 0)
  if (typeof found === 'string') throw new Error(found)
  return found
}

function problemOf(certificate: Certificate, { atMs, purpose }: ChainRules): string | undefined {
  const invalid = validityProblem(certificate, atMs)
  if (invalid !== undefined) return invalid
  if (!certificate.allows(purpose)) return `the certificate of ${certificate.title} is for another purpose`
  const unknown = [...certificate.fields.extensions].find(
    ([type, { isCritical }]) => isCritical && !handled.includes(type),
  )
  return unknown && `the certificate of ${certificate.title} has the unknown extension ${unknown[0]}`
}

/** Why a certificate was not valid at a time. */
export function validityProblem({ fromMs, toMs, title }: Certificate, atMs: number): string | undefined {
  const at = rfc3339(atMs)
  if (atMs > toMs) return `the certificate of ${title} expired on ${rfc3339(toMs)}, before ${at}`
  return atMs < fromMs ? `the certificate of ${title} is valid from ${rfc3339(fromMs)}, after ${at}` : undefined
}

/** `below` is the number of authorities between this one and the first certificate. */
function mayIssue(issuer: Certificate, below: number): boolean {
  const constraints = issuer.extension(Extension.constraints, asn1().x509.BasicConstraints)
  return issuer.x509.ca && constraints !== undefined && (constraints.pathLenConstraint ?? Infinity) >= below
}
