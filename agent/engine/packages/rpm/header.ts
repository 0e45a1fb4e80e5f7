import type { FoundPackage } from '../package-list.js'

/** The limits of rpm itself. */
const entriesMax = 65_535
const entryBytes = 16
const [textType, numberType] = [6, 4]

const tags = { name: 1000, version: 1001, release: 1002, epoch: 1003, license: 1014, architecture: 1022, source: 1044 }
type Field = keyof typeof tags
const fieldOf = new Map(Object.entries(tags).map(([field, tag]) => [tag, field as Field]))

/**
 * Reads the header of an installed package, as it is in an rpm database (rpm.org/docs/latest/manual/format_header.html,
 * without the magic number). Undefined for keys, which rpm stores as packages. Throws for a damaged header.
 */
export function readRpmHeader(header: Buffer): FoundPackage | undefined {
  const [entries, dataBytes] = [header.readUInt32BE(0), header.readUInt32BE(4)]
  const dataStart = 8 + entries * entryBytes
  if (entries > entriesMax || dataStart + dataBytes > header.length) throw new Error('a package has a damaged header')
  const fields: Partial<Record<Field, string>> = {}
  for (let at = 8; at < dataStart; at += entryBytes) {
    const field = fieldOf.get(header.readUInt32BE(at))
    if (field === undefined) continue
    const [type, start] = [header.readUInt32BE(at + 4), dataStart + header.readUInt32BE(at + 8)]
    if (type === numberType) fields[field] = String(header.readUInt32BE(start))
    else if (type === textType) fields[field] = header.toString('utf8', start, header.indexOf(0, start))
  }
  const { name = '', version = '', release = '', license = '', architecture = '' } = fields
  return name === 'gpg-pubkey'
    ? undefined
    : rpmPackage({ name, version: `${version}-${release}`, epoch: fields.epoch, license, architecture }, fields.source)
}

interface RpmFields {
  name: string
  /** With the release. */
  version: string
  epoch: string | undefined
  license?: string
  architecture: string
}

/** `source` is the name of the source package's file: `openssl-3.0.7-24.el9.src.rpm`. */
export function rpmPackage(
  { name, version, epoch = '0', license = '', architecture }: RpmFields,
  source = '',
): FoundPackage {
  const withEpoch = (text: string): string => (epoch === '0' ? text : `${epoch}:${text}`)
  const [, sourceName, sourceVersion = ''] = /^(.+)-([^-]+-[^-]+)\.(?:no)?src\.rpm$/.exec(source) ?? []
  return {
    type: 'rpm',
    name,
    version: withEpoch(version),
    ...(license !== '' && { license }),
    ...(architecture !== '' && { architecture }),
    // The file's name has no epoch. Nearly all packages have the epoch of their source.
    ...(sourceName !== undefined && { source: { name: sourceName, version: withEpoch(sourceVersion) } }),
  }
}
