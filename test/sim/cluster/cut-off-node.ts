import { strict as assert } from 'node:assert'
import { must } from '#base/assert.js'
import type { ContainerSpec } from '#model/containers/container-spec.js'
import { CopyLabel, mountsWithCopies } from '#model/data/copy-labels.js'
import type { RestartPolicy } from '#model/service.js'
import { stopOnDisconnectLabel } from '#model/services/stop-on-disconnect.js'
import { TaskState, taskStateName } from '#model/task-state.js'
import { containerSpec, serviceSpec, taskSpec } from '#test/support/cluster/objects.js'
import { SimCluster } from './cluster.js'
import type { SimHost } from './host.js'

/** Runs a service of one task on a worker, cuts that worker off, and goes on with `story`. */
async function cutOff(
  { restart, managers = 1, ...over }: Partial<ContainerSpec> & { restart?: RestartPolicy; managers?: number },
  story: (cluster: SimCluster, host: SimHost, runsOn: () => string) => Promise<void>,
): Promise<void> {
  const cluster = new SimCluster(1)
  const runsOn = (): string => cluster.containers.all.map(({ host }) => host).join()
  try {
    await cluster.found(managers, 2)
    const placement = { constraints: ['node.role==worker'], preferences: [], maxReplicas: 0, platforms: [] }
    const container = containerSpec({ image: 'stubborn:1', ...over })
    const task = taskSpec({ container, placement, ...(restart && { restart }) })
    void cluster.leader?.control.createService(serviceSpec('db', { task }))
    await cluster.until('the task runs', 10_000, () => runsOn() !== '')
    await cluster.run(1_000)
    const isCopied = (): boolean => cluster.leader?.store.view().list('volumeStandby')[0]?.last !== undefined
    if (mountsWithCopies(task).length > 0) {
      await cluster.until('the first standby copy', 30_000, isCopied)
      // Only after that time is a new daemon held to stopping its tasks in time.
      await cluster.run(30_000)
    }
    const host = must(
      cluster.hosts.find(({ name }) => name === runsOn()),
      'a host has the task',
    )
    for (const { name } of cluster.hosts.slice(0, managers)) {
      cluster.wire.cut(host.name, name)
      cluster.wire.cut(name, host.name)
    }
    await story(cluster, host, runsOn)
  } finally {
    cluster.end()
  }
}

const withVolume: Partial<ContainerSpec> = {
  mounts: [{ type: 'volume', source: 'db', target: '/data', readOnly: false, consistency: '' }],
}

/** The node is found down, and returns. Throws unless its task runs on, and is replaced once it has crashed meanwhile. */
export function outlivesCut(): Promise<void> {
  const restart = { condition: 'any', delayNs: 300e9, maxAttempts: 0, windowNs: 0 } as const
  return cutOff({ ...withVolume, restart }, async (cluster, host) => {
    const [old] = cluster.containers.all
    const listStates = (): string[] =>
      (cluster.leader?.store.view().list('task') ?? [])
        .map(({ status, desiredState }) => `${taskStateName(status.state)}, wanted ${taskStateName(desiredState)}`)
        .sort()
    const waiting = ['pending, wanted running', 'running, wanted shutdown']
    await cluster.run(20_000)
    assert.deepEqual(listStates(), waiting)
    cluster.wire.heal()
    await cluster.run(40_000)
    assert.deepEqual(listStates(), ['running, wanted running'])
    assert.deepEqual(cluster.containers.all, [old])

    cluster.wire.cut(host.name, 'n1')
    cluster.wire.cut('n1', host.name)
    await cluster.run(20_000)
    assert.deepEqual(listStates(), waiting)
    host.engine.crashAll()
    // An attempt to connect that began before the crash may still arrive.
    await cluster.run(30_000)
    cluster.wire.heal()
    await cluster.until('the next task runs, without the delay for a crash', 40_000, () =>
      cluster.containers.all.some((one) => one !== old),
    )
  })
}

/**
 * The node is found down, and returns to a service that was updated. Throws if the next task opens the volume before the
 * old one has stopped.
 */
