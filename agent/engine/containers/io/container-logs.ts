import { join } from 'node:path'
import { existsSync } from 'node:fs'
import { conflict, errnoOf, internal, messageOf } from '#base/errors.js'
import { alignedDelayMs, withTimeout, type Clock, type Timer } from '#base/clock.js'
import { parseBytes } from '#base/values.js'
import type { Logger } from '#base/log.js'
import type { Rng } from '#base/rng.js'
import { deliveryOf } from '../../log-drivers/delivery.js'
import { onGrowth } from '../../log-drivers/growth.js'
import { GrowthRate } from '../../log-drivers/growth-rate.js'
import { isBuiltIn, isReadable, isRemote, logLimits, policyLimits, type LogOptions } from '../../log-drivers/options.js'
import { findLogPlugin, type LogPlugins } from '../../log-drivers/plugins.js'
import type { LogWriter } from '../../log-drivers/read.js'
import { LogSegments } from '../../log-drivers/segments.js'
import { LogShipper } from '../../log-drivers/shipper.js'
import { detailsText, requireTag, type LogContext } from '../../log-drivers/tag.js'
import { openTarget } from '../../log-drivers/targets/factory.js'
import type { LogTarget } from '../../log-drivers/targets/target.js'
import { reopenLog } from '../../runtime/conmon.js'
import type { Container } from '../container.js'
import type { ContainerRecord } from '../container-record.js'
import type { LogSource } from './logs.js'
import type { EnginePaths } from '../paths.js'

/** How often to check limited logs without notifications, in milliseconds. */
const pollPeriodMs = 250
/** How often to look for changes of the policy, while each log is watched or has no limit. */
const restPeriodMs = 1_000
/** How often to check a growing log, or sooner if it will be full before. One that does not grow is watched instead. */
const growthCheckPeriodMs = 50
/** The period for logs that the policy rotates, which are many, and have large files. */
const policyCheckPeriodMs = 500
/** How long a log grows after a rest, before its rate is measured. */
const firstCheckDelayMs = 25
/** How long a log must be quiet before full files are compressed. */
const compressAfterIdleMs = 2_000
/** The default buffer of `mode=non-blocking`: Docker's ring buffer. */
const ringBytes = 1024 * 1024
/**
 * The supervisor itself starts a new log when it grows this far over its limit, or to twice the limit, because the
 * daemon may not be running.
 */
const overshootBytes = 32 * 1024 * 1024

/** How long a reader of a plugin's log waits until the plugin has got the last lines. */
const lastLinesTimeoutMs = 5_000

interface KnownLog {
  segments: LogSegments
  shipper?: LogShipper
  /** The stream to a plugin from the container's start, until the shipper takes it. */
  begun?: LogTarget
  /** Set while the log does not grow. */
  watch?: Disposable
  bytes: number
  rate: GrowthRate
  rotatedMs: number
}

/** Lets the owner of containers decide about their logs. */
export interface LogPolicy {
  /** Whether a log without options is rotated. The answer may change while the container runs. */
  rotates(container: ContainerRecord): boolean
  /** Called before the files of a readable log are deleted with their container. */
  keep(container: ContainerRecord, source: LogSource): void
}

export interface ContainerLogsDeps {
  paths: EnginePaths
  clock: Clock
  rng: Rng
  log: Logger
  plugins: LogPlugins
}

/** The logs of all containers: their files, their rotation, and their delivery to remote targets. */
export class ContainerLogs {
  policy: LogPolicy | undefined
  private readonly known = new Map<string, KnownLog>()
  private readonly leaving = new Set<LogShipper>()
  private readonly timers = new Map<string, Timer>()
  /** Called on shutdown, so that log followers stop waiting for the container to exit. */
  private readonly followers = new Set<() => void>()
  private round: { timer: Timer; delayMs: number } | undefined
  private listContainers: (() => readonly Container[]) | undefined
  private closed = false

  constructor(private readonly deps: ContainerLogsDeps) {}

  /** Starts to manage the logs of those containers in `all` that run. */
  begin(all: () => readonly Container[]): void {
    this.listContainers = all
    this.scheduleRound(pollPeriodMs)
  }

  /** Does nothing if a round is due sooner. */
  private scheduleRound(delayMs: number): void {
    const { listContainers, round } = this
    if (!listContainers || this.closed || (round && round.delayMs <= delayMs)) return
    round?.timer.cancel()
    const timer = this.deps.clock.setTimer(delayMs, () => {
      this.round = undefined
      this.scheduleRound(alignedDelayMs(this.deps.clock, restPeriodMs))
      for (const container of listContainers()) {
        if (container.isUp) this.startChecks(container)
        else this.unwatch(container)
      }
    })
    this.round = { timer, delayMs }
  }

