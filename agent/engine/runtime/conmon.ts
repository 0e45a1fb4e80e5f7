import { constants, existsSync, readFileSync, rmSync, symlinkSync } from 'node:fs'
import { open } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import type { Readable } from 'node:stream'
import { onAbort } from '#base/abort.js'
import { internal, messageOf } from '#base/errors.js'
import { readIfPresent } from '#sys/files.js'
import { connectSeqpacket, type SeqpacketConnection } from '../kernel/seqpacket.js'
import { spawnWithFds } from '../kernel/spawn.js'
import { runtimeEnv, type OciRuntime } from './oci-runtime.js'
import { execFailure, failureLogArgs, tailOfOutput, runtimeError } from './runtime-error.js'
import type { StartNamespace } from './start-namespaces.js'

/**
 * conmon, the supervisor of one container. Its protocol is defined by `--help` and the source
 * (github.com/containers/conmon). It starts the OCI runtime, holds the terminal or the pipes, writes the log, and
 * leaves the exit code in a file. It forks twice, so it outlives the daemon, and init reaps it.
 */
export interface ConmonStart {
  id: string
  name: string
  runtime: OciRuntime
  /** The container's program, for messages. */
  program: string
  /** The bundle directory. `attach`, `ctl`, `winsz`, `pid`, `conmon.pid` and `oom` appear in it. */
  bundle: string
  exitDir: string
  /** The log file. At `bytesMax`, conmon starts a new one by itself. */
  log: { path: string; bytesMax?: number } | undefined
  terminal: boolean
  stdin: boolean
  /** Whether the container's stdin stays open when the attach connection closes. */
  leaveStdinOpen: boolean
  /** The mount namespace of conmon and the runtime. By default, the daemon's. */
  namespace?: StartNamespace
}

export interface ConmonExecStart {
  containerId: string
  /** The exec's program, for messages. */
  program: string
  runtime: OciRuntime
  /** This exec's own directory, with `process.json`. */
  folder: string
  terminal: boolean
  stdin: boolean
}

/** A created container, whose process waits for `OciRuntime.start`. */
export interface Supervised {
  pid: number
  conmonPid: number
}

/** One message on the sync pipe: a process id, a negative number with a message, or later an exec's exit code. */
interface SyncMessage {
  data: number
  message?: string
}

interface Spawned {
  messages: AsyncIterable<SyncMessage>
  attached: AsyncIterable<SyncMessage>
  release: () => void
  ended: Promise<unknown>
  /** Waits for the end of the started process. Returns its output, or an empty text. */
  saidBeforeItsEnd: () => Promise<string>
}

export class Conmon {
  constructor(
    /** The path of the program. */
    readonly program: string,
    /** The path of the socket that receives a terminal: at most 70 bytes. */
    private readonly socketDir: string,
    /** Called with the process id of each container's supervisor. */
    private readonly onSupervisor: (pid: number) => void = () => undefined,
  ) {}

  /** Creates a container. Rejects with the runtime's own message if it refuses (`runtimeError`). */
  async create(start: ConmonStart): Promise<Supervised> {
    const args = [
      ...commonArgs(start.runtime, start.id, start.bundle, join(start.bundle, 'pid')),
      ...['-u', start.id, '-n', start.name, '--exit-dir', start.exitDir, '-P', join(start.bundle, 'conmon.pid')],
      // The log need not survive a loss of power, so its last lines are not synced.
      '--no-sync-log',
      ...['-l', start.log === undefined ? 'none' : `k8s-file:${pathInBundle(start.bundle, start.log.path)}`],
      ...(start.log?.bytesMax === undefined ? [] : ['--log-size-max', String(start.log.bytesMax)]),
      ...(start.terminal ? ['-t'] : []),
      ...(start.stdin ? ['-i'] : []),
      ...(start.leaveStdinOpen ? ['--leave-stdin-open'] : []),
    ]
    const spawn = (): Spawned => this.spawn(args, start.bundle)
    const { messages, ended, saidBeforeItsEnd } = start.namespace ? start.namespace.run(spawn) : spawn()
    const created = await firstOf(messages)
    if (!created)
      throw internal(
        `conmon ended before it created container ${start.id}: ${(await saidBeforeItsEnd()) || (await explainSilence(start.runtime))}`,
      )
    if (created.data < 0) throw runtimeError(created.message ?? 'no message', start.program)
    const pidFile = join(start.bundle, 'conmon.pid')
    // The started process writes it and ends. The supervisor that it forked continues.
    if (!existsSync(pidFile)) await ended
    const conmonPid = Number(readFileSync(pidFile, 'utf8'))
    this.onSupervisor(conmonPid)
    return { pid: created.data, conmonPid }
  }

