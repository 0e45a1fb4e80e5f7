import { Dependencies } from '#agent/dependencies.js'
import { ContainerExecutor } from '#agent/executor/container-executor.js'
import { TemporaryError } from '#agent/executor/controller.js'
import { HostHandover } from '#agent/host-handover.js'
import { ManagerContact } from '#agent/manager-contact.js'
import { ManagerList } from '#agent/managers.js'
import { answerProbeHost } from '#agent/network/probe/host-probe.js'
import { Reporter } from '#agent/reporter.js'
import { Session } from '#agent/session.js'
import { TaskDb } from '#agent/task-db.js'
import { drainTask } from '#agent/task-drain.js'
import { TaskLeases } from '#agent/task-leases.js'
import { Worker } from '#agent/worker.js'
import { StatusError } from '#base/errors.js'
import { idSource } from '#base/id.js'
import type { Logger } from '#base/log.js'
import { seededRng, type Rng } from '#base/rng.js'
import { Semaphore } from '#base/semaphore.js'
import type { AlertSender } from '#manager/monitoring/alerts/notification.js'
import type { Manager } from '#manager/manager.js'
import type { ManagerStart } from '#manager/membership/open-raft.js'
import type { GitHost } from '#manager/sources/git-host.js'
import { newestContainerField } from '#model/containers/container-spec.js'
import type { NodeDescription, NodeRole } from '#model/node.js'
import type { OpenCatalog } from '#model/backups/backup-catalog.js'
import type { BackupJobKind, OrderOf, ResultOf } from '#model/backups/backup-jobs.js'
import { backupJobShapes } from '#model/questions/backup-job-shapes.js'
import type { Answers } from '#model/questions/question.js'
import { questions } from '#model/questions/questions.js'
import type { HostPort } from '#model/hosts/unreachable-host.js'
import { TaskState } from '#model/task-state.js'
import type { ManagerDisk } from '#node/manager-disk.js'
import { ManagerRole } from '#node/manager-role.js'
import { noAnswers } from '#test/support/cluster/asked-nodes.js'
import { fakeHttpSigner } from '#test/support/http/fake-http-signer.js'
import { FakeKeptNode } from '#test/support/data/fake-kept-node.js'
import { FakeMoveNode } from '#test/support/data/fake-move-node.js'
import { FakeStandbyNode } from '#test/support/data/fake-standby-node.js'
import type { TaskStatusUpdate, WeightedPeer } from '#wire/services/dispatcher-service.js'
import { SimIdentity, type HeldCertificate, type SimAuthority } from './certificates.js'
import { daemonLog } from './daemon-log.js'
import { SimEngine, type ContainerWatcher } from './engine.js'
import { HostTables } from './host-tables.js'
import { SimKillTimers } from './kill-timers.js'
import { volumesOf } from './one-writer.js'
import { epochMs, processClock, type Process } from './process.js'
import { SimRecords } from './records.js'
import type { Row } from './stack-rows.js'
import { ReceivedFiles, SimTaskFiles } from './task-files.js'
import type { SimWire } from './wire.js'
import { alwaysConnected } from '../../support/cluster/session-connections.js'
import { mortalDisk } from '../host-disk.js'
import { MemoryDisk } from '../memory-disk.js'
import type { SimClock } from '../sim-clock.js'

/** The resources of each host. */
export const hostResources = {
  nanoCpus: 2e9,
  memoryBytes: 4 * 1024 ** 3,
  generic: [
    { kind: 'gpu', value: 'gpu0' },
    { kind: 'gpu', value: 'gpu1' },
  ],
}

const failedDisk = {
  diskProblem: 'its disk has failed',
  diskFault: { kind: 'disk-failed', detail: 'it is read-only' },
} as const
const raftFolder = '/raft'
/** Enough for a new daemon to look for a manager, and to stop a container. */
const recoveryMs = 30_000

