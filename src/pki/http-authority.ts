import { createHash, createPublicKey, type webcrypto } from 'node:crypto'
import type { Extension, JsonName, Name } from '@peculiar/x509'
import { isAddressName } from '#model/http/http-route.js'
import { privateDomains, privateSubnets } from '#model/http/private-names.js'
import { readDated } from './certificate-dates.js'
import { readDer, splitDer } from './der.js'
import { backdateMs, parseCertificate, pemOf, rootValidity, wholeSeconds, type SigningCa } from './root-ca.js'
import { latestPemOf } from './root-renewal.js'
import { generateKeyPair, privateKeyPem, readPrivateKey, signingAlgorithm, x509 } from './x509.js'

/** Far below the 825 days that Apple's systems accept from a private root, and long enough to outlast lost managers. */
const httpCertificateLifetimeMs = 90 * 24 * 3600_000

export interface HttpRootOptions {
  /** Domains outside the private ones for which it may sign. */
  extraDomains: readonly string[]
  /**
   * The root whose key and end it keeps, and whose latest certificate it replaces. Certificates are then valid under
   * both, as far as each permits their names.
   */
  earlier?: SigningCa | undefined
  nowMs: number
}

/** The authority's cryptography. It runs in other threads, so a simulation with its own clock hands in another. */
export const httpSigner = { createHttpRoot, extraDomainsIn, issueHttpCertificate }
export type HttpSigner = typeof httpSigner

/**
 * The root of the swarm's authority for HTTPS. People trust it in their browsers, so its name constraints (RFC 5280,
 * section 4.2.1.10) keep a stolen key from signing for the rest of the web.
 */
export async function createHttpRoot(options: HttpRootOptions): Promise<SigningCa> {
  const library = await x509()
  const earlier = readDated(options.earlier?.certPem ?? '')
  const replaced = earlier.at(-1)
  const keyPem = options.earlier?.keyPem ?? (await privateKeyPem((await generateKeyPair()).privateKey))
  const publicKeyDer = createPublicKey(keyPem).export({ format: 'der', type: 'spki' })
  const publicKey = new library.PublicKey(publicKeyDer)
  // A browser may have the roots of several swarms, so each gets a name of its own.
  const suffix = createHash('sha256').update(publicKeyDer).digest('hex').slice(0, 12)
  const name: JsonName = [{ O: ['skep'] }, { CN: [`skep HTTPS authority ${suffix}`] }]
  const certificate = await library.X509CertificateGenerator.create({
    subject: name,
    issuer: name,
    publicKey,
    signingKey: await readPrivateKey(keyPem),
    signingAlgorithm,
    ...rootValidity(options.nowMs),
    // The warning before the end has to be true for the browsers that have the replaced certificate.
    ...(replaced && { notAfter: new Date(replaced.notAfterMs) }),
    extensions: [
      new library.BasicConstraintsExtension(true, 0, true),
      new library.KeyUsagesExtension(library.KeyUsageFlags.keyCertSign | library.KeyUsageFlags.cRLSign, true),
      new library.ExtendedKeyUsageExtension([library.ExtendedKeyUsage.serverAuth]),
      await nameConstraints(options.extraDomains),
      await library.SubjectKeyIdentifierExtension.create(publicKey),
    ],
  })
  return { certPem: [...earlier.slice(0, -1).map(({ pem }) => pem), pemOf(certificate)].join(''), keyPem }
}

/** The domains outside the private ones that the root permits. It reads the DER, to spare a leader the library. */
export function extraDomainsIn(rootPem: string): string[] {
  const { raw } = parseCertificate(latestPemOf(rootPem))
  const criticalNameConstraints = Buffer.from('0603551d1e0101ff', 'hex')
  const value = raw.subarray(raw.indexOf(criticalNameConstraints) + criticalNameConstraints.length)
  // An octet string, the sequence in it, and its first member: the permitted subtrees.
  const subtrees = splitDer(readDer(readDer(readDer(value).content).content).content)
  const dnsNameTag = 0x82
  return subtrees
    .map(({ content }) => readDer(content))
    .flatMap(({ tag, content }) => (tag === dnsNameTag ? content.toString() : []))
    .filter((domain) => !privateDomains.includes(domain))
}

