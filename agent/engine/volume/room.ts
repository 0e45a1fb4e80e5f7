import { statfs } from 'node:fs/promises'
import { humanSize } from '#base/byte-size.js'
import type { Clock, Timer } from '#base/clock.js'
import { StatusError } from '#base/errors.js'
import type { TreeSize } from './tree-size.js'

const checkEveryMs = 50

/** The share of the free space and inodes that a copy leaves to containers and the daemon's own state. */
const reservedShare = 0.1
const reservedBytesMax = 5 * 1024 ** 3

/** A copy does not fit. Its kind is not `exhausted`, because callers try again after that. */
export class NoRoomError extends StatusError {
  constructor(problem: string, cause?: unknown) {
    super('conflict', `${problem}: free space with "skep system prune", or enlarge the disk`, {
      cause,
      errorCode: 'no-room',
    })
  }
}

/** The largest tree that `checkRoom` admits. */
export async function findRoom(folder: string): Promise<TreeSize & { free: TreeSize }> {
  const { bavail, bsize, files, ffree } = await statfs(folder)
  const free = { bytes: bavail * bsize, inodes: ffree }
  return {
    bytes: free.bytes - Math.min(reservedBytesMax, free.bytes * reservedShare),
    // File systems that make inodes on demand report none.
    inodes: files > 0 ? ffree * (1 - reservedShare) : Infinity,
    free,
  }
}

/** Throws `NoRoomError` unless a tree of this size fits on the file system of `folder`. */
export async function checkRoom(folder: string, { bytes, inodes }: TreeSize): Promise<void> {
  const { free, ...room } = await findRoom(folder)
  const refuse = (cause: string): Error => new NoRoomError(`no room for the copy: ${cause}`)
  if (bytes > room.bytes)
    throw refuse(
      `it needs ${humanSize(bytes)}, and the disk has ${humanSize(free.bytes)} free, of which ${humanSize(free.bytes - room.bytes)} are kept for containers`,
    )
  if (inodes > room.inodes)
    throw refuse(
      `it needs ${inodes} inodes, and the disk has ${free.inodes} free, of which a tenth are kept for containers`,
    )
}

/** Whether the file system of `folder` has so little room that no copy should be kept only to save work. */
export async function isNearlyFull(folder: string): Promise<boolean> {
  const { bavail, blocks, bsize } = await statfs(folder)
  return bavail * bsize < Math.min(reservedBytesMax, blocks * bsize * reservedShare)
}

/** Aborts its signal with `NoRoomError` when the file system of `folder` is about to become full. */
export async function watchRoom(folder: string, clock: Clock): Promise<{ signal: AbortSignal } & Disposable> {
  const atStart = await statfs(folder)
  // Half of what `checkRoom` keeps, so that a copy which it has admitted can end.
  const reservedBlocks = Math.min(reservedBytesMax / atStart.bsize, atStart.bavail * reservedShare) / 2
  const full = new AbortController()
  let timer: Timer | undefined
  let isDisposed = false
  const check = async (): Promise<void> => {
    const { bavail, ffree } = await statfs(folder).catch(() => atStart)
    if (bavail < reservedBlocks || ffree < (atStart.ffree * reservedShare) / 2)
      full.abort(new NoRoomError('the copy of the volumes was given up, because the disk is nearly full'))
    else if (!isDisposed) timer = clock.setTimer(checkEveryMs, () => void check())
  }
  await check()
  return {
    signal: full.signal,
    [Symbol.dispose]: () => {
      isDisposed = true
      timer?.cancel()
    },
  }
}
