import type { StatsFs } from 'node:fs'
import { statfs } from 'node:fs/promises'

type Bound = 'atLeast' | 'atMost'

/** Data that is only kept while nothing else needs its room. */
export interface SpareRoom {
  /** Says how much it could free on the file system of `folder`. Shared blocks make the two bounds differ. */
  measure(folder: string): Promise<Record<Bound, { bytes: number; inodes: number }>>
  /** Deletes data on that file system until `isEnough` says so, or none is left. */
  free(folder: string, isEnough: () => Promise<boolean>): Promise<void>
}

/** All parts of the daemon write to the same disks, so the offers are known to the whole process. */
const offers = new Set<SpareRoom>()

/** Lets the functions of this file count and use the room until the result is disposed of. */
export function offerRoom(spare: SpareRoom): Disposable {
  offers.add(spare)
  return { [Symbol.dispose]: () => void offers.delete(spare) }
}

/** Returns the figures that the file system of `folder` would have without its spare data. */
export async function addSpare<T extends StatsFs>(folder: string, stats: T, bound: Bound): Promise<T> {
  const sum = structuredClone(stats)
  for (const offer of offers) {
    const { bytes, inodes } = (await offer.measure(folder))[bound]
    sum.bavail += Math.floor(bytes / stats.bsize)
    sum.ffree += inodes
  }
  return sum
}

/** Deletes spare data until the file system has enough room. Deletes nothing if all of it would not be enough. */
export async function freeSpare(folder: string, isEnough: (stats: StatsFs) => boolean): Promise<void> {
  const stats = await statfs(folder)
  if (isEnough(stats) || !isEnough(await addSpare(folder, stats, 'atMost'))) return
  for (const offer of offers) await offer.free(folder, async () => isEnough(await statfs(folder)))
}
