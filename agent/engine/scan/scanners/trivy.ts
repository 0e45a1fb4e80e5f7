import { createReadStream, createWriteStream, existsSync, readFileSync, statSync } from 'node:fs'
import { copyFile, mkdir } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import { pipeline } from 'node:stream/promises'
import type { Vulnerability } from '#model/engine-api/image-scan.js'
import { decompressArchive } from '../../image/compression.js'
import { TarReader } from '#base/tar/reader.js'
import { ratingOfWord } from '../severity.js'
import { namesOf, packageTypeOf } from './findings.js'
import type { Scanner } from './scanner.js'

/** One of Trivy's two databases (trivy.dev/docs/latest/advanced/self-hosting). */
interface Part {
  /** The name that `oras pull` gives it. */
  archive: string
  /** In Trivy's cache. */
  folder: string
  file: string
}

const advisories: Part = { archive: 'db.tar.gz', folder: 'db', file: 'trivy.db' }
/** Identifies Java archives by their checksums. */
const javaIndex: Part = { archive: 'javadb.tar.gz', folder: 'java-db', file: 'trivy-java.db' }
const metadataName = 'metadata.json'
const fileBytesMax = 16 * 1024 ** 3

const offline = ['--skip-db-update', '--skip-java-db-update', '--offline-scan', '--skip-version-check']

/** The used parts of `--format json` (pkg/types/report.go in its source). */
interface Report {
  SchemaVersion: number
  Results?: { Type: string; Vulnerabilities?: Finding[] }[]
}

interface Finding {
  VulnerabilityID: string
  VendorIDs?: string[]
  PkgName: string
  PkgIdentifier?: { PURL?: string }
  InstalledVersion: string
  FixedVersion?: string
  Severity: string
  SeveritySource?: string
  CVSS?: Record<string, { V40Score?: number; V3Score?: number; V2Score?: number }>
  Title?: string
  Description?: string
}

/** github.com/aquasecurity/trivy, with databases of its schema 2. */
export const trivy: Scanner = {
  databaseFiles(path) {
    if (!statSync(path).isDirectory()) return basename(path) === advisories.file || isArchive(path) ? [path] : []
    const find = ({ archive, folder, file }: Part): string | undefined =>
      [join(folder, file), file, archive].map((name) => join(path, name)).find((one) => existsSync(one))
    const [main, java] = [find(advisories), find(javaIndex)]
    return main === undefined ? [] : [main, ...(java === undefined ? [] : [java])]
  },

  async importDatabase([main = '', java], cache, _run, signal) {
    await importPart(advisories, main, cache, signal)
    if (java !== undefined) await importPart(javaIndex, java, cache, signal)
  },

  async scan({ cache, image, report }, run) {
    const log = await run([
      ...['image', '--input', image, '--scanners', 'vuln', '--cache-dir', cache, '--cache-backend', 'memory'],
      ...['--format', 'json', '--output', report, '--list-all-pkgs=false', '--timeout', '24h'],
      ...[...offline, '--disable-telemetry'],
    ]).catch((thrown: Error) => {
      if (!/skip-java-db-update/.test(thrown.message)) throw thrown
      throw new Error(`the image has Java archives: name a directory that also has Trivy's ${javaIndex.archive}`)
    })
    return [...log.matchAll(/^\S+\tWARN\t(.*)$/gm)]
      .map(([, text = '']) => text.replaceAll('\t', ' '))
      .filter((text) => !text.startsWith('Using severities from other vendors'))
  },

  // Trivy does not say which releases its database has. It tells of a distribution that it does not know, a release
  // without security updates, and Debian testing and unstable, for which it has no advisories.
  uncheckedWarning: /^Unsupported os|^This OS version is (no longer supported|not on the EOL list.*\bsid\b)/,

  readReport({ cache, report }) {
    const { SchemaVersion: schema, Results: results = [] } = JSON.parse(readFileSync(report, 'utf8')) as Report
    if (schema !== 2) throw new Error(`it has the schema ${schema} instead of 2`)
    const metadata = readFileSync(join(cache, advisories.folder, metadataName), 'utf8')
    const { UpdatedAt: updatedAt } = JSON.parse(metadata) as { UpdatedAt: string }
    return {
      Database: { Advisories: 0, ModifiedAt: new Date(updatedAt).toISOString() },
      Vulnerabilities: results.flatMap(({ Type: type, Vulnerabilities: found = [] }) =>
        found.map((one) => vulnerabilityOf(one, type)),
      ),
    }
  },
}

const isArchive = (path: string): boolean => /\.(tar\.gz|tgz)$/.test(path)

/** Trivy gets a copy, because it deletes a database that it finds damaged. */
async function importPart(part: Part, source: string, cache: string, signal: AbortSignal): Promise<void> {
  const folder = join(cache, part.folder)
  const names = [part.file, metadataName]
  await mkdir(folder)
  if (isArchive(source)) await unpack(source, names, folder, signal)
  else for (const name of names) await copyFile(join(dirname(source), name), join(folder, name))
  // Trivy would take an empty file for a database without advisories.
  const missing = names.find((name) => !statSync(join(folder, name), { throwIfNoEntry: false })?.size)
  if (missing !== undefined) throw new Error(`${missing} is missing or empty`)
}

async function unpack(archive: string, names: readonly string[], folder: string, signal: AbortSignal): Promise<void> {
  const reader = new TarReader(await decompressArchive(createReadStream(archive, { signal })))
  async function* content(): AsyncGenerator<Buffer, void, undefined> {
    for (let chunk = await reader.read(); chunk; chunk = await reader.read()) yield Buffer.from(chunk)
  }
  try {
    for (let entry = await reader.next(); entry; entry = await reader.next()) {
      const name = basename(entry.name)
      if (!names.includes(name)) continue
      if (entry.size > fileBytesMax) throw new Error(`${name} has over ${fileBytesMax} bytes`)
      await pipeline(content(), createWriteStream(join(folder, name)), { signal })
    }
  } finally {
    await reader.close()
  }
}

function vulnerabilityOf(found: Finding, type: string): Vulnerability {
  const { CVSS: ratings = {}, FixedVersion: fixed } = found
  const rating = ratings[found.SeveritySource ?? ''] ?? ratings['nvd'] ?? Object.values(ratings)[0]
  const score = rating?.V3Score ?? rating?.V40Score ?? rating?.V2Score
  return {
    ...namesOf([found.VulnerabilityID, ...(found.VendorIDs ?? [])]),
    Severity: ratingOfWord(found.Severity).severity,
    ...(score !== undefined && { Score: score }),
    PackageType: packageTypeOf(found.PkgIdentifier?.PURL) ?? type,
    Package: found.PkgName,
    Version: found.InstalledVersion,
    ...(fixed && { FixedVersion: fixed }),
    Summary: found.Title ?? found.Description ?? '',
  }
}
