import { delay, type Clock } from '#base/clock.js'
import { syncFileSystem } from '../kernel/files.js'

/** Counts the bytes of a copy as they arrive. The copy takes no more until a returned promise settles, and fails with it. */
export type OnBytes = (count: number) => Promise<void> | void

/** A database's fsync waits behind at most so much of the copy. */
const burstBytes = 8 * 1024 * 1024

/**
 * Gives a copy a low priority on the disk of `folder`: it writes a little, waits for the disk, and leaves that to others
 * for as long again. `ionice` would not do, because it covers no buffered write, and most schedulers ignore it.
 */
export function paceForDisk(folder: string, clock: Clock, signal: AbortSignal): OnBytes {
  let unsyncedBytes = 0
  const rest = async (): Promise<void> => {
    const startMs = clock.monotonicMs()
    await syncFileSystem(folder)
    await delay(clock, Math.ceil(clock.monotonicMs() - startMs), signal)
  }
  return (count) => {
    unsyncedBytes += count
    if (unsyncedBytes < burstBytes) return undefined
    unsyncedBytes = 0
    return rest()
  }
}
