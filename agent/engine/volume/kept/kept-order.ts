/** Decides which kept sets give way to what, and in which order. */
import { stackLabel } from '#model/stacks/stack.js'
import type { KeptRecord } from './kept-record.js'

const briefUseMaxMs = 3_600_000

const isOfDeployment = ({ cause }: KeptRecord): boolean => cause === 'deployment'
export const isSnapshot = ({ kind }: KeptRecord): boolean => kind === 'snapshot'

/** How long a removed volume was in use. Until it is measured, that is its whole life. Other data has no such limit. */
function measureUseMs({ timeMs, sources: [source] }: KeptRecord): number {
  if (!source?.use) return Number.MAX_SAFE_INTEGER
  return (source.size ? Math.min(source.use.untilMs, timeMs) : timeMs) - source.use.sinceMs
}

/** Whether it is a removed volume such as those of tests, which come by the thousand, or the files of a run. A stack's own volume never is. */
export function wasUsedBriefly(set: KeptRecord): boolean {
  if (set.isRun) return true
  return measureUseMs(set) < briefUseMaxMs && !set.sources.some(({ labels }) => stackLabel in labels)
}

/**
 * The ids of the snapshots that only live data may push out: each stack's newest, and the one from before its last
 * deployment. `whole` has the oldest first.
 */
export function findProtectedIds(whole: readonly KeptRecord[]): Set<string> {
  // The snapshot of a fork is about to become its volumes, so it is no way back for the stack.
  const snapshots = whole.filter((set) => isSnapshot(set) && set.cause !== 'fork')
  const listNewest = (some: KeptRecord[]): KeptRecord[] => [...new Map(some.map((set) => [set.stack, set])).values()]
  return new Set([...listNewest(snapshots), ...listNewest(snapshots.filter(isOfDeployment))].map(({ id }) => id))
}

/**
 * Briefly used volumes go first. Then come the snapshots: the protected ones after the others, and those of deployments last
 * among both. Data that has no other copy goes last, in the order of how long it was used. Equal sets keep their order.
 */
export function sortForDeletion(sets: readonly KeptRecord[], protectedIds: ReadonlySet<string>): KeptRecord[] {
  const rankOf = (set: KeptRecord): number => {
    if (isSnapshot(set)) return 2 * Number(protectedIds.has(set.id)) + Number(isOfDeployment(set))
    return wasUsedBriefly(set) ? -1 : 4
  }
  return sets.toSorted((a, b) => rankOf(a) - rankOf(b) || measureUseMs(a) - measureUseMs(b))
}
