import type { Vulnerability } from '#model/engine-api/image-scan.js'
import type { FoundPackage, PackageList } from '../packages/package-list.js'
import { affects } from './affected.js'
import type { Advisory } from './advisory.js'
import { isCve, isSharedName } from './advisory-ids.js'
import type { AdvisoryIndex } from './advisory-index.js'
import { ecosystemPackages, orderOf } from './ecosystems.js'
import { rank, type Rating } from './severity.js'

type Advisories = Pick<AdvisoryIndex, 'advisories' | 'ratings'>

/** The known vulnerabilities of packages, the most severe ones first. */
export function findVulnerabilities({ packages, distribution }: PackageList, index: Advisories): Vulnerability[] {
  return packages
    .flatMap((one) => {
      const matches = ecosystemPackages(one, distribution).flatMap(({ ecosystem, name, version }) => {
        const compare = orderOf(ecosystem)
        return index.advisories(ecosystem, name).flatMap((advisory): Match[] => {
          const match = affects(advisory, version, compare)
          return match ? [{ advisory, rating: ratingOf(advisory, index), ...match }] : []
        })
      })
      return distinct(matches).map((match) => vulnerabilityOf(one, match))
    })
    .sort(bySeverity)
}

/** The most severe ones first. */
export const bySeverity = (a: Vulnerability, b: Vulnerability): number =>
  rank(b.Severity) - rank(a.Severity) ||
  (b.Score ?? 0) - (a.Score ?? 0) ||
  order(`${a.Package} ${a.ID}`, `${b.Package} ${b.ID}`)

interface Match {
  advisory: Advisory
  rating: Rating
  fixedVersion?: string
}

const order = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0)
const cvesOf = ({ id, aliases }: Advisory): string[] => [id, ...aliases].filter(isCve)

/**
 * Several databases describe the same vulnerability, and a distribution's advisory may sum up several. Keeps the most
 * severe one for each CVE number, and one that sums up others only for numbers that have none of their own.
 */
function distinct(matches: readonly Match[]): Match[] {
  const kept = new Map<string, Match>()
  const byCves = matches.toSorted(
    (a, b) =>
      cvesOf(a.advisory).length - cvesOf(b.advisory).length || rank(b.rating.severity) - rank(a.rating.severity),
  )
  for (const match of byCves) {
    const { id } = match.advisory
    const cves = cvesOf(match.advisory)
    const names = cves.length > 0 ? cves : [id]
    for (const name of names) {
      const first = kept.get(name)
      if (!first) kept.set(name, match)
      else if (names.length === 1 && match.fixedVersion !== undefined) first.fixedVersion ??= match.fixedVersion
    }
  }
  return [...new Set(kept.values())]
}

function vulnerabilityOf(
  { type, name, version }: FoundPackage,
  { advisory, rating: { severity, score }, fixedVersion }: Match,
): Vulnerability {
  const cves = cvesOf(advisory)
  const id = cves.length === 1 ? (cves[0] ?? advisory.id) : advisory.id
  return {
    ID: id,
    Aliases: [advisory.id, ...advisory.aliases].filter((alias) => alias !== id),
    Severity: severity,
    ...(score !== undefined && { Score: score }),
    PackageType: type,
    Package: name,
    Version: version,
    ...(fixedVersion !== undefined && { FixedVersion: fixedVersion }),
    Summary: advisory.summary,
  }
}

/** The advisory's own rating, or else the worst one that other records give its names. */
function ratingOf(advisory: Advisory, index: Advisories): Rating {
  if (advisory.severity !== 'unknown') return advisory
  const ratings = [advisory.id, ...advisory.aliases].filter(isSharedName).flatMap((name) => index.ratings(name))
  return ratings.toSorted((a, b) => rank(b.severity) - rank(a.severity))[0] ?? { severity: 'unknown' }
}
