import { keepPublishing, type LogPublisher } from '#agent/logs/log-publisher.js'
import { ManagerList } from '#agent/managers.js'
import type { NetworkUpdate } from '#agent/network-stream.js'
import { Reporter } from '#agent/reporter.js'
import { Session, type AssignmentConsumer, type Assignments } from '#agent/session.js'
import { UsageReporter, type MeasurableTask } from '#agent/usage/usage-reporter.js'
import { nullLogger } from '#base/log.js'
import { Semaphore } from '#base/semaphore.js'
import type { NodeDescription } from '#model/node.js'
import { currentRelease } from '#model/release.js'
import { TaskState } from '#model/task-state.js'
import type { TaskStatus } from '#model/task.js'
import { sendUsage } from '#node/send-usage.js'
import { systemClock } from '#sys/system-clock.js'
import { systemRng } from '#sys/system-rng.js'
import { agentLimits, ConnectionPool } from '#wire/grpc/grpc-client.js'
import { fixedIdentity } from '#wire/grpc/tls-identity.js'
import { cpuMs, serve } from './child.js'
import { identitiesOf, type NodeInSwarm, type SwarmCa } from './identities.js'
import { profilerCalls } from './profiler.js'

/** Handshakes at once in each process, so that a manager answers each of them in time. */
const connectingMax = 20

const usageReporters: UsageReporter[] = []

/** The updates of network tables that agents have received, and the time of the last one. */
export interface TableTraffic {
  updates: number
  rows: number
  lastAtMs: number
  assignments: number
}
const tableTraffic: TableTraffic = { updates: 0, rows: 0, lastAtMs: 0, assignments: 0 }

function countTableUpdate({ changes }: NetworkUpdate): void {
  tableTraffic.updates++
  tableTraffic.rows += changes.length
  tableTraffic.lastAtMs = Date.now()
}

/**
 * The agents of many nodes. Sessions, heartbeats and reports are those of skepd, each node with a connection and a
 * certificate of its own. Only the containers are missing: a task prepares at once, and runs after `startMs`.
 */
const calls = {
  async connect({ ca, nodes, managers, startMs }: AgentsOptions): Promise<void> {
    const identities = { worker: await identitiesOf(ca, 'worker'), manager: await identitiesOf(ca, 'manager') }
    const connect = async (node: NodeInSwarm): Promise<void> => {
      const { signal } = new AbortController()
      const identity = identities[node.role](node.id)
      const reporter = new Reporter()
      const tasks = new SimulatedTasks(reporter, startMs)
      const connections = new ConnectionPool(fixedIdentity(identity), systemClock, agentLimits)
      const managerList = new ManagerList(
        systemRng,
        managers.map((address) => ({ nodeId: '', address, weight: 1 })),
      )
      const usage: UsageReporter = new UsageReporter({
        tasks: () => tasks.listRunning(),
        readCounters: () => {
          const ms = systemClock.monotonicMs()
          return { startedMs: 0, cpuSeconds: ms / 1e4, memoryBytes: 1e8 + ms, receivedBytes: ms, sentBytes: ms }
        },
        measureHost: async () => ({
          cpuShare: 0.5,
          load: 20,
          memoryBytes: 1e9,
          memoryTotalBytes: 8e9,
          diskFreeBytes: 3e9,
          diskTotalBytes: 9e9,
        }),
        send: (report, wanted) => sendUsage({ session, connections }, report, wanted),
        clock: systemClock,
        log: nullLogger,
      })
      usage.start()
      usageReporters.push(usage)
      const session = new Session({
        identity: {
          role: node.role,
          renewing: false,
          onRole: () => () => undefined,
          renewSoon: () => undefined,
          trustRoots: () => Promise.resolve(),
        },
        managers: managerList,
        connections,
        consumer: tasks,
        networks: { onNetworks: countTableUpdate },
        reporter,
        clock: systemClock,
        rng: systemRng,
        log: nullLogger,
        describe: () => describe(node),
        advertiseAddress: '127.0.0.1',
      })
      void session.run(signal)
      const deps = { publisher: withoutLogs, clock: systemClock, rng: systemRng, log: nullLogger }
      void keepPublishing({ ...deps, connect: (wanted) => session.connection(wanted) }, signal)
      await session.waitUntilConnected(signal)
    }
    const handshakes = new Semaphore(connectingMax)
    await Promise.all(nodes.map((node) => handshakes.run(() => connect(node), new AbortController().signal)))
  },

  stopUsageReports(): void {
    for (const reporter of usageReporters) reporter[Symbol.dispose]()
  },

  tableTraffic: (): TableTraffic => tableTraffic,

  cpuMs,
  ...profilerCalls,
}
export type AgentsCalls = typeof calls

