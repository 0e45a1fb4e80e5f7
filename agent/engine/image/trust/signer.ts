import { createHash } from 'node:crypto'
import { asn1 } from './asn1.js'
import { isWithin, rootsAt, type Authorities } from './authorities.js'
import { Certificate, Purpose } from './certificate.js'
import { requireChain } from './certificate-chain.js'
import type { ImageSignature } from './signature.js'
import { requireTimestamp } from './timestamp.js'
import { requireLogged } from './transparency-log.js'
import { isSigned, spkiOf, type TrustedKey } from './trusted-key.js'
import { SignatureFault } from './signature-fault.js'

/** The issuer of an identity, in certificates by Fulcio (github.com/sigstore/fulcio, docs/oid-info.md). */
const issuerNumbers = ['1.3.6.1.4.1.57264.1.8', '1.3.6.1.4.1.57264.1.1'] as const

/** Accepts the certificates that Fulcio issues for a few minutes to whoever logged in. */
export interface FulcioRule extends Authorities {
  type: 'fulcio'
  /** The login service that checked the identity, such as `https://github.com/login/oauth`. */
  issuer: string
  /** An e-mail address or URI. */
  subject: string
}

/** Accepts the certificates of an organization's own authority. */
export interface PkiRule extends Authorities {
  type: 'pki'
  email?: string
  host?: string
}

/** Says whose signatures are accepted. */
export interface SignerRule {
  signer: { type: 'keys'; keys: readonly TrustedKey[] } | FulcioRule | PkiRule
  /** The transparency logs of which one has to contain the signature. */
  logs?: readonly TrustedKey[]
  /** Authorities whose timestamps say when a signature existed. */
  timestamps?: Authorities
}

/** The signer of a valid signature. */
export interface Signer {
  /** Identifies the rule that accepted the signature, in a stored `Proof`. */
  mark: string
  /** The fingerprint of a key, or the name in a certificate. */
  name: string
}

/** Finds who signed. Throws with the reason if the rule does not accept the signature. */
export function requireSigner(signature: ImageSignature, rule: SignerRule, nowMs: number): Signer {
  const { signer, logs } = rule
  if (signer.type === 'keys') {
    const found = signer.keys.find(({ key }) => isSigned(key, signature.signed, signature.signature))
    if (!found) throw new SignatureFault('is not by a key of the signature policy')
    if (logs) requireLogged(signature, spkiOf(found.key), logs)
    return { mark: markOf(found.fingerprint, rule), name: found.fingerprint }
  }
  const [first, ...others] = signature.certificates.map((der) => Certificate.read(der))
  if (!first) throw new SignatureFault('has no certificate, and the signature policy asks for one')
  if (!isSigned(first.x509.publicKey, signature.signed, signature.signature))
    throw new SignatureFault(`is not by the key of its certificate, ${first.title}`)
  const logged = logs && requireLogged(signature, first.x509.raw, logs)
  const atMs = signer.type === 'pki' ? nowMs : (logged?.atMs ?? timestampOf(signature, rule.timestamps))
  if (!isWithin(logged?.period, atMs)) throw new Error('its transparency log was not in use when it was made')
  const roots = rootsAt(signer, atMs)
  const intermediates = [...signer.intermediates, ...others]
  requireChain(first, { roots, intermediates, atMs, purpose: Purpose.codeSigning })
  if (signer.type === 'pki') requireOwner(first, signer)
  else requireIdentity(first, signer)
  return { mark: markOf('', rule), name: first.title }
}

/** These certificates are valid for minutes, so that the time of the signature has to be proven. */
function timestampOf({ timestamps, signature }: ImageSignature, trust: Authorities | undefined): number {
  let failure = new Error('neither its transparency log nor a timestamp says when it was made')
  if (trust)
    for (const timestamp of timestamps) {
      try {
        return requireTimestamp(timestamp, signature, trust).toMs
      } catch (thrown) {
        // Another authority may be a trusted one.
        failure = thrown as Error
      }
    }
  throw failure
}

function requireIdentity(certificate: Certificate, { issuer, subject }: FulcioRule): void {
  const found = issuerOf(certificate)
  if (found !== issuer) throw new Error(`the identity of its signer is by ${found ?? 'nobody'}, not by ${issuer}`)
  const names = [...certificate.names('email'), ...certificate.names('uri')]
  if (!names.includes(subject)) throw new SignatureFault(`is by ${certificate.title}, not by ${subject}`)
}

function issuerOf(certificate: Certificate): string | undefined {
  const current = certificate.extension(issuerNumbers[0], asn1().x509.DirectoryString)?.toString()
  // The older extension has the bare text.
  const old = certificate.fields.extensions.get(issuerNumbers[1])?.value.toString('utf8')
  const names = [current, old].filter((name) => name !== undefined)
  return new Set(names).size === 1 ? names[0] : undefined
}

function requireOwner(certificate: Certificate, { email, host }: PkiRule): void {
  if (email !== undefined && !certificate.names('email').includes(email))
    throw new SignatureFault(`is by ${certificate.title}, not by ${email}`)
  if (host !== undefined && certificate.x509.checkHost(host, { subject: 'never' }) === undefined)
    throw new SignatureFault(`is by ${certificate.title}, not by ${host}`)
}

/** Identifies a rule in a stored `Proof`, also after a restart. For a key without a log, it is its fingerprint. */
function markOf(fingerprint: string, { signer, logs, timestamps }: SignerRule): string {
  if (signer.type === 'keys' && !logs) return fingerprint
  const prints = (all: readonly { fingerprint: string }[] = []): string[] => all.map((one) => one.fingerprint).sort()
  const identity =
    signer.type === 'keys'
      ? [fingerprint]
      : [
          prints(signer.roots),
          ...(signer.type === 'pki' ? [signer.email, signer.host] : [signer.issuer, signer.subject]),
        ]
  const text = JSON.stringify([identity, prints(logs), prints(timestamps?.roots)])
  return `${signer.type}:${createHash('sha256').update(text).digest('hex')}`
}

/** The marks of all signers that a rule accepts. */
export function marksOf(rule: SignerRule): string[] {
  const { signer } = rule
  return signer.type === 'keys' ? signer.keys.map(({ fingerprint }) => markOf(fingerprint, rule)) : [markOf('', rule)]
}
