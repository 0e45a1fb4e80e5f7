import type { Delegation } from './dns-challenge.js'
import { letsEncryptStagingUrl } from './http-settings.js'
import type { Meta } from '../object.js'

/** Who provides a certificate: an ACME authority, the swarm's own authority, or the user in a secret. */
export type CertificateSource = 'acme' | 'swarm' | 'secret'

/** The certificate for one name of the routes. It has private keys: no API, event or log line may show a record. */
export interface HttpCertificate {
  /** The name in lower case: `app.example.com`, `*.example.com`, or an IP address without brackets. */
  id: string
  meta: Meta
  /** The source that the routes ask for. Until it delivers, `issued` may be from another one. */
  source: CertificateSource
  /** The certificate that the proxies serve. */
  issued?: IssuedCertificate
  /** An ACME order in progress, which the next leader continues. */
  order?: AcmeOrder
  /** For a wildcard whose owner has delegated its challenge. Nodes run no name server without it. */
  delegation?: Delegation
  /** When the ACME authority wants `issued` renewed (RFC 9773). */
  renewal?: RenewalWindow
  /** Why the last attempt to get a certificate failed. Empty after a success. */
  error: string
  /** Failed attempts since the last success. */
  failures: number
  /** No attempt is made before this time. 0 means at once. */
  nextAttemptAtMs: number
  /** A digest of the ACME settings of the failed attempts. Other settings need not wait. */
  failedSettings: string
  /** Since when no route has the name. 0 while one has. */
  unusedSinceMs: number
  /** Set when `issued` ends soon. Stored so that its event comes once. */
  isExpiring: boolean
}

export interface IssuedCertificate {
  source: CertificateSource
  /** The URL of the ACME directory, the id of the secret's version, or the digest of the swarm's root. */
  origin: string
  /** The certificate, then its intermediates. */
  chainPem: string
  keyPem: string
  notBeforeMs: number
  notAfterMs: number
}

export interface AcmeOrder {
  accountUrl: string
  /** Empty until the authority has accepted the order. */
  url: string
  /** The key of the certificate that is ordered. */
  keyPem: string
  /** When the order was placed, and later when it was finalized. The authority has a day for each step. */
  startedAtMs: number
  /** The TXT record for a wildcard's challenge. It is stored before the challenge starts. */
  challengeText?: string
}

export interface RenewalWindow {
  startMs: number
  endMs: number
  /** The moment in the window that the leader has chosen. */
  renewAtMs: number
  /** When to ask the authority again. */
  checkAtMs: number
}

/** The swarm's account at its ACME authority. The table has at most one row. */
export interface AcmeAccount {
  /** The URL of the directory. */
  id: string
  meta: Meta
  keyPem: string
  /** The key's thumbprint (RFC 7638), with which every node answers challenges. It is public. */
  thumbprint: string
  /** Empty until the authority has registered the key. */
  url: string
  /** The e-mail address that the authority knows. */
  email: string
  /** The ID of the external account to which the key is bound, or empty. Absent if not known: see `adoptBinding`. */
  eabKeyId?: string
  /** Each new order moves this time ahead. It limits how many are placed, also across leaders. */
  ordersPaidUntilMs: number
  /** Why the authority cannot be used. This and the next three fields are as in `HttpCertificate`. */
  error: string
  failures: number
  nextAttemptAtMs: number
  failedSettings: string
}

/** The id of the only row of the table `httpAuthority`. */
export const httpAuthorityId = 'swarm'

/** The authority that signs certificates for private names. The nodes' certificates have another one. */
export interface HttpAuthority {
  id: string
  meta: Meta
  certPem: string
  keyPem: string
}

/** A test certificate would break a site that works, so it replaces a real one only at that one's end. 0 otherwise. */
export function keptUntilMs({ issued }: HttpCertificate, directoryUrl: string): number {
  const isReal = issued?.source === 'acme' && issued.origin !== letsEncryptStagingUrl
  return isReal && directoryUrl === letsEncryptStagingUrl ? issued.notAfterMs : 0
}

/** The wildcard that covers a name: `*.example.com` for `app.example.com`. */
export const wildcardOf = (name: string): string => name.replace(/^[^.]+/, '*')
