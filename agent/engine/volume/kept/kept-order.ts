/** Decides which kept sets give way to what, and in which order. */
import type { KeptRecord } from './kept-record.js'

const isOfDeployment = ({ cause }: KeptRecord): boolean => cause === 'deployment'

/**
 * The ids of the sets that only live data may push out: each stack's newest snapshot, the one from before its last
 * deployment, and removed or replaced data, of which there is no other copy. `sets` are whole, the oldest first.
 */
export function findProtectedIds(sets: readonly KeptRecord[]): Set<string> {
  // The snapshot of a fork is about to become its volumes, so it is no way back for the stack.
  const snapshots = sets.filter(({ kind, cause }) => kind === 'snapshot' && cause !== 'fork')
  const listNewest = (some: KeptRecord[]): KeptRecord[] => [...new Map(some.map((set) => [set.stack, set])).values()]
  const originals = sets.filter(({ kind }) => kind !== 'snapshot')
  return new Set(
    [...listNewest(snapshots), ...listNewest(snapshots.filter(isOfDeployment)), ...originals].map(({ id }) => id),
  )
}

/** Protected snapshots go after the others, and those of deployments last among both. Equal sets keep their order. */
export function sortForDeletion(sets: readonly KeptRecord[], protectedIds: ReadonlySet<string>): KeptRecord[] {
  const rankOf = (set: KeptRecord): number =>
    set.kind === 'snapshot' ? 2 * Number(protectedIds.has(set.id)) + Number(isOfDeployment(set)) : 4
  return sets.toSorted((a, b) => rankOf(a) - rankOf(b))
}
