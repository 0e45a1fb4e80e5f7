import type { Cluster } from './cluster.js'
import type { Node } from './node.js'

/** The release of a node that names none when it joins. */
export const firstRelease = '0.1.0'

/** The number of this release. It equals the version in `package.json`. */
export const currentRelease = '0.7.0'

/**
 * The oldest release whose nodes may run beside this one. Features up to it need no gate. Stored data of every release
 * stays readable.
 */
export const oldestRelease = releaseBefore(currentRelease)

/**
 * Whether a version such as `0.10.2` is `wanted` or a later one. Text without such a number, like `dev` of a run from
 * the sources, stands for the current release.
 */
export function isAtLeast(version: string, wanted: string): boolean {
  const wantedNumbers = numbersOf(wanted)
  const differences = numbersOf(version).map((number, at) => number - (wantedNumbers[at] ?? 0))
  return (differences.find((difference) => difference !== 0) ?? 0) >= 0
}

/** Whether the node has reported this release or a later one. False before its first report. */
export function runsAtLeast({ description }: Pick<Node, 'description'>, wanted: string): boolean {
  return description !== undefined && isAtLeast(description.engineVersion, wanted)
}

/** `0.3.0` for `0.4.2`: an upgrade of running nodes may not skip it. */
export function releaseBefore(version: string): string {
  const [major = 0, minor = 0] = numbersOf(version)
  return minor > 0 ? `${major}.${minor - 1}.0` : firstRelease
}

/** Whether the node has reported a release that may not run beside this one. */
export function isOutdated({ description }: Pick<Node, 'description'>): boolean {
  return description !== undefined && !isAtLeast(description.engineVersion, oldestRelease)
}

/** skep's client names its release in this header, since 0.5.0. */
export const releaseHeader = 'x-skep-release'

/** The oldest release that may manage a swarm. */
export interface ReleaseMin {
  release: string
  /** What the swarm has used of that release. */
  feature?: string
}

export function releaseMinOf(cluster: Cluster | undefined): ReleaseMin {
  const { managerReleaseMin: release = firstRelease, managerReleaseFeature: feature } = cluster ?? {}
  if (!isAtLeast(release, oldestRelease)) return { release: oldestRelease }
  return { release, ...(feature !== undefined && { feature }) }
}

/** The record of a swarm that this release leads, and that has used none of its features. */
export const ledByThisRelease = { managerReleaseMin: oldestRelease, managerReleaseFeature: `skep ${currentRelease}` }

export function explainReleaseMin({ release, feature }: ReleaseMin): string {
  return `the swarm needs ${release} or later on its managers${feature === undefined ? '' : `, because it has used ${feature}`}`
}

/** Why a node is refused. `who` is the node, for the message. */
export function explainOutdated(who: string, release: string): string {
  return `${who} runs skep ${release}, but this swarm needs ${oldestRelease} or later`
}

/** The steps for a node that is refused. A manager checks the other nodes by its own log, which may be as old as it is. */
export const outdatedRemedy = `install skep ${oldestRelease} there, and then ${currentRelease}`

/** The status message of a node to which the leader refuses a session. */
export function refusalMessage(release: string): string {
  return `${explainOutdated('the node', release)}: ${outdatedRemedy}`
}

function numbersOf(version: string): number[] {
  return (/^\d+\.\d+\.\d+/.exec(version)?.[0] ?? currentRelease).split('.').map(Number)
}
