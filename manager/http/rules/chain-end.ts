import type { IssuedCertificate } from '#model/http/http-certificate.js'
import { firstToEnd, readDated, type DatedCertificate } from '#pki/certificate-dates.js'
import { splitPem } from '#pki/root-ca.js'
import { certificateIn } from './route-secrets.js'
import type { ReadTx } from '../../store/store.js'

/** The certificates of a thousand routes are judged every few seconds. */
const issuersOfChains = new WeakMap<IssuedCertificate, string>()

/** The issuer in the chain that ends before the certificate does, if there is one. */
export function findEarlierIntermediate(issued: IssuedCertificate): DatedCertificate | undefined {
  const issuersPem = issuersOfChains.get(issued) ?? splitPem(issued.chainPem).slice(1).join('')
  issuersOfChains.set(issued, issuersPem)
  return findEarlier(issuersPem, issued)
}

/** Like `findEarlierIntermediate`, but the root in a user's secret counts too. */
export function findEarlierIssuer(tx: ReadTx, issued: IssuedCertificate): DatedCertificate | undefined {
  const secret = issued.source === 'secret' ? tx.get('secret', issued.origin) : undefined
  try {
    if (secret) return findEarlier(certificateIn(secret.spec).issuersPem, issued)
  } catch {
    // A secret without a usable certificate has its own error.
  }
  return findEarlierIntermediate(issued)
}

function findEarlier(issuersPem: string, { notAfterMs }: IssuedCertificate): DatedCertificate | undefined {
  return firstToEnd(readDated(issuersPem).filter((issuer) => issuer.notAfterMs < notAfterMs))
}
