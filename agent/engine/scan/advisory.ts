import { createHash } from 'node:crypto'
import type { Severity } from '#model/engine-api/image-scan.js'
import { normalizePythonName } from '../packages/package-records.js'
import { outsideOfRanges, type RangeEvent } from './affected.js'
import { ecosystemKey, orderOf } from './ecosystems.js'
import { isCve, isSharedName } from './advisory-ids.js'
import { ratingOfVector } from './cvss.js'
import { ratingOfWord, unrated, type Rating } from './severity.js'

/** A vulnerability of one package, as a database describes it. */
export interface Advisory {
  id: string
  /** Its names elsewhere, CVE numbers among them. */
  aliases: string[]
  severity: Severity
  score?: number
  summary: string
  ranges: RangeEvent[][]
  /** Affected versions outside of the ranges. */
  versions: string[]
}

export interface PackageAdvisory {
  ecosystem: string
  name: string
  advisory: Advisory
}

export interface ParsedRecord {
  /** When it was changed, in RFC 3339. */
  modified: string
  advisories: PackageAdvisory[]
  /** How severe it is under its other names, for records that do not say it themselves. */
  ratings: { id: string; rating: Rating }[]
}

const summaryLengthMax = 200

/** Reads a record in the OSV format (ossf.github.io/osv-schema). Undefined for a withdrawn one, and for other JSON. */
export function parseRecord(record: unknown): ParsedRecord | undefined {
  const {
    id,
    modified,
    withdrawn,
    aliases,
    upstream,
    related,
    summary,
    details,
    severity,
    affected,
    database_specific,
  } = fields(record)
  if (typeof id !== 'string' || id === '' || withdrawn !== undefined) return undefined
  // AlmaLinux has its rating in the summary, as in "Critical: squid security update", and the CVEs in `related`.
  const isAlma = /^AL[SBE]A-/.test(id)
  const general = firstRated(
    ratingsOf(severity),
    ratingOfWord(fields(database_specific)['severity']),
    isAlma && typeof summary === 'string' ? ratingOfWord(summary.split(':', 1)[0]) : unrated,
  )
  const sources = [...texts(upstream), ...(isAlma ? texts(related).filter(isCve) : [])]
  const names = [...new Set([...texts(aliases), ...sources])].filter((name) => name !== id)
  const text = [summary, details].find((one) => typeof one === 'string' && one.trim() !== '') as string | undefined
  const advisories = list(affected).flatMap((one): PackageAdvisory[] => {
    const { package: named, ranges, versions, ecosystem_specific, ...more } = fields(one)
    const { ecosystem, name } = fields(named)
    const key = typeof ecosystem === 'string' ? ecosystemKey(ecosystem) : undefined
    // The index has a line for each.
    if (key === undefined || typeof name !== 'string' || /[\t\n]/.test(key + name)) return []
    const rating = firstRated(
      ratingsOf(more['severity']),
      general,
      ratingOfWord(fields(ecosystem_specific)['urgency'] ?? fields(ecosystem_specific)['severity']),
    )
    const known = list(ranges).flatMap((range) => eventsOf(range))
    const advisory: Advisory = {
      id,
      aliases: names,
      ...rating,
      summary: firstLine(text ?? ''),
      ranges: known,
      versions: versionsOutside(known, texts(versions), key),
    }
    // OSV asks for normalized names, but GitHub's advisories have names such as "Pillow".
    return [{ ecosystem: key, name: key === 'PyPI' ? normalizePythonName(name) : name, advisory }]
  })
  // The rating of an advisory that sums up several CVEs is only the rating of the worst CVE.
  const cves = sources.filter(isCve)
  const rated = general.severity === 'unknown' ? [] : [id, ...texts(aliases), ...(cves.length === 1 ? cves : [])]
  return {
    modified: typeof modified === 'string' ? modified : '',
    advisories,
    ratings: rated.filter(isSharedName).map((name) => ({ id: name, rating: general })),
  }
}

/** CVSS 3 first, because most records have it and people compare by it. */
const scales = ['CVSS_V3', 'CVSS_V4', 'CVSS_V2', 'Ubuntu']

function ratingsOf(severity: unknown): Rating {
  const given = list(severity).map((one) => fields(one))
  for (const scale of scales) {
    const { score } = given.find(({ type }) => type === scale) ?? {}
    if (typeof score !== 'string') continue
    const rating = scale === 'Ubuntu' ? ratingOfWord(score) : ratingOfVector(score)
    if (rating.severity !== 'unknown') return rating
  }
  return unrated
}

function firstRated(...ratings: Rating[]): Rating {
  return ratings.find(({ severity }) => severity !== 'unknown') ?? unrated
}

/** A range of versions. Ranges of commits are left out, because images do not say from which commit they are. */
function eventsOf(range: unknown): RangeEvent[][] {
  const { type, events } = fields(range)
  if (type === 'GIT') return []
  const found = list(events).flatMap((event): RangeEvent[] =>
    Object.entries(fields(event)).flatMap(([kind, version]): RangeEvent[] =>
      (kind === 'introduced' || kind === 'fixed' || kind === 'last_affected') && typeof version === 'string'
        ? [[kind, version]]
        : [],
    ),
  )
  return found.length > 0 ? [found] : []
}

/** The results of `versionsOutside` by the hash of its arguments. */
const comparedLists = new Map<string, string[]>()
const comparedListsMax = 100_000

/**
 * Databases also write out the versions of each range, which would be most of the index. Comparing a million takes
 * seconds, but the advisories that one release of a package fixes have the same list, which is compared only once.
 */
function versionsOutside(ranges: RangeEvent[][], versions: string[], ecosystem: string): string[] {
  if (ranges.length === 0 || versions.length === 0) return versions
  const key = createHash('sha256')
    .update(JSON.stringify([ecosystem, ranges, versions]))
    .digest('base64')
  const outside = comparedLists.get(key) ?? outsideOfRanges(ranges, versions, orderOf(ecosystem))
  if (comparedLists.size >= comparedListsMax) comparedLists.clear()
  comparedLists.set(key, outside)
  return outside
}

function firstLine(text: string): string {
  const [line = ''] = text.trim().split('\n', 1)
  return line.length > summaryLengthMax ? `${line.slice(0, summaryLengthMax - 1)}…` : line
}

const fields = (value: unknown): Record<string, unknown> =>
  typeof value === 'object' && value !== null && !Array.isArray(value) ? (value as Record<string, unknown>) : {}
const list = (value: unknown): unknown[] => (Array.isArray(value) ? value : [])
const texts = (value: unknown): string[] => list(value).filter((one): one is string => typeof one === 'string')
