import { readFileSync } from 'node:fs'
import { PerformanceObserver } from 'node:perf_hooks'
import { must } from '#base/assert.js'
import { getOrCreate } from '#base/get-or-create.js'
import { idSource } from '#base/id.js'
import { nullLogger } from '#base/log.js'
import { Semaphore } from '#base/semaphore.js'
import { Manager } from '#manager/manager.js'
import type { ManagerStart } from '#manager/membership/open-raft.js'
import { batch } from '#manager/store/batch.js'
import { foundCluster } from '#manager/trust/ca/found-cluster.js'
import { defaultClusterSpec } from '#model/defaults.js'
import type { Network } from '#model/network.js'
import { Availability, CertificateState, NodeState } from '#model/node.js'
import type { ServiceSpec } from '#model/service.js'
import { TaskState } from '#model/task-state.js'
import { systemClock } from '#sys/system-clock.js'
import { systemRng } from '#sys/system-rng.js'
import { holdYoungGeneration } from '#sys/young-generation.js'
import { fixedIdentity, type TlsIdentity } from '#wire/grpc/tls-identity.js'
import { cpuMs, serve } from './child.js'
import { identityOf, type NodeInSwarm, type SwarmCa } from './identities.js'
import { profilerCalls } from './profiler.js'
import { TaskCounts, type Counted } from './task-counts.js'
import { eventually } from '../../support/eventually.js'
import { freePort } from '../../support/free-port.js'
import { containerSpec, networkSpec, serviceSpec, taskSpec } from '../../support/cluster/objects.js'

const ids = idSource(systemRng)
/** Calls of the control API at once. */
const callsAtOnce = 16

let running: Manager | undefined
let counts: TaskCounts | undefined
let collectionMs = 0
new PerformanceObserver((list) => {
  for (const { duration } of list.getEntries()) collectionMs = Math.max(collectionMs, duration)
}).observe({ entryTypes: ['gc'] })

