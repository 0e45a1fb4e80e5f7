import { statfs } from 'node:fs/promises'
import type { Clock, Timer } from '#base/clock.js'
import { NoRoomError } from './tree-size.js'

const checkEveryMs = 50
/** Half of what `checkRoom` keeps, so that a copy which it has admitted can end. */
const reservedShare = 0.05
const reservedBytesMax = 2.5 * 1024 ** 3

/** Aborts its signal with `NoRoomError` when the file system of `folder` is about to become full. */
export async function watchRoom(folder: string, clock: Clock): Promise<{ signal: AbortSignal } & Disposable> {
  const atStart = await statfs(folder)
  const reservedBlocks = Math.min(reservedBytesMax / atStart.bsize, atStart.bavail * reservedShare)
  const full = new AbortController()
  let timer: Timer | undefined
  let isDisposed = false
  const check = async (): Promise<void> => {
    const { bavail, ffree } = await statfs(folder).catch(() => atStart)
    if (bavail < reservedBlocks || ffree < atStart.ffree * reservedShare)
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
