import { strict as assert } from 'node:assert'
import { must } from '#base/assert.js'
import { shuffled } from '#base/rng.js'
import { defaults } from '#model/defaults.js'
import { goodCopyOf } from '#model/data/volume-standby.js'
import type { Availability } from '#model/node.js'
import type { TaskSpec } from '#model/service.js'
import { containerSpec, serviceSpec, taskSpec } from '#test/support/cluster/objects.js'
import { SimCluster } from './cluster.js'
import type { SimHost } from './host.js'
import { updateAt } from './leader-update.js'
import { freeze } from './process.js'

interface Scene {
  cluster: SimCluster
  /** The host of the database. */
  primary: SimHost
  leader: SimHost
  others: SimHost[]
}

type Trouble = (scene: Scene) => Promise<void> | void

/** From the trouble until the database starts on another node, with one election. */
const failoverMaxMs = 42_000

const freezeDaemon = ({ clock }: SimCluster, { process }: SimHost, forMs: number): void =>
  freeze(clock, must(process, 'the daemon runs'), forMs)

function setHeartbeatPeriod({ leader, clock }: SimCluster, heartbeatPeriodNs: number): void {
  void updateAt(leader, clock, (tx) => {
    const swarm = must(tx.list('cluster')[0], 'the swarm exists')
    tx.update('cluster', { ...swarm, spec: { ...swarm.spec, dispatcher: { heartbeatPeriodNs } } })
  })
}

function cutBetween({ wire }: SimCluster, from: readonly SimHost[], to: readonly SimHost[]): void {
  for (const one of from) for (const other of to) wire.cut(one.name, other.name)
}

function isolate(cluster: SimCluster, hosts: readonly SimHost[]): void {
  const rest = cluster.hosts.filter((host) => !hosts.includes(host))
  cutBetween(cluster, hosts, rest)
  cutBetween(cluster, rest, hosts)
}

/** After each of these, the database has to fail over. */
export const losses: Readonly<Record<string, Trouble>> = {
  'its host loses power': ({ primary }) => primary.kill(true),
  'its host is cut off': ({ cluster, primary }) => isolate(cluster, [primary]),
  'its host cannot send': ({ cluster, primary, others }) => cutBetween(cluster, [primary], others),
  'its host cannot receive': ({ cluster, primary, others }) => cutBetween(cluster, others, [primary]),
  'its host reaches only a leader that is then replaced': ({ cluster, primary, leader }) =>
    isolate(cluster, primary.role === 'worker' ? [primary, leader] : [primary]),
  'its daemon is frozen': ({ cluster, primary }) => freezeDaemon(cluster, primary, 120_000),
  'its daemon has crashed': ({ primary }) => primary.crashForGood(),
  'its host is cut off soon after a restart of its daemon': async ({ cluster, primary }) => {
    void primary.stopDaemon()
    await cluster.until('the end of the daemon', 30_000, () => !primary.process)
    primary.start()
    await cluster.run(10_000)
    isolate(cluster, [primary])
  },
  'its daemon keeps crashing behind a partition': ({ cluster, primary }) => {
    isolate(cluster, [primary])
    for (let atMs = 0; atMs < 60_000; atMs += 7_000) cluster.clock.setTimer(atMs, () => primary.kill())
  },
}

/** None of these may stop it. */
export const scares: Readonly<Record<string, Trouble>> = {
  'the daemon of the leader is killed': ({ leader }) => leader.kill(),
  'the leader is frozen for 10 s': ({ cluster, leader }) => freezeDaemon(cluster, leader, 10_000),
  'another manager loses power': ({ primary, leader, others }) => (leader === primary ? others[0] : leader)?.kill(true),
  'another manager is cut off': ({ cluster, primary, leader, others }) =>
    isolate(cluster, leader === primary ? others.slice(0, 1) : [leader]),
  'its daemon is killed': ({ primary }) => primary.kill(),
  'all daemons are killed': ({ cluster }) => cluster.hosts.forEach((host) => host.kill()),
  'another manager loses power, and heartbeats are a minute apart': async ({ cluster, primary, leader, others }) => {
    setHeartbeatPeriod(cluster, 60e9)
    await cluster.run(130_000)
    const victim = leader === primary ? others[0] : leader
    victim?.kill(true)
  },
  'its daemon is stopped for four minutes': async ({ cluster, primary }) => {
    void primary.stopDaemon()
    await cluster.run(240_000)
    primary.start()
  },
}

