import { verify } from 'node:crypto'
import { readdirSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { messageOf } from '#base/errors.js'
import type { Certificate } from '../certificate.js'
import { Der, Tag } from '../der.js'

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

/** The revocation lists in a folder. A file that changed is read again, because lists are replaced every few days. */
export class RevocationLists {
  private known = new Map<string, { stamp: string; list: RevocationList }>()

  constructor(readonly folder: string) {}

  /** Throws with the name of a file that cannot be read. */
  read(): RevocationList[] {
    let names: string[]
    try {
      names = readdirSync(this.folder)
    } catch {
      // The folder is only there if somebody needs it.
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
    const { serial, title, extensions } = certificate
    const authority = chain[index + 1]
    // Nobody can revoke a root.
    if (!authority) return
    const fitting = lists.filter((list) => list.issuer.equals(authority.subjectName) && list.isSignedBy(authority))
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
  const whole = Der.read(encoded === undefined ? data : Buffer.from(encoded, 'base64'))
  const content = whole.at(0, Tag.sequence)
  const [algorithm, signature] = [whole.at(1, Tag.sequence).at(0, Tag.oid).oid(), whole.at(2, Tag.bits).content]
  const hash = algorithms[algorithm]
  if (hash === undefined) throw new Error(`it is signed with the unsupported algorithm ${algorithm}`)
  const parts = content.items()
  // The version, which is the first value, may be missing.
  if (parts[0]?.tag === Tag.integer) parts.shift()
  const [, issuer, , next, entries] = parts
  if (!issuer || !next?.isTime()) throw new Error('it does not say when the next one comes')
  const extensions = content.find(Tag.inner(0))?.at(0, Tag.sequence).items() ?? []
  const oidOf = (extension: Der): string => extension.at(0, Tag.oid).oid()
  const partition = extensions.find((one) => oidOf(one) === issuingDistributionPoint)
  const scope = partition ? Der.read(partition.items().at(-1)?.content ?? Buffer.alloc(0)).items() : []
  // Another critical extension marks a list of changes, or something unknown: absence from such a list proves nothing.
  const isComplete = !extensions.some((one) => one !== partition && one.at(1).tag === Tag.boolean)
  const revoked = entries?.tag === Tag.sequence ? entries.items() : []
  return {
    issuer: issuer.whole,
    toMs: next.time(),
    revoked: new Set(revoked.map((one) => one.at(0, Tag.integer).content.toString('hex'))),
    // The first byte counts unused bits.
    isSignedBy: ({ x509 }) => verify(hash, content.whole, x509.publicKey, signature.subarray(1)),
    covers: (certificate) => isComplete && scope.every((limit) => isWithin(limit, certificate)),
  }
}

/** Whether a certificate meets one field of a list's `IssuingDistributionPoint` (RFC 5280, sections 5.2.5 and 6.3.3). */
function isWithin(limit: Der, { extensions, x509 }: Certificate): boolean {
  const namesOf = (point: Der | undefined): Buffer[] =>
    (point?.find(Tag.inner(0))?.items() ?? []).map((one) => one.whole)
  switch (limit.tag) {
    case Tag.inner(0): {
      const points = extensions.get(distributionPoints)
      const named = points
        ? Der.read(points.value)
            .items()
            .flatMap((point) => namesOf(point.find(Tag.inner(0))))
        : []
      return namesOf(limit).some((name) => named.some((other) => other.equals(name)))
    }
    // `onlyContainsUserCerts` and `onlyContainsCACerts`
    case Tag.plain(1):
      return !x509.ca
    case Tag.plain(2):
      return x509.ca
    // The list is only for some reasons, or for other kinds or issuers of certificates.
    default:
      return false
  }
}
