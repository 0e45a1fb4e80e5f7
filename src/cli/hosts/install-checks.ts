import {
  architectures,
  describeOldVersion,
  describeSystems,
  findOldVersion,
  hostVersions,
  isOlder,
  isUsableVersion,
  supportedSystems,
  type VersionName,
} from '#model/hosts/host-versions.js'
import type { HostFacts } from './host-facts.js'

/** Room for the package, its unpacked files and the programs that it depends on. */
const freeMibMin = 500
const names = Object.keys(hostVersions) as VersionName[]
/** No container runs without these. runc may take the place of crun. */
const essential: readonly VersionName[] = ['glibc', 'crun', 'conmon', 'nftables']

/** Why the package cannot be installed on the host. */
export function listInstallFaults(facts: HostFacts): string[] {
  const { system, architecture, programs, freeMib } = facts
  const faults: string[] = []
  const byHand = 'install skep by hand, as docs/install.md says'
  if (!programs.has('apt-get')) faults.push(`it runs ${system}, and the package is for Debian and Ubuntu: ${byHand}`)
  else if (isTooOld(facts))
    faults.push(`it runs ${system}, and lacks ${describeLacks(facts)}: upgrade it. skep supports ${describeSystems()}`)
  if (![...architectures, 'x86_64', 'aarch64'].includes(architecture))
    faults.push(`its CPU is ${architecture}: use a host with ${architectures.join(' or ')}`)
  if (!programs.has('systemd')) faults.push(`it does not run systemd, which starts skepd: ${byHand}`)
  if (freeMib !== undefined && freeMib < freeMibMin)
    faults.push(`/usr or /var has ${freeMib} MiB free: make room for ${freeMibMin} MiB`)
  return faults
}

/** Lists the warnings about a host on which the package can be installed. */
export function listInstallWarnings(facts: HostFacts): string[] {
  const { system, release, versions } = facts
  return [
    ...(listReleases(facts).includes(release)
      ? []
      : [`it runs ${system}, but skep supports ${describeSystems()}. Use one of those for production`]),
    ...[...versions].flatMap(([name, version]) => findOldVersion(name, version) ?? []).map(describeOldVersion),
  ]
}

const listReleases = ({ systemId }: HostFacts): readonly string[] =>
  supportedSystems.find(({ id }) => id === systemId)?.releases ?? []

/** A host that already has skep is too old only if its containers would fail or be unsafe. */
function isTooOld(facts: HostFacts): boolean {
  const isNew = facts.packageState === ''
  const isLacking = (name: VersionName): boolean => {
    const version = facts.versions.get(name) ?? ''
    return isNew ? isOlder(version, hostVersions[name].min) : !isUsableVersion(name, version)
  }
  const hasRunc = facts.versions.has('runc') && !isLacking('runc')
  return (isNew && isOldRelease(facts)) || essential.some((name) => isLacking(name) && !(name === 'crun' && hasRunc))
}

/** Debian's releases are whole numbers. Its unstable one has none. */
const isOldRelease = (facts: HostFacts): boolean => isOlder(`${facts.release}.0`, listReleases(facts)[0])

/** For example `crun 1.8.1 (it has 0.17), conmon 2.1.6`. apt knows no versions before its first update. */
function describeLacks(facts: HostFacts): string {
  const lacks = names.flatMap((name) => {
    const [version, { min }] = [facts.versions.get(name), hostVersions[name]]
    if (version === undefined) return essential.includes(name) && isOldRelease(facts) ? `${name} ${min}` : []
    return isOlder(version, min) ? `${name} ${min} (it has ${version})` : []
  })
  return lacks.join(', ') || 'the packages of a supported release'
}
