/** The rows of the proxies' network that have keys and hashes. Nodes keep them in memory only. Values are JSON. */

/** Followed by a name. The value is a `CertificateRow`. */
export const certificateKeyPrefix = 'certificate/'
/** Followed by the name of a secret. The value is a text with lines of `USER:HASH`. */
export const usersKeyPrefix = 'users/'
/** The value is a text. */
export const acmeThumbprintKey = 'acme-thumbprint'
/** Followed by a name whose certificate is not from ACME, so that its challenges go to its tasks. */
export const notOrderedKeyPrefix = 'not-ordered/'

export interface CertificateRow {
  chainPem: string
  keyPem: string
}

/**
 * The name of the certificate for clients that ask for a name without one. They get a warning that they can
 * understand, instead of a broken handshake.
 */
export const fallbackCertificateName = 'no-certificate.skep.invalid'
