import { closeSync, existsSync, openSync, statSync, truncateSync } from 'node:fs'
import { join } from 'node:path'
import { constants } from 'node:os'
import { must } from '#base/assert.js'
import { delay, type Clock } from '#base/clock.js'
import { internal } from '#base/errors.js'
import { readBootRecord, writeBootRecord } from '#engine/kernel/boot-record.js'
import { childrenOf, identify, isAlive, isStopped, sendSignal, type ProcessIdentity } from '#engine/kernel/process.js'
import { spawnWithFds, type SpawnedProcess } from '#engine/kernel/spawn.js'
import { isExecutable } from '#engine/runtime/programs.js'
import { claimsOfPort, type PortHolders } from '#model/hosts/port-holder.js'
import { readIfPresent } from '#sys/files.js'
import { accessLogFile } from './access-log.js'
import { masterSocket, readMasterState, reloadMaster, waitForStart, type Master } from './master-socket.js'
import { mountProxyDirectory, removeProxyDirectory } from './proxy-directory.js'
import { configArguments } from './proxy-files.js'
import { requireFreePorts, type ProxyPorts, type WantedPorts } from './proxy-ports.js'
import { findHaproxy } from './proxy-program.js'
import { asProxyUser } from './proxy-user.js'

export interface ProxyProcessDeps {
  /** Only this daemon uses it. */
  directory: string
  /** Its PATH is searched for HAProxy. */
  environment: NodeJS.ProcessEnv
  /** Called with the process, which outlives the daemon, before it starts others. */
  onProcess: (pid: number) => Promise<void>
  /** Runs `act` in the host's network namespace. */
  onHost: <T>(act: () => T) => T
  /** Without it, the proxy takes any port that is free. */
  holders?: PortHolders
  clock: Clock
}

/** The next daemon finds the proxy by this record. */
interface ProxyRecord {
  master: ProcessIdentity
  ports: ProxyPorts
  /** It listens no more, and finishes its requests. */
  isStopping?: true
}

/** Waits for a line, which the daemon writes once it has recorded the process: a crash leaves no unknown proxy. */
const launcher = 'read -r _ && exec "$@" </dev/null'
const haproxyArgs = ['-W', ...configArguments, '-S', `unix@${masterSocket},mode,600`]
const systemPath = '/usr/sbin:/usr/bin:/sbin:/bin'
const killTimeoutMs = 5_000
const pollMs = 10
const outputBytesMax = 1024 * 1024

/**
 * An instance of HAProxy in master-worker mode, without root. It outlives the daemon, and the next one adopts it.
 * Calls must not overlap.
 */
export class ProxyProcess {
  readonly directory: string
  private readonly recordPath: string
  /** HAProxy's standard error. A pipe would break with the daemon. */
  private readonly outputPath: string
  private record: ProxyRecord | undefined
  /** The ports of the last `prepare`. */
  private claimed: readonly number[] = []

  constructor(private readonly deps: ProxyProcessDeps) {
    this.directory = deps.directory
    this.recordPath = join(deps.directory, 'process.json')
    this.outputPath = join(deps.directory, 'haproxy.out')
    this.record = readBootRecord<ProxyRecord>(this.recordPath)
  }

  /** The ports that it listens on, or did until it died. Undefined before the first start and after `stop`. */
  get ports(): ProxyPorts | undefined {
    return this.isStopping ? undefined : this.record?.ports
  }

  get isRunning(): boolean {
    return this.record !== undefined && isAlive(this.record.master)
  }

  get isStopping(): boolean {
    return this.record?.isStopping === true
  }

  /** Whether a signal has stopped the master or a worker. */
  get isSuspended(): boolean {
    return this.listProcesses().some(isStopped)
  }

  /** Lets stopped processes go on with their connections. It may overlap other calls, which may be waiting for them. */
  resume(): void {
    for (const one of this.listProcesses()) sendSignal(one, constants.signals.SIGCONT)
  }

  /** Kills HAProxy if its master does not answer, because it could then not be reloaded. */
  async killIfSilent(): Promise<void> {
    if (!(await readMasterState(this.directory, this.deps.clock))) await this.kill()
  }

  /** Mounts the directory, so that files can be written. Throws with the remedy if HAProxy could not run. */
  async prepare(ports: WantedPorts): Promise<void> {
    if (this.isStopping) await this.remove()
    const { environment, onHost, holders } = this.deps
    const before = this.claimed
    this.claimed = [ports.httpPort, ports.httpsPort]
    for (const port of before.filter((one) => !this.claimed.includes(one)))
      for (const claim of claimsOfPort('tcp', port)) holders?.withdraw(claim)
    if (this.isRunning) return onHost(() => requireFreePorts(ports, this.ports, holders))
    await findHaproxy(environment)
    onHost(() => requireFreePorts(ports, undefined, holders))
    mountProxyDirectory(this.directory)
  }

