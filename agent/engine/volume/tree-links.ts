import { internal } from '#base/errors.js'
import { exec } from '#sys/exec.js'
import { programEnvironment } from './programs.js'
import { NoRoomError } from './room.js'

/**
 * Copies a directory that nobody changes to a new path, with hard links to its files. Throws `NoRoomError`. With
 * `--link`, the `cp` of uutils 0.12 strips file capabilities from the source. So any other than GNU's copies the files.
 */
export async function linkTree(
  source: string,
  target: string,
  environment: NodeJS.ProcessEnv,
  signal: AbortSignal,
): Promise<void> {
  const { stdout } = await exec('cp', ['--version'], { env: programEnvironment(environment), signal })
  const how = stdout.startsWith('cp (GNU coreutils)') ? ['--link'] : ['--reflink=auto', '--preserve=links']
  await runCp([...how, source, target], environment, signal)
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