/** The repositories and registries that a swarm uses. */
export interface HostOutside {
  readonly openCatalog: OpenCatalog
  readonly git: GitHost
  /** While it is set, no move gets past its first pass. */
  readonly holdsMoves: boolean
  addAnswers(host: SimHost, answers: Answers): void
  /** Undefined while the job goes on. */
  runJob(host: SimHost, kind: BackupJobKind, order: OrderOf<BackupJobKind>): ResultOf<BackupJobKind> | undefined
}

export interface HostWorld {
  readonly clock: SimClock
  readonly rng: Rng
  readonly wire: SimWire
  readonly containers: ContainerWatcher
  readonly authority: SimAuthority
  readonly alertSender: AlertSender
  readonly hosts: readonly SimHost[]
  /** The release that daemons report. */
  release(): string
  outside(): HostOutside | undefined
  log(line: string): void
  note(line: string): void
  violation(what: string): void
  /** How long the task has had no connection. */
  idleMsOf(taskId: string): number
  /** The containers that run on the host write to their volumes. */
  write(host: string): void
  /** A manager has begun to follow the cluster's state. */
  follow(manager: Manager, process: Process): void
}

/** A host with its engine, its disks, and the daemon that runs there from time to time. */
export class SimHost {
  readonly engine: SimEngine
  readonly tables = new HostTables()
  readonly files = new SimTaskFiles()
  readonly volumes: FakeMoveNode = new FakeMoveNode({
    peer: (name) => this.findPeer(name)?.volumes,
    isInUse: (volume) => this.isInUse(volume),
  })
  /** The contents of the volumes that snapshots keep, by their names. */
  readonly rows = new Map<string, Row[]>()
  readonly kept = new FakeKeptNode<Row[]>({
    read: (volume) => this.rows.get(volume),
    write: (volume, rows) => void this.rows.set(volume, rows),
    isInUse: (volume) => this.isInUse(volume),
    nowMs: () => epochMs + this.world.clock.nowMs() + this.skewMs,
  })
  readonly standby: FakeStandbyNode = new FakeStandbyNode({
    disk: this.volumes,
    peer: (name) => this.findPeer(name)?.standby,
    nowMs: () => this.world.clock.nowMs(),
    isInUse: (volume) => this.isInUse(volume),
  })
  process: Process | undefined
  /** How far the wall clock is ahead. */
  skewMs = 0
  /** The managers know the node. */
  admitted = false
  /** The host never comes back. */
  lost = false
  /** The host left the swarm, or was removed. */
  gone = false
  /** It was away while all managers that it knew were replaced, so it finds no other. */
  stranded = false
  /** When something last happened that delays the daemon's work. */
  private troubledUntilMs = -Infinity
  private hasPower = true
  private hasFailedDisk = false
  private handover = new HostHandover()
  private leases: TaskLeases | undefined
  private shutdowns = 0
  private worker: Worker | undefined
  private session: Session | undefined
  private managerRole: ManagerRole | undefined
  private readonly certificate: HeldCertificate
  private identity: SimIdentity | undefined
  private ending = new AbortController()
  private readonly disk = new MemoryDisk()
  private readonly records: SimRecords
  private readonly killTimers: SimKillTimers
  private readonly log: Logger

  constructor(
    readonly name: string,
    role: NodeRole,
    private managers: readonly WeightedPeer[],
    private readonly world: HostWorld,
  ) {
    const { clock, rng, containers } = world
    this.certificate = { role }
    this.log = daemonLog(
      (line) => world.note(`${name} | ${line}`),
      (defect) => world.violation(`${name}: ${defect}`),
    )
    this.engine = new SimEngine(name, clock, seededRng(rng.below(2 ** 31)), {
      started: (host, container) => {
        const missing = this.files.missingFor(container)
        if (missing !== undefined) world.violation(`${container.name} starts without its file ${missing}`)
        containers.started(host, container)
      },
      ended: (host, container) => containers.ended(host, container),
    })
    this.engine.isLocked = (volume) => this.volumes.locked.includes(volume)
    this.killTimers = new SimKillTimers(clock, (ref) => this.engine.kill(ref))
    this.records = new SimRecords(clock, seededRng(rng.below(2 ** 31)))
    this.disk.before = (operation) => this.wait(operation === 'sync' ? 1 + rng.below(rng.below(20) === 0 ? 200 : 5) : 0)
  }

