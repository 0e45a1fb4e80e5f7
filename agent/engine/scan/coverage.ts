import type { ImageScan, Vulnerability } from '#model/engine-api/image-scan.js'
import type { PackageList } from '../packages/package-list.js'
import { ecosystemPackages } from './ecosystems.js'

const systemTypes: readonly string[] = ['deb', 'apk', 'rpm']

/**
 * Lists the parts of an image that a scan with advisories of these ecosystems could not check. `found` is its result.
 */
export function findGaps(
  { packages, distribution }: PackageList,
  ecosystems: readonly string[],
  found: readonly Vulnerability[],
): Pick<ImageScan, 'Uncovered' | 'Unchecked'> {
  const covered = new Set(ecosystems)
  const system = distribution ? `${distribution.id} ${distribution.version}`.trim() : 'an unknown distribution'
  const missing = new Map<string, number>()
  let uncovered = 0
  for (const one of packages) {
    const ecosystem = ecosystemPackages(one, distribution)[0]?.ecosystem ?? system
    if (covered.has(ecosystem)) continue
    missing.set(ecosystem, (missing.get(ecosystem) ?? 0) + 1)
    uncovered++
  }
  const gaps = [...missing].map(
    ([ecosystem, count]) => `${count} packages were not checked: the database has no advisories of ${ecosystem}`,
  )
  if (distribution && !packages.some(({ type }) => systemTypes.includes(type)))
    gaps.push(`the packages of ${system} were not checked: the image has no list of dpkg, apk or rpm`)
  const unrated = found.filter(isUnratedOfGo).length
  if (unrated > 0)
    gaps.push(`${unrated} vulnerabilities were not rated: Go publishes no severities, and no other advisory has theirs`)
  return { ...(uncovered > 0 && { Uncovered: uncovered }), ...(gaps.length > 0 && { Unchecked: gaps }) }
}

/** Elsewhere, an advisory without a severity is one that its authors have not rated yet. */
const isUnratedOfGo = ({ ID: id, Aliases: aliases, Severity: severity }: Vulnerability): boolean =>
  severity === 'unknown' && [id, ...aliases].some((name) => name.startsWith('GO-'))
