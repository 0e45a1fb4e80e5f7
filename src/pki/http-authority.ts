import { createHash, createPublicKey, type webcrypto } from 'node:crypto'
import type { Extension, JsonName, Name } from '@peculiar/x509'
import { isAddressName } from '#model/http/http-route.js'
import { privateDomains, privateSubnets } from '#model/http/private-names.js'
import { backdateMs, parseCertificate, pemOf, rootValidity, wholeSeconds, type SigningCa } from './root-ca.js'
import { generateKeyPair, privateKeyPem, readPrivateKey, signingAlgorithm, x509 } from './x509.js'

/** Far below the 825 days that Apple's systems accept from a private root, and long enough to outlast lost managers. */
const httpCertificateLifetimeMs = 90 * 24 * 3600_000

export interface HttpRootOptions {
  /** Domains outside the private ones for which it may sign. */
  extraDomains: readonly string[]
  /** The key of an earlier root. Certificates are then valid under both, as far as each permits their names. */
  keyPem?: string | undefined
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
  const keyPem = options.keyPem ?? (await privateKeyPem((await generateKeyPair()).privateKey))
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
    extensions: [
      new library.BasicConstraintsExtension(true, 0, true),
      new library.KeyUsagesExtension(library.KeyUsageFlags.keyCertSign | library.KeyUsageFlags.cRLSign, true),
      new library.ExtendedKeyUsageExtension([library.ExtendedKeyUsage.serverAuth]),
      await nameConstraints(options.extraDomains),
      await library.SubjectKeyIdentifierExtension.create(publicKey),
    ],
  })
  return { certPem: pemOf(certificate), keyPem }
}

/** The domains outside the private ones that the root permits. It reads the DER, to spare a leader the library. */
export function extraDomainsIn(rootPem: string): string[] {
  const { raw } = parseCertificate(rootPem)
  const criticalNameConstraints = Buffer.from('0603551d1e0101ff', 'hex')
  const value = raw.subarray(raw.indexOf(criticalNameConstraints) + criticalNameConstraints.length)
  // An octet string, the sequence in it, and its first member: the permitted subtrees.
  let subtrees = readDer(readDer(readDer(value).content).content).content
  const domains: string[] = []
  const dnsNameTag = 0x82
  while (subtrees.length > 0) {
    const { content: base, rest } = readDer(subtrees)
    if (base[0] === dnsNameTag) domains.push(readDer(base).content.toString())
    subtrees = rest
  }
  return domains.filter((domain) => !privateDomains.includes(domain))
}

/** The content of the first element, and the bytes after it (X.690, section 8.1). */
function readDer(bytes: Buffer): { content: Buffer; rest: Buffer } {
  const first = bytes.readUInt8(1)
  const lengthBytes = first < 0x80 ? 0 : first - 0x80
  const start = 2 + lengthBytes
  const end = start + (lengthBytes === 0 ? first : bytes.readUIntBE(2, lengthBytes))
  return { content: bytes.subarray(start, end), rest: bytes.subarray(end) }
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