  /** The role in the host's certificate. */
  get role(): NodeRole {
    return this.certificate.role
  }

  get manager(): Manager | undefined {
    return this.managerRole?.manager
  }

  get address(): string {
    return `${this.name}:2377`
  }

  /** Whether the daemon runs, and nothing has delayed it lately. */
  get isPunctual(): boolean {
    const { process, engine, world } = this
    if (!process || engine.luck.slow > 0) return false
    return world.clock.nowMs() > Math.max(process.frozenUntilMs, this.troubledUntilMs) + recoveryMs
  }

  /** Its engine or its wall clock changes. */
  noteTrouble(): void {
    this.troubledUntilMs = this.world.clock.nowMs()
  }

  /** Starts the daemon: the agent, and on a manager its manager. */
  start(start?: ManagerStart): void {
    const caller = { nodeId: this.name, role: this.role, clusterId: 'cluster' }
    const process: Process = { host: this.name, caller, dead: false, frozenUntilMs: 0, waiting: [] }
    this.process = process
    this.hasPower = true
    this.handover = new HostHandover()
    this.noteTrouble()
    this.ending = new AbortController()
    this.world.log(`${this.name}: the daemon starts`)
    const identity = new SimIdentity(process, this.certificate, this.world.authority, this.world.clock)
    this.identity = identity
    const managers = new ManagerList(seededRng(this.world.rng.below(2 ** 31)), this.managers)
    const session = this.startAgent(process, identity, managers)
    const role = this.roleOf(process, identity, managers, session)
    this.managerRole = role
    if (start)
      role.begin(start).catch((thrown: unknown) => {
        if (!process.dead) this.world.violation(`the first manager cannot start: ${String(thrown)}`)
      })
    else if (this.role === 'manager') void role.beginAgain()
    identity.onRole((wanted) => role.change(wanted))
  }

  private startAgent(process: Process, identity: SimIdentity, managers: ManagerList): Session {
    const { wire, rng } = this.world
    const deps = {
      clock: processClock(this.world.clock, process, () => this.skewMs),
      rng: seededRng(rng.below(2 ** 31)),
      log: this.log,
    }
    const reporter = new Reporter()
    const dependencies = new Dependencies()
    const records = this.records.viewOf(process)
    const contact = new ManagerContact({ ...deps, records: records.bucket('manager-contact') })
    const timers = this.killTimers.viewOf(process)
    const leases = new TaskLeases({ ...deps, timers, askForHeartbeat: () => contact.askForHeartbeat() })
    this.leases = leases
    const description: NodeDescription = {
      hostname: this.name,
      platform: { architecture: 'x86_64', os: 'linux' },
      resources: hostResources,
      engineVersion: this.world.release(),
      engineLabels: {},
      plugins: [],
      containerFieldMax: newestContainerField,
      peerPort: 2377,
      ...(this.shutdowns > 0 && { shutDownBootId: `boot ${this.shutdowns}` }),
    }
    const received = new ReceivedFiles()
    const session = new Session({
      identity,
      managers,
      connections: alwaysConnected(wire.networkOf(process).connections().to),
      consumer: {
        onAssignments: (assignments) => {
          const unneeded = received.apply(assignments)
          if (unneeded !== undefined)
            this.world.violation(`${this.name} has ${unneeded}, which none of its tasks needs`)
          return worker.onAssignments(assignments)
        },
      },
      networks: this.tables,
      reporter,
      contact,
      leases,
      listSurvivors: (): TaskStatusUpdate[] => worker.listSurvivors((id) => this.engine.isUp(id)),
      describe: () => ({
        ...description,
        ...(this.hasFailedDisk && failedDisk),
        ...(this.handover.hostStop && { hostStop: this.handover.hostStop }),
      }),
      advertiseAddress: this.name,
      onQuestion: (kind, body) => this.answer(process, kind, body),
      onManagers: (known) => (this.managers = known),
      ...deps,
    })
    const drainManagers = {
      waitUntilConnected: (signal: AbortSignal) => session.waitUntilConnected(signal),
      awaitDrain: (taskId: string, timeoutMs: number, signal: AbortSignal) =>
        session.awaitDrain(taskId, timeoutMs, signal),
    }
    const executor = new ContainerExecutor(
      {
        ...this.engine.viewOf(process),
        execs: {
          create: () => Promise.reject(new Error('no hooks')),
          start: () => Promise.reject(new Error('no hooks')),
          inspect: () => Promise.reject(new Error('no hooks')),
        },
        log: this.log,
        networks: {
          ensure: async ({ id, spec }) => {
            if (!this.tables.has(id)) throw new TemporaryError(`waiting for network ${spec.name} from the managers`)
            return id
          },
          release: () => Promise.resolve(),
        },
        drain: async (taskId, signal) => {
          if (!leases.isEnding(taskId)) await drainTask({ managers: drainManagers, ...deps }, taskId, signal)
        },
        files: this.files.viewOf(process),
        fileSource: dependencies,
        owners: { volumeLabels: () => undefined, isLocalImage: () => false, checkMayPull: () => Promise.resolve() },
        limit: new Semaphore(16),
        node: () => ({ id: this.name, hostname: this.name, platform: description.platform }),
      },
      this.log,
    )
    const worker = new Worker({
      db: new TaskDb(records),
      contact,
      leases,
      executor,
      dependencies,
      reporter,
      nodeId: () => this.name,
      ...deps,
    })
    this.worker = worker
    this.session = session
    worker.start()
    // The managers read the issuer of the certificate at the start of a session.
    identity.onChange(() => session.refresh())
    void session.run(this.ending.signal)
    return session
  }