/** One manager of the swarm, with everything that skepd's manager has. */
const calls = {
  /** Founds the swarm. */
  async found({ dir }: { dir: string }): Promise<{ address: string; ca: SwarmCa; node: NodeInSwarm }> {
    const founded = await foundCluster({
      spec: defaultClusterSpec(),
      defaultAddressPool: ['10.0.0.0/8'],
      subnetSize: 24,
      dataPathPort: 4789,
      availability: Availability.drain,
      address: '127.0.0.1',
      nowMs: systemClock.nowMs(),
      ids,
    })
    const { certPem, keyPem } = founded.cluster.rootCa
    const address = await start(dir, founded.identity, { kind: 'found', founded })
    return {
      address,
      ca: { root: { certPem, keyPem }, clusterId: founded.cluster.id },
      node: { id: founded.node.id, role: 'manager' },
    }
  },

  async join({ dir, ca, node, manager }: { dir: string; ca: SwarmCa; node: NodeInSwarm; manager: string }) {
    return start(dir, await identityOf(ca, node), { kind: 'join', managers: [manager] })
  },

  /** Writes nodes into the store, as the certificate authority does when they join. */
  async admit({ count, role }: { count: number; role: NodeInSwarm['role'] }): Promise<NodeInSwarm[]> {
    const nodes = Array.from({ length: count }, (): NodeInSwarm => ({ id: ids.objectId(), role }))
    await batch(manager().store, nodes, (tx, { id }) =>
      tx.create('node', {
        id: id as never,
        spec: { name: '', labels: {}, role, availability: role === 'manager' ? 'drain' : 'active' },
        status: { state: NodeState.unknown, message: '', address: '127.0.0.1' },
        observedRole: role,
        certificate: { state: CertificateState.issued, message: '', role, commonName: id },
      }),
    )
    return nodes
  },

  isLeader: (): boolean => manager().isLeader,

  logIndex: (): number => manager().raft.status().lastIndex,

  measuredTasks: (): number => manager().usage.current.sum(manager().store.view().list('task')).measured,

  /** Resolves after the changes that are under way. */
  nodesNotReady: (): Promise<number> =>
    manager().store.update((tx) => tx.list('node').filter(({ status }) => status.state !== NodeState.ready).length),

  async createServices(given: {
    names: string[]
    replicas: number
    networks: boolean
    /** 1 by default. */
    servicesPerNetwork?: number
    ports?: boolean
  }): Promise<void> {
    const { control } = manager()
    const networks = new Map<number, Promise<Network>>()
    await each([...given.names.entries()], async ([at, name]) => {
      const group = Math.floor(at / (given.servicesPerNetwork ?? 1))
      const create = (): Promise<Network> => control.createNetwork(networkSpec(name))
      const network = given.networks ? await getOrCreate(networks, group, create) : undefined
      const spec = specOf(name, given.replicas, network?.id)
      await control.createService(given.ports && at % 10 === 0 ? withPort(spec, 10_000 + at / 10) : spec)
    })
  },

  /** Creates a job for each set of labels. */
  async createJobs({ labels }: { labels: Record<string, string>[] }): Promise<void> {
    const mode = { kind: 'replicatedJob', maxConcurrent: 1, totalCompletions: 1 } as const
    await each([...labels.entries()], async ([at, own]) => {
      await manager().control.createService(serviceSpec(`job-${at}`, { mode, labels: own }))
    })
  },

  async createSleepers({ count }: { count: number }): Promise<void> {
    const mode = { kind: 'replicated', replicas: 0 } as const
    await each([...Array.from({ length: count }).keys()], async (at) => {
      const labels = { 'skep.autoscale': 'min=0,idle=10m', 'skep.http': `sleeper-${at}.internal=80` }
      await manager().control.createService(serviceSpec(`sleeper-${at}`, { mode, labels }))
    })
    const areSigned = (): boolean =>
      manager()
        .store.view()
        .list('httpCertificate')
        .filter(({ issued }) => issued).length >= count
    await eventually('their names have certificates', areSigned, { timeoutMs: 300_000, everyMs: 500 })
  },

  /** As `service ls` does. */
  async listServices(): Promise<void> {
    const { control } = manager()
    await control.serviceStatuses((await control.listServices()).map(({ id }) => id))
  },

  /** Replaces every task, all of a service at once. */
  async updateServices(): Promise<void> {
    const { control } = manager()
    await each(await control.listServices(), async ({ id, meta, spec }) => {
      const task = { ...spec.task, forceUpdate: spec.task.forceUpdate + 1 }
      await control.updateService(id, meta.version, { ...spec, task }, false)
    })
  },

  /** Replaces the tasks of one service. Resolves when the store has the end of the update. */
  async updateService({ name, parallelism }: { name: string; parallelism: number }): Promise<void> {
    const { control, store } = manager()
    const { id, meta, spec } = must(store.view().byName('service', name), 'the service exists')
    using ends = store.watch(
      (change) =>
        change.table === 'service' &&
        change.object.updateStatus?.state === 'completed' &&
        change.object.spec.task.forceUpdate > spec.task.forceUpdate,
    )
    const task = { ...spec.task, forceUpdate: spec.task.forceUpdate + 1 }
    const update = { ...must(spec.update, 'it has settings for updates'), parallelism, monitorNs: 1e6 }
    await control.updateService(id, meta.version, { ...spec, task, update }, false)
    await ends.takeAll()
  },

  /** Resolves when their tasks are gone. */
  async removeServices(names: string[]): Promise<void> {
    const { control, store } = manager()
    const ids = names.flatMap((name) => store.view().byName('service', name)?.id ?? [])
    await each(ids, (id) => control.removeService(id))
    const areGone = (): boolean => ids.every((id) => store.view().tasksByService(id).length === 0)
    await eventually('the tasks are gone', areGone, { timeoutMs: 300_000, everyMs: 200 })
  },

  /** Drains some nodes. Returns how many tasks have to move. */
  async drain(count: number): Promise<number> {
    const { control, store } = manager()
    const nodes = (await control.listNodes()).filter(({ spec }) => spec.role === 'worker').slice(0, count)
    const tasks = nodes.reduce((sum, { id }) => {
      const active = store.view().tasksByNode(id)
      return sum + active.filter(({ status }) => status.state === TaskState.running).length
    }, 0)
    await each(nodes, async ({ id }) => {
      const { meta, spec } = await control.getNode(id)
      await control.updateNode(id, meta.version, { ...spec, availability: 'drain' })
    })
    return tasks
  },

  /** What happened to tasks since the last `restart`. */
  counted: ({ restart }: { restart: boolean }): Counted => {
    const counted = must(counts, 'the manager runs').now()
    if (restart) counts?.restart()
    return counted
  },

  cpuMs,

  /** Garbage is not collected first, because that could stall a large manager until another one is elected. */
  residentBytes: (): number => process.memoryUsage.rss(),

  /** The longest stall of the event loop since the last call, without waiting for a processor. */
  stallMs: (): number => {
    process.emit('SIGUSR2')
    const probe = JSON.parse(readFileSync(process.env['SCALE_PROBE'] ?? '', 'utf8')) as { ownMs: number }
    return probe.ownMs
  },

  pauseProbe: (isPaused: boolean): void => void (process as NodeJS.EventEmitter).emit('pauseLoopProbe', isPaused),

  /** The longest pause of the garbage collector since the last call, with waiting for a processor. */
  collectionMs: (): number => {
    const longestMs = collectionMs
    collectionMs = 0
    return longestMs
  },

  ...profilerCalls,
}
export type ManagerCalls = typeof calls

async function start(dir: string, identity: TlsIdentity, startAs: ManagerStart): Promise<string> {
  const port = await freePort()
  const address = `127.0.0.1:${port}`
  running = await Manager.start({
    dir,
    identity: fixedIdentity(identity),
    listenAddress: address,
    advertiseAddress: address,
    start: startAs,
    ids,
    clock: systemClock,
    rng: systemRng,
    log: nullLogger,
  })
  counts = new TaskCounts(running.store)
  await running.leaderKnown(new AbortController().signal)
  return address
}

const manager = (): Manager => must(running, 'the manager runs')

function specOf(name: string, replicas: number, networkId: string | undefined): ServiceSpec {
  const networks = networkId === undefined ? [] : [{ target: networkId, aliases: [], addresses: [], driverOptions: {} }]
  return serviceSpec(name, {
    task: taskSpec({ container: containerSpec({ image: 'busybox:latest', args: ['sleep', '3600'] }), networks }),
    mode: { kind: 'replicated', replicas },
    update: { parallelism: 0, delayNs: 0, failureAction: 'continue', maxFailureRatio: 0, order: 'stop-first' },
  })
}

function withPort(spec: ServiceSpec, publishedPort: number): ServiceSpec {
  const port = { name: '', protocol: 'tcp', targetPort: 80, publishedPort, publishMode: 'ingress' } as const
  return { ...spec, endpoint: { mode: 'vip', ports: [port] } }
}

async function each<T>(items: readonly T[], work: (item: T) => Promise<void>): Promise<void> {
  const semaphore = new Semaphore(callsAtOnce)
  await Promise.all(items.map((item) => semaphore.run(() => work(item), new AbortController().signal)))
}

holdYoungGeneration()
serve(calls)
