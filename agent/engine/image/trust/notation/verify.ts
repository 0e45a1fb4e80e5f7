import { constants, verify, type KeyObject } from 'node:crypto'
import { rfc3339 } from '#base/clock.js'
import { messageOf } from '#base/errors.js'
import type { Digest } from '../../descriptor.js'
import { asn1, parseDer } from '../asn1.js'
import { Certificate, Extension, Purpose } from '../certificate.js'
import { validityProblem } from '../certificate-chain.js'
import { requireTimestamp } from '../timestamp.js'
import type { Envelope } from './envelope.js'
import { isIdentity } from './identity.js'
import { requireUnrevoked } from './revocation.js'
import type { Check, NotationRule } from './trust-policy.js'
import { SignatureFault } from '../signature-fault.js'

const understood = ['signingScheme', 'authenticSigningTime', 'expiry'].map((name) => `io.cncf.notary.${name}`)
const authorityScheme = 'notary.x509.signingAuthority'
/** Purposes that exclude the signing of code: any, TLS, e-mail and timestamps. */
const otherPurposes = ['2.5.29.37.0', ...[1, 2, 4, 8].map((number) => `1.3.6.1.5.5.7.3.${number}`)]

/** Bits of the extension `keyUsage`. */
const Usage = { signature: 0x80, commitment: 0x40, certificates: 0x04 } as const

/** A signature that the rule accepts. */
export interface NotationSigner {
  name: string
  expiresAtMs?: number
}

/**
 * Verifies a signature of an image by the steps of the specification. Throws with the reason if the rule refuses it.
 * `warn` is called for each failed check that the rule only logs.
 */
export function requireNotation(
  envelope: Envelope,
  digests: readonly Digest[],
  rule: NotationRule,
  nowMs: number,
  warn: (problem: string) => void,
): NotationSigner {
  const chain = envelope.certificates.map((der) => Certificate.read(der))
  const [first] = chain
  if (!first) throw new SignatureFault('has no certificate')
  requireIntegrity(envelope, first, digests)
  const check = (name: Check, act: () => void): void => {
    if (rule.level[name] === 'skip') return
    try {
      act()
    } catch (thrown) {
      if (rule.level[name] === 'enforce') throw thrown
      warn(messageOf(thrown))
    }
  }
  check('authenticity', () => {
    requireCodeSigning(chain)
    requireTrust(chain, envelope.scheme, rule)
  })
  check('expiry', () => {
    if (envelope.expiresAtMs !== undefined && nowMs >= envelope.expiresAtMs)
      throw new SignatureFault(`expired on ${rfc3339(envelope.expiresAtMs)}`)
  })
  check('authenticTimestamp', () => requireValidity(envelope, chain, rule, nowMs))
  check('revocation', () => requireUnrevoked(chain, rule.revocations, nowMs))
  const limit = rule.level.expiry === 'enforce' ? envelope.expiresAtMs : undefined
  return { name: first.title, ...(limit !== undefined && { expiresAtMs: limit }) }
}

/** Makes the checks that every level enforces. */
function requireIntegrity(envelope: Envelope, { x509, title }: Certificate, digests: readonly Digest[]): void {
  const { algorithm, plugin, scheme, critical } = envelope
  if (algorithm !== algorithmOf(x509.publicKey))
    throw new Error(`its algorithm ${algorithm} is not that of its certificate`)
  if (!isSignedBy(x509.publicKey, envelope)) throw new SignatureFault(`is not by the key of its certificate, ${title}`)
  if (!digests.some((digest) => digest === envelope.digest)) throw new SignatureFault('is for another image')
  if (plugin !== undefined) throw new SignatureFault(`needs the Notation plugin ${plugin}, which skep does not run`)
  const unknown = critical.find((name) => !understood.includes(name))
  if (unknown !== undefined) throw new SignatureFault(`has the unknown attribute ${unknown}`)
  if (scheme !== 'notary.x509' && scheme !== authorityScheme)
    throw new SignatureFault(`has the unknown scheme ${scheme}`)
}

