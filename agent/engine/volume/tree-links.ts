import { internal } from '#base/errors.js'
import { exec } from '#sys/exec.js'
import { programEnvironment } from './programs.js'
import { NoRoomError } from './room.js'

/** Copies a directory that nobody changes to a new path, with hard links to its files. Throws `NoRoomError`. */
export function linkTree(
  source: string,
  target: string,
  environment: NodeJS.ProcessEnv,
  signal: AbortSignal,
): Promise<void> {
  return runCp(['--link', source, target], environment, signal)
}

/** Copies a tree with all its attributes. Throws `NoRoomError`. */
export async function runCp(
  args: readonly string[],
  environment: NodeJS.ProcessEnv,
  signal: AbortSignal,
): Promise<void> {
  // `--archive` would hide that an attribute is lost.
  const flags = ['-RPT', '--preserve=mode,ownership,timestamps,xattr']
  const { code, stderr } = await exec('setpriv', ['--pdeathsig', 'KILL', 'cp', ...flags, ...args], {
    env: programEnvironment(environment),
    outputBytesMax: 2000,
    signal,
  })
  if (/no space left/i.test(stderr)) throw new NoRoomError('the disk became full during the copy')
  if (code !== 0) throw internal(stderr.split('\n', 1)[0] || 'cp was killed')
}
