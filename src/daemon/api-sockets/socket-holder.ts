import type { Clock, Timer } from '#base/clock.js'
import { must } from '#base/assert.js'
import { messageOf } from '#base/errors.js'
import type { Logger } from '#base/log.js'
import { identify, type ProcessIdentity } from '#engine/kernel/process.js'
import { spawnWithFds, type SpawnedProcess } from '#engine/kernel/spawn.js'

/**
 * Waits for the end of the daemon, which has the other end of its standard input, and then for the next daemon. If none
 * comes, it runs the command in its arguments. A shell needs hardly any memory.
 *
 * If this process is killed, its `sleep` must not keep the sockets open: the next daemon would think that another one
 * serves them. So a subshell closes them, because dash moves its own descriptors while a command runs without them. A
 * shell can close the descriptors below 10.
 */
const script = `trap '' HUP INT QUIT; read -r _
(exec 3<&- 4<&- 5<&- 6<&- 7<&- 8<&- 9<&-; exec sleep "$1"); shift; exec "$@"`
const shell = '/bin/sh'
const notHeld = 'the sockets of the API would end with this daemon: keeping them open is tried again'
/** How long to wait before an ended holder is replaced, or a failed start retried. */
const restartDelayMs = 1_000

export interface SocketHolderOptions {
  sockets: readonly number[]
  /** How long clients wait for another daemon after this one ended, in seconds. */
  nextDaemonSeconds: number
  /** The program, with arguments, that answers if no daemon follows. */
  command: readonly string[]
  /** Called with each process that holds the sockets. If this fails, the process ends. */
  onStart: (holder: ProcessIdentity) => Promise<void>
  clock: Clock
  log: Logger
}

/**
 * A small process that also has the API's sockets open, from descriptor 3. So they outlive the daemon, however it ends,
 * and clients that connect until then wait for the next daemon, which takes the sockets over.
 */
export class SocketHolder implements Disposable {
  private child: SpawnedProcess | undefined
  private replacement: Timer | undefined
  private lastFailure = ''
  private disposed = false

  private constructor(private readonly options: SocketHolderOptions) {}

  /** A failure is logged and retried: the daemon works without the process. */
  static async start(options: SocketHolderOptions): Promise<SocketHolder> {
    const holder = new SocketHolder(options)
    await holder.trySpawn()
    return holder
  }

  /** Tells the process that this daemon ends. */
  [Symbol.dispose](): void {
    this.disposed = true
    this.replacement?.cancel()
    this.child?.writer(0).destroy()
  }

  /** Ends the process, so that the sockets end with this daemon. */
  async end(): Promise<void> {
    this.disposed = true
    this.child?.kill('SIGKILL')
    await this.child?.ended
  }

  private async spawn(): Promise<void> {
    const { sockets, nextDaemonSeconds, command, onStart, log } = this.options
    const child = spawnWithFds(shell, ['-c', script, 'skepd-socket-holder', String(nextDaemonSeconds), ...command], {
      descriptors: ['input', 'ignore', 'ignore', ...sockets],
      env: { PATH: process.env['PATH'] ?? '/usr/bin:/bin' },
      cwd: '/',
    })
    try {
      await onStart(must(identify(child.pid), 'a process that was not waited for has a number'))
    } catch (thrown) {
      child.kill('SIGKILL')
      throw thrown
    }
    this.child = child
    void child.ended.then(() => {
      if (!this.disposed) log.warn('the process that keeps the sockets of the API ended: another is started')
      this.replace()
    })
  }

  private async trySpawn(): Promise<void> {
    try {
      await this.spawn()
    } catch (thrown) {
      const reason = messageOf(thrown)
      if (reason !== this.lastFailure) this.options.log.warn(notHeld, { reason })
      this.lastFailure = reason
      this.replace()
    }
  }

  private replace(): void {
    if (this.disposed) return
    this.replacement = this.options.clock.setTimer(restartDelayMs, () => void this.trySpawn())
  }
}
