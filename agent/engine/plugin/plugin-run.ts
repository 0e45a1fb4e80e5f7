import { mkdirSync, rmSync, writeFileSync, existsSync } from 'node:fs'
import { connect } from 'node:net'
import { dirname, join } from 'node:path'
import { must } from '#base/assert.js'
import { delay, type Clock } from '#base/clock.js'
import { errnoOf, internal, invalid, messageOf } from '#base/errors.js'
import type { Logger } from '#base/log.js'
import type { HostFacts } from '../containers/context.js'
import type { UserFiles } from '../containers/files/user-files.js'
import { belongsTo, readPid } from '../containers/life/set-up.js'
import { signalNumber } from '../containers/signals.js'
import { holdSocket } from '../kernel/files.js'
import { bindMount, isMounted, mount, MountFlag, unmountAll } from '../kernel/mount.js'
import { identify, isAlive, sendSignal, type ProcessIdentity } from '../kernel/process.js'
import type { SeqpacketConnection } from '../kernel/seqpacket.js'
import { commandLine } from '../runtime/bundle/process.js'
import { type Cgroups, groupPath } from '../runtime/cgroup/cgroup.js'
import { attachTo, Conmon } from '../runtime/conmon.js'
import type { ExitWatch } from '../runtime/exit-watch.js'
import { OciRuntime } from '../runtime/oci-runtime.js'
import type { InstalledPrograms } from '../runtime/programs.js'
import { removeFolder } from '../runtime/remove-folder.js'
import type { Snapshotter } from '../snapshot/snapshotter.js'
import { pluginBundle, streamsInPlugin } from './bundle.js'
import { LineLimit, OutputLines } from './output-lines.js'
import { isMetricsCollector, notifyCollector } from './metrics-collector.js'
import type { PluginPaths, PluginRecord } from './plugin-record.js'

/** The time for a plugin to exit, as in Docker. */
const stopTimeoutMs = 10_000
/** The time for a new plugin to listen. */
const listenTimeoutMs = 10_000
const listenRetryMs = 50
/** How often plugins without a supervisor are checked. */
const exitCheckPeriodMs = 100
const exitCodeKilled = 137

/** The parts needed to run plugins. */
export interface PluginRunDeps {
  paths: PluginPaths
  /** Their parent cgroup. */
  cgroupParent: string
  cgroups: Cgroups
  /** The programs that are installed now. A plugin needs them only for its start. */
  findPrograms: () => Promise<InstalledPrograms>
  /** See `Conmon`. */
  socketDir: string
  exitWatch: ExitWatch
  snapshots: Snapshotter
  files: Pick<UserFiles, 'find'>
  host: HostFacts
  clock: Clock
  log: Logger
  /** Serves the daemon's metrics for plugins, and returns the path of the socket. */
  serveMetrics: () => Promise<string>
}

/** One plugin's processes, from their start (or since the daemon found them) to their end. */
export class PluginRun {
  private output: SeqpacketConnection | undefined
  private exitCode: number | undefined
  private readonly endListeners: (() => void)[] = []

  private constructor(
    private readonly deps: PluginRunDeps,
    private readonly record: PluginRecord,
    private readonly process: ProcessIdentity,
    private readonly conmon: ProcessIdentity,
    readonly startedMs: number,
  ) {}

  /**
   * Starts a plugin and waits until it listens. Throws `invalid` for impossible settings, the OCI runtime's error
   * (`RuntimeError`), and `internal` if it does not listen or exits. Then nothing is left of it.
   */
  static async start(deps: PluginRunDeps, record: PluginRecord): Promise<PluginRun> {
    const { paths, clock } = deps
    const { id } = record
    if (record.config.Interface.Socket === '')
      throw invalid(`plugin ${record.name} names no socket in its configuration: it cannot be asked for anything`)
    // The supervisor of an earlier run would overwrite the new one's exit code.
    await endLeftover(deps, id)
    try {
      mkdirSync(paths.bundle(id), { recursive: true, mode: 0o700 })
      mkdirSync(paths.sockets(id), { mode: 0o700 })
      mkdirSync(paths.streams(id), { mode: 0o700 })
      const rootfs = await deps.snapshots.mount(record.rootfs)
      sharePropagated(paths.propagatedMount(id), record)
      const programs = await deps.findPrograms()
      const runtime = new OciRuntime(must(programs.runtimes[0], 'a host has a runtime'), paths.runtimeRoot)
      const supervised = await create(deps, record, rootfs, new Conmon(programs.conmon, deps.socketDir), runtime)
      const process = identify(supervised.pid)
      const conmon = identify(supervised.conmonPid)
      if (!process || !conmon) throw internal(`plugin ${record.name} ended before it was started`)
      const run = new PluginRun(deps, record, process, conmon, clock.monotonicMs())
      await run.follow()
      await runtime.start(id)
      await run.waitUntilListening()
      await run.notifyIfCollector('StartMetrics')
      return run
    } catch (thrown) {
      await endLeftover(deps, id)
      throw thrown
    }
  }

