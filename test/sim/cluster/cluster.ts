import { seededRng, type Rng } from '#base/rng.js'
import type { Manager } from '#manager/manager.js'
import { defaultClusterSpec } from '#model/defaults.js'
import type { NodeRole } from '#model/node.js'
import type { Service } from '#model/service.js'
import { cluster as clusterObject, node as nodeObject } from '#test/support/cluster/objects.js'
import { replaceAbortSignals } from '../abort-signals.js'
import { EventTurns } from '../event-turns.js'
import { SimClock } from '../sim-clock.js'
import { SimAuthority } from './certificates.js'
import { StaysWithinBudget } from './budgets.js'
import { CanaryStaysSmall } from './canaries.js'
import { CommittedState } from './committed-state.js'
import { EventLog } from './event-log.js'
import { hostResources, SimHost, type HostOutside, type HostWorld } from './host.js'
import { TakesEffectOnce } from './late-calls.js'
import { updateAt } from './leader-update.js'
import { OneWriter } from './one-writer.js'
import { PromotionsAreSafe } from './promotions.js'
import { RunningContainers } from './running-containers.js'
import { isInZoneA } from './specs.js'
import { SleepsWhenIdle } from './sleep.js'
import { stateReport } from './state-report.js'
import { StaysWithVolume } from './volume-homes.js'
import { AlertReceiver } from './alert-receiver.js'
import { ScalesByLoad } from './autoscaling.js'
import { DeploymentsAreWhole } from './deployments.js'
import { OneOffRunsOnce } from './one-offs.js'
import { Traffic } from './traffic.js'
import { HasOneVerdict } from './verdicts.js'
import { KeepsWorkingVersion } from './worked-versions.js'
import { RunsOnce } from './schedules.js'
import { MovesAreSafe } from './task-moves.js'
import { NoWriteIsLost } from './volume-writes.js'
import { SimWire } from './wire.js'

/** A promise that was broken, with the seed and the last events. */
export class Violation extends Error {
  override readonly name = 'Violation'
}

/**
 * A whole swarm: the real managers and agents on simulated hosts. One seed determines everything, and what is promised
 * is checked after every event.
 */
export class SimCluster {
  private readonly turns = new EventTurns()
  private readonly abortSignals = replaceAbortSignals()
  readonly clock = new SimClock(() => this.turns.quiet())
  readonly rng: Rng
  readonly wire: SimWire
  readonly sleep: SleepsWhenIdle
  readonly traffic: Traffic = new Traffic(this)
  readonly deployments: DeploymentsAreWhole = new DeploymentsAreWhole(this)
  readonly versions = new KeepsWorkingVersion(
    () => this.clock.nowMs(),
    (what) => this.violate(what),
  )
  readonly requests = new TakesEffectOnce((what) => this.violate(what))
  readonly hosts: SimHost[] = []
  readonly log: EventLog
  readonly containers: RunningContainers
  readonly state: CommittedState
  readonly writes: NoWriteIsLost
  readonly sharedVolumes: Set<string>
  /** The release that daemons report. Without one, managers ask them no question that a later release has added. */
  release = ''
  /** Set it before the first host starts. Without it, the swarm has no backups and follows nothing. */
  outside: HostOutside | undefined
  private readonly violations: string[] = []
  private readonly world: HostWorld