  /**
   * Starts HAProxy from its files, which have these ports, or reloads it. Resolves when the new worker serves. Rejects
   * with HAProxy's alerts, or if it is no longer installed; after a failed reload, the old worker serves on.
   */
  async load(ports: ProxyPorts): Promise<void> {
    // For a reload, the master runs its program again. Without the file, it would end.
    if (this.isRunning && !(await this.isProgramInstalled())) {
      await findHaproxy(this.deps.environment)
      await this.kill()
    }
    await (this.isRunning ? this.reload(ports) : this.start(ports))
  }

  /** Closes the ports. HAProxy ends when its requests have. */
  stop(): void {
    if (!this.record || this.isStopping) return
    // The record comes first: the next daemon must not take this process for one that serves.
    this.save({ ...this.record, isStopping: true })
    sendSignal(this.record.master, constants.signals.SIGUSR1)
  }

  /** Kills HAProxy, and removes its directory. */
  async remove(): Promise<void> {
    await this.kill()
    this.record = undefined
    if (existsSync(this.directory)) removeProxyDirectory(this.directory)
  }

  /** A sentence with the reason why HAProxy no longer runs. */
  describeEnd(): string {
    return `HAProxy has ended: ${this.readAlerts() || 'it printed no error'}`
  }

  /** The errors that HAProxy has printed since it last read its configuration. */
  private readAlerts(): string {
    // A full access log causes an alert, but no failure.
    const lines = (readIfPresent(this.outputPath) ?? '').split('\n').filter((line) => !/^$|failed in logger/.test(line))
    const alerts = lines.flatMap((line) => /^\[ALERT\].*? : (.*)/.exec(line)?.[1] ?? [])
    // Errors of the launcher and of the dynamic linker have no tag.
    return (alerts.length > 0 ? alerts : lines.filter((line) => !line.startsWith('['))).slice(0, 5).join('; ')
  }

  /** HAProxy prints a line for each change of a server. */
  limitOutput(): void {
    if ((statSync(this.outputPath, { throwIfNoEntry: false })?.size ?? 0) > outputBytesMax)
      truncateSync(this.outputPath)
  }

  private isProgramInstalled(): Promise<boolean> {
    const [program = ''] = (readIfPresent(`/proc/${this.record?.master.pid}/cmdline`) ?? '').split('\0')
    // The command line is empty for a moment while a process begins a program.
    return program.startsWith('/') ? isExecutable(program) : Promise.resolve(true)
  }

  private async start(ports: ProxyPorts): Promise<void> {
    const child = this.spawnLauncher(await findHaproxy(this.deps.environment))
    try {
      this.save({ master: must(identify(child.pid), 'the launcher waits for its input'), ports })
      await this.deps.onProcess(child.pid)
      child.writer(0).write('\n')
    } finally {
      child.writer(0).end()
    }
    await waitForStart(this.master, () => readIfPresent(this.outputPath) ?? '')
  }

  private spawnLauncher(program: string): SpawnedProcess {
    // With a session of its own, an interrupt at the daemon's terminal does not reach it.
    const args = ['-c', launcher, 'skepd-proxy', 'setsid', ...asProxyUser(this.directory), program, ...haproxyArgs]
    const env = { PATH: `${this.deps.environment['PATH'] ?? systemPath}:${systemPath}` }
    const output = openSync(this.outputPath, 'a', 0o600)
    const accessLog = openSync(join(this.directory, accessLogFile), 'a', 0o600)
    try {
      truncateSync(this.outputPath)
      return this.deps.onHost(() =>
        spawnWithFds('/bin/sh', args, { descriptors: ['input', accessLog, output], env, cwd: this.directory }),
      )
    } finally {
      closeSync(output)
      closeSync(accessLog)
    }
  }

  private async reload(ports: ProxyPorts): Promise<void> {
    const { master } = must(this.record, 'a running proxy has a record')
    truncateSync(this.outputPath)
    if (!(await reloadMaster(this.master)))
      throw internal(`HAProxy rejects its new configuration: ${this.readAlerts()}`)
    this.save({ master, ports })
  }

  private get master(): Master {
    const requireRunning = (): void => {
      if (!this.isRunning) throw internal(this.describeEnd())
    }
    return { directory: this.directory, clock: this.deps.clock, requireRunning }
  }

  /** Resolves when the ports are free. */
  private async kill(): Promise<void> {
    const { clock } = this.deps
    const processes = this.listProcesses()
    for (const one of processes) sendSignal(one, constants.signals.SIGKILL)
    const untilMs = clock.monotonicMs() + killTimeoutMs
    while (processes.some(isAlive) && clock.monotonicMs() < untilMs) await delay(clock, pollMs)
  }

  private listProcesses(): ProcessIdentity[] {
    return this.record ? [this.record.master, ...childrenOf(this.record.master)] : []
  }

  private save(record: ProxyRecord): void {
    writeBootRecord(this.recordPath, record)
    this.record = record
  }
}
