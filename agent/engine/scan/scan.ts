import { severities, type Severity, type Vulnerability } from '#model/engine-api/image-scan.js'
import type { FoundPackage, PackageList } from '../build/package-list.js'
import { affects } from './affected.js'
import { isCve, isSharedName, type Advisory } from './advisory.js'
import type { AdvisoryIndex } from './advisory-index.js'
import { ecosystemPackages, orderOf } from './ecosystems.js'
import type { Rating } from './severity.js'

type Advisories = Pick<AdvisoryIndex, 'advisories' | 'ratings'>

/** The known vulnerabilities of packages, the most severe ones first. */
export function findVulnerabilities({ packages, distribution }: PackageList, index: Advisories): Vulnerability[] {
  return packages
    .flatMap((one) => {
      const matches = ecosystemPackages(one, distribution).flatMap(({ ecosystem, name, version }) => {
        const compare = orderOf(ecosystem)
        return index.advisories(ecosystem, name).flatMap((advisory): Match[] => {
          const match = affects(advisory, version, compare)
          return match ? [{ advisory, ...match }] : []
        })
      })
      return distinct(matches).map((match) => vulnerabilityOf(one, match, index))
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
  fixedVersion?: string
}

export const rank = (severity: Severity): number => severities.indexOf(severity)
const order = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0)
const cvesOf = ({ id, aliases }: Advisory): string[] => [id, ...aliases].filter(isCve)

/**
 * Several databases describe the same vulnerability, and a distribution's advisory may sum up several. Keeps one for
 * each CVE number, and one that sums up others only for numbers that have none of their own.
 */
function distinct(matches: readonly Match[]): Match[] {
  const kept: Match[] = []
  const known = new Set<string>()
  const byCves = matches.toSorted(
    (a, b) =>
      cvesOf(a.advisory).length - cvesOf(b.advisory).length ||
      Number(a.fixedVersion === undefined) - Number(b.fixedVersion === undefined),
  )
  for (const match of byCves) {
    const { id } = match.advisory
    const cves = cvesOf(match.advisory)
    const names = cves.length > 0 ? cves : [id]
    if (names.every((name) => known.has(name))) continue
    for (const name of names) known.add(name)
    kept.push(match)
  }
  return kept
}

function vulnerabilityOf(
  { type, name, version }: FoundPackage,
  { advisory, fixedVersion }: Match,
  index: Advisories,
): Vulnerability {
  const cves = cvesOf(advisory)
  const own: Rating = advisory
  const names = [advisory.id, ...advisory.aliases].filter(isSharedName)
  const { severity, score } = own.severity === 'unknown' ? worst(names.flatMap((name) => index.ratings(name))) : own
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

function worst(ratings: readonly Rating[]): Rating {
  return ratings.toSorted((a, b) => rank(b.severity) - rank(a.severity))[0] ?? { severity: 'unknown' }
}