export interface AgentsOptions {
  ca: SwarmCa
  nodes: NodeInSwarm[]
  managers: string[]
  startMs: number
}

/** Waits for requests for logs, as every node does. None come. */
const withoutLogs: Pick<LogPublisher, 'run'> = {
  async run(broker, signal) {
    for await (const { id } of broker.listenSubscriptions({}, { signal })) throw new Error(`no logs for ${id}`)
  },
}

/** Reports the tasks of one node in the states that they should have. */
class SimulatedTasks implements AssignmentConsumer {
  /** Only the desired states, because one process has the tasks of thousands of nodes. */
  private readonly tasks = new Map<string, TaskState>()

  constructor(
    private readonly reporter: Reporter,
    private readonly startMs: number,
  ) {}

  listRunning(): MeasurableTask[] {
    const status = statusOf('', TaskState.running)
    return [...this.tasks]
      .filter(([, desired]) => desired === TaskState.running)
      .map(([id]) => ({ id, serviceId: 'any', nodeId: 'this', status }) as MeasurableTask)
  }

  onAssignments({ kind, tasks, removedTasks }: Assignments): Promise<void> {
    tableTraffic.assignments++
    const named = new Set(tasks.map(({ id }) => id as string))
    const gone = kind === 'complete' ? [...this.tasks.keys()].filter((id) => !named.has(id)) : removedTasks
    for (const id of gone) {
      this.tasks.delete(id)
      this.reporter.forget(id)
    }
    const starting: string[] = []
    for (const { id, desiredState } of tasks) {
      // As in skepd, a task that is assigned again does not repeat its work.
      if (this.tasks.get(id) === desiredState) continue
      this.tasks.set(id, desiredState)
      if (desiredState >= TaskState.shutdown) this.report(id, TaskState.shutdown)
      else starting.push(id)
    }
    for (const id of starting) this.report(id, TaskState.preparing)
    if (starting.length > 0) setTimeout(() => this.start(starting), this.startMs)
    return Promise.resolve()
  }

  private start(ids: readonly string[]): void {
    for (const id of ids) {
      const desired = this.tasks.get(id)
      if (desired === undefined || desired >= TaskState.shutdown) continue
      this.report(id, desired < TaskState.running ? TaskState.ready : TaskState.running)
    }
  }

  private report(id: string, state: TaskState): void {
    this.reporter.report(id, statusOf(id, state))
  }
}

function statusOf(id: string, state: TaskState): TaskStatus {
  return {
    state,
    timestampMs: systemClock.nowMs(),
    message: state === TaskState.running ? 'started' : '',
    err: '',
    ports: [],
    appliedBy: '',
    ...(state >= TaskState.running && {
      container: { containerId: id.padEnd(64, '0'), pid: 1, exitCode: 0, imageVolume: '' },
    }),
  }
}

function describe({ id }: NodeInSwarm): NodeDescription {
  return {
    hostname: `host-${id}`,
    platform: { architecture: 'x86_64', os: 'linux' },
    resources: { nanoCpus: 64e9, memoryBytes: 256e9, generic: [] },
    engineVersion: currentRelease,
    engineLabels: {},
    plugins: ['bridge', 'host', 'macvlan', 'null', 'overlay']
      .map((name) => ({ type: 'Network', name }))
      .concat([{ type: 'Volume', name: 'local' }]),
    containerFieldMax: 1_000,
  }
}

serve(calls)