  /** Whether this host's daemon knows that the task has to stop. */
  hasHeardOfStop(taskId: string): boolean {
    return (this.worker?.task(taskId)?.desiredState ?? TaskState.running) >= TaskState.shutdown
  }

  async wakeService(serviceId: string): Promise<void> {
    if (!this.session) throw new StatusError('unavailable', 'the daemon is away')
    await this.session.dispatcher().wakeService({ serviceId }, { timeoutMs: 2_000 })
  }

  private findPeer(name: string): SimHost | undefined {
    const { hosts, wire } = this.world
    const isCut = wire.isCut(this.name, name) || wire.isCut(name, this.name)
    return hosts.find((host) => host.name === name && host.process && !isCut)
  }

  /** A host's kernel answers whether its daemon runs or not. */
  private async probeHost(process: Process, ports: readonly HostPort[]): Promise<boolean> {
    const { hosts, wire } = this.world
    await this.wait(wire.delayMs())
    const host = hosts.find(({ name }) => name === ports[0]?.host)
    return (
      !process.dead && host?.hasPower === true && !wire.isCut(this.name, host.name) && !wire.isCut(host.name, this.name)
    )
  }

  private isInUse(volume: string): boolean {
    return [...this.engine.containers.values()].some((one) => one.state.Running && volumesOf(one).includes(volume))
  }

  /** Only probes and the steps of moves, standby copies and snapshots are simulated. Steps last long enough for troubles to hit them. */
  private answer(process: Process, kind: string, body: Uint8Array): Promise<Uint8Array> {
    const clock = processClock(this.world.clock, process, () => this.skewMs)
    const takeTime = async (timeMaxMs: number): Promise<void> => {
      await this.wait(1 + this.world.rng.below(timeMaxMs))
      if (process.dead) await new Promise(() => undefined)
    }
    const answers = noAnswers()
    // The other volumes of the simulation are not in `rows`, and must not pass for missing.
    if (this.rows.size > 0)
      answers.set(questions.volumeKinds, (names) => names.map((name) => (this.rows.has(name) ? 'local' : 'missing')))
    const outside = this.world.outside()
    outside?.addAnswers(this, answers)
    return answers
      .set(questions.probeHost, (asked) => answerProbeHost(asked, (ports) => this.probeHost(process, ports), clock))
      .set(questions.taskIdle, ({ taskId }) => this.world.idleMsOf(taskId))
      .set(questions.fences, () => this.worker?.listFences() ?? [])
      .set(questions.moveImage, () => undefined)
      .set(questions.heldStamps, () => [])
      .set(questions.volumeMove, async (step) => {
        await takeTime(step.step === 'copy' ? 1_000 : 200)
        return outside?.holdsMoves && step.step === 'copy' ? { isDone: false } : this.volumes.answer(step)
      })
      .set(questions.volumeStandby, async (step) => {
        await takeTime(200)
        this.world.write(this.name)
        return this.standby.answer(step)
      })
      .set(questions.backupJob, async (job) => {
        await takeTime(300)
        const jobKind = job.kind as BackupJobKind
        const order = backupJobShapes[jobKind].order(job.order, 'order')
        const result = outside ? outside.runJob(this, jobKind, order) : this.kept.answer(jobKind, order)
        await takeTime(result ? 100 : 3_000)
        return { result }
      })
      .answer(kind, body)
  }

