import { onAbort } from '#base/abort.js'
import { withOomScoreAdj } from '../kernel/process.js'
import { spawnWithFds, type DescriptorUse, type SpawnedProcess } from '../kernel/spawn.js'

/** Finds a program on the `PATH`. */
export const envProgram = '/usr/bin/env'

/** Only `PATH` is passed on, because variables such as `RSYNC_OLD_ARGS` change what rsync does. */
export function programEnvironment(environment: NodeJS.ProcessEnv): Record<string, string> {
  return { PATH: environment['PATH'] ?? '/usr/local/bin:/usr/bin:/bin', LC_ALL: 'C' }
}

/**
 * Prefixes each command. rsync forks, and notices the end of its peer only at its next message. As the first process
 * of a PID namespace it takes its children with it, and the kernel kills it when the daemon dies.
 */
export const launcher = ['setpriv', '--pdeathsig', 'KILL', 'unshare', '--pid', '--fork', '--kill-child']

const messageCharactersMax = 2000

/** With large pipes, a program and the daemon each work for long before they have to wait for the other. */
export const pipeBytes = 1024 * 1024

/** How a program ended. */
export interface ProgramEnd {
  /** Null if a signal ended it. */
  code: number | null
  /** The first lines of its standard error, without rsync's notes on files that vanished. */
  messages: string
}

interface ProgramOptions {
  /** Standard error has to be an `output`. */
  descriptors: readonly DescriptorUse[]
  env: Record<string, string>
  /** Aborting it kills the program. */
  signal: AbortSignal
}

/** Starts a program. `ended` resolves once all its processes are gone, and never rejects. */
export function startProgram(
  command: readonly string[],
  { descriptors, env, signal }: ProgramOptions,
): { child: SpawnedProcess; ended: Promise<ProgramEnd> } {
  // With the daemon's protection from the OOM killer, the program would outlive the database that it copies.
  const child = withOomScoreAdj(0, () =>
    spawnWithFds(envProgram, [...launcher, ...command], { descriptors, env, cwd: '/', pipeBytes }),
  )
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