  /**
   * Runs a process in a running container with a terminal. When this resolves, the exec's `attach` socket and `ctl` are
   * in its directory. `begin` starts the process and throws the runtime's error (`execFailure`). `exitCode` resolves at
   * its end. To end the supervisor without starting the process, call `abandon` instead of `begin`.
   */
  async exec(
    start: ConmonExecStart,
  ): Promise<{ begin: () => Promise<{ pid: number }>; abandon: () => Promise<void>; exitCode: Promise<number> }> {
    const args = [
      ...commonArgs(start.runtime, start.containerId, start.folder, join(start.folder, 'pid'), failureLogArgs),
      ...['-u', start.containerId, '-n', start.containerId, '-l', 'none', '--no-sync-log'],
      ...['-e', '--exec-process-spec', join(start.folder, 'process.json'), '--exec-attach'],
      ...(start.terminal ? ['-t'] : []),
      ...(start.stdin ? ['-i'] : []),
    ]
    const spawned = this.spawn(args, start.folder, true)
    // conmon reports that its socket listens, and waits for a byte before it starts the process.
    if (!(await firstOf(spawned.attached))) {
      spawned.release()
      throw internal(
        `conmon ended before it ran ${start.program} in container ${start.containerId}: ${(await spawned.saidBeforeItsEnd()) || 'it does not say why'}`,
      )
    }
    const pending = spawned.messages[Symbol.asyncIterator]()
    let codeKnown: (code: number) => void = () => undefined
    const exitCode = new Promise<number>((resolve) => (codeKnown = resolve))
    return {
      exitCode,
      abandon: async () => {
        // It waits for the byte while the pipe is open. Without this file, the runtime starts nothing.
        rmSync(join(start.folder, 'process.json'), { force: true })
        spawned.release()
        while (!(await pending.next()).done);
      },
      begin: async () => {
        spawned.release()
        const started = await pending.next()
        if (started.done || started.value.data < 0) throw execFailure(start.folder, start.program)
        void pending.next().then((ended) => codeKnown(ended.done ? 255 : ended.value.data))
        return { pid: started.value.data }
      },
    }
  }

  private spawn(args: string[], folder: string, attach = false): Spawned {
    // Without a character set, GLib rejects command line arguments that are not ASCII.
    const env: Record<string, string> = { ...runtimeEnv, CHARSET: 'UTF-8', TMPDIR: this.socketDir, _OCI_SYNCPIPE: '3' }
    if (attach) Object.assign(env, { _OCI_STARTPIPE: '4', _OCI_ATTACHPIPE: '5' })
    try {
      const descriptors = [
        'ignore',
        'ignore',
        'output',
        'output',
        ...(attach ? (['input', 'output'] as const) : []),
      ] as const
      // conmon creates `oom` in its working directory when the kernel killed a process for lack of memory.
      const child = spawnWithFds(this.program, args, { descriptors, env, cwd: folder })
      if (attach) child.writer(4).write('\0')
      // The forked supervisor closes the pipe, so no remaining process holds it.
      let said = ''
      child.reader(2).on('data', (data: Buffer) => (said = `${said}${data.toString('utf8')}`.slice(-saidCharactersMax)))
      return {
        messages: lines(child.reader(3)),
        attached: attach ? lines(child.reader(5)) : noMessages(),
        release: () => void child.writer(4).end('\0'),
        ended: child.ended,
        saidBeforeItsEnd: async () => {
          await child.ended
          return tailOfOutput(said.replaceAll('[conmon:e]: ', ''))
        },
      }
    } catch (thrown) {
      throw internal(`cannot run ${this.program}: ${messageOf(thrown)}`, thrown)
    }
  }
}

/**
 * A log's path through the bundle, which is conmon's working directory, because conmon takes a colon in a directory's
 * name for the end of the path. The link leads to the directory, because conmon replaces the file when it starts a new
 * log.
 */
function pathInBundle(bundle: string, path: string): string {
  const link = join(bundle, 'log')
  rmSync(link, { force: true })
  symlinkSync(dirname(path), link)
  return join('log', basename(path))
}

