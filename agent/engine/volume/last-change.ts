import { createInterface } from 'node:readline'
import { onAbort } from '#base/abort.js'
import { spawnWithFds } from '../kernel/spawn.js'
import { envProgram, programEnvironment } from './programs.js'

/**
 * When the content of a directory last changed, and the room that it takes. An empty directory has no time.
 * Copying sets the time of a status change, and programs can set that of a modification, so the earlier one counts.
 */
export async function findLastChange(
  folder: string,
  environment: NodeJS.ProcessEnv,
  signal: AbortSignal,
): Promise<{ timeMs?: number; bytes: number }> {
  signal.throwIfAborted()
  // %b counts blocks of 512 bytes.
  const find = spawnWithFds(envProgram, ['find', folder, '-printf', '%T@ %C@ %b\\n'], {
    descriptors: ['ignore', 'output', 'ignore'],
    env: programEnvironment(environment),
  })
  using _killer = onAbort(signal, () => find.kill('SIGKILL'))
  let [entries, seconds, bytes] = [0, 0, 0]
  createInterface(find.reader(1)).on('line', (line) => {
    const [modified = 0, changed = 0, blocks = 0] = line.split(' ').map(Number)
    entries++
    seconds = Math.max(seconds, Math.min(modified, changed))
    bytes += blocks * 512
  })
  await find.ended
  signal.throwIfAborted()
  return entries > 1 ? { timeMs: Math.floor(seconds * 1000), bytes } : { bytes: 0 }
}
