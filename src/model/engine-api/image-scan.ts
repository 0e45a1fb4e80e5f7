import { invalid } from '#base/errors.js'

/** The vulnerabilities of an image, as `POST /skep/v1/images/{name}/scan` reports them. */
export interface ImageScan {
  /** The id of the image for the scanned platform. */
  Id: string
  Platform: string
  ScannedAt: string
  /** The distribution, such as `debian 12`. Empty if the image does not say. */
  Distribution: string
  /** The number of packages that were found in the image. */
  Packages: number
  /** How many of them belong to an ecosystem that the advisories in the OSV format do not cover. */
  Uncovered?: number
  /** The gaps in the scan, with a sentence for each. Absent if there is none. */
  Unchecked?: string[]
  /** The program that did the scan: `grype` or `trivy`. Absent for advisories in the OSV format. */
  Scanner?: string
  /** The scanner's warnings, for example about a distribution that it does not know. */
  Warnings?: string[]
  Database: {
    /** 0 for the database of a scanner, which does not tell. */
    Advisories: number
    /** When it was built, or its newest advisory was changed. */
    ModifiedAt: string
  }
  /** The most severe ones first. */
  Vulnerabilities: Vulnerability[]
}

export interface Vulnerability {
  /** The CVE number if there is one. */
  ID: string
  /** The advisories that say so, and other names. */
  Aliases: string[]
  Severity: Severity
  /** CVSS, from 0 to 10. */
  Score?: number
  /** The type in package URLs: `deb`, `npm` … */
  PackageType: string
  Package: string
  Version: string
  /** The first version without it. Absent if there is none. */
  FixedVersion?: string
  Summary: string
}

/** A format for lists of packages. */
export type PackageFormat = 'spdx' | 'cyclonedx'
export const packageFormats: readonly PackageFormat[] = ['spdx', 'cyclonedx']

export type Severity = 'unknown' | 'low' | 'medium' | 'high' | 'critical'
/** From the lowest to the highest. */
export const severities: readonly Severity[] = ['unknown', 'low', 'medium', 'high', 'critical']

/** A label of containers: a severity, as for the daemon's `vulnerability-limit`. The lower one of both counts. */
export const vulnerabilityLimitLabel = 'skep.vulnerability-limit'

/** A severity as a limit. `where` follows the text in the error. Throws `invalid`. */
export function parseSeverity(text: string, where = ''): Severity {
  if (text !== 'low' && text !== 'medium' && text !== 'high' && text !== 'critical')
    throw invalid(`invalid severity ${JSON.stringify(text)}${where}: low, medium, high or critical`)
  return text
}
