import { networkInterfaces } from 'node:os'
import { join } from 'node:path'
import { Backoff } from '#base/backoff.js'
import type { Clock, Timer } from '#base/clock.js'
import { messageOf } from '#base/errors.js'
import { idSource } from '#base/id.js'
import type { Logger } from '#base/log.js'
import type { Rng } from '#base/rng.js'
import { Sequencer } from '#base/sequencer.js'
import { httpPartKey, type ClusterTables } from '#agent/network/tables/cluster-tables.js'
import { Repairs, type Part } from '#engine/network/repairs.js'
import type { HttpLogPage, HttpLogQuery } from '#model/http/http-log.js'
import type { ProxyFault } from '#model/node.js'
import type { MaintenanceState } from '#model/stacks/stack-maintenance.js'
import { AccessLog } from './access-log.js'
import { adminSocket } from './proxy-config.js'
import { ProxyConfigurator } from './proxy-configurator.js'
import { ProxyError } from './proxy-error.js'
import { findClosedPort, type ProxyPorts } from './proxy-ports.js'
import { ProxyProcess, type ProxyProcessDeps } from './proxy-process.js'
import type { ProxyState } from './proxy-state.js'
import { RequestMeter } from './request-meter.js'
import { sendCommands } from './runtime-api.js'
import { ProxyStateReader } from './state-reader.js'
import { WakeSocket, type WakeSocketDeps } from './wake-socket.js'

export interface NodeProxyDeps extends ProxyProcessDeps, WakeSocketDeps {
  tables: ClusterTables
  /** Has a port of the host passed into the namespace of a daemon without root. Undefined with root. */
  expose: (port: number) => { close(): void } | undefined
  /** Called when `problem` has changed. */
  onProblem: () => void
  clock: Clock
  rng: Rng
  log: Logger
}

const checkEveryMs = 250
const retryFirstMs = 100
const retryMaxMs = 10_000
/** After this time without a failure, the next one is retried soon again. */
const stableAfterMs = 30_000
/** How long requests may go on after the last route has gone. */
const stopTimeoutMs = 30_000
/** The pause after a reload that has not helped. Each reload may leave an old worker with open connections. */
const restoreAgainAfterMs = 60_000

/**
 * This node's HTTP proxy: runs it while the tables have routes, makes it serve them, and repairs it if it dies or drifts.
 * Until a new daemon has the tables, the proxy serves what its files say.
 */
export class NodeProxy {
  /** Why the proxy does not serve the routes, or not all of them, with the remedy. */
  problem: string | undefined
  /** Set if the problem begins with a `ProxyError`. */
  fault: ProxyFault | undefined
  private readonly process: ProxyProcess
  private readonly wakeSocket: WakeSocket
  private readonly work = new Sequencer()
  private readonly backoff: Backoff
  private readonly exposed = new Map<number, { close(): void } | undefined>()
  /** Set between `begin` and `end`. */
  private nodeId: string | undefined
  private reader: ProxyStateReader | undefined
  private configurator: ProxyConfigurator | undefined
  private meter: RequestMeter | undefined
  /** The ports in the proxy's files. */
  private ports: ProxyPorts | undefined
  private applied: ProxyState | undefined
  private timer: Timer | undefined
  private failure: { retryAtMs: number } | undefined
  private lastFailureMs = -Infinity
  private killAtMs: number | undefined
  /** Why the last update has failed, or which routes it had to leave out. */
  private updateProblem: string | undefined
  private repairs: Repairs | undefined
  private restoredAtMs = -Infinity
  /** Whether the ports may have been closed on purpose, perhaps by the last daemon. */
  private mayBeClosed = true

  constructor(private readonly deps: NodeProxyDeps) {
    this.process = new ProxyProcess(deps)
    this.wakeSocket = new WakeSocket(deps)
    this.ports = this.process.ports
    this.backoff = new Backoff(deps.rng, retryFirstMs, retryMaxMs)
  }

  /** Adopts the last daemon's proxy, if there is one. */
  begin(nodeId: string): void {
    this.nodeId = nodeId
    this.repairs ??= this.beginRepairs()
    void this.update()
  }

  /** Makes the proxy match the tables. Never rejects: a failure becomes `problem`, and is retried. */
  update(): Promise<void> {
    return this.work.run(() => this.attempt())
  }

  get isRunning(): boolean {
    return this.process.isRunning
  }

  /** The ports of the HAProxy that runs, which are not the wanted ones if those are taken. */
  get openPorts(): number[] {
    const { ports, isRunning } = this.process
    return ports && isRunning ? [ports.httpPort, ports.httpsPort] : []
  }

  /** Whether new requests follow this state of a stack's maintenance. Without routes, all do. */
  serves({ stack, digest }: MaintenanceState): boolean {
    const { isComplete, http } = this.deps.tables
    if (isComplete && !http) return digest === ''
    return (
      this.applied !== undefined && this.process.isRunning && (this.applied.stacks?.get(stack)?.digest ?? '') === digest
    )
  }

