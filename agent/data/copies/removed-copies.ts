import { notFound } from '#base/errors.js'
import type { VolumeStore } from '#engine/volume/volume-store.js'
import type { CopyRestoreOrder } from '#model/data/volume-copy.js'
import { stackLabel } from '#model/stacks/stack.js'

/** One command removes the volumes of a task within this time. */
const togetherMs = 60_000

export interface RemovedCopy {
  name: string
  labels: Record<string, string>
  keptId: string
}

/** Returns the removed volume with the order's id, and those of `beside` that were removed together with it. */
export function chooseRemovedCopies(volumes: VolumeStore, { volume, id, beside }: CopyRestoreOrder): RemovedCopy[] {
  const named = volumes.kept.require(id)
  if (named.sources[0]?.name !== volume) throw notFound(`${id} is no copy of volume ${volume}`)
  const distanceMsOf = ({ timeMs }: { timeMs: number }): number => Math.abs(timeMs - named.timeMs)
  const nearestFirst = volumes.kept
    .list()
    .filter((set) => set.kind === 'removed' && set.stack === named.stack && distanceMsOf(set) <= togetherMs)
    .sort((a, b) => distanceMsOf(a) - distanceMsOf(b))
  const copies = [named, ...nearestFirst].flatMap(({ id: keptId, sources }) =>
    sources.map(({ name, labels }) => ({ name, labels, keptId })),
  )
  const mayReplace = (name: string): boolean => !volumes.has(name) || volumes.labelsOf(name)[stackLabel] === named.stack
  const names = new Set([volume, ...beside.filter(mayReplace)])
  return [...names].flatMap((name) => copies.find((copy) => copy.name === name) ?? [])
}

/** Keeps the copies from being deleted while `restore` takes their directories, and then drops their empty sets. */
export async function consumeRemovedCopies<T>(
  { kept }: VolumeStore,
  copies: readonly RemovedCopy[],
  restore: () => Promise<T>,
): Promise<T> {
  const holds = copies.map(({ keptId }) => kept.hold(keptId))
  const result = await restore().finally(() => {
    for (const hold of holds) hold[Symbol.dispose]()
  })
  // The data is back, and an empty set that stays does no harm until it expires.
  for (const { keptId } of copies) await kept.drop(keptId).catch(() => undefined)
  return result
}