  /** The plugin that an earlier daemon left running. Undefined if it does not run. */
  static async find(deps: PluginRunDeps, record: PluginRecord): Promise<PluginRun | undefined> {
    const { paths, exitWatch, clock, log } = deps
    const found = processesIn(paths, record.id)
    if (!found.process || !found.conmon || exitWatch.read(record.id) !== undefined) return undefined
    try {
      sendSignal(found.conmon, signalNumber('CONT'))
      const run = new PluginRun(deps, record, found.process, found.conmon, clock.monotonicMs())
      // It may have been starting, and may never listen.
      await run.waitUntilListening()
      await run.follow()
      return run
    } catch (err) {
      log.warn('cannot use a running plugin: restarting it', { plugin: record.name, err })
      return undefined
    }
  }

  get hasEnded(): boolean {
    return this.exitCode !== undefined
  }

  /** Called once when it ends. */
  onEnd(listener: () => void): void {
    this.endListeners.push(listener)
  }

  /** Its supervisor recorded an exit code, or it was found dead. May be repeated. */
  onExit(exitCode: number): void {
    if (this.exitCode !== undefined) return
    this.exitCode = exitCode
    for (const listener of this.endListeners.splice(0)) listener()
  }

  /** Stops a plugin whose supervisor was killed, because nobody would record its exit. */
  checkSupervisor(): void {
    if (this.hasEnded || isAlive(this.conmon) || this.deps.exitWatch.read(this.record.id) !== undefined) return
    this.deps.log.error('the supervisor of a plugin was killed: stopping the plugin', { plugin: this.record.name })
    sendSignal(this.process, signalNumber('KILL'))
    this.onExit(exitCodeKilled)
  }

  /** Asks it to exit, kills it if necessary, and removes everything but its mounts. */
  async stop(): Promise<void> {
    if (!this.hasEnded) {
      await this.notifyIfCollector('StopMetrics')
      sendSignal(this.process, signalNumber('TERM'))
      if (!(await this.exitsWithin(stopTimeoutMs))) {
        sendSignal(this.process, signalNumber('KILL'))
        await this.exitsWithin(stopTimeoutMs)
      }
    }
    this.releaseOutput()
    await endLeftover(this.deps, this.record.id)
  }

  private async notifyIfCollector(call: 'StartMetrics' | 'StopMetrics'): Promise<void> {
    const { deps, record } = this
    if (!isMetricsCollector(record)) return
    await notifyCollector(deps, { name: record.name, path: socketPath(deps.paths, record) }, call)
  }

  /** Stops reading the plugin's output. The plugin keeps running without this daemon. */
  releaseOutput(): void {
    this.output?.destroy()
    this.output = undefined
  }

  private async exitsWithin(timeoutMs: number): Promise<boolean> {
    const { clock, exitWatch } = this.deps
    const endMs = clock.monotonicMs() + timeoutMs
    while (!this.hasEnded && clock.monotonicMs() < endMs) {
      const exitCode = exitWatch.read(this.record.id)
      if (exitCode !== undefined) this.onExit(exitCode)
      else if (!isAlive(this.process) && !isAlive(this.conmon)) this.onExit(exitCodeKilled)
      else await delay(clock, exitCheckPeriodMs)
    }
    return this.hasEnded
  }

  /** Writes its output to the daemon's log, as in Docker. */
  private async follow(): Promise<void> {
    const log = this.deps.log.child({ plugin: this.record.name })
    const limit = new LineLimit(this.deps.clock, (count) =>
      log.warn(`${count} lines of a plugin's output were dropped: it writes too many`),
    )
    const lines = new OutputLines((stream, line) => {
      if (!limit.allows()) return
      if (stream === 'stderr') log.warn(line)
      else log.info(line)
    })
    const onClose = (): void => {
      lines.end()
      limit.end()
    }
    this.output = await attachTo(this.deps.paths.bundle(this.record.id), {
      output: (stream, data) => lines.add(stream, data),
      closed: onClose,
    })
  }

  private async waitUntilListening(): Promise<void> {
    const { clock, exitWatch } = this.deps
    const endMs = clock.monotonicMs() + listenTimeoutMs
    for (;;) {
      const path = socketPath(this.deps.paths, this.record)
      const refused = await dial(path)
      if (!refused) return
      const exitCode = exitWatch.read(this.record.id)
      if (exitCode !== undefined)
        throw internal(
          `plugin ${this.record.name} ended with exit code ${exitCode} before it listened on ${this.record.config.Interface.Socket}; what it wrote is in the daemon's log`,
        )
      if (clock.monotonicMs() >= endMs) throw internal(`dial unix ${path}: ${messageOf(refused)}`, refused)
      await delay(clock, listenRetryMs)
    }
  }
}

/** Stops all processes of a plugin, even if an earlier daemon started them, and removes everything but the mounts. */
export async function endLeftover(deps: PluginRunDeps, id: string): Promise<void> {
  const { process, conmon } = processesIn(deps.paths, id)
  for (const one of [process, conmon]) if (one) sendSignal(one, signalNumber('KILL'))
  await cleanUp(deps, id)
}