/** How much of conmon's standard error is kept. */
const saidCharactersMax = 4096

/** How long a runtime may take to print its version. */
const versionTimeoutMs = 5000

/**
 * The likely reason why a runtime created nothing and reported no error. Its supervisor does not report that it could
 * not execute the runtime, so this tries it again.
 */
async function explainSilence(runtime: OciRuntime): Promise<string> {
  const command = `${runtime.program} --version`
  try {
    const child = spawnWithFds(runtime.program, ['--version'], {
      descriptors: ['ignore', 'ignore', 'output'],
      env: runtimeEnv,
    })
    let said = ''
    child.reader(2).on('data', (data: Buffer) => (said = `${said}${data.toString('utf8')}`.slice(-saidCharactersMax)))
    using _limit = onAbort(AbortSignal.timeout(versionTimeoutMs), () => child.kill('SIGKILL'))
    const { code, signal } = await child.ended
    if (code !== 0)
      return `${command}: ${signal === null ? `exit code ${String(code)}` : `ended by ${signal}`}${said === '' ? '' : `: ${tailOfOutput(said)}`}`
    return `${runtime.program} ended without a word; the kernel may have ended it (see: dmesg)`
  } catch (thrown) {
    return `cannot run ${runtime.program}: ${messageOf(thrown)}`
  }
}

function commonArgs(
  runtime: OciRuntime,
  id: string,
  folder: string,
  pidFile: string,
  more: readonly string[] = [],
): string[] {
  const runtimeArgs = [...runtime.globalArgs, ...more].flatMap((arg) => ['--runtime-arg', arg])
  return [
    '--api-version',
    '1',
    '-c',
    id,
    '-r',
    runtime.program,
    ...runtimeArgs,
    '-b',
    folder,
    '-p',
    pidFile,
    '--full-attach',
  ]
}

/** The path of the runtime with which a running conmon has created its container. Empty if conmon has ended. */
export function runtimeProgramOf(conmonPid: number): string {
  const words = (readIfPresent(`/proc/${conmonPid}/cmdline`) ?? '').split('\0')
  return words[words.indexOf('-r') + 1] ?? ''
}

/** Output of an attached container or exec, in packets. */
export interface AttachHandlers {
  output: (stream: 'stdout' | 'stderr', data: Buffer) => void
  closed: () => void
}

/** The most bytes of stdin that conmon reads from one packet. */
export const attachPacketBytesMax = 8 * 1024

/** Connects to the attach socket in a bundle or exec directory. Written packets go to stdin. */
export function attachTo(folder: string, handlers: AttachHandlers): Promise<SeqpacketConnection> {
  return connectSeqpacket(join(folder, 'attach'), {
    packet: (data) => {
      // The first byte is 2 for stdout and 3 for stderr.
      if (data.length > 1) handlers.output(data[0] === 3 ? 'stderr' : 'stdout', data.subarray(1))
    },
    closed: () => handlers.closed(),
  })
}

/** Sets the terminal's size. Throws if the supervisor has ended. */
export function resizeTerminal(folder: string, size: { rows: number; columns: number }): Promise<void> {
  return writeControlLine(folder, `1 ${size.rows} ${size.columns}\n`)
}

/** Makes conmon reopen its log file after the old one was renamed. */
export function reopenLog(folder: string): Promise<void> {
  return writeControlLine(folder, '2 0 0\n')
}

async function writeControlLine(folder: string, line: string): Promise<void> {
  const fifo = await open(join(folder, 'ctl'), constants.O_WRONLY | constants.O_NONBLOCK)
  try {
    await fifo.write(line)
  } finally {
    await fifo.close()
  }
}

async function firstOf<T>(items: AsyncIterable<T>): Promise<T | undefined> {
  for await (const item of items) return item
  return undefined
}

async function* lines(stream: Readable): AsyncGenerator<SyncMessage, void, undefined> {
  let rest = ''
  for await (const chunk of stream) {
    rest += (chunk as Buffer).toString('utf8')
    for (let end = rest.indexOf('\n'); end >= 0; end = rest.indexOf('\n')) {
      const line = rest.slice(0, end)
      rest = rest.slice(end + 1)
      if (line !== '') yield JSON.parse(line) as SyncMessage
    }
  }
}

async function* noMessages(): AsyncGenerator<SyncMessage, void, undefined> {}