/** Runs a database with `x-failover` on three managers and a worker. The seed decides which role its host has. */
async function withDatabase(
  seed: number,
  story: (scene: Scene) => Promise<void>,
  task?: Partial<TaskSpec>,
): Promise<void> {
  const cluster = new SimCluster(seed)
  try {
    await cluster.found(3, 1)
    await story(await startDatabase(cluster, task))
  } finally {
    cluster.end()
  }
}

async function startDatabase(cluster: SimCluster, task?: Partial<TaskSpec>): Promise<Scene> {
  const { hosts, seed } = cluster
  const findLeader = (): SimHost =>
    must(
      hosts.find(({ manager }) => manager === cluster.leader),
      'a manager leads',
    )
  const follower = hosts.find((host) => host.role === 'manager' && host !== findLeader())
  const primary = must([findLeader(), follower, hosts.at(-1)][seed % 3], 'the swarm has each role')
  const others = hosts.filter((host) => host !== primary)
  setHeartbeatPeriod(cluster, defaults.heartbeatPeriodNs)
  await setOthers({ cluster, primary }, 'pause')
  const mounts = [{ type: 'volume' as const, source: 'db-1', target: '/data', readOnly: false, consistency: '' }]
  // It ignores its stop signal for longer than any lease lasts.
  const container = containerSpec({ image: 'stubborn:1', mounts, stopGracePeriodNs: 60e9 })
  const labels = { 'skep.failover': 'auto' }
  void cluster.leader?.control.createService(serviceSpec('db', { labels, task: taskSpec({ container, ...task }) }))
  await cluster.until('the task runs', 10_000, () => cluster.containers.all.length > 0)
  await setOthers({ cluster, primary }, 'active')
  await cluster.until('the copy and the fence', 60_000, () => {
    const [record] = cluster.leader?.store.view().list('volumeStandby') ?? []
    return record?.fencedNodeId === primary.name && goodCopyOf(record) !== undefined
  })
  await cluster.run(10_000 + cluster.rng.below(10_000))
  return { cluster, primary, leader: findLeader(), others }
}

async function setOthers(
  { cluster, primary }: Pick<Scene, 'cluster' | 'primary'>,
  availability: Availability,
): Promise<void> {
  void updateAt(cluster.leader, cluster.clock, (tx) => {
    for (const node of tx.list('node'))
      if (node.id !== primary.name) tx.update('node', { ...node, spec: { ...node.spec, availability } })
  })
  await cluster.run(1_000)
}

const runsElsewhere = ({ cluster, primary }: Scene): boolean =>
  cluster.containers.all.some(({ host }) => host !== primary.name)

function assertOneWriter({ containers }: SimCluster): void {
  assert.equal(containers.all.length, 1, 'one database runs')
}

/** Throws unless the database runs on another node in time, and alone. The cluster checks each promotion for writers. */
export function failsOver(seed: number, trouble: Trouble): Promise<void> {
  return withDatabase(seed, async (scene) => {
    const { cluster, primary, leader } = scene
    const [record] = cluster.leader?.store.view().list('volumeStandby') ?? []
    await trouble(scene)
    // Without its standby node, the database has to wait.
    const hasStandby = record?.targetId !== leader.name || !cluster.wire.isCut(leader.name, findWitness(scene).name)
    if (hasStandby) await cluster.until('the failover', failoverMaxMs, () => runsElsewhere(scene))
    else await cluster.run(failoverMaxMs)
    assert.equal(cluster.containers.all.length, Number(hasStandby))
    cluster.wire.heal()
    if (!primary.process) primary.start()
    await cluster.run(150_000)
    assertOneWriter(cluster)
  })
}

const findWitness = ({ others, leader }: Scene): SimHost =>
  must(
    others.find((host) => host !== leader),
    'it has four',
  )

/** Throws unless a host that reaches no manager, but the worker with its standby copy, loses no write. */
export function handsLastCopyOver(seed: number): Promise<void> {
  return withDatabase(seed, async (scene) => {
    const { cluster, primary, others } = scene
    const managers = others.filter(({ role }) => role === 'manager')
    const worker = must(others.at(-1), 'the last host is a worker')
    void updateAt(cluster.leader, cluster.clock, (tx) => {
      for (const node of managers.flatMap(({ name }) => tx.get('node', name) ?? []))
        tx.update('node', { ...node, spec: { ...node.spec, availability: 'drain' } })
    })
    const holderId = (): string | undefined => cluster.leader?.store.view().list('volumeStandby')[0]?.last?.nodeId
    await cluster.until('the worker has the copy', 30_000, () => holderId() === worker.name)
    cutBetween(cluster, [primary], managers)
    cutBetween(cluster, managers, [primary])
    await cluster.run(20_000)
    primary.volumes.write('db-1', -1)
    await cluster.until('the failover', failoverMaxMs - 20_000, () => runsElsewhere(scene))
    assertOneWriter(cluster)
    assert.ok(worker.volumes.volumes.get('db-1')?.includes(-1), 'the write from behind the cut is there')
  })
}