  /** The manager runs while the certificate says so, as on a real host. */
  private roleOf(process: Process, identity: SimIdentity, managers: ManagerList, session: Session): ManagerRole {
    const { wire, rng } = this.world
    const disk = mortalDisk(this.disk, process)
    const forgetLog = async (): Promise<void> => {
      // A process that has died does not get past this.
      await disk.list(raftFolder)
      this.disk.removeFolder(raftFolder)
    }
    const managerDisk: Pick<ManagerDisk, 'raftFolder' | 'seal' | 'forgetLog' | 'forgetAll'> &
      Record<'lock' | 'formerStates', object> = {
      raftFolder,
      lock: {},
      formerStates: { add: () => Promise.resolve(), unmarkAll: () => Promise.resolve() },
      seal: () => Promise.resolve(),
      forgetLog,
      forgetAll: forgetLog,
    }
    return new ManagerRole({
      disk: managerDisk as unknown as ManagerDisk,
      state: { listenAddress: this.address, advertiseAddress: this.address },
      identity,
      otherManagers: () => managers.bestFirst.filter((address) => address !== this.address),
      probeHost: (ports) => this.probeHost(process, ports),
      signal: this.ending.signal,
      onManager: (manager, ended) => {
        managers.addOwn(this.address, ended)
        manager.raft.onLeadership(session.followOwnManager(this.address))
        this.watchManager(process, manager)
      },
      alertSender: this.world.alertSender,
      git: this.world.outside()?.git,
      openCatalog: this.world.outside()?.openCatalog,
      host: {
        network: wire.networkOf(process),
        storage: { disk, segmentBytes: 32 * 1024 },
        httpSigner: fakeHttpSigner,
      },
      clock: processClock(this.world.clock, process, () => this.skewMs),
      rng: seededRng(rng.below(2 ** 31)),
      ids: idSource(seededRng(rng.below(2 ** 31))),
      log: this.log,
    })
  }

  private watchManager(process: Process, manager: Manager): void {
    if (process.dead) return
    this.world.follow(manager, process)
    void manager.raft.stopped.then(({ reason, failure }) => {
      if (!process.dead && (reason === 'failed' || reason === 'lost'))
        this.world.violation(`the manager on ${this.name} failed: ${failure?.stack ?? reason}`)
    })
  }

  /** The daemon is killed, and containers run on. With `power`, the whole host goes down. */
  kill(power = false): void {
    if (power) {
      this.hasPower = false
      this.killTimers.powerOff()
    }
    const { process } = this
    if (!process) {
      // Its containers run on without a daemon.
      if (power) {
        this.engine.powerOff()
        this.files.powerOff()
      }
      return
    }
    this.world.log(`${this.name}: ${power ? 'the host loses power' : 'the daemon is killed'}`)
    this.drop(process, power)
    if (!power) return this.startSoon()
    this.files.powerOff()
    const { before } = this.disk
    this.disk.crash(this.world.rng)
    this.disk.before = before
    this.engine.powerOff()
  }

  /** As systemd does. */
  private startSoon(): void {
    this.world.clock.setTimer(100 + this.world.rng.below(4_000), () => {
      if (!this.process && !this.gone && !this.lost) this.start()
    })
  }

