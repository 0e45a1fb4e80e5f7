import type { Compare } from './versions/order.js'

/** A change of a range of versions: from `introduced` on they are affected, from `fixed` on not any more. */
export type RangeEvent = readonly [kind: 'introduced' | 'fixed' | 'last_affected', version: string]

/**
 * Whether a version is affected, and the first later version that is not. The evaluation follows
 * ossf.github.io/osv-schema/#evaluation.
 */
export function affects(
  { ranges, versions }: { ranges: readonly RangeEvent[][]; versions: readonly string[] },
  version: string,
  compare: Compare,
): { fixedVersion?: string } | undefined {
  for (const range of ranges) {
    const events = sortEvents(range, compare)
    if (!isWithin(events, version, compare)) continue
    const [, fixedVersion] = events.find(([kind, bound]) => kind === 'fixed' && compare(bound, version) > 0) ?? []
    return fixedVersion === undefined ? {} : { fixedVersion }
  }
  return versions.includes(version) ? {} : undefined
}

/** The versions that none of the ranges has. */
export function outsideOfRanges(
  ranges: readonly RangeEvent[][],
  versions: readonly string[],
  compare: Compare,
): string[] {
  const sorted = ranges.map((range) => sortEvents(range, compare))
  return versions.filter((version) => !sorted.some((events) => isWithin(events, version, compare)))
}

const sortEvents = (range: readonly RangeEvent[], compare: Compare): RangeEvent[] =>
  range.toSorted(([, a], [, b]) => compareBounds(a, b, compare))

function isWithin(events: readonly RangeEvent[], version: string, compare: Compare): boolean {
  let isAffected = false
  for (const [kind, bound] of events) {
    const order = bound === '0' ? 1 : compare(version, bound)
    if (kind === 'introduced' && order >= 0) isAffected = true
    else if ((kind === 'fixed' && order >= 0) || (kind === 'last_affected' && order > 0)) isAffected = false
  }
  return isAffected
}

/** `0` stands for all versions, also those that come before it. */
function compareBounds(a: string, b: string, compare: Compare): number {
  if (a === '0' || b === '0') return Number(b === '0') - Number(a === '0') === 0 ? 0 : a === '0' ? -1 : 1
  return compare(a, b)
}