export function returnsWithVolume(): Promise<void> {
  return cutOff(withVolume, async (cluster, host) => {
    const [old] = cluster.containers.all
    await cluster.run(20_000)
    const { control, store } = must(cluster.leader, 'the manager leads')
    const { id, meta, spec } = must(store.view().byName('service', 'db'), 'the service exists')
    void control.updateService(id, meta.version, { ...spec, task: { ...spec.task, forceUpdate: 1 } }, false)
    await cluster.run(1_000)
    cluster.wire.heal()
    await cluster.until('the next task runs', 60_000, () =>
      cluster.containers.all.some((one) => one !== old && one.host === host.name),
    )
  })
}

/** A container crashes during a short cut, in which the connection breaks. Throws unless the manager hears of it. */
export function reportsAfterCut(): Promise<void> {
  const restart = { condition: 'none', delayNs: 0, maxAttempts: 0, windowNs: 0 } as const
  return cutOff({ restart }, async (cluster, host) => {
    host.engine.crashAll()
    await cluster.run(1_000)
    cluster.wire.reset(host.name, 'n1')
    await cluster.run(1_000)
    cluster.wire.heal()
    const hasFailed = (): boolean => cluster.leader?.store.view().list('task')[0]?.status.state === TaskState.failed
    await cluster.until('the report of the crash', 30_000, hasFailed)
  })
}

/** The cut lasts, and the daemon is killed during it. Throws unless the task stops before it runs elsewhere. */
export function stopsOnDisconnect(): Promise<void> {
  return cutOff({ labels: { [stopOnDisconnectLabel]: '60s' } }, async (cluster, host, runsOn) => {
    const [old] = cluster.containers.all
    await cluster.run(40_000)
    host.kill()
    await cluster.until(
      'the daemon stops the task before its lease ends',
      40_000,
      () => old?.container.retired === true,
    )
    await cluster.until('the task runs elsewhere', 120_000, () => runsOn() !== '' && runsOn() !== host.name)
  })
}

/**
 * Throws unless the standby copy takes over after the task has stopped, the failover gets its verdict through a change of
 * leader, and the node then sets its data aside.
 */
export function promotesAfterStop(containerLabels: Record<string, string>): Promise<void> {
  const labels = { [CopyLabel.copies]: '2', [CopyLabel.promote]: 'auto' }
  const mounts: ContainerSpec['mounts'] = [
    {
      type: 'volume',
      source: 'db-1',
      target: '/data',
      readOnly: false,
      consistency: '',
      volume: { noCopy: false, subpath: '', labels },
    },
  ]
  return cutOff({ mounts, labels: containerLabels, managers: 3 }, async (cluster, host, runsOn) => {
    await cluster.until('the task runs elsewhere', 120_000, () => runsOn() !== '' && runsOn() !== host.name)
    const readVerdict = () => cluster.leader?.store.view().list('volumeMove')[0]?.verdicts?.list[0]?.verdict
    assert.deepEqual(readVerdict(), {})
    const leader = must(
      cluster.hosts.find(({ manager }) => manager?.isLeader),
      'a manager leads',
    )
    leader.kill()
    leader.start()
    await cluster.until('the next leader proves that the service works', 60_000, () => Boolean(readVerdict()?.proof))
    assert.equal(readVerdict()?.failure, undefined)
    cluster.wire.heal()
    await cluster.until('the old data is set aside', 60_000, () => host.volumes.keptAside.length === 1)
  })
}

/** A container crashes right after the cut, and later again. Throws unless its node restarts it as the policy says. */
export function restartsWithoutManager(): Promise<void> {
  const restart = { condition: 'any', delayNs: 2e9, maxAttempts: 2, windowNs: 0 } as const
  return cutOff({ restart }, async (cluster, host, runsOn) => {
    const runsHere = (): boolean => runsOn().includes(host.name)
    for (let attempt = 1; attempt <= restart.maxAttempts; attempt++) {
      host.engine.crashAll()
      await cluster.until(`restart ${attempt} without a manager`, 20_000, runsHere)
      await cluster.run(1_000)
    }
    host.engine.crashAll()
    await cluster.run(30_000)
    if (runsHere()) cluster.violate('a node restarts a container more often than its policy allows')
    cluster.wire.heal()
    await cluster.run(30_000)
    await cluster.until('one container', 1_000, () => cluster.containers.all.length === 1)
  })
}
