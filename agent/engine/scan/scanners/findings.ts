import type { Vulnerability } from '#model/engine-api/image-scan.js'
import { isCve } from '../advisory-ids.js'
import { bySeverity } from '../scan.js'

const summaryLengthMax = 200

/** The CVE number among the names of an advisory, or the first name if it has none or several. */
export function namesOf(all: readonly string[]): Pick<Vulnerability, 'ID' | 'Aliases'> {
  const names = [...new Set(all)]
  const cves = names.filter(isCve)
  const [id = ''] = cves.length === 1 ? cves : names
  return { ID: id, Aliases: names.filter((name) => name !== id) }
}

/** The type in a package URL: `deb` in `pkg:deb/debian/libc6@2.36-9`. */
export const packageTypeOf = (url = ''): string | undefined => /^pkg:([^/]+)\//.exec(url)?.[1]

/**
 * Scanners list a vulnerability for each copy of a package, and for each advisory about it. Keeps the most severe one of
 * these, with a summary of one line.
 */
export function distinctFindings(found: readonly Vulnerability[]): Vulnerability[] {
  const kept = new Map<string, Vulnerability>()
  for (const one of found.toSorted(bySeverity)) {
    const key = JSON.stringify([one.ID, one.PackageType, one.Package, one.Version])
    const first = kept.get(key) ?? { ...one, Summary: one.Summary.replace(/\s+/g, ' ').slice(0, summaryLengthMax) }
    kept.set(key, { ...one, ...first, Aliases: [...new Set([...first.Aliases, ...one.Aliases])] })
  }
  return [...kept.values()]
}
