/*
 * The rule for releases. Nodes of this release and of the one before share a swarm during an upgrade, and it takes no new
 * spec meanwhile (manager/store/releases.ts). A command that changes a stack or its data has the managers' release
 * (command-release.ts). Stored data of every release is converted where it is decoded (upgrade/). So no feature asks for
 * a release.
 */
import type { Cluster } from './cluster.js'
import type { Node } from './node.js'

/** The number of this release. It equals the version in `package.json`. */
export const currentRelease = '0.7.0'

/** The oldest release whose nodes may run beside this one. */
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

/** `1.4.0` for `1.4.2`. A patch changes neither what a file means nor what is stored, so it counts as the same release. */
export function withoutPatch(version: string): string {
  const [major = 0, minor = 0] = numbersOf(version)
  return `${major}.${minor}.0`
}

/** `1.3.0` for `1.4.2`: an upgrade of running nodes may not skip it. */
export function releaseBefore(version: string): string {
  const [major = 0, minor = 0] = numbersOf(version)
  return `${major}.${Math.max(0, minor - 1)}.0`
}

/** Whether the node has reported a release that may not run beside this one. */
export function isOutdated({ description }: Pick<Node, 'description'>): boolean {
  return description !== undefined && !isAtLeast(description.engineVersion, oldestRelease)
}

/** The oldest release that may manage the swarm, and so the one to which its managers can go back. */
export function releaseMinOf(cluster: Cluster | undefined): string {
  const recorded = cluster?.managerReleaseMin
  return recorded !== undefined && isAtLeast(recorded, oldestRelease) ? recorded : oldestRelease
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