/** Throws if the database stops. */
export function runsOn(seed: number, trouble: Trouble): Promise<void> {
  return withDatabase(seed, async (scene) => {
    const before = [...scene.cluster.containers.all]
    await trouble(scene)
    await scene.cluster.run(60_000)
    assert.deepEqual(scene.cluster.containers.all, before)
    assert.equal(before[0]?.container.retired, false, 'it has got no stop signal')
  })
}

/** Throws unless the database gets its whole grace period at a shutdown in which no node can take a last copy. */
export function stopsInItsOwnTime(seed: number): Promise<void> {
  return withDatabase(seed, async (scene) => {
    const { cluster, primary } = scene
    await setOthers(scene, 'drain')
    await cluster.until(
      'no node takes copies',
      60_000,
      () => cluster.leader?.store.view().list('volumeStandby')[0]?.targetId === '',
    )
    void primary.powerOffInOrder()
    await cluster.run(55_000)
    assertOneWriter(cluster)
    await cluster.until('it stops', 10_000, () => cluster.containers.all.length === 0)
  })
}

/** Throws unless a database that never restarts stops without a quorum, and runs again with one. */
export function returnsWithQuorum(seed: number): Promise<void> {
  const story = async ({ cluster, primary }: Scene): Promise<void> => {
    for (const host of cluster.hosts) isolate(cluster, [host])
    await cluster.run(120_000)
    assert.deepEqual(cluster.containers.all, [])
    cluster.wire.heal()
    await cluster.until('it runs again', 60_000, () => cluster.containers.all[0]?.host === primary.name)
  }
  return withDatabase(seed, story, { restart: { condition: 'none', delayNs: 0, maxAttempts: 0, windowNs: 0 } })
}

/** Throws unless one database runs after all hosts have lost power, and have booted one after another. */
export function returnsAfterBlackout(seed: number): Promise<void> {
  return withDatabase(seed, async ({ cluster }) => {
    for (const host of cluster.hosts) host.kill(true)
    await cluster.run(600_000)
    for (const host of shuffled(cluster.rng, cluster.hosts)) {
      host.start()
      await cluster.run(cluster.rng.below(50_000), () => hasRivals(cluster))
      assert.ok(!hasRivals(cluster), `seed ${seed}: two databases run`)
    }
    await cluster.run(60_000)
    assertOneWriter(cluster)
  })
}

/** Links break and mend in single directions, and daemons freeze, crash and stop. Throws if two databases ever run. */
export function hasOneWriterInChaos(seed: number): Promise<void> {
  return withDatabase(seed, async ({ cluster }) => {
    const { rng, hosts, wire } = cluster
    for (let turn = 0; turn < 12; turn++) {
      const host =
        hosts.find(({ name }) => name === cluster.containers.all[0]?.host) ?? must(cluster.pick(hosts), 'any')
      const victim = rng.below(3) > 0 ? host : must(cluster.pick(hosts), 'any')
      const some = hosts.filter(() => rng.below(3) > 0)
      const troubles = [
        () => cutBetween(cluster, [victim], some),
        () => cutBetween(cluster, some, [victim]),
        () => isolate(cluster, [victim]),
        () => victim.process && freezeDaemon(cluster, victim, rng.below(60_000)),
        () => victim.crashForGood(),
        () => victim.stopDaemon().catch(() => undefined),
      ]
      void Promise.resolve(cluster.pick(troubles)?.())
      // Most pauses end near the end of a lease.
      await cluster.run(rng.below(2) === 0 ? rng.below(60_000) : 20_000 + rng.below(16_000), () => hasRivals(cluster))
      assert.ok(!hasRivals(cluster), `seed ${seed}: two databases run\n${cluster.log.tail(60)}`)
      if (rng.below(3) === 0) continue
      wire.heal()
      for (const one of hosts) if (!one.process) one.start()
    }
  })
}

const hasRivals = ({ containers }: SimCluster): boolean => containers.all.length > 1