/** A new key and its certificate for these names and addresses. */
export async function issueHttpCertificate(
  root: SigningCa,
  names: readonly string[],
  nowMs: number,
): Promise<{ chainPem: string; keyPem: string; notBeforeMs: number; notAfterMs: number }> {
  const library = await x509()
  const signer = signers.get(root) ?? (await readSigner(root))
  signers.set(root, signer)
  const keys = await generateKeyPair()
  const notBefore = wholeSeconds(nowMs - backdateMs)
  const notAfter = wholeSeconds(nowMs + httpCertificateLifetimeMs)
  const certificate = await library.X509CertificateGenerator.create({
    // No common name: it has at most 64 characters, and some clients check even an address there against the domains.
    subject: [{ O: ['skep'] }],
    issuer: signer.name,
    publicKey: keys.publicKey,
    signingKey: signer.key,
    signingAlgorithm,
    notBefore,
    notAfter,
    extensions: [
      new library.BasicConstraintsExtension(false, undefined, true),
      new library.KeyUsagesExtension(library.KeyUsageFlags.digitalSignature, true),
      new library.ExtendedKeyUsageExtension([library.ExtendedKeyUsage.serverAuth]),
      new library.SubjectAlternativeNameExtension(
        names.map((value) => ({ type: isAddressName(value) ? 'ip' : 'dns', value })),
      ),
      signer.keyIdentifier,
    ],
  })
  return {
    chainPem: pemOf(certificate),
    keyPem: await privateKeyPem(keys.privateKey),
    notBeforeMs: notBefore.getTime(),
    notAfterMs: notAfter.getTime(),
  }
}

interface Signer {
  name: Name
  key: webcrypto.CryptoKey
  keyIdentifier: Extension
}

/** Parsing a root takes longer than signing with it. */
const signers = new WeakMap<SigningCa, Signer>()

async function readSigner({ certPem, keyPem }: SigningCa): Promise<Signer> {
  const library = await x509()
  const { subjectName: name, publicKey } = new library.X509Certificate(certPem)
  const keyIdentifier = await library.AuthorityKeyIdentifierExtension.create(publicKey)
  return { name, key: await readPrivateKey(keyPem), keyIdentifier }
}

async function nameConstraints(extraDomains: readonly string[]): Promise<Extension> {
  const library = await x509()
  const { AsnConvert } = await import('@peculiar/asn1-schema')
  const { GeneralName, GeneralSubtree, GeneralSubtrees, NameConstraints, id_ce_nameConstraints } = await import(
    '@peculiar/asn1-x509'
  )
  const domains = [...privateDomains, ...extraDomains]
  const bases = [
    ...domains.map((dNSName) => new GeneralName({ dNSName })),
    ...privateSubnets.map((iPAddress) => new GeneralName({ iPAddress })),
  ]
  // A host's name such as `app` or `dev` is also a top-level domain. A leading dot stands for the names below it.
  const excluded = extraDomains
    .filter((name) => !name.includes('.') && !domains.some((domain) => domain.endsWith(`.${name}`)))
    .map((name) => new GeneralName({ dNSName: `.${name}` }))
  const subtreesOf = (names: typeof bases) => new GeneralSubtrees(names.map((base) => new GeneralSubtree({ base })))
  const value = AsnConvert.serialize(
    new NameConstraints({
      permittedSubtrees: subtreesOf(bases),
      ...(excluded.length > 0 && { excludedSubtrees: subtreesOf(excluded) }),
    }),
  )
  return new library.Extension(id_ce_nameConstraints, true, value)
}
