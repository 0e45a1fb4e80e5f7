import type { Timer } from '#base/clock.js'
import { messageOf, StatusError, unavailable } from '#base/errors.js'
import { Sequencer } from '#base/sequencer.js'
import { StartRefusal } from '#model/containers/start-refusal.js'
import { usedCapabilities, type ManagedPlugin, type PluginInterface } from '../plugin-protocol/plugins.js'
import { restartDelay } from '../runtime/restart-delay.js'
import { RuntimeError } from '../runtime/runtime-error.js'
import { interfaceType } from './plugin-config.js'
import { isMetricsCollector } from './metrics-collector.js'
import type { PluginRecord } from './plugin-record.js'
import { endLeftover, onHost, type PluginRun, socketPath, unmountPlugin, type PluginRunDeps } from './plugin-run.js'

/**
 * Interfaces of Docker that this daemon does not use. Enabling such a plugin would have no effect, so it is refused.
 */
const unused: ReadonlySet<string> = new Set(['graphdriver', 'secretprovider'])

/** A plugin's processes, for its control. */
export type Run = Pick<
  PluginRun,
  'startedMs' | 'hasEnded' | 'onEnd' | 'onExit' | 'checkSupervisor' | 'stop' | 'releaseOutput'
>

/** Starts plugins. See `PluginRun`. */
export interface PluginRuns {
  start(deps: PluginRunDeps, record: PluginRecord): Promise<Run>
  find(deps: PluginRunDeps, record: PluginRecord): Promise<Run | undefined>
}

/** One installed plugin: its record, and its processes while it is enabled. Runs one operation at a time. */
export class PluginControl {
  /** Why an enabled plugin could not be started, while that is retried. */
  startFailure: string | undefined
  /** The reason, if that failure is a `StartRefusal`. */
  startRefusal: string | undefined
  private readonly serial = new Sequencer()
  private running: Run | undefined
  private driver: ManagedPlugin | undefined
  private restartTimer: Timer | undefined
  private restartDelayMs = 0
  private closed = false
  private removed = false

  constructor(
    private readonly deps: PluginRunDeps,
    /** Replaced as a whole, never modified. */
    public record: PluginRecord,
    private readonly keep: (record: PluginRecord) => Promise<void>,
    private readonly runs: PluginRuns,
  ) {}

  /**
   * Runs an operation after the ones before it. Throws `notFound` if one of them removed the plugin, and `unavailable`
   * if the daemon stops.
   */
  exclusively(act: (control: PluginControl) => Promise<void>): Promise<void> {
    return this.serial.run(() => {
      if (this.closed) throw unavailable('the daemon is stopping')
      if (this.removed) throw new StatusError('notFound', `plugin "${this.record.name}" not found`)
      return act(this)
    })
  }

  /** Starts it and records that it is enabled. If it throws, nothing has changed. */
  async enable(timeoutSeconds: number): Promise<void> {
    const { record } = this
    checkUsed(record)
    try {
      this.watch(await this.runs.start(this.deps, record))
    } catch (thrown) {
      this.unmount()
      throw thrown instanceof RuntimeError ? new StatusError('internal', thrown.message, { cause: thrown }) : thrown
    }
    this.restartDelayMs = 0
    try {
      await this.keep({ ...record, enabled: true, timeoutSeconds })
    } catch (thrown) {
      await this.stop()
      this.unmount()
      throw thrown
    }
    this.driver = this.makeDriver()
  }

  /** Stops it and records that it is disabled. */
  async disable(): Promise<void> {
    await this.stop()
    this.unmount()
    await this.keep({ ...this.record, enabled: false })
  }

  unmount(): void {
    unmountPlugin(this.deps, this.record)
  }

  /** Called after it was removed from the store. Waiting operations fail. */
  forget(): void {
    this.removed = true
  }

