import type { Node } from './node.js'

/** The number of this release. It equals the version in `package.json`. */
export const currentRelease = '0.4.0'

/**
 * The oldest release whose nodes may run beside this one: the one before it. Whoever raises it removes the gates for
 * the releases up to it. Stored data of every release stays readable.
 */
export const oldestRelease = '0.3.0'

/** The release of a node that names none when it joins. */
export const firstRelease = '0.1.0'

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

function numbersOf(version: string): number[] {
  return (/^\d+\.\d+\.\d+/.exec(version)?.[0] ?? currentRelease).split('.').map(Number)
}
