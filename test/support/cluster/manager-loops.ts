import { unlessAborted } from '#base/abort.js'
import { assert } from '#base/assert.js'
import { unavailable } from '#base/errors.js'
import type { IdSource } from '#base/id.js'
import { nullLogger } from '#base/log.js'
import { seededRng } from '#base/rng.js'
import type { AllocatorDeps } from '#manager/allocator/allocator.js'
import { ReleasedAddresses } from '#manager/allocator/released-addresses.js'
import { leaderLoops, type LeaderLoopDeps } from '#manager/leader-loops.js'
import type { LeaderLoop } from '#manager/leadership/leader.js'
import { CurrentUsage } from '#manager/monitoring/usage/current-usage.js'
import { RequestFigures } from '#manager/monitoring/usage/request-figures.js'
import { handDown } from '#manager/orchestrator/hand-down.js'
import { recordDeployments } from '#manager/stacks/record-reports.js'
import type { MemoryStore } from '#manager/store/memory-store.js'
import type { Node } from '#model/node.js'
import type { AskNode } from '#model/questions/question.js'
import { questions } from '#model/questions/questions.js'
import type { Service, ServiceSpec } from '#model/service.js'
import type { Task } from '#model/task.js'
import { TaskState, taskStateName } from '#model/task-state.js'
import type { AskSites } from '#model/stacks/proof.js'
import { FakeAgent } from './fake-agent.js'
import { fakeHttpSigner } from '../http/fake-http-signer.js'
import type { ManualClock } from '../clocks/manual-clock.js'
import { createTestStore, type MemoryCluster } from './memory-cluster.js'
import { cluster, node, service, serviceSpec } from './objects.js'

/** The loops of a leader, except for ACME, roles and problems, with a store in memory, fake agents and a manual clock. */
export class TestManager implements AsyncDisposable {
  readonly store: MemoryStore
  readonly raft: MemoryCluster
  readonly clock: ManualClock
  readonly ids: IdSource
  readonly deps: AllocatorDeps
  agent: FakeAgent
  /** The nodes that have an image, by its digest. */
  readonly imageHolders = new Map<string, string[]>()
  /** By default, no node answers. The scheduler waits for the question about paths, so that one fails at once. */
  askNode: AskNode = (_nodeId, kind, _body, signal) =>
    kind === questions.pathStates.kind
      ? Promise.reject(unavailable('it has no session'))
      : unlessAborted(new Promise(() => undefined), signal)
  /** Without it, verdicts say that the sites were not asked. Set it before the loops start. */
  askSites: AskSites | undefined
  /** Every manager has it, whether it leads or not. */
  private readonly released: ReleasedAddresses
  private loops: LeaderLoop[] = []
  private ledSinceMs = 0
  /**
   * There is no Raft group, so the role manager would take the status of a manager from the nodes that tests give it to.
   * The problem loop has a round every few seconds, and some tests let months pass.
   */
  private readonly leftOut = new Set(['role manager', 'problems'])

  constructor(seed = 1) {
    const made = createTestStore({
      seed,
      *beforeCommit(tx) {
        yield* handDown(tx)
        yield* recordDeployments(tx)
      },
    })
    this.store = made.store
    this.raft = made.cluster
    this.clock = made.clock
    this.ids = made.ids
    this.deps = { store: this.store, clock: this.clock, rng: seededRng(seed), ids: this.ids, log: nullLogger }
    this.agent = new FakeAgent(this.store, this.clock)
    this.released = new ReleasedAddresses(this.store, this.clock)
  }

  /** Creates a leading manager with nodes `n1`, `n2`, ... */
  static async lead(nodes: number, seed = 1, askSites?: AskSites): Promise<TestManager> {
    const manager = new TestManager(seed)
    manager.askSites = askSites
    await manager.store.update((tx) => {
      tx.create('cluster', cluster())
      for (let i = 1; i <= nodes; i++) tx.create('node', testNode(`n${i}`))
    })
    manager.start()
    await manager.quiet()
    return manager
  }

  /** A node is heard until the last change of its record, which finds it down. */
  silentForMs(nodeId: string): number {
    const sinceMs = this.clock.nowMs() - (this.store.view().get('node', nodeId)?.meta.updatedAtMs ?? 0)
    return Math.min(sinceMs, this.clock.monotonicMs() - this.ledSinceMs)
  }

  start(): void {
    this.ledSinceMs = this.clock.monotonicMs()
    const all = leaderLoops({
      ...this.deps,
      ...this.surroundings(),
      released: this.released,
      httpSigner: fakeHttpSigner,
      askSites: this.askSites,
    })
    this.loops = all.filter(({ name }) => !this.leftOut.has(name))
    for (const loop of this.loops) void loop.start()
  }

  /** Stops these loops, also for later terms, because the test runs them itself with its own nodes or figures. */
  leaveOut(...names: string[]): void {
    for (const name of names) {
      const loop = this.loops.find((one) => one.name === name)
      assert(loop !== undefined || this.leftOut.has(name), `a leader has the loop "${name}"`)
      this.leftOut.add(name)
      void loop?.[Symbol.asyncDispose]()
    }
    this.loops = this.loops.filter(({ name }) => !this.leftOut.has(name))
  }

  /** Lets later terms run a loop that is left out. */
  enableLoop(name: string): void {
    this.leftOut.delete(name)
  }

