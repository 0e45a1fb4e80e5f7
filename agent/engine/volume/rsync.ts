import { onAbort } from '#base/abort.js'
import { StatusError } from '#base/errors.js'
import { hostPrograms } from '#model/host-programs.js'
import { isAtLeast } from '#model/release.js'
import { exec } from '#sys/exec.js'
import { spawnWithFds, type DescriptorUse, type SpawnedProcess } from '../kernel/spawn.js'
import { envProgram, programEnvironment } from './programs.js'

const oldestVersion = hostPrograms.rsync.versionMin

/**
 * What runs before rsync. rsync forks, and notices the end of its peer only at its next message. As the first process
 * of a PID namespace it takes its children with it, and the kernel kills it when the daemon dies.
 */
const launcher = ['setpriv', '--pdeathsig', 'KILL', 'unshare', '--pid', '--fork', '--kill-child', 'rsync']

const messageCharactersMax = 2000

/** With large pipes, rsync and the daemon each work for long before they have to wait for the other. */
export const pipeBytes = 1024 * 1024

/** Throws `unsupported` with the remedy unless this host has an rsync that copies everything. */
export async function checkRsync(environment: NodeJS.ProcessEnv): Promise<void> {
  const refuse = (problem: string): Error =>
    new StatusError(
      'unsupported',
      `${problem}: install rsync ${oldestVersion} or later and util-linux, for example with "apt install rsync"`,
    )
  const { code, stdout, stderr } = await exec(envProgram, [...launcher, '--version'], {
    env: programEnvironment(environment),
  })
  if (code !== 0)
    throw refuse(/rsync: No such file/.test(stderr) ? 'rsync is not installed' : `cannot run rsync (${stderr.trim()})`)
  const version = /^rsync\s+version v?(\d+\.\d+\.\d+)/.exec(stdout)?.[1]
  if (version === undefined) throw refuse('the program rsync does not name its version')
  if (!isAtLeast(version, oldestVersion)) throw refuse(`rsync ${version} is too old`)
  const lacking = /\bno (ACLs|xattrs|hardlinks|symlinks|symtimes|atimes|inplace)\b/.exec(stdout)?.[1]
  if (lacking !== undefined) throw refuse(`this rsync was built without ${lacking}`)
}

/** How rsync ended. */
export interface RsyncEnd {
  /** Null if a signal ended it. */
  code: number | null
  /** The first lines of its standard error, without the notes on files that vanished. */
  messages: string
}

interface RsyncOptions {
  /** Standard error has to be an `output`. */
  descriptors: readonly DescriptorUse[]
  env: Record<string, string>
  /** Aborting it kills rsync. */
  signal: AbortSignal
}

/** Starts rsync. `ended` resolves once all its processes are gone, and never rejects. */
export function startRsync(
  args: readonly string[],
  { descriptors, env, signal }: RsyncOptions,
): { child: SpawnedProcess; ended: Promise<RsyncEnd> } {
  const child = spawnWithFds(envProgram, [...launcher, ...args], { descriptors, env, cwd: '/', pipeBytes })
  let messages = ''
  const stderr = child.reader(2).setEncoding('utf8')
  stderr.on('data', (text: string) => {
    messages = `${messages}${text}`.replace(/^file has vanished: .*\n/gm, '').slice(0, messageCharactersMax)
  })
  const killer = onAbort(signal, () => child.kill('SIGKILL'))
  const ended = child.ended.then(({ code }) => {
    killer[Symbol.dispose]()
    return { code, messages: messages.trim() }
  })
  return { child, ended }
}
