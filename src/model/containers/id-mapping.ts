/** Consecutive user or group ids in a user namespace, and the ids of the host that stand for them. */
export interface IdRange {
  inside: number
  outside: number
  count: number
}

/** The users and groups of a user namespace. Both lists start at 0 inside and leave nothing out. */
export interface IdMapping {
  uids: readonly IdRange[]
  gids: readonly IdRange[]
}

/** The user and group of a file. */
export interface FileOwner {
  uid: number
  gid: number
}

/** The id ("nobody") that a user namespace shows for files of owners that are not mapped into it: the kernel's default. */
const overflowId = 65_534

/** The host's id for one of the namespace. Undefined if the namespace does not have it. */
export function hostId(ranges: readonly IdRange[], id: number): number | undefined {
  const range = ranges.find(({ inside, count }) => id >= inside && id < inside + count)
  return range && range.outside + id - range.inside
}

/** The namespace's id for one of the host, as programs in the namespace see it. */
export function insideId(ranges: readonly IdRange[], id: number): number {
  const range = ranges.find(({ outside, count }) => id >= outside && id < outside + count)
  return range ? range.inside + id - range.outside : overflowId
}

/** The number of ids in a namespace. */
export function idCount(ranges: readonly IdRange[]): number {
  return ranges.reduce((sum, { count }) => sum + count, 0)
}

/** The host's ids of the namespace's root. */
export function rootOwner({ uids, gids }: IdMapping): FileOwner {
  return { uid: uids[0]?.outside ?? 0, gid: gids[0]?.outside ?? 0 }
}
