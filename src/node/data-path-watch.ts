import type { Clock, Timer } from '#base/clock.js'
import type { Logger } from '#base/log.js'
import type { Rng } from '#base/rng.js'
import type { ClusterTables } from '#agent/network/tables/cluster-tables.js'
import { DataPathProbe, type ProbeResult } from '#agent/network/probe/data-path-probe.js'
import type { ProcessIdentity } from '#engine/kernel/process.js'
import type { NetworkController } from '#engine/network/controller.js'
import { hasAddress } from '#engine/network/drivers/overlay/data-path.js'
import type { HeldPort } from '#engine/network/ports/port-allocator.js'
import type { SwarmAccess } from './agent-side.js'
import { endStandIn, startStandIn } from './probe-stand-in.js'
import { ReportSender } from './report-sender.js'

export interface DataPathWatchDeps {
  controller: NetworkController
  tables: ClusterTables
  /** The directory that only this daemon uses. */
  execRoot: string
  /** Called with the nodes that cannot be reached, whenever they change. */
  onLost: (nodeIds: ReadonlySet<string>) => void
  clock: Clock
  rng: Rng
  log: Logger
}

/** How often a probe is tried that could not be opened, as while the host lacks its address. */
const reopenMs = 2_000
const nothing: ProbeResult = { silent: [], answering: 0 }

/** Checks the data path between this node and others, and reports faults to the managers. */
export class DataPathWatch {
  private probe: DataPathProbe | undefined
  /** The probe's port on the host, for a daemon without root. */
  private exposed: HeldPort | undefined
  private swarm: SwarmAccess | undefined
  private nodeId = ''
  private reports: ReportSender | undefined
  private reopening: Timer | undefined
  private stopped = new AbortController()

  constructor(private readonly deps: DataPathWatchDeps) {}

  /** Where this node answers health checks. Undefined while it cannot. */
  get port(): number | undefined {
    return this.probe?.port
  }

  async begin(nodeId: string, swarm: SwarmAccess): Promise<void> {
    this.end()
    this.nodeId = nodeId
    this.swarm = swarm
    this.stopped = new AbortController()
    this.reports = new ReportSender(
      this.deps.clock,
      () => this.report(swarm),
      (err) => this.deps.log.debug('cannot report the state of the data path', { err }),
    )
    // The next probe does not know the last one's results.
    if (this.deps.tables.lost.size > 0) this.deps.onLost(new Set())
    await endStandIn(this.deps.execRoot, this.deps.clock)
    await this.open()
  }

  /** Starts a process that goes on answering probes after this daemon, while one of these processes runs. */
  async handOver(processes: ProcessIdentity[]): Promise<void> {
    const { probe, swarm, nodeId } = this
    if (!probe || !swarm || processes.length === 0) return
    const { execRoot, clock } = this.deps
    // The port on the host stays open for it, also if it is slow to start.
    this.exposed = undefined
    await startStandIn(execRoot, probe.descriptor, { nodeId, address: swarm.dataPathAddress, processes }, clock)
  }

  end(): void {
    this.stopped.abort(new Error('this node is not part of a swarm'))
    this.reports?.[Symbol.dispose]()
    this.reopening?.cancel()
    this.reopening = undefined
    this.probe?.[Symbol.dispose]()
    this.probe = undefined
    this.exposed?.close()
    this.exposed = undefined
    this.swarm = undefined
  }

  /** Sends the current report, for a new session or after a change of the host. */
  async reportAgain(): Promise<void> {
    if (!this.probe) await this.open()
    this.reports?.send()
  }

  private async open(): Promise<void> {
    const { swarm, nodeId } = this
    const { controller, tables, clock, rng, log } = this.deps
    if (!swarm) return
    this.reopening?.cancel()
    try {
      const probe = await DataPathProbe.open({
        nodeId,
        address: controller.kernel.localAddress(swarm.dataPathAddress),
        port: swarm.probePort,
        onHost: (act) => controller.kernel.run(act),
        peers: () => tables.peers.values(),
        nodeCount: () => tables.nodeCount,
        isBusy: () => tables.hasServices,
        onResult: () => this.reports?.send(),
        onLost: (nodeIds) => {
          this.deps.onLost(nodeIds)
          swarm.avoidManagers(nodeIds)
        },
        onManagerCall: (host, port) => swarm.suggestManager(host, port),
        clock,
        rng,
        log,
      })
      if (this.swarm !== swarm || this.probe) return probe[Symbol.dispose]()
      this.probe = probe
      if (controller.kernel.isOutside(swarm.dataPathAddress))
        this.exposed = controller.kernel.expose('udp', '0.0.0.0', probe.port)
      // The managers have this node's description without the port.
      if (this.reopening) swarm.describeAgain()
      this.reopening = undefined
    } catch (thrown) {
      if (!this.reopening)
        log.warn('cannot answer health checks of the data path', { err: thrown, address: swarm.dataPathAddress })
      if (this.swarm === swarm && !this.probe) this.reopening = clock.setTimer(reopenMs, () => void this.open())
    }
  }

  private report(swarm: SwarmAccess): Promise<void> {
    const report = { problem: this.problem(swarm), ...(this.probe?.result ?? nothing) }
    this.deps.log.debug('data path reachability changed', report)
    return swarm.reportDataPath(report, this.stopped.signal)
  }

  /** An address that the host has had is reported as a problem of the host, which needs no session. */
  private problem({ dataPathAddress: address, mayLackDataPathAddress }: SwarmAccess): string {
    const { kernel } = this.deps.controller
    if (mayLackDataPathAddress || hasAddress(kernel.links, kernel.localAddress(address))) return ''
    return `its data path address ${address} is none of its own: networks of the swarm cannot be used on it; run "skep swarm join --data-path-addr ADDRESS MANAGER" there`
  }
}
