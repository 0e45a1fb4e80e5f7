import type { Distribution, FoundPackage } from '../packages/package-list.js'
import { compareApk } from './versions/apk.js'
import { compareDeb } from './versions/deb.js'
import { compareMaven } from './versions/maven.js'
import type { Compare } from './versions/order.js'
import { comparePython } from './versions/pypi.js'
import { compareRpm } from './versions/rpm.js'
import { compareSemver } from './versions/semver.js'

/**
 * The ecosystems of OSV (ossf.github.io/osv-schema) whose packages are found in images, and the order of their
 * versions.
 */
const orders: Readonly<Record<string, Compare>> = {
  Debian: compareDeb,
  Ubuntu: compareDeb,
  Alpine: compareApk,
  Wolfi: compareApk,
  Chainguard: compareApk,
  'Red Hat': compareRpm,
  'Rocky Linux': compareRpm,
  AlmaLinux: compareRpm,
  SUSE: compareRpm,
  openSUSE: compareRpm,
  openEuler: compareRpm,
  Mageia: compareRpm,
  'Azure Linux': compareRpm,
  'Photon OS': compareRpm,
  npm: compareSemver,
  Go: compareSemver,
  PyPI: comparePython,
  Maven: compareMaven,
}

/** A package in the terms of an ecosystem. */
export interface EcosystemPackage {
  /** With the release of a distribution: `Debian:12`. */
  ecosystem: string
  name: string
  version: string
}

/** The key of an ecosystem in the index. Undefined if images have no packages of it. */
export function ecosystemKey(ecosystem: string): string | undefined {
  const [family = '', release = ''] = ecosystem.split(':')
  if (!(family in orders)) return undefined
  switch (family) {
    case 'Maven':
      // The address of another repository may follow.
      return family
    case 'Ubuntu':
      // Releases after their standard support, and packages from universe, are under `Ubuntu:Pro:20.04:LTS`.
      return ecosystem.replace(/^Ubuntu:Pro:(?=\d)/, 'Ubuntu:')
    case 'Red Hat': {
      // `Red Hat:enterprise_linux:9::baseos`. Other products have other versions of the same packages.
      const major = /^Red Hat:enterprise_linux:(\d+)/.exec(ecosystem)?.[1]
      return major === undefined ? undefined : `${family}:${major}`
    }
    case 'SUSE': {
      // `SUSE:Linux Enterprise Module for Basesystem 15 SP5`: its modules are parts of one distribution.
      const [, major, pack = '0'] =
        /^Linux (?:Enterprise|Micro)\b.*? (\d+(?:\.\d+)?)(?: SP(\d+))?(?:-|$)/.exec(release) ?? []
      if (major === undefined) return undefined
      return `${family}:${major.includes('.') || pack === '0' ? major : `${major}.${pack}`}`
    }
    case 'Azure Linux':
      return `${family}:${release.split('.', 1)[0]}`
    default:
      return ecosystem
  }
}

/** `Debian` of `Debian:12`. */
export const familyOf = (ecosystem: string): string => ecosystem.split(':', 1)[0] ?? ''

export const orderOf = (ecosystem: string): Compare => orders[familyOf(ecosystem)] ?? compareSemver

/**
 * Under which names there may be advisories for a package. Distributions publish them for source packages, of which one
 * makes several packages, and some of those with rpm also for the packages themselves. None if OSV does not cover the
 * distribution.
 */
export function ecosystemPackages(one: FoundPackage, distribution?: Distribution): EcosystemPackage[] {
  switch (one.type) {
    case 'deb':
    case 'apk':
    case 'rpm': {
      const ecosystem = distribution && distributionKey(distribution)
      if (ecosystem === undefined) return []
      const source = { ecosystem, ...(one.source ?? toNameAndVersion(one)) }
      return one.type !== 'rpm' || source.name === one.name
        ? [source]
        : [source, { ecosystem, ...toNameAndVersion(one) }]
    }
    case 'npm':
      return [{ ecosystem: 'npm', ...toNameAndVersion(one) }]
    case 'pypi':
      return [{ ecosystem: 'PyPI', ...toNameAndVersion(one) }]
    case 'golang':
      return [{ ecosystem: 'Go', ...toNameAndVersion(one) }]
    case 'maven':
      return [{ ecosystem: 'Maven', ...toNameAndVersion(one) }]
  }
}

const toNameAndVersion = ({ name, version }: FoundPackage): { name: string; version: string } => ({ name, version })

function distributionKey({ id, version, pack }: Distribution): string | undefined {
  const [major = '', minor = ''] = version.split('.')
  switch (id) {
    case 'debian':
      // Testing and unstable have no version.
      return major === '' ? 'Debian:sid' : `Debian:${major}`
    case 'ubuntu':
      return `Ubuntu:${major}.${minor}${Number(major) % 2 === 0 && minor === '04' ? ':LTS' : ''}`
    case 'alpine':
      return `Alpine:v${major}.${minor}`
    case 'wolfi':
      return 'Wolfi'
    case 'chainguard':
      return 'Chainguard'
    case 'rhel':
    case 'centos':
      return `Red Hat:${major}`
    case 'rocky':
      return `Rocky Linux:${major}`
    case 'almalinux':
      return `AlmaLinux:${major}`
    case 'sles':
    case 'sled':
    case 'sle-micro':
    case 'sl-micro':
      return `SUSE:${version}`
    case 'opensuse-leap':
      return `openSUSE:Leap ${version}`
    case 'opensuse-tumbleweed':
      return 'openSUSE:Tumbleweed'
    case 'openeuler':
      return `openEuler:${version}${pack === undefined ? '' : `-${pack.toUpperCase()}`}`
    case 'mageia':
      return `Mageia:${version}`
    case 'azurelinux':
    case 'mariner':
      return `Azure Linux:${major}`
    case 'photon':
      return `Photon OS:${version}`
    default:
      return undefined
  }
}
