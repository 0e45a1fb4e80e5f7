import { existsSync, readdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'

const folder = '/dev/shm'

/**
 * libfaketime makes two files for a process, and leaves them if that is killed. A lab's daemon has many such children.
 * Call this in a suite that sets clocks, below the `after` hook that closes its lab.
 */
export function removeClockFilesAfterSuite(): void {
  const earlier = new Set(readdirSync(folder))
  after(() => {
    for (const name of readdirSync(folder)) {
      const pid = /^(?:faketime_shm|sem\.faketime_sem)_(\d+)$/.exec(name)?.[1]
      if (pid !== undefined && !earlier.has(name) && !existsSync(`/proc/${pid}`))
        rmSync(join(folder, name), { force: true })
    }
  })
}