  /** Removes the temporary files of an earlier daemon, and completes a rotation during which it was killed. */
  recover(containers: readonly Container[]): void {
    for (const container of containers) {
      const { segments } = this.of(container)
      // Only logs with a limit are rotated.
      if (segments.limits.fileBytesMax === undefined) continue
      segments.removeLeftovers()
      if (container.isUp && !existsSync(segments.path) && segments.listPaths().length > 0)
        this.reopen(container).catch((err: unknown) =>
          this.deps.log.warn('cannot rotate a log', { container: container.id, err }),
        )
    }
  }

  /**
   * Where `docker logs` reads. A follower ends with the current run, or with `restarts` when no other run follows.
   * Throws `conflict` if the driver keeps nothing readable here.
   */
  source(container: Container, restarts = false): LogSource {
    const { driver, options } = configOf(container.record)
    if (!isReadable(driver, options)) throw conflict('configured logging driver does not support reading')
    return this.files(container, restarts)
  }

  /** Whether the remote target of the container's log has taken no lines for long. */
  isStalled({ id }: Container): boolean {
    return this.known.get(id)?.shipper?.isStalled === true
  }

  private files(container: Container, restarts: boolean): LogSource {
    const { driver, options } = configOf(container.record)
    return {
      segments: this.of(container).segments,
      writer: this.untilClosed(restarts ? allRunsOf(container) : runOf(container)),
      details: detailsText(contextOf(container.record), driver, options),
      tty: container.record.config.Tty ?? false,
    }
  }

  /**
   * Like `source`, but as in Docker a plugin that can read its logs is asked for them. While it does not answer, the copy
   * on this host is read, if there is one.
   */
  async sourceOrPlugin(container: Container, restarts = false): Promise<LogSource> {
    const { driver, options } = configOf(container.record)
    if (isBuiltIn(driver)) return this.source(container, restarts)
    const { clock, plugins } = this.deps
    const [{ readPluginLog, readsLogs }, { infoOf }] = await Promise.all([
      import('../../log-drivers/plugin-reader.js'),
      import('../../log-drivers/targets/plugin.js'),
    ])
    const client = await findLogPlugin(driver, plugins)
      .then(async (found) => ((await readsLogs(found.client)) ? found.client : undefined))
      .catch((thrown: unknown) => {
        if (!isReadable(driver, options)) throw thrown
      })
    if (!client) return this.source(container, restarts)
    const source = this.files(container, restarts)
    const waitUntilSent = async (): Promise<void> => {
      const shipper = container.isOver ? this.known.get(container.id)?.shipper : undefined
      if (shipper)
        await withTimeout(clock, lastLinesTimeoutMs, shipper.waitUntilDone(), () => new Error()).catch(() => undefined)
    }
    const info = infoOf(options, contextOf(container.record))
    return {
      ...source,
      async *fromPlugin({ follow, ...wanted }, signal) {
        await waitUntilSent()
        using end = follow && !source.writer.ended ? endOf(source.writer) : undefined
        yield* readPluginLog(
          client,
          { ...wanted, info, ...(end && { followUntil: end.ended.then(waitUntilSent) }) },
          clock,
          signal,
        )
      },
    }
  }

  /** Before a start: tells a plugin of the container. Throws with Docker's text if it refuses or does not answer. */
  async announce(container: Container): Promise<void> {
    const { driver, options } = configOf(container.record)
    if (isBuiltIn(driver)) return
    const known = this.of(container)
    // The stream of the last run goes on.
    if (known.shipper || known.begun) return
    const target = await openTarget(driver, options, contextOf(container.record), this.deps.clock, this.deps.plugins)
    await target.begin?.().catch((thrown: unknown) => {
      throw internal(`failed to initialize logging driver: ${messageOf(thrown)}`, thrown)
    })
    known.begun = target
  }

  /** The start has failed. */
  withdraw(container: Container): void {
    const known = this.known.get(container.id)
    if (known && !known.shipper) takeBegun(known)?.close()
  }

  /** The supervisor's log options: where to write, and when to start a new file by itself. Throws for a wrong tag. */
  supervisorLog(container: Container): { path: string; bytesMax?: number } | undefined {
    const { driver, options } = configOf(container.record)
    if (driver === 'none') return undefined
    requireTag(contextOf(container.record), driver, options)
    // The supervisor discards the full file, so it gets only a limit that the user has chosen.
    const { fileBytesMax } = logLimits(driver, options)
    return {
      path: this.deps.paths.log(container.id),
      ...(fileBytesMax !== undefined && { bytesMax: fileBytesMax + Math.max(fileBytesMax, overshootBytes) }),
    }
  }