  constructor(
    readonly seed: number,
    print?: (line: string) => void,
  ) {
    this.rng = seededRng(seed)
    this.wire = new SimWire(this.clock, seededRng(seed ^ 0x3142))
    this.log = new EventLog(() => this.clock.nowMs(), print)
    const log = (line: string): void => this.log.add(line)
    const violation = (what: string): void => this.violate(what)
    const staysWithVolume = new StaysWithVolume(violation)
    const oneWriter = new OneWriter(violation)
    this.containers = new RunningContainers(this.clock, hostResources.memoryBytes, {
      log,
      violation,
      isReachable: (name) => this.isReachable(name),
      isStranded: (taskId) => this.state.stranded.has(taskId),
      started: (young, others) => oneWriter.started(young, others),
    })
    const findHost = (name: string): SimHost | undefined => this.hosts.find((host) => host.name === name)
    const writes = new NoWriteIsLost({
      violation,
      log,
      running: () => this.containers.all,
      host: findHost,
      nowMs: () => this.clock.nowMs(),
    })
    this.writes = writes
    this.sharedVolumes = oneWriter.sharedVolumes
    const promotions = new PromotionsAreSafe({
      violation,
      clock: this.clock,
      host: findHost,
      running: () => this.containers.all,
      isReachable: (name) => this.isReachable(name),
    })
    this.sleep = new SleepsWhenIdle(this.clock, violation)
    const alertSender = new AlertReceiver(log, violation)
    const checks = [
      ...[oneWriter, staysWithVolume, writes, promotions, this.sleep, this.requests, this.deployments, this.versions],
      ...[MovesAreSafe, RunsOnce, CanaryStaysSmall, OneOffRunsOnce, HasOneVerdict].map((Check) => new Check(violation)),
      new ScalesByLoad(this),
      new StaysWithinBudget(violation),
      alertSender,
    ]
    const note = (line: string): void => this.log.note(line)
    this.state = new CommittedState({
      nowMs: () => this.clock.nowMs(),
      log,
      note,
      violation,
      hasHeardOfStop: ({ id }) => this.hosts.some((host) => host.hasHeardOfStop(id)),
      observe: (event, view) => {
        for (const check of checks) check.observe(event, view)
      },
    })
    this.world = {
      alertSender,
      clock: this.clock,
      rng: this.rng,
      wire: this.wire,
      hosts: this.hosts,
      containers: {
        started: (host, container) => {
          for (const check of [this.containers, writes]) check.started(host, container)
        },
        ended: (host, container) => {
          writes.write(host, container)
          this.containers.ended(host, container)
        },
      },
      authority: new SimAuthority(
        this.clock,
        seededRng(seed ^ 0xca),
        (name) => (this.isReachable(name) ? this.leader : undefined),
        () => this.leader,
      ),
      log,
      note,
      violation,
      release: () => this.release,
      outside: () => this.outside,
      idleMsOf: (taskId) => this.sleep.idleMsOf(taskId),
      write: (name) => {
        for (const { host, container } of this.containers.all) if (host === name) writes.write(host, container)
      },
      follow: (manager, process) => this.state.follow(manager.store, () => !process.dead),
    }
  }

  /** The hosts that belong to the swarm. */
  get members(): SimHost[] {
    return this.hosts.filter((host) => host.admitted && !host.gone)
  }

  get managers(): Manager[] {
    return this.hosts.flatMap(({ manager }) => manager ?? [])
  }

  get leader(): Manager | undefined {
    return this.managers.filter((one) => one.isLeader).sort((a, b) => b.raft.status().term - a.raft.status().term)[0]
  }

  /** As the leader has them. None without a leader. */
  get services(): Service[] {
    return this.leader?.store.view().list('service') ?? []
  }

  pick<T>(items: readonly T[]): T | undefined {
    return items[this.rng.below(Math.max(1, items.length))]
  }

  violate(what: string): void {
    this.log.add(`VIOLATION: ${what}`)
    this.violations.push(what)
  }