  /** Undefined unless the tables have routes, without which no open request can be assigned to its service. */
  get requests(): RequestMeter | undefined {
    return this.reader && this.ensureMeter()
  }

  /** Empty while no proxy runs. */
  readLog(query: HttpLogQuery): Promise<HttpLogPage> {
    return new AccessLog(this.deps.directory).readPage(query)
  }

  /** Stops watching. The proxy serves on. */
  async end(): Promise<void> {
    this.nodeId = undefined
    this.repairs?.[Symbol.dispose]()
    this.repairs = undefined
    await this.work.run(() => this.timer?.cancel())
    this.wakeSocket.close()
  }

  /** Ends the proxy and removes its files, because this node leaves the swarm. */
  async clear(): Promise<void> {
    await this.end()
    this.forgetRoutes()
    this.problem = this.updateProblem = this.failure = undefined
    await this.process.remove()
  }

  private beginRepairs(): Repairs {
    const repairs = new Repairs(this.deps)
    const processes: Part = {
      key: 'processes',
      trouble: 'HAProxy does not run',
      findDrift: () => (this.process.isSuspended ? 'a signal has stopped it' : undefined),
      applyAll: () => this.process.resume(),
    }
    const worker: Part = {
      key: 'worker',
      trouble: 'HAProxy does not serve its configuration',
      findDrift: () => this.work.run(() => this.findDrift()),
      applyAll: () => this.work.run(() => this.restore()),
    }
    // They are watched apart, because the check of the worker waits while a process is stopped.
    repairs.watch(() => [processes])
    repairs.watch(() => [worker])
    return repairs
  }

  /** A proxy that has ended, or whose update has failed, is already being retried. */
  private async findDrift(): Promise<string | undefined> {
    const { applied } = this
    if (!applied || !this.process.isRunning) return undefined
    const port = applied.isClosed ? undefined : this.deps.onHost(() => findClosedPort(applied.settings))
    const drift = port === undefined ? await this.configurator?.findDrift() : `it does not listen on port ${port}`
    if (drift === undefined) this.restoredAtMs = -Infinity
    return drift
  }

  private async restore(): Promise<void> {
    const nowMs = this.deps.clock.monotonicMs()
    if (!this.applied || !this.process.isRunning || nowMs - this.restoredAtMs < restoreAgainAfterMs) return
    this.restoredAtMs = nowMs
    await this.process.killIfSilent()
    await this.setClosed(false)
    await this.configurator?.restore()
    await this.setClosed(this.applied.isClosed === true)
  }

  private async attempt(): Promise<void> {
    if (this.nodeId === undefined) return
    try {
      await this.reconcile(this.nodeId)
      this.failure = this.fault = undefined
      this.report(this.configurator?.problems.join('; ') || undefined)
    } catch (thrown) {
      this.fail(messageOf(thrown), thrown instanceof ProxyError ? thrown.fault : undefined)
    }
    this.scheduleCheck()
  }

  private async reconcile(nodeId: string): Promise<void> {
    const { isComplete, isBorrowed, http: table } = this.deps.tables
    if ((isComplete || isBorrowed) && table) {
      this.reader ??= new ProxyStateReader(nodeId, () => this.deps.onHost(listAddresses))
      await this.serve(this.reader.read(table, this.isUnplugged))
    } else if (isComplete || !this.ports) await this.stop()
    else {
      await this.setClosed(false)
      await this.ensureRunning(this.ports)
    }
  }

  /** Open connections go on. If the ports do not open again, that is found as a drift. */
  private async setClosed(isClosed: boolean): Promise<void> {
    const isDue = (isClosed || this.mayBeClosed) && this.process.isRunning
    this.mayBeClosed = isClosed
    if (!isDue) return
    const line = `${isClosed ? 'disable' : 'enable'} frontend http`
    await sendCommands(join(this.deps.directory, adminSocket), [{ line }]).catch((err: unknown) =>
      this.deps.log.warn('cannot close or open the ports of the HTTP proxy', { err }),
    )
  }

  private get isUnplugged(): boolean {
    return this.deps.tables.httpTroubles.some(({ key }) => key === httpPartKey)
  }

  private async serve(state: ProxyState): Promise<void> {
    if (state === this.applied && this.process.isRunning) return
    if (state.isClosed && !this.applied?.isClosed)
      this.deps.log.warn('refusing HTTP connections, because this node is cut off from the tasks of all routes')
    this.applied = this.killAtMs = undefined
    // A reload takes the sockets over.
    await this.setClosed(false)
    try {
      await this.process.prepare(state.settings)
      this.exposePorts(state.settings)
    } catch (thrown) {
      // While a new port is taken, the old ones go on with the current tasks.
      const { isRunning, ports } = this.process
      if (isRunning && ports) await this.configure({ ...state, settings: { ...state.settings, ...ports } })
      throw thrown
    }
    await this.configure(state)
    await this.setClosed(state.isClosed === true)
    this.applied = state
  }

