import { spawn, type ChildProcess, type StdioOptions } from 'node:child_process'
import type { Readable } from 'node:stream'
import { onAbort } from '#base/abort.js'
import { messageOf, StatusError } from '#base/errors.js'
import { exec } from '#sys/exec.js'

/** The first version with `--atimes`, xxHash, and `--sparse` together with `--inplace` that all distributions have. */
const oldestVersion = '3.2.3'

/**
 * What runs before rsync. rsync forks, and notices the end of its peer only at its next message. As the first process
 * of a PID namespace it takes its children with it, and the kernel kills it when the daemon dies.
 */
const launcher = ['--pdeathsig', 'KILL', 'unshare', '--pid', '--fork', '--kill-child', 'rsync']

const messageCharactersMax = 2000

/** Only `PATH` is passed on, because variables such as `RSYNC_OLD_ARGS` change what rsync does. */
export function programEnvironment(environment: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  return { PATH: environment['PATH'] ?? '/usr/local/bin:/usr/bin:/bin', LC_ALL: 'C' }
}

/** Throws `unsupported` with the remedy unless this host has an rsync that copies everything. */
export async function checkRsync(environment: NodeJS.ProcessEnv): Promise<void> {
  const refuse = (problem: string): Error =>
    new StatusError(
      'unsupported',
      `${problem}: install rsync ${oldestVersion} or later and util-linux, for example with "apt install rsync"`,
    )
  const { code, stdout, stderr } = await exec('setpriv', [...launcher, '--version'], {
    env: programEnvironment(environment),
  }).catch((thrown: unknown) => {
    throw refuse(messageOf(thrown))
  })
  if (code !== 0) throw refuse(code === 127 ? 'rsync is not installed' : `cannot run rsync (${stderr.trim()})`)
  const version = /^rsync\s+version v?(\d+\.\d+\.\d+)/.exec(stdout)?.[1]
  if (version === undefined) throw refuse('the program rsync does not name its version')
  if (version.localeCompare(oldestVersion, 'en', { numeric: true }) < 0) throw refuse(`rsync ${version} is too old`)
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
  /** Standard error has to be a pipe. */
  stdio: StdioOptions
  env: NodeJS.ProcessEnv
  /** Aborting it kills rsync. */
  signal: AbortSignal
}

/** Starts rsync. `ended` resolves once all its processes are gone and their output was read, and never rejects. */
export function startRsync(
  args: readonly string[],
  { stdio, env, signal }: RsyncOptions,
): { child: ChildProcess; ended: Promise<RsyncEnd> } {
  const child = spawn('setpriv', [...launcher, ...args], { stdio, env, cwd: '/' })
  // rsync may exit without reading all of its input. Its exit code matters then, not EPIPE.
  for (const pipe of child.stdio) pipe?.on('error', () => undefined)
  let messages = ''
  ;(child.stderr as Readable).setEncoding('utf8').on('data', (text: string) => {
    messages = `${messages}${text}`.replace(/^file has vanished: .*\n/gm, '').slice(0, messageCharactersMax)
  })
  child.on('error', (cause) => (messages = `cannot run rsync: ${cause.message}`))
  const killer = onAbort(signal, () => child.kill('SIGKILL'))
  const ended = new Promise<RsyncEnd>((resolve) =>
    child.once('close', (code) => {
      killer[Symbol.dispose]()
      resolve({ code, messages: messages.trim() })
    }),
  )
  return { child, ended }
}