/** The algorithm depends on the key alone, so that nobody can choose a weaker one. */
function algorithmOf({ asymmetricKeyType, asymmetricKeyDetails }: KeyObject): string | undefined {
  const { modulusLength = 0, namedCurve = '' } = asymmetricKeyDetails ?? {}
  return asymmetricKeyType === 'rsa'
    ? { 2048: 'PS256', 3072: 'PS384', 4096: 'PS512' }[modulusLength]
    : { prime256v1: 'ES256', secp384r1: 'ES384', secp521r1: 'ES512' }[namedCurve]
}

function isSignedBy(key: KeyObject, { algorithm, signed, signature }: Envelope): boolean {
  const hash = `sha${algorithm.slice(2)}`
  return algorithm.startsWith('PS')
    ? verify(
        hash,
        signed,
        { key, padding: constants.RSA_PKCS1_PSS_PADDING, saltLength: constants.RSA_PSS_SALTLEN_DIGEST },
        signature,
      )
    : verify(hash, signed, { key, dsaEncoding: 'ieee-p1363' }, signature)
}

/** Checks the order, the links and the purposes of the chain (signature-specification.md, "Certificate Requirements"). */
function requireCodeSigning(chain: readonly Certificate[]): void {
  for (const [index, one] of chain.entries()) {
    const { x509, title } = one
    // The last one is a root, which signed itself.
    const issuer = chain[index + 1] ?? one
    // `checkIssued` would refuse a signer that signed its own certificate, which is allowed.
    if (!one.fields.issuerName.equals(issuer.fields.subjectName) || !x509.verify(issuer.x509.publicKey))
      throw new Error(`its certificates are no chain: ${issuer.title} did not issue that of ${title}`)
    const usage = one.fields.extensions.get(Extension.keyUsage)
    const [bits = 0, moreBits = 0] = usage ? new Uint8Array(parseDer(usage.value, asn1().x509.KeyUsage).value) : []
    const isSigner = index === 0
    const isRight = isSigner
      ? !x509.ca && (bits & ~Usage.commitment) === Usage.signature && moreBits === 0
      : x509.ca && (bits & Usage.certificates) !== 0
    if (usage?.isCritical !== true || !isRight)
      throw new Error(`the certificate of ${title} is not for ${isSigner ? 'signing code' : 'issuing certificates'}`)
    if (!isSigner) continue
    const purposes = one.purposes()
    if (purposes?.some((purpose) => otherPurposes.includes(purpose)) || !one.allows(Purpose.codeSigning))
      throw new Error(`the certificate of ${title} is not for signing code`)
  }
}

function requireTrust(chain: readonly Certificate[], scheme: string, { stores, identities, name }: NotationRule): void {
  const trusted = scheme === authorityScheme ? stores.signingAuthority : stores.ca
  const [first] = chain
  if (!first || !chain.some((one) => trusted.some(({ x509 }) => x509.raw.equals(one.x509.raw))))
    throw new Error(`the certificate of ${first?.title ?? ''} does not lead to a trust store of the policy "${name}"`)
  if (identities && !identities.some((identity) => isIdentity(first, identity)))
    throw new SignatureFault(`is by ${first.title}, who is not a trusted identity of the policy "${name}"`)
}

/** Checks that the certificates were valid when it was signed, or are now if no one vouches for that time. */
function requireValidity(
  { scheme, authenticTimeMs, timestamp, signature }: Envelope,
  chain: readonly Certificate[],
  { stores, stampAfterExpiry }: NotationRule,
  nowMs: number,
): void {
  const expired = chain.map((one) => validityProblem(one, nowMs)).find((problem) => problem !== undefined)
  const times: number[] = []
  if (scheme === authorityScheme) {
    if (authenticTimeMs === undefined) throw new Error('its authority does not say when it was made')
    times.push(authenticTimeMs)
  } else if (stores.tsa.length > 0 && (!stampAfterExpiry || expired !== undefined)) {
    if (!timestamp) throw new SignatureFault('has no timestamp, and the trust policy asks for one')
    const { fromMs, toMs } = requireTimestamp(timestamp, signature, { roots: stores.tsa, intermediates: [] })
    times.push(fromMs, toMs)
  } else times.push(nowMs)
  for (const atMs of times)
    for (const one of chain) {
      const problem = validityProblem(one, atMs)
      if (problem !== undefined) throw new Error(problem)
    }
}
