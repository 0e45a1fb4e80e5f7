import { X509Certificate } from 'node:crypto'
import { splitPem } from './root-ca.js'

/** A certificate with the times between which it is valid. */
export interface DatedCertificate {
  pem: string
  certificate: X509Certificate
  /** The common name, or else the whole subject. It is shortened and has no control characters. */
  name: string
  notBeforeMs: number
  notAfterMs: number
}

const nameLengthMax = 64
/** The checks read the same few texts every few seconds, and parsing takes longer than the checks. */
const parsed = new Map<string, readonly DatedCertificate[]>()
const parsedMax = 256

/** The certificates of a PEM text. Damaged ones are left out. */
export function readDated(text: string): readonly DatedCertificate[] {
  const all = parsed.get(text) ?? splitPem(text).flatMap((pem) => readOne(pem) ?? [])
  if (parsed.size >= parsedMax && !parsed.has(text)) parsed.clear()
  parsed.set(text, all)
  return all
}

function readOne(pem: string): DatedCertificate | undefined {
  try {
    const certificate = new X509Certificate(pem)
    // Node.js gives no subject at all for an empty one.
    const subject = (certificate.subject as string | undefined) ?? ''
    const name = (/^CN=(.+)$/m.exec(subject)?.[1] ?? subject).replace(/[\p{C}"]+/gu, ' ').slice(0, nameLengthMax)
    const [notBeforeMs, notAfterMs] = [Date.parse(certificate.validFrom), Date.parse(certificate.validTo)]
    return { pem, certificate, name, notBeforeMs, notAfterMs }
  } catch {
    return undefined
  }
}

/** The certificate that ends a chain. */
export function firstToEnd(all: readonly DatedCertificate[]): DatedCertificate | undefined {
  return all.toSorted((a, b) => a.notAfterMs - b.notAfterMs)[0]
}

/** The certificate that ends a list of trusted CAs, in which a successor often stands beside an old one. */
export function lastToEnd(all: readonly DatedCertificate[]): DatedCertificate | undefined {
  return all.toSorted((a, b) => a.notAfterMs - b.notAfterMs).at(-1)
}

/**
 * A node's certificate, the intermediates that it needs, and its root. The certificate that links two roots is not needed
 * once the new root is trusted. Empty if the chain leads to none of the roots.
 */
export function findPathToRoot(chainPem: string, rootsPem: string): DatedCertificate[] {
  const chain = readDated(chainPem)
  for (const [at, { certificate }] of chain.entries()) {
    const root = lastToEnd(readDated(rootsPem).filter((one) => certificate.verify(one.certificate.publicKey)))
    if (root) return [...chain.slice(0, at + 1), root]
  }
  return []
}
