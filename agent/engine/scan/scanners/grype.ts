import { existsSync, readFileSync, statSync } from 'node:fs'
import { open } from 'node:fs/promises'
import { basename, join } from 'node:path'
import type { Vulnerability } from '#model/engine-api/image-scan.js'
import { namesIn } from '#sys/files.js'
import { ratingOfWord } from '../severity.js'
import { namesOf, packageTypeOf } from './findings.js'
import type { Scanner } from './scanner.js'

const databaseName = 'vulnerability.db'
/** The name of a download has its schema and date: `vulnerability-db_v6.1.4_2026-01-02T03:04:05Z_1767323045.tar.zst`. */
const downloadName = /^vulnerability-db.*\.tar(\.(zst|xz|gz))?$/
const dateOf = (name: string): string => /\d{4}-\d\d-\d\d.*/.exec(name)?.[0] ?? ''

/** The names of the settings are those that `grype config` prints. */
const settings = (cache: string): Record<string, string> => ({
  GRYPE_DB_CACHE_DIR: cache,
  GRYPE_DB_AUTO_UPDATE: 'false',
  GRYPE_CHECK_FOR_APP_UPDATE: 'false',
  // It would refuse a database that is older than five days. Each scan shows the date instead.
  GRYPE_DB_VALIDATE_AGE: 'false',
})

/** grype passes over records that it cannot read, and ends with 0. Only its debug log tells (grype/db/v6 in its source). */
const unreadRecords = /(unable to fetch (package|CPE|vulnerability) records|matcher returned error).{0,500}/
/** The debug log is also the only place that names a distribution which the database lacks. */
const missingSystem = /no OS found in the DB for the given criteria.* os=(\S+)/

/** The used parts of `--output json` (grype/presenter/models in its source). */
interface Report {
  matches: Match[]
  descriptor: { db: { status: { built: string } } }
}

interface Match {
  vulnerability: Metadata & { fix?: { versions?: string[] } }
  relatedVulnerabilities?: Metadata[]
  matchDetails?: { fix?: { suggestedVersion?: string } }[]
  artifact: { name: string; version: string; type: string; purl?: string }
}

interface Metadata {
  id: string
  severity?: string
  description?: string
  cvss?: { metrics?: { baseScore?: number } }[]
}

/** github.com/anchore/grype, with databases of its schema 6. */
export const grype: Scanner = {
  databaseFiles(path) {
    if (!statSync(path).isDirectory()) {
      const name = basename(path)
      return name === databaseName || downloadName.test(name) || /\.tar\.(zst|xz)$/.test(name) ? [path] : []
    }
    const names = namesIn(path)
    // Its cache has a directory for each schema.
    const schemas = names.filter((name) => /^\d+$/.test(name)).sort((a, b) => Number(b) - Number(a))
    const downloads = names.filter((name) => downloadName.test(name)).sort((a, b) => (dateOf(a) < dateOf(b) ? 1 : -1))
    return [databaseName, ...schemas.map((schema) => join(schema, databaseName)), ...downloads]
      .map((name) => join(path, name))
      .filter((file) => existsSync(file))
      .slice(0, 1)
  },

  async importDatabase(files, cache, run) {
    await run(['db', 'import', ...files], settings(cache))
  },

  async scan({ cache, image, report }, run) {
    const log = `${report}.log`
    const env = { ...settings(cache), GRYPE_LOG_LEVEL: 'debug', GRYPE_LOG_FILE: log }
    await run([`docker-archive:${image}`, '--output', 'json', '--file', report], env)
    const warnings: string[] = []
    await using file = await open(log)
    for await (const line of file.readLines()) {
      const [failure] = unreadRecords.exec(line) ?? []
      if (failure !== undefined) throw new Error(failure)
      const [, warning] = /^\S+\s+WARN (.*)/.exec(line) ?? []
      if (warning !== undefined) warnings.push(warning)
      const [, system] = missingSystem.exec(line) ?? []
      if (system !== undefined)
        warnings.push(`the packages of ${system} were not checked: the database has no advisories of it`)
    }
    return warnings
  },

  uncheckedWarning: /^the packages of \S+ were not checked|^Unable to determine the OS distribution/,

  readReport({ report }) {
    const { matches, descriptor } = JSON.parse(readFileSync(report, 'utf8')) as Report
    return {
      Database: { Advisories: 0, ModifiedAt: new Date(descriptor.db.status.built).toISOString() },
      Vulnerabilities: matches.map(vulnerabilityOf),
    }
  },
}

function vulnerabilityOf({ vulnerability, relatedVulnerabilities, matchDetails, artifact }: Match): Vulnerability {
  // Advisories of distributions often leave description and score to the record of the CVE number.
  const records = [vulnerability, ...(relatedVulnerabilities ?? [])]
  const score = records.flatMap(({ cvss }) => cvss ?? [])[0]?.metrics?.baseScore
  const suggested = matchDetails?.find(({ fix }) => fix?.suggestedVersion)?.fix?.suggestedVersion
  const fixed = suggested ?? vulnerability.fix?.versions?.[0]
  return {
    ...namesOf(records.map(({ id }) => id)),
    Severity: ratingOfWord(vulnerability.severity).severity,
    ...(score !== undefined && { Score: score }),
    PackageType: packageTypeOf(artifact.purl) ?? artifact.type,
    Package: artifact.name,
    Version: artifact.version,
    ...(fixed !== undefined && { FixedVersion: fixed }),
    Summary: records.find(({ description }) => description)?.description ?? '',
  }
}
