import { verify } from 'node:crypto'
import { readdirSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import type { DistributionPointName, IssuingDistributionPoint } from '@peculiar/asn1-x509'
import { messageOf } from '#base/errors.js'
import { asn1, contentOf, encodedItems, parseDer, splitFirst, Tag } from '../asn1.js'
import type { Certificate } from '../certificate.js'

const listBytesMax = 16 * 1024 * 1024
const distributionPoints = '2.5.29.31'
/** The extensions that name a source of revocations: `cRLDistributionPoints` and `authorityInfoAccess`. */
const sources = [distributionPoints, '1.3.6.1.5.5.7.1.1']
/** The extension of a list that is only for some certificates of its issuer. */
const issuingDistributionPoint = '2.5.29.28'

/** The hashes of signatures by RSA and ECDSA. */
const algorithms: Readonly<Record<string, string>> = {
  '1.2.840.113549.1.1.11': 'sha256',
  '1.2.840.113549.1.1.12': 'sha384',
  '1.2.840.113549.1.1.13': 'sha512',
  '1.2.840.10045.4.3.2': 'sha256',
  '1.2.840.10045.4.3.3': 'sha384',
  '1.2.840.10045.4.3.4': 'sha512',
}

/** A list of revoked certificates (RFC 5280, section 5). */
interface RevocationList {
  /** The issuer's name in DER. */
  issuer: Buffer
  /** When the next list is due, and this one is out of date. */
  toMs: number
  /** Serial numbers in hexadecimal. */
  revoked: ReadonlySet<string>
  isSignedBy(authority: Certificate): boolean
  /** Whether the list would have the certificate if it was revoked, for whatever reason. */
  covers(certificate: Certificate): boolean
}

/**
 * The revocation lists in a directory. A file that changed is read again, because lists are replaced every few days.
 */
export class RevocationLists {
  private known = new Map<string, { stamp: string; list: RevocationList }>()

  constructor(readonly folder: string) {}

  /** Throws with the name of a file that cannot be read. */
  read(): RevocationList[] {
    let names: string[]
    try {
      names = readdirSync(this.folder)
    } catch {
      // The directory is only there if somebody needs it.
      names = []
    }
    const current: typeof this.known = new Map()
    for (const name of names) {
      const path = join(this.folder, name)
      try {
        const { size, mtimeMs } = statSync(path)
        const stamp = `${size} ${mtimeMs}`
        if (size > listBytesMax) throw new Error(`it has over ${listBytesMax} bytes`)
        const known = this.known.get(name)
        current.set(name, known?.stamp === stamp ? known : { stamp, list: readList(readFileSync(path)) })
      } catch (thrown) {
        throw new Error(`the revocation list ${path} cannot be read: ${messageOf(thrown)}`, { cause: thrown })
      }
    }
    this.known = current
    return [...current.values()].map(({ list }) => list)
  }
}

/** Throws if a certificate of the chain was revoked, or names a source of revocations without a current list here. */
export function requireUnrevoked(chain: readonly Certificate[], known: RevocationLists, nowMs: number): void {
  const lists = known.read()
  for (const [index, certificate] of chain.entries()) {
    const { title } = certificate
    const { serial, extensions } = certificate.fields
    const authority = chain[index + 1]
    // Nobody can revoke a root.
    if (!authority) return
    const fitting = lists.filter(
      (list) => list.issuer.equals(authority.fields.subjectName) && list.isSignedBy(authority),
    )
    if (fitting.some(({ revoked }) => revoked.has(serial))) throw new Error(`the certificate of ${title} was revoked`)
    if (!sources.some((source) => extensions.has(source))) continue
    if (fitting.some((list) => nowMs <= list.toMs && list.covers(certificate))) continue
    throw new Error(
      `whether the certificate of ${title} was revoked is unknown: put the current revocation list of ${authority.title} into ${known.folder}, or accept that by "override": {"revocation": "skip"}`,
    )
  }
}

function readList(data: Buffer): RevocationList {
  const [, encoded] = /-----BEGIN X509 CRL-----([^-]+)-----END/.exec(data.toString('latin1')) ?? []
  const types = asn1().x509
  // The library's `CertificateList` would need gigabytes for a long list, so the list is read in parts.
  const [content, signedWith, signature] = encodedItems(encoded === undefined ? data : Buffer.from(encoded, 'base64'))
  if (!content || !signedWith || !signature) throw new Error('it has another structure')
  const { algorithm } = parseDer(signedWith, types.AlgorithmIdentifier)
  const hash = algorithms[algorithm]
  if (hash === undefined) throw new Error(`it is signed with the unsupported algorithm ${algorithm}`)
  const signatureBytes = Buffer.from(parseDer(signature, asn1().schema.BitString).value)
  const parts = encodedItems(content)
  // The version, which is the first value, may be missing.
  if (parts[0]?.[0] === Tag.integer) parts.shift()
  const [, issuer, , next, entries] = parts
  if (!issuer || !next || next[0] === Tag.sequence || next[0] === Tag.context0)
    throw new Error('it does not say when the next one comes')
  const listed = parts.find(([tag]) => tag === Tag.context0)
  const extensions = listed ? [...parseDer(contentOf(listed), types.Extensions)] : []
  const partition = extensions.find(({ extnID }) => extnID === issuingDistributionPoint)
  const scope = partition && parseDer(partition.extnValue.buffer, types.IssuingDistributionPoint)
  // Another critical extension marks a list of changes, or something unknown: absence from such a list proves nothing.
  const isComplete = !extensions.some((one) => one !== partition && one.critical)
  const revoked = entries?.[0] === Tag.sequence ? encodedItems(entries) : []
  return {
    issuer,
    toMs: parseDer(next, types.Time).getTime().getTime(),
    revoked: new Set(revoked.map((entry) => splitFirst(contentOf(entry)).content.toString('hex'))),
    isSignedBy: ({ x509 }) => verify(hash, content, x509.publicKey, signatureBytes),
    covers: (certificate) => isComplete && (!scope || isWithin(scope, certificate)),
  }
}

/** Whether a certificate belongs to a list's partition (RFC 5280, sections 5.2.5 and 6.3.3). */
function isWithin(scope: IssuingDistributionPoint, certificate: Certificate): boolean {
  // The list is only for some reasons, or for other kinds or issuers of certificates.
  if (scope.onlySomeReasons || scope.indirectCRL || scope.onlyContainsAttributeCerts) return false
  if (certificate.x509.ca ? scope.onlyContainsUserCerts : scope.onlyContainsCACerts) return false
  if (!scope.distributionPoint) return true
  const { schema, x509 } = asn1()
  const namesOf = (point: DistributionPointName | undefined): string[] =>
    [...(point?.fullName ?? [])].map((name) => Buffer.from(schema.AsnConvert.serialize(name)).toString('hex'))
  const points = [...(certificate.extension(distributionPoints, x509.CRLDistributionPoints) ?? [])]
  const named = points.flatMap(({ distributionPoint }) => namesOf(distributionPoint))
  return namesOf(scope.distributionPoint).some((name) => named.includes(name))
}
