import type { StatsFs } from 'node:fs'
import { statfs } from 'node:fs/promises'

type Bound = 'atLeast' | 'atMost'
type Size = { bytes: number; inodes: number }

/**
 * The purpose of a request for room decides how much kept data may be deleted for it. The most goes for `live`, which is the
 * data and images of containers. Less goes for a lasting `copy` of such data, and for the temporary copy of a `backup`.
 * Nothing goes for a copy that is itself `yielding`.
 */
export type Claim = 'live' | 'copy' | 'backup' | 'yielding'

/** Data that is only kept while nothing else needs its room. */
export interface SpareRoom {
  /** Says how much it could free on the file system of `folder`. Shared blocks make the two bounds differ. */
  measure(folder: string, claim: Claim): Promise<Record<Bound, Size>>
  /** Deletes data on that file system until `isEnough` says so, or none is left. */
  free(folder: string, isEnough: () => Promise<boolean>, claim: Claim): Promise<void>
  /** Says how much a copy has to leave free there. With less, data would be deleted that only live data may push out. */
  findReserve(folder: string): Promise<Size>
}

/** Copies that can be made again. They go before all kept data, and for a snapshot too. */
export interface YieldingRoom {
  measure(folder: string): Promise<Size>
  free(folder: string, isEnough: () => Promise<boolean>): Promise<void>
}

/** All parts of the daemon write to the same disks, so the offers are known to the whole process. */
const offers = new Set<SpareRoom>()
const yielding = new Set<YieldingRoom>()

/** Lets the functions of this file count and use the room until the result is disposed of. */
export function offerRoom(spare: SpareRoom): Disposable {
  offers.add(spare)
  return { [Symbol.dispose]: () => void offers.delete(spare) }
}

export function yieldRoom(room: YieldingRoom): Disposable {
  yielding.add(room)
  return { [Symbol.dispose]: () => void yielding.delete(room) }
}

export function measureYielding(folder: string): Promise<Size[]> {
  return Promise.all([...yielding].map((room) => room.measure(folder)))
}

export async function freeYielding(folder: string, isEnough: () => Promise<boolean>): Promise<void> {
  for (const room of yielding) await room.free(folder, isEnough)
}

/** Returns the figures that the file system of `folder` would have without its spare data. */
export async function addSpare<T extends StatsFs>(folder: string, stats: T, bound: Bound, claim: Claim): Promise<T> {
  const sum = structuredClone(stats)
  if (claim === 'yielding') return sum
  const sizes = await measureYielding(folder)
  for (const offer of offers) sizes.push((await offer.measure(folder, claim))[bound])
  for (const { bytes, inodes } of sizes) {
    sum.bavail += Math.floor(bytes / stats.bsize)
    sum.ffree += inodes
  }
  return sum
}

/** Deletes spare data until the file system has enough room. Deletes nothing if all of it would not be enough. */
export async function freeSpare(folder: string, isEnough: (stats: StatsFs) => boolean, claim: Claim): Promise<void> {
  const stats = await statfs(folder)
  if (isEnough(stats) || !isEnough(await addSpare(folder, stats, 'atMost', claim))) return
  const isEnoughNow = async (): Promise<boolean> => isEnough(await statfs(folder))
  await freeYielding(folder, isEnoughNow)
  for (const offer of offers) await offer.free(folder, isEnoughNow, claim)
}

/** Returns the room that has to stay free after this claim, for the sake of the data that it may not push out. */
export async function findReserve(folder: string, claim: Claim): Promise<Size> {
  const reserve = { bytes: 0, inodes: 0 }
  for (const offer of claim === 'copy' ? offers : []) {
    const { bytes, inodes } = await offer.findReserve(folder)
    reserve.bytes = Math.max(reserve.bytes, bytes)
    reserve.inodes = Math.max(reserve.inodes, inodes)
  }
  return reserve
}