  /** This is the only manager, and its nodes report no figures. */
  private surroundings(): Pick<LeaderLoopDeps, 'identity' | 'raft' | 'dispatcher' | 'logBroker' | 'usage'> {
    const done = (): Promise<void> => Promise.resolve()
    const current = new CurrentUsage(this.deps)
    const requests = new RequestFigures({ ...this.deps, oldestFreshMs: () => current.oldestFreshMs() })
    return {
      identity: {
        current: () => ({ nodeId: 'm1', clusterId: 'cluster', certPem: '', keyPem: '', rootsPem: '' }),
        onChange: () => () => undefined,
      },
      raft: {
        selfRaftId: 1,
        members: () => [],
        canRemove: () => false,
        hasEntry: () => true,
        confirmRead: done,
        removeMember: done,
        transferLeadership: done,
        subscribe: () => () => undefined,
      },
      dispatcher: {
        start: done,
        stop: done,
        waitForTables: done,
        findingsDigestOf: () => undefined,
        silentForMs: (nodeId) => this.silentForMs(nodeId),
        ask: (...question) => this.askNode(...question),
        images: {
          isComplete: false,
          holdersOf: (digest) => this.imageHolders.get(digest) ?? [],
          allow: () => ({ [Symbol.dispose]: () => undefined }),
        },
      },
      logBroker: { start: () => undefined, stop: done },
      usage: { current, requests },
    }
  }

  /** Sets the wall clock forward, or back if negative, and tells the loops as a leader does. */
  async setClock(byMs: number): Promise<void> {
    this.clock.setWall(byMs)
    for (const loop of this.loops) loop.clockWasSet?.()
    await this.quiet()
  }

  async stop(): Promise<void> {
    for (const loop of this.loops) await loop[Symbol.asyncDispose]()
    this.loops = []
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop()
    this.agent[Symbol.dispose]()
    this.released[Symbol.dispose]()
  }

  /** Waits until nothing more is committed. The clock does not move. */
  async quiet(): Promise<void> {
    for (let still = 0, last = -1; still < 8;) {
      await new Promise<void>((resolve) => setImmediate(resolve))
      const { index } = this.store.view()
      still = index === last ? still + 1 : 0
      last = index
    }
  }

  /** Moves the clock in steps, and waits in between until nothing more happens. */
  async pass(ms: number, stepMs = 100): Promise<void> {
    for (let passed = 0; passed < ms; passed += stepMs) {
      await this.clock.advance(Math.min(stepMs, ms - passed))
      await this.quiet()
    }
  }

  async create(name: string, over: Partial<ServiceSpec> = {}): Promise<void> {
    await this.store.update((tx) => {
      const spec = serviceSpec(name, over)
      const job = spec.mode.kind === 'replicatedJob' || spec.mode.kind === 'globalJob'
      tx.create(
        'service',
        service(name, {
          spec,
          specVersion: 1,
          ...(job ? { jobStatus: { jobIteration: 1, lastExecutionMs: this.clock.nowMs() } } : {}),
        }),
      )
    })
    await this.quiet()
  }

  /** Updates a service as the control API does. */
  async updateSpec(name: string, change: (spec: ServiceSpec) => ServiceSpec): Promise<void> {
    await this.store.update((tx) => {
      const old = tx.get('service', name)
      if (!old) throw new Error(`no service ${name}`)
      const { updateStatus: _, ...rest } = old
      const jobStatus = old.jobStatus && {
        jobIteration: old.jobStatus.jobIteration + 1,
        lastExecutionMs: this.clock.nowMs(),
      }
      tx.update('service', {
        ...rest,
        spec: change(old.spec),
        worked: { current: false, previous: true },
        previousSpec: old.spec,
        previousSpecVersion: old.specVersion,
        specVersion: Math.max(old.specVersion, old.previousSpecVersion ?? 0) + 1,
        ...(jobStatus ? { jobStatus } : {}),
      })
    })
    await this.quiet()
  }

  setRelease(id: string, engineVersion: string): Promise<void> {
    return this.setNode(id, ({ description, ...node }) => ({
      ...node,
      ...(description && { description: { ...description, engineVersion } }),
    }))
  }

  async setNode(id: string, change: (node: Node) => Node): Promise<void> {
    await this.store.update((tx) => {
      const old = tx.get('node', id)
      if (old) tx.update('node', change(old))
    })
    await this.quiet()
  }

  service(name: string): Service {
    const found = this.store.view().get('service', name)
    if (!found) throw new Error(`no service ${name}`)
    return found
  }

  tasks(name: string): Task[] {
    return this.store.view().tasksByService(name)
  }

  running(name: string): Task[] {
    return this.tasks(name).filter(
      (task) => task.status.state === TaskState.running && task.desiredState <= TaskState.complete,
    )
  }

  /** `slot@node image state>desired` for each task, sorted. */
  table(name: string): string[] {
    return this.tasks(name)
      .map(
        (task) =>
          `${task.slot}@${task.nodeId || '-'} ${task.spec.container?.image} ${taskStateName(task.status.state)}>${taskStateName(task.desiredState)}`,
      )
      .sort()
  }
}

/** A node that is up, with 4 CPUs and 8 GiB. */
export function testNode(id: string, over: Parameters<typeof node>[1] = {}): Omit<Node, 'meta'> {
  return node(id, {
    description: {
      hostname: id,
      platform: { architecture: 'x86_64', os: 'linux' },
      resources: { nanoCpus: 4e9, memoryBytes: 8 * 1024 ** 3, generic: [] },
      engineVersion: '',
      engineLabels: {},
      plugins: [],
    },
    ...over,
  })
}