  /** Gives the host up if none of these managers is known to it. Its operator would let it join again as a new node. */
  abandonUnlessKnown(managers: readonly { nodeId: string; learner: boolean }[]): void {
    if (this.gone || this.lost) return
    // A learner whose manager does not run may have been killed before it wrote the other members to its log.
    if (managers.some(({ nodeId, learner }) => nodeId === this.name && (!learner || this.manager))) return
    const others = new Set(managers.flatMap(({ nodeId }) => (nodeId === this.name ? [] : nodeId)))
    if (this.managers.some(({ nodeId }) => others.has(nodeId))) return
    this.world.log(`${this.name}: knows no manager any more, and is given up`)
    this.kill(true)
    this.stranded = true
    this.gone = true
  }

  /** Only the node's report changes. */
  setDiskFailed(hasFailed: boolean): void {
    this.hasFailedDisk = hasFailed
    this.session?.refresh()
  }

  /** The certificate is due for renewal. */
  renewCertificate(): void {
    this.world.log(`${this.name}: renews its certificate`)
    this.identity?.renewSoon()
  }

  private drop(process: Process, silently: boolean): void {
    process.dead = true
    this.process = undefined
    this.managerRole = undefined
    this.worker = this.session = undefined
    this.world.wire.ended(process, silently)
    this.records.crash()
    this.volumes.restart()
    this.standby.restart()
    this.kept.attempts.clear()
  }

  /** The daemon restarts in an orderly way. Containers run on. */
  shutDown(): void {
    const { process } = this
    if (!process) return
    this.world.log(`${this.name}: the daemon stops`)
    const ended = (): void => {
      if (process.dead) return
      this.drop(process, false)
      this.startSoon()
    }
    void this.endSwarmParts().then(ended)
    // systemd does not wait for ever.
    this.world.clock.setTimer(20_000, ended)
  }

  /** The host shuts down in order, and stays off. Resolves when it is off. */
  async powerOffInOrder(): Promise<void> {
    const { process, session, engine, log } = this
    if (!process || !session) return this.kill(true)
    this.world.log(`${this.name}: the host shuts down`)
    const stopContainers = (): Promise<boolean> => engine.stopWithHost(process).then(() => true)
    const clock = processClock(this.world.clock, process, () => this.skewMs)
    const hasCopies = this.volumes.volumes.size > 0
    this.handover.begin(`stop ${++this.shutdowns}`)
    const hasLeases = (): boolean => Boolean(this.leases?.taskIds.length)
    await this.handover.run({ session, hasCopies, hasLeases, stopContainers, clock, log })
    await this.endSwarmParts()
    await stopContainers()
    this.kill(true)
  }

  /** The daemon says goodbye, and stays away. Containers run on. */
  async stopDaemon(): Promise<void> {
    const { process, session } = this
    if (!process) return
    this.world.log(`${this.name}: the daemon stops for good`)
    await session?.announceShutdown()
    await this.endSwarmParts()
    this.drop(process, false)
  }

  private async endSwarmParts(): Promise<void> {
    this.ending.abort(new Error('the daemon stops'))
    await Promise.allSettled([this.worker?.close(), this.managerRole?.[Symbol.asyncDispose]()])
  }

  /** The daemon is killed, and stays away. Containers run on. */
  crashForGood(): void {
    if (!this.process) return
    this.world.log(`${this.name}: the daemon crashes for good`)
    this.drop(this.process, false)
  }

  /** The host leaves the swarm: all of its tasks end. Resolves when it has. */
  async leave(): Promise<void> {
    const { worker, managerRole, process } = this
    if (!worker || !process) return
    this.world.log(`${this.name}: leaves the swarm`)
    this.gone = true
    this.ending.abort(new Error('the node leaves'))
    await Promise.all([worker.leave(), managerRole?.[Symbol.asyncDispose]()])
    if (!process.dead) this.drop(process, false)
  }

  private wait(ms: number): Promise<void> | void {
    if (ms > 0) return new Promise((resolve) => void this.world.clock.setTimer(ms, resolve))
  }
}
