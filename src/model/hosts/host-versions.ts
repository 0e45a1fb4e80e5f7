import { isAtLeast } from '../release.js'
import list from './host-programs.json' with { type: 'json' }

/** The versions of a program or library that skep works with. */
export interface HostVersion {
  /** Debian's packages that have this version. */
  packages: string[]
  /** The first dotted number in its first line is the version. Without one, only the package's dependencies check it. */
  command?: string
  /** The lowest version that a new host may have. The tests run with it. */
  min: string
  /** Down to this version, a host that already has skep gets only a warning. The default is `min`. */
  usableMin?: string
  /** The newest symbol versions of a library at `min`. No packaged binary may need later ones. */
  symbols?: string[]
}

export type VersionName = keyof typeof list.versions

/**
 * Why older versions are not usable:
 * - crun before 1.4 and runc before 1.1 ignore "rro", so mounts below a read-only one stay writable. crun before 0.18 also
 *   ignores compiled seccomp filters, so no container starts (NEWS of crun, CHANGELOG.md of runc).
 * - nftables 0.9.8 refuses skep's rules.
 * - rsync 3.2 brought `--atimes` and xxHash, and restic 0.14 compression.
 */
export const hostVersions: Record<VersionName, HostVersion> = list.versions

/** `id` is the ID of os-release(5), and `releases` are values of VERSION_ID, oldest first. */
export const supportedSystems: readonly { id: string; name: string; releases: readonly string[] }[] = list.systems

/** Debian's names of the CPUs that have a package. */
export const architectures: readonly string[] = list.architectures

/** For example `Debian 12 and 13, and Ubuntu 24.04 and 26.04`. */
export const describeSystems = (): string =>
  supportedSystems.map(({ name, releases }) => `${name} ${releases.join(' and ')}`).join(', and ')

/** The entry of `hostVersions` for a package of Debian. */
export const findVersionName = (debianPackage: string): VersionName | undefined =>
  (Object.keys(hostVersions) as VersionName[]).find((name) => hostVersions[name].packages.includes(debianPackage))

/** The first dotted number, such as `1.1.5` in `runc version 1.1.5+ds1`. */
export const parseVersion = (text: string): string | undefined => /\d+(?:\.\d+)+/.exec(text)?.[0]

/** False if either has no dotted number, because nothing is refused on a guess. */
export function isOlder(version: string, wanted: string | undefined): boolean {
  const number = parseVersion(version)
  return number !== undefined && wanted !== undefined && !isAtLeast(`${number}.0`, `${wanted}.0.0`)
}

const entryOf = (name: string): HostVersion | undefined =>
  Object.hasOwn(hostVersions, name) ? hostVersions[name as VersionName] : undefined

/** False if containers or a feature would fail or be unsafe with this version. True for programs that are not listed. */
export const isUsableVersion = (name: string, version: string): boolean =>
  !isOlder(version, entryOf(name)?.usableMin ?? entryOf(name)?.min)

export interface OldVersion {
  fault: string
  remedy: string
}

export const describeOldVersion = ({ fault, remedy }: OldVersion): string => `${fault}; ${remedy}`

/** Undefined if the version is recent enough. */
export function findOldVersion(name: string, version: string): OldVersion | undefined {
  const min = entryOf(name)?.min
  if (!isOlder(version, min)) return undefined
  const fault = isUsableVersion(name, version) ? 'is older than skep is tested with' : 'is too old'
  return { fault: `${name} ${parseVersion(version)} ${fault}`, remedy: `install ${name} ${min} or later` }
}