/** Unmounts what a stopped plugin has mounted, for itself and others. */
export function unmountPlugin(
  { paths, snapshots }: Pick<PluginRunDeps, 'paths' | 'snapshots'>,
  record: PluginRecord,
): void {
  unmountAll(paths.propagatedMount(record.id))
  snapshots.unmount(record.rootfs)
}

async function cleanUp({ paths, cgroups, cgroupParent, exitWatch }: PluginRunDeps, id: string): Promise<void> {
  await cgroups.remove(cgroupPath(cgroupParent, id))
  removeFolder(join(paths.runtimeRoot, id))
  rmSync(dirname(paths.bundle(id)), { recursive: true, force: true })
  exitWatch.forget(id)
}

/** The plugin's cgroup. */
function cgroupPath(parent: string, id: string): string {
  return groupPath(parent, `plugin-${id}`)
}

/** The path of a running plugin's socket on the host. */
export function socketPath(paths: PluginPaths, { id, config }: PluginRecord): string {
  return join(paths.sockets(id), config.Interface.Socket)
}

/**
 * Finds a path of the plugin on the host: the directory of its log streams, below its propagated mount, or in its own
 * file system. The plugin can put links on the `path` at any time, so it must be resolved with `root` as `/`.
 */
export function onHost(
  { paths, snapshots }: Pick<PluginRunDeps, 'paths' | 'snapshots'>,
  { id, config, rootfs }: PluginRecord,
  path: string,
): { root: string; path: string } {
  if (path === streamsInPlugin) return { root: paths.streams(id), path: '' }
  const below = config.PropagatedMount.replace(/\/+$/, '')
  if (below !== '' && (path === below || path.startsWith(`${below}/`)))
    return { root: paths.propagatedMount(id), path: path.slice(below.length) }
  return { root: must(snapshots.writable(rootfs), 'a plugin has its file system').merged, path }
}

/** A mount whose submounts the host and the plugin share in both directions. */
function sharePropagated(folder: string, { config }: PluginRecord): void {
  if (config.PropagatedMount === '') return
  mkdirSync(folder, { recursive: true, mode: 0o755 })
  if (!isMounted(folder)) bindMount(folder, folder, { recursive: true })
  mount({ source: 'none', target: folder, flags: MountFlag.shared | MountFlag.recursive })
}

async function create(
  deps: PluginRunDeps,
  record: PluginRecord,
  rootfs: string,
  conmon: Conmon,
  runtime: OciRuntime,
): Promise<{ pid: number; conmonPid: number }> {
  const { paths } = deps
  const { id, config, settings } = record
  const spec = pluginBundle(record, {
    rootfs,
    sockets: paths.sockets(id),
    streams: paths.streams(id),
    ...(isMetricsCollector(record) && { metrics: await deps.serveMetrics() }),
    propagated: paths.propagatedMount(id),
    cgroupPath: deps.cgroups.ociPath(cgroupPath(deps.cgroupParent, id)),
    host: deps.host,
  })
  // The runtime's error would not name the path.
  for (const { Name, Source = '', Type, Options } of settings.Mounts) {
    const binds = Type === 'bind' || Options.some((option) => option === 'bind' || option === 'rbind')
    if (binds && !(await deps.files.find(Source)))
      throw invalid(`the source of mount ${Name} does not exist: ${Source}`)
  }
  writeFileSync(join(paths.bundle(id), 'config.json'), JSON.stringify(spec), { mode: 0o600 })
  return conmon.create({
    id,
    name: id,
    runtime,
    program: commandLine({ Entrypoint: config.Entrypoint, Cmd: settings.Args })[0] ?? '',
    bundle: paths.bundle(id),
    exitDir: paths.exitDir,
    log: undefined,
    terminal: false,
    stdin: false,
    leaveStdinOpen: false,
  })
}

function processesIn(
  paths: PluginPaths,
  id: string,
): { process: ProcessIdentity | undefined; conmon: ProcessIdentity | undefined } {
  const folder = paths.bundle(id)
  const readProcess = (file: string): ProcessIdentity | undefined => {
    const pid = existsSync(folder) ? readPid(join(folder, file)) : undefined
    const process = pid === undefined ? undefined : identify(pid)
    return process && isAlive(process) && belongsTo(process.pid, id) ? process : undefined
  }
  return { process: readProcess('pid'), conmon: readProcess('conmon.pid') }
}

/** Undefined if somebody listens there, otherwise the system's error. */
async function dial(path: string): Promise<Error | undefined> {
  try {
    using held = holdSocket(path)
    await new Promise<void>((resolve, reject) => {
      const socket = connect(held.path, () => {
        socket.destroy()
        resolve()
      })
      socket.once('error', reject)
    })
    return undefined
  } catch (thrown) {
    const code = errnoOf(thrown)
    return new Error(
      code === 'ENOENT'
        ? 'connect: no such file or directory'
        : code === 'ECONNREFUSED'
          ? 'connect: connection refused'
          : messageOf(thrown),
    )
  }
}