  /**
   * The container runs, or may have lines that were not delivered yet: manages the log's size and sends its lines. May
   * be repeated.
   */
  ship(container: Container): void {
    if (container.isUp) this.startChecks(container)
    const { driver, options } = configOf(container.record)
    if (this.closed || !isRemote(driver) || !existsSync(this.deps.paths.log(container.id))) return
    const known = this.of(container)
    if (known.shipper) return
    const shipper = new LogShipper({
      segments: known.segments,
      writer: allRunsOf(container),
      target: async () =>
        takeBegun(known) ??
        openTarget(driver, options, contextOf(container.record), this.deps.clock, this.deps.plugins),
      positionPath: join(this.deps.paths.container(container.id), 'log-position.json'),
      ...(options['mode'] === 'non-blocking' && {
        bufferBytesMax: parseBytes(options['max-buffer-size'] ?? '') ?? ringBytes,
      }),
      delivery: deliveryOf(driver, options),
      clock: this.deps.clock,
      rng: this.deps.rng,
      log: this.deps.log.child({ container: container.id, driver }),
    })
    known.shipper = shipper
    void shipper.waitUntilDone().then(() => {
      if (known.shipper !== shipper) return
      delete known.shipper
      takeBegun(known)?.close()
      // It was started again while the last run was ending.
      if (container.isUp) this.ship(container)
    })
  }

  /** Offers the log to its followers and the policy. A failure does not stop the removal, which may free a full disk. */
  handOver(container: Container): void {
    const { driver, options } = configOf(container.record)
    try {
      if (!isReadable(driver, options)) return
      const source = this.files(container, false)
      source.segments.holdCurrent()
      this.policy?.keep(container.record, source)
    } catch (err) {
      this.deps.log.warn('cannot keep the log of a removed container', { container: container.id, err })
    }
  }

  /** The container's files will be removed. */
  forget(container: Container): void {
    this.withdraw(container)
    const known = this.known.get(container.id)
    this.known.delete(container.id)
    known?.watch?.[Symbol.dispose]()
    this.timers.get(container.id)?.cancel()
    this.timers.delete(container.id)
    const shipper = known?.shipper
    if (!shipper) return
    this.leaving.add(shipper)
    shipper.finish()
    void shipper.waitUntilDone().then(() => this.leaving.delete(shipper))
  }

  /** Starts a new file if the current one is full, and removes the oldest beyond `max-file`. */
  async rotate(container: Container): Promise<void> {
    const known = this.of(container)
    const { segments } = known
    const limit = this.limitOf(container)
    if (limit === undefined || !container.isUp || segments.currentBytes <= known.rate.fullBytes(limit)) return
    known.rotatedMs = this.deps.clock.monotonicMs()
    known.bytes = 0
    segments.rotate()
    // Until the supervisor opens the new file, it writes to the renamed one, so nothing is lost.
    await this.reopen(container)
  }

  private async reopen(container: Container): Promise<void> {
    await reopenLog(this.deps.paths.bundle(container.id)).catch((thrown: unknown) => {
      // If it has just ended, it opens no new file.
      if (!['ENXIO', 'EPIPE', 'ENOENT'].includes(errnoOf(thrown) ?? '')) throw thrown
    })
  }

  /** Stops everything, including log followers. The next daemon sends the rest. */
  async close(): Promise<void> {
    this.closed = true
    this.round?.timer.cancel()
    for (const timer of this.timers.values()) timer.cancel()
    this.timers.clear()
    for (const { watch } of this.known.values()) watch?.[Symbol.dispose]()
    for (const wake of [...this.followers]) wake()
    const shippers = [...[...this.known.values()].flatMap(({ shipper }) => shipper ?? []), ...this.leaving]
    await Promise.all(shippers.map((shipper) => shipper.stop()))
  }

  private untilClosed(writer: LogWriter): LogWriter {
    const hasEnded = (): boolean => this.closed || writer.ended
    return {
      get ended() {
        return hasEnded()
      },
      onChange: (listener) => {
        const stopListening = writer.onChange(listener)
        this.followers.add(listener)
        return () => {
          stopListening()
          this.followers.delete(listener)
        }
      },
    }
  }

  private startChecks(container: Container): void {
    if (!this.timers.has(container.id) && this.known.get(container.id)?.watch === undefined) this.checkSize(container)
  }

  /** The kernel limits watches, so none is used for a log that nobody writes. */
  private unwatch(container: Container): void {
    const known = this.known.get(container.id)
    if (!known?.watch) return
    known.watch[Symbol.dispose]()
    delete known.watch
    // It may be restarting.
    this.scheduleRound(pollPeriodMs)
  }

  private checkSize(container: Container): void {
    this.timers.delete(container.id)
    try {
      this.keepWithinLimits(container)
    } catch (err) {
      this.scheduleRound(pollPeriodMs)
      this.deps.log.warn('cannot manage the log of a container', { container: container.id, err })
    }
  }