  /** Starts a swarm of this many managers and workers, and waits until all are ready. */
  async found(managers: number, workers: number): Promise<void> {
    const [first] = Array.from({ length: managers + workers }, (_, i) =>
      this.addHost(i < managers ? 'manager' : 'worker'),
    ) as [SimHost]
    const spec = defaultClusterSpec()
    spec.orchestration.taskHistoryRetentionLimit = 1 + this.rng.below(4)
    spec.dispatcher.heartbeatPeriodNs = (1 + this.rng.below(3)) * 1e9
    Object.assign(spec.raft, { snapshotInterval: 150, logEntriesForSlowFollowers: 30, heartbeatTick: 4 })
    first.admitted = true
    first.start({
      kind: 'found',
      founded: {
        cluster: clusterObject('cluster', { spec, defaultAddressPool: ['10.0.0.0/16'], subnetSize: 26 }),
        node: this.nodeOf(first),
        identity: { nodeId: first.name, clusterId: 'cluster', certPem: '', keyPem: '', rootsPem: '' },
      },
    })
    await this.until('the first leader', 30_000, () => this.leader !== undefined)
    for (const host of this.hosts) if (host !== first) this.admit(host)
    await this.until('all nodes ready', 60_000, () => {
      const nodes = this.leader?.store.view().list('node') ?? []
      const voters = this.leader?.raft.members().filter(({ learner }) => !learner) ?? []
      return (
        nodes.length === this.hosts.length &&
        nodes.every(({ status }) => status.state === 'ready') &&
        voters.length === managers
      )
    })
  }

  /** A new host joins the swarm as a worker, once there is a leader. */
  join(): void {
    this.admit(this.addHost('worker'))
  }

  private addHost(role: NodeRole): SimHost {
    const managers = this.hosts.filter((one) => one.role === 'manager' && !one.gone)
    const known = (managers.length > 0 ? managers.map(({ name }) => name) : ['n1']).map((name) => ({
      nodeId: name,
      address: `${name}:2377`,
      weight: 1,
    }))
    const host = new SimHost(`n${this.hosts.length + 1}`, role, known, this.world)
    this.hosts.push(host)
    return host
  }

  /** Creates the node's object, as the managers do when they issue its certificate, and starts its daemon. */
  private admit(host: SimHost): void {
    const again = (): void => void this.clock.setTimer(500, () => this.admit(host))
    updateAt(this.leader, this.clock, (tx) => {
      if (!tx.get('node', host.name)) tx.create('node', this.nodeOf(host))
    }).then(() => {
      host.admitted = true
      host.start()
    }, again)
  }

  private nodeOf({ name, role }: SimHost): ReturnType<typeof nodeObject> {
    return nodeObject(name, {
      spec: { name: '', labels: { zone: isInZoneA(name) ? 'a' : 'b' }, role, availability: 'active' },
      status: { state: 'unknown', message: '', address: name },
      observedRole: role,
      certificate: { state: 'issued', message: '', role, commonName: name },
    })
  }

  /** Whether the host's daemon runs and can talk to a leader. */
  private isReachable(name: string): boolean {
    const host = this.hosts.find((one) => one.name === name)
    const leader = this.hosts.find(({ manager }) => manager !== undefined && manager === this.leader)
    if (!host?.process || host.gone || !leader) return false
    return !this.wire.isCut(name, leader.name) && !this.wire.isCut(leader.name, name)
  }

  /** Lets virtual time pass, until `done` returns true if it is given. */
  async run(forMs: number, done?: () => boolean): Promise<void> {
    await this.clock.run(forMs, () => this.check(), done)
  }

  /** Runs until `done` returns true. Breaks `what` if that takes longer than `forMs`. */
  async until(what: string, forMs: number, done: () => boolean, details: () => string = () => ''): Promise<void> {
    if (await this.clock.run(forMs, () => this.check(), done)) return
    this.violate(`not within ${forMs / 1000} s: ${what}${details()}`)
    this.check()
  }

  private check(): void {
    if (this.violations.length === 0) return
    const view = this.leader?.store.view()
    for (const line of view ? stateReport(view) : []) this.log.note(line)
    throw new Violation(`seed ${this.seed}: ${this.violations.join('; ')}\n${this.log.tail(60)}`)
  }

  /** Ends every process, so that nothing of this run goes on. */
  end(): void {
    for (const host of this.hosts) if (host.process) host.process.dead = true
    this.turns[Symbol.dispose]()
    this.abortSignals[Symbol.dispose]()
  }
}
