import { statfs } from 'node:fs/promises'
import { delay, type Clock } from '#base/clock.js'
import { exec } from '#sys/exec.js'
import { syncFileSystem } from '../../kernel/files.js'
import { canUseSubvolumes } from '../capture/subvolumes.js'
import { programEnvironment } from '../programs.js'

/** XFS_SUPER_MAGIC of linux/magic.h. */
const xfsMagic = 0x5846_5342
const waitMaxMs = 60_000
const pollMs = 200

/** File systems free the blocks of deleted files in the background. Whoever does not wait for that deletes too much. */
export async function waitForFreedRoom(folder: string, clock: Clock): Promise<void> {
  if (canUseSubvolumes(folder, process.env)) {
    const options = { env: programEnvironment(process.env), signal: AbortSignal.timeout(waitMaxMs) }
    // The first command wakes the cleaner of deleted subvolumes, and the second waits for it.
    for (const group of ['filesystem', 'subvolume'])
      await exec('btrfs', [group, 'sync', folder], options).catch(() => undefined)
  }
  await syncFileSystem(folder)
  for (let waitedMs = 0, lastFree = -1; waitedMs < waitMaxMs; waitedMs += pollMs) {
    const { type, bavail } = await statfs(folder)
    if (type !== xfsMagic || bavail <= lastFree) return
    lastFree = bavail
    await delay(clock, pollMs)
  }
}