  private keepWithinLimits(container: Container): void {
    const known = this.of(container)
    const { segments } = known
    const limit = this.limitOf(container)
    if (limit === undefined || !container.isUp || this.closed) return
    const nowMs = this.deps.clock.monotonicMs()
    const bytes = segments.currentBytes
    const grewBytes = bytes - known.bytes
    known.rate.add(grewBytes, nowMs)
    known.bytes = bytes
    const isFull = bytes > known.rate.fullBytes(limit)
    const logFailure = (err: unknown): void =>
      this.deps.log.warn('cannot rotate a log', { container: container.id, err })
    if (isFull) this.rotate(container).catch(logFailure)
    else if (nowMs - known.rotatedMs > compressAfterIdleMs) segments.compress().catch(logFailure)
    const periodMs = segments.limits === policyLimits ? policyCheckPeriodMs : growthCheckPeriodMs
    if (grewBytes !== 0 || isFull) {
      segments.makeRoom(known.rate.comingBytes(limit))
      this.scheduleCheck(container, known.rate.delayUntilFull(known.bytes, limit, periodMs))
    } else if (!segments.mayCompress) this.watchGrowth(container, known, limit)
    if (!known.watch && !this.timers.has(container.id)) this.scheduleRound(pollPeriodMs)
  }

  private scheduleCheck(container: Container, delayMs: number): void {
    this.timers.set(
      container.id,
      this.deps.clock.setTimer(delayMs, () => this.checkSize(container)),
    )
  }

  /** Without a watch, the periodic check continues. */
  private watchGrowth(container: Container, known: KnownLog, limit: number): void {
    const checkSoon = (): void => {
      // The time of rest would hide the rate of a flood that begins now.
      known.rate.add(0, this.deps.clock.monotonicMs())
      this.scheduleCheck(container, known.rate.delayUntilFull(known.bytes, limit, firstCheckDelayMs))
    }
    const watch = onGrowth(known.segments.path, () => {
      delete known.watch
      if (this.known.get(container.id) === known && !this.closed && !this.timers.has(container.id)) checkSoon()
    })
    if (watch) known.watch = watch
    // The watch does not report earlier changes.
    if (watch && known.segments.currentBytes !== known.bytes) {
      watch[Symbol.dispose]()
      delete known.watch
      checkSoon()
    }
  }

  /** The size at which the log is rotated at present. Undefined if it is not. */
  private limitOf(container: Container): number | undefined {
    const { limits } = this.of(container).segments
    return limits !== policyLimits || this.policy?.rotates(container.record) ? limits.fileBytesMax : undefined
  }

  private of(container: Container): KnownLog {
    let known = this.known.get(container.id)
    if (!known) {
      const { driver, options } = configOf(container.record)
      const hasNoOptions = driver === 'json-file' && Object.keys(options).length === 0
      const limits = hasNoOptions ? policyLimits : logLimits(driver, options)
      const segments = new LogSegments(this.deps.paths.log(container.id), limits)
      known = {
        segments,
        bytes: segments.currentBytes,
        rate: new GrowthRate(this.deps.clock.monotonicMs()),
        rotatedMs: 0,
      }
      this.known.set(container.id, known)
    }
    return known
  }
}

function takeBegun(known: KnownLog): LogTarget | undefined {
  const { begun } = known
  delete known.begun
  return begun
}

function endOf(writer: LogWriter): Disposable & { ended: Promise<void> } {
  let stopListening = (): void => undefined
  const ended = new Promise<void>((resolve) => (stopListening = writer.onChange(() => writer.ended && resolve())))
  return { ended, [Symbol.dispose]: () => stopListening() }
}

function configOf({ hostConfig }: ContainerRecord): { driver: string; options: LogOptions } {
  return { driver: hostConfig.LogConfig?.Type || 'json-file', options: hostConfig.LogConfig?.Config ?? {} }
}

function contextOf({ id, name, imageRef, imageId, createdMs, config }: ContainerRecord): LogContext {
  return {
    id,
    name,
    imageRef,
    imageId,
    createdMs,
    command: [...(config.Entrypoint ?? []), ...(config.Cmd ?? [])],
    labels: config.Labels ?? {},
    env: config.Env ?? [],
  }
}

/** The current run. Clients such as Compose follow the log again when the container starts again. */
function runOf(container: Container): LogWriter {
  const run = container.endedRuns
  return {
    get ended() {
      return container.endedRuns !== run || (!container.isUp && !container.record.state.starting)
    },
    onChange: (listener) => container.onExit(() => listener()),
  }
}

/** This run, and restarts that follow it. */
function allRunsOf(container: Container): LogWriter {
  return {
    get ended() {
      return container.isOver
    },
    onChange: (listener) =>
      container.onExit(() => {
        listener()
        // A restart can fail without another exit.
        void container.userRestart?.then(listener)
      }),
  }
}