  /**
   * Called when the daemon starts: finds its processes, starts it, or removes what a crash left. Never rejects, so that
   * one plugin does not affect others.
   */
  recover(): Promise<void> {
    return this.serial.run(async () => {
      if (!this.record.enabled) {
        await this.endLeftover()
        return
      }
      this.driver = this.makeDriver()
      // A metrics collector has the socket of the daemon that started it.
      const found = isMetricsCollector(this.record) ? undefined : await this.runs.find(this.deps, this.record)
      if (found) this.watch(found)
      else await this.start()
    })
  }

  /** Called when the daemon stops. With `goOn`, it keeps running. */
  close(goOn: boolean): Promise<void> {
    this.closed = true
    this.restartTimer?.cancel()
    return this.serial.run(async () => {
      if (goOn && this.running) return this.running.releaseOutput()
      await this.stop()
      this.unmount()
    })
  }

  onExit(exitCode: number): void {
    this.running?.onExit(exitCode)
  }

  checkSupervisor(): void {
    this.running?.checkSupervisor()
  }

  /** The plugin, if it is enabled and has this interface. */
  withInterface(name: PluginInterface): ManagedPlugin | undefined {
    const capability = name.toLowerCase()
    return this.record.config.Interface.Types.some((type) => isDocker(type, capability)) ? this.driver : undefined
  }

  private async endLeftover(): Promise<void> {
    try {
      await endLeftover(this.deps, this.record.id)
      this.unmount()
    } catch (err) {
      this.deps.log.error('cannot stop the remains of a plugin', { plugin: this.record.name, err })
    }
  }

  private async stop(): Promise<void> {
    const { running } = this
    this.running = undefined
    this.driver = undefined
    this.startFailure = undefined
    this.restartTimer?.cancel()
    if (running) await running.stop()
    else await endLeftover(this.deps, this.record.id)
  }

  private makeDriver(): ManagedPlugin {
    const { deps, record } = this
    const { name, timeoutSeconds } = record
    return {
      name,
      socketPath: socketPath(deps.paths, record),
      timeoutSeconds,
      onHost: (path) => onHost(deps, record, path),
      startFailure: () => this.startFailure,
    }
  }

  private watch(run: Run): void {
    this.running = run
    this.startFailure = undefined
    const onEnd = (): void => {
      if (this.running === run) this.restartLater(this.deps.clock.monotonicMs() - run.startedMs)
    }
    run.onEnd(onEnd)
    if (run.hasEnded) onEnd()
  }

  /** Restarts it after a delay, which doubles while it keeps failing. */
  private restartLater(ranMs: number): void {
    if (this.closed) return
    this.restartDelayMs = restartDelay(this.restartDelayMs, ranMs)
    this.deps.log.warn('a plugin is not running: restarting it', {
      plugin: this.record.name,
      afterMs: this.restartDelayMs,
    })
    this.restartTimer = this.deps.clock.setTimer(this.restartDelayMs, () => {
      void this.serial.run(async () => {
        if (this.closed || !this.record.enabled || (this.running && !this.running.hasEnded)) return
        await this.start()
      })
    })
  }

  /** A start for which nobody waits. Failures are logged and retried. */
  private async start(): Promise<void> {
    try {
      this.watch(await this.runs.start(this.deps, this.record))
    } catch (err) {
      this.running = undefined
      this.startFailure = messageOf(err)
      this.startRefusal = err instanceof StartRefusal ? err.reason : undefined
      this.deps.log.error('cannot start a plugin', { plugin: this.record.name, err })
      this.restartLater(0)
    }
  }
}

const usable = [...usedCapabilities].map((capability) => `docker.${capability}/1.0`).join(' and ')

function checkUsed({ name, config }: PluginRecord): void {
  const refused = config.Interface.Types.filter((type) => [...unused].some((capability) => isDocker(type, capability)))
  if (refused.length === 0) return
  throw new StatusError(
    'unsupported',
    `plugin ${name} cannot be enabled: this daemon uses no plugins of the type ${refused.join(', ')}, only ${usable}`,
  )
}

function isDocker(type: string, wanted: string): boolean {
  const { prefix, capability } = interfaceType(type)
  return prefix === 'docker' && capability.toLowerCase() === wanted
}
