import { closeSync, existsSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { delay, withTimeout, type Clock } from '#base/clock.js'
import { messageOf, StatusError } from '#base/errors.js'
import { isWritable } from '#sys/files.js'
import { identify, isAlive, isIdle, sendSignal, type ProcessIdentity } from '../../../kernel/process.js'
import { SystemCallError } from '../../../kernel/ffi.js'
import { widenUdpBuffers } from '../../../kernel/process-sockets.js'
import { spawnWithFds, type SpawnedProcess } from '../../../kernel/spawn.js'
import type { HostKernel } from '../../host-kernel.js'
import { UapiConnection } from './uapi-connection.js'

/**
 * Runs wireguard-go, a WireGuard program (package `wireguard-go`), with one process for each interface. It gets its
 * configuration through its socket, ends when the socket's file is removed, and outlives the daemon.
 */

/** The program's directory for sockets, which are named after interfaces. */
const socketFolder = '/var/run/wireguard'
const startTimeoutMs = 10_000
const stopTimeoutMs = 3_000
const pollMs = 10
const socketsTimeoutMs = 1_000
const socketBufferBytes = 4 * 1024 * 1024
const killSignal = 9

/** The program has no setting for that directory. So without root, it gets `folder` in place of the one above it. */
function needsOwnMount(): boolean {
  return !isWritable(existsSync(socketFolder) ? socketFolder : dirname(socketFolder))
}

export function socketPathOf(name: string, folder = ''): string {
  return join(needsOwnMount() ? join(folder, basename(socketFolder)) : socketFolder, `${name}.sock`)
}

export interface UserspaceDeps {
  kernel: HostKernel
  clock: Clock
  /** A directory that is empty after a reboot, for process ids. */
  folder: string
  /** The program's path. Undefined if it is not installed. */
  program: () => Promise<string | undefined>
}

/** The connection to an earlier daemon's process for this interface. Undefined if none answers. */
export async function findUserspace(
  name: string,
  { clock, folder }: Pick<UserspaceDeps, 'clock' | 'folder'>,
): Promise<UapiConnection | undefined> {
  if (!existsSync(socketPathOf(name, folder))) return undefined
  return UapiConnection.open(socketPathOf(name, folder), clock).catch(() => undefined)
}

/**
 * Starts the program. Its interface is then in the host's namespace, down and without configuration. Rejects with
 * `unsupported` and the reason if it cannot work on this host.
 */
export async function startUserspace(name: string, deps: UserspaceDeps): Promise<UapiConnection> {
  const program = await deps.program()
  if (program === undefined) {
    throw unsupported(
      'neither the kernel has WireGuard nor is the program wireguard-go installed: install the package wireguard-go, or load the kernel module wireguard',
    )
  }
  checkTun()
  // Its messages would need a reader for as long as it runs, so it runs silently. After a failure, it is started again
  // to read the reason.
  const child = spawn(program, name, deps, 'silent')
  const process = identify(child.pid)
  if (process) writeFileSync(processFile(deps.folder, name), JSON.stringify(process), { mode: 0o600 })
  let ended = false
  void child.ended.then(() => (ended = true))
  const deadline = deps.clock.monotonicMs() + startTimeoutMs
  while (!ended && deps.clock.monotonicMs() < deadline) {
    const connection = await findUserspace(name, deps)
    if (connection) return connection
    await delay(deps.clock, pollMs)
  }
  child.kill('SIGKILL')
  throw unsupported(
    `${program} does not work on this host: ${ended ? await readStartError(program, name, deps) : 'it does not answer'}`,
  )
}

/**
 * Resolves when the program has handled the changes of its interface so far. It confirms none, but the kernel wakes it for
 * each before the change returns. Its threads are read one by one, so one look could miss the work that they hand on.
 */
export async function waitUntilIdle(
  name: string,
  { clock, folder }: Pick<UserspaceDeps, 'clock' | 'folder'>,
): Promise<void> {
  const process = readProcess(processFile(folder, name))
  if (!process) return
  const deadline = clock.monotonicMs() + startTimeoutMs
  let wasIdle = isIdle(process)
  while (isAlive(process) && clock.monotonicMs() < deadline) {
    await delay(clock, pollMs)
    const isIdleNow = isIdle(process)
    if (wasIdle && isIdleNow) return
    wasIdle = isIdleNow
  }
}

/**
 * Enlarges the program's socket buffers for the bursts of containers' large packets: with the defaults, it would lose
 * one packet in ten. The sockets open shortly after the interface is up. If the kernel refuses, packets still flow.
 */
export async function widenSockets(
  name: string,
  port: number,
  { clock, folder }: Pick<UserspaceDeps, 'clock' | 'folder'>,
): Promise<void> {
  const process = readProcess(processFile(folder, name))
  const deadline = clock.monotonicMs() + socketsTimeoutMs
  try {
    while (
      process &&
      isAlive(process) &&
      widenUdpBuffers(process, port, socketBufferBytes) === 0 &&
      clock.monotonicMs() < deadline
    )
      await delay(clock, pollMs)
  } catch (thrown) {
    if (!(thrown instanceof SystemCallError)) throw thrown
  }
}

/** Ends the process of an interface, if there is one. The interface goes with it. */
export async function endUserspace(name: string, deps: Pick<UserspaceDeps, 'clock' | 'folder'>): Promise<void> {
  const connection = await findUserspace(name, deps)
  rmSync(socketPathOf(name, deps.folder), { force: true })
  if (connection)
    await withTimeout(deps.clock, stopTimeoutMs, connection.closed, () => new Error('late')).catch(() => undefined)
  connection?.close()
  const process = readProcess(processFile(deps.folder, name))
  if (process && isAlive(process)) sendSignal(process, killSignal)
  rmSync(processFile(deps.folder, name), { force: true })
}

function spawn(
  program: string,
  name: string,
  { kernel, folder }: UserspaceDeps,
  level: 'silent' | 'error',
): SpawnedProcess {
  // A new process is in the namespace of the thread that starts it. Its encrypted packets leave from there.
  const output = level === 'error' ? ('output' as const) : ('ignore' as const)
  const env = { PATH: '/usr/sbin:/usr/bin:/sbin:/bin', LOG_LEVEL: level }
  const mounting = `exec unshare --mount sh -c 'mount --bind "$0" ${dirname(socketFolder)} && exec "$@"' "$@"`
  const [file, ...args] = needsOwnMount() ? ['/bin/sh', '-c', mounting, 'sh', folder, program] : [program]
  return kernel.run(() =>
    spawnWithFds(file, [...args, '-f', name], { descriptors: ['ignore', output, output], env, cwd: '/' }),
  )
}

/** The output of the program when it is started again. */
async function readStartError(program: string, name: string, deps: UserspaceDeps): Promise<string> {
  const child = spawn(program, name, deps, 'error')
  const texts = ['', '']
  for (const [i, descriptor] of [1, 2].entries()) {
    child
      .reader(descriptor)
      .on('data', (chunk: Buffer) => (texts[i] = `${texts[i] ?? ''}${chunk.toString('utf8')}`.slice(0, 16_384)))
  }
  const { clock } = deps
  await withTimeout(clock, stopTimeoutMs, child.ended, () => new Error('late')).catch(() => child.kill('SIGKILL'))
  // Its greeting is in a box of characters.
  const lines = texts
    .join('\n')
    .split('\n')
    .filter((line) => line.trim() !== '' && !/[─-╿]/.test(line))
  return (lines.at(-1) ?? 'it ends at once').replace(/^ERROR: \([^)]*\) [\d/]+ [\d:]+ /, '')
}

function checkTun(): void {
  try {
    closeSync(openSync('/dev/net/tun', 'r+'))
  } catch (thrown) {
    throw unsupported(`/dev/net/tun cannot be opened (${messageOf(thrown)}): load the kernel module tun`)
  }
}

const processFile = (folder: string, name: string): string => join(folder, `${name}.process`)

function readProcess(path: string): ProcessIdentity | undefined {
  try {
    const { pid, startTicks } = JSON.parse(readFileSync(path, 'utf8')) as Partial<ProcessIdentity>
    return typeof pid === 'number' && pid > 1 && typeof startTicks === 'number' ? { pid, startTicks } : undefined
  } catch {
    return undefined
  }
}

function unsupported(message: string): StatusError {
  return new StatusError('unsupported', message)
}