  private async configure(state: ProxyState): Promise<void> {
    const { process } = this
    const { directory, clock, log } = this.deps
    const { httpPort, httpsPort } = state.settings
    const ports = (this.ports = { httpPort, httpsPort })
    // It knows the servers and maps of one process.
    if (!process.isRunning) this.configurator = undefined
    const configurator = (this.configurator ??= new ProxyConfigurator({
      directory,
      load: () => process.load(this.ports ?? ports),
      clock,
      log,
    }))
    try {
      await this.wakeSocket.follow(state, () => configurator.apply(state))
    } catch (thrown) {
      // The last good files are back, if there were any.
      await this.ensureRunning(ports).catch(() => undefined)
      throw thrown
    }
  }

  private async ensureRunning(ports: ProxyPorts): Promise<void> {
    this.exposePorts(ports)
    if (this.process.isRunning) return
    await this.process.prepare(ports)
    await this.process.load(ports)
  }

  /** The proxy finishes its requests meanwhile: the checks call this until it has ended. */
  private async stop(): Promise<void> {
    const { process } = this
    const nowMs = this.deps.clock.monotonicMs()
    this.forgetRoutes()
    if (process.isRunning && nowMs < (this.killAtMs ??= nowMs + stopTimeoutMs)) return process.stop()
    this.killAtMs = undefined
    await process.remove()
  }

  private forgetRoutes(): void {
    this.reader = this.configurator = this.applied = this.ports = this.meter = undefined
    this.wakeSocket.close()
    this.exposePorts(undefined)
  }

  private ensureMeter(): RequestMeter {
    const { directory, clock, rng } = this.deps
    return (this.meter ??= new RequestMeter({
      directory,
      accessLog: new AccessLog(directory),
      isProxyRunning: () => this.process.isRunning,
      findService: (slot, taskId) => this.configurator?.findService(slot, taskId),
      newId: idSource(rng).objectId,
      clock,
    }))
  }

  private exposePorts(ports: ProxyPorts | undefined): void {
    const wanted = ports ? [ports.httpPort, ports.httpsPort] : []
    for (const port of wanted) if (!this.exposed.has(port)) this.exposed.set(port, this.deps.expose(port))
    for (const [port, held] of this.exposed) {
      if (wanted.includes(port)) continue
      held?.close()
      this.exposed.delete(port)
    }
  }

  /** No timer runs in a swarm without routes. */
  private scheduleCheck(): void {
    this.timer?.cancel()
    if (!this.ports && !this.failure && !this.process.isStopping) return
    this.timer = this.deps.clock.setTimer(checkEveryMs, () => {
      this.work
        .run(() => this.check())
        .catch((err: unknown) => this.deps.log.error('cannot check the HTTP proxy', { err }))
    })
  }

  private async check(): Promise<void> {
    if (this.nodeId === undefined) return
    const { process, failure } = this
    this.scheduleCheck()
    process.limitOutput()
    if (failure ? this.deps.clock.monotonicMs() >= failure.retryAtMs : process.isStopping) await this.attempt()
    else if (!failure && this.ports && !process.isRunning) this.fail(process.describeEnd())
    else if (this.applied && Boolean(this.applied.isUnplugged) !== this.isUnplugged) await this.attempt()
    this.report(this.updateProblem)
    if (this.ports) this.ensureMeter().readLog()
  }

  private fail(problem: string, fault?: ProxyFault): void {
    this.fault = fault
    const nowMs = this.deps.clock.monotonicMs()
    if (nowMs - this.lastFailureMs > stableAfterMs) this.backoff.reset()
    this.lastFailureMs = nowMs
    // An update of the tables in between is also a try, and does not delay the next one.
    if (!this.failure || nowMs >= this.failure.retryAtMs) this.failure = { retryAtMs: nowMs + this.backoff.nextMs() }
    this.report(problem)
  }

  private report(updateProblem: string | undefined): void {
    this.updateProblem = updateProblem
    const texts = [...(this.repairs?.troubles ?? []), ...this.deps.tables.httpTroubles].map(({ text }) => text)
    // Without routes, no later check would take a trouble back.
    const problem = [updateProblem ?? [], this.ports ? texts : []].flat().join('; ') || undefined
    if (problem === this.problem) return
    this.problem = problem
    if (problem === undefined) this.deps.log.info('the HTTP proxy works again')
    else this.deps.log.error(`the HTTP proxy does not serve all routes: ${problem}`)
    this.deps.onProblem()
  }
}

function listAddresses(): string[] {
  return Object.values(networkInterfaces()).flatMap((addresses = []) => addresses.map(({ address }) => address))
}
