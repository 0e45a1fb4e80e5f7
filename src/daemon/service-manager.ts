import type { Clock, Timer } from '#base/clock.js'
import type { Logger } from '#base/log.js'
import { UnixDatagrams } from '#engine/kernel/unix-datagram.js'
import { exec } from '#sys/exec.js'

/** How long systemd may take to answer. */
const notifyTimeoutMs = 10_000

/**
 * Reports the daemon's state to the service manager, by systemd's sd_notify(3), so that `systemctl start` returns when
 * the API answers, and a daemon that hangs is restarted. Does nothing without `NOTIFY_SOCKET` in the environment.
 */
export class ServiceManager implements Disposable {
  private readonly socketPath: string | undefined
  /** The longest time between two signs of life. */
  private readonly watchdogMs: number
  private watchdog: Timer | undefined

  /** Removes the variables from the environment. Otherwise child processes such as crun would report their own state. */
  constructor(
    environment: NodeJS.ProcessEnv,
    private readonly clock: Clock,
    private readonly log: Logger,
  ) {
    // "@" stands for the zero byte of an abstract name.
    this.socketPath = environment['NOTIFY_SOCKET']?.replace(/^@/, '\0')
    this.watchdogMs = Number(environment['WATCHDOG_USEC'] ?? 0) / 1000
    for (const name of ['NOTIFY_SOCKET', 'WATCHDOG_USEC', 'WATCHDOG_PID']) delete environment[name]
  }

  /** The API answers. */
  async ready(): Promise<void> {
    await this.notifySystemd('READY=1')
    if (this.watchdogMs > 0 && !this.watchdog) this.showLife()
  }

  /** Applies a changed configuration, between the reports of its start and its end. */
  async reportReload(work: () => Promise<unknown>): Promise<void> {
    await this.notifySystemd(`RELOADING=1\nMONOTONIC_USEC=${process.hrtime.bigint() / 1000n}`)
    await work()
    await this.notifySystemd('READY=1')
  }

  /** The daemon is stopping, and needs up to this time. */
  async reportStopping(needsMs: number): Promise<void> {
    await this.notifySystemd(`STOPPING=1\nEXTEND_TIMEOUT_USEC=${Math.ceil(needsMs * 1000)}`)
  }

  /** Whether the daemon stops because the whole host does. */
  async isHostStopping(): Promise<boolean> {
    if (!this.socketPath) return false
    try {
      const { stdout } = await exec('systemctl', ['is-system-running'], {
        signal: AbortSignal.timeout(notifyTimeoutMs),
      })
      return stdout.trim() === 'stopping'
    } catch (thrown) {
      this.log.warn('cannot ask systemd whether the host shuts down: containers keep running', { err: thrown })
      return false
    }
  }

  [Symbol.dispose](): void {
    this.watchdog?.cancel()
  }

  private showLife(): void {
    // Twice as often as needed, as sd_watchdog_enabled(3) advises.
    this.watchdog = this.clock.setTimer(this.watchdogMs / 2, () => {
      void this.notifySystemd('WATCHDOG=1')
      this.showLife()
    })
  }

  /** A failure is only logged, because it does not change the daemon's state. */
  private async notifySystemd(state: string): Promise<void> {
    if (!this.socketPath) return
    const datagrams = new UnixDatagrams()
    try {
      await datagrams.send(this.socketPath, Buffer.from(state))
    } catch (thrown) {
      const [name = ''] = state.split('\n')
      this.log.warn(`cannot report ${name} to the service manager`, { err: thrown })
    } finally {
      datagrams.close()
    }
  }
}
