import { strict as assert } from 'node:assert'
import { must } from '#base/assert.js'
import { TaskLabel } from '#agent/executor/container-spec.js'
import { networkSpec, serviceSpec, taskSpec } from '#test/support/cluster/objects.js'
import { SimCluster } from './cluster.js'

/**
 * One of two services is removed, the leader restarts at once, and another service is created. Throws if it gets an
 * address of either.
 */
export async function allocatesAtNewLeader(): Promise<void> {
  const cluster = new SimCluster(1)
  const leader = () => must(cluster.leader, 'there is a leader')
  const create = async (name: string): Promise<void> => {
    const networks = [{ target: 'back', aliases: [], addresses: [], driverOptions: {} }]
    const before = cluster.containers.all.length
    void leader().control.createService(serviceSpec(name, { task: taskSpec({ networks }) }))
    await cluster.until(`${name} runs`, 30_000, () => cluster.containers.all.length > before)
  }
  try {
    await cluster.found(1, 0)
    void leader().control.createNetwork(networkSpec('back'))
    await cluster.run(1_000)
    await create('kept')
    await create('first')
    void leader().control.removeService('first')
    await cluster.until('the removal', 30_000, () => leader().store.view().count('task') === 1)
    const host = must(cluster.hosts[0], 'there is a host')
    host.kill()
    host.start()
    await cluster.until('the next leader', 10_000, () => cluster.leader !== undefined)
    await create('second')
  } finally {
    cluster.end()
  }
}

/** Replaces the members of a cluster in several ways. Throws if a slot loses its address, or two containers have it. */
export async function keepsSlotAddresses(): Promise<void> {
  const cluster = new SimCluster(1)
  const leader = () => must(cluster.leader, 'there is a leader')
  const listAddresses = (): string[] =>
    cluster.containers.all
      .map(({ container: { body } }) => {
        const slot = body.Labels?.[TaskLabel.taskName]?.split('.')[1]
        const [endpoint] = Object.values(body.NetworkingConfig?.EndpointsConfig ?? {})
        return `${slot} ${endpoint?.IPAMConfig?.IPv4Address}`
      })
      .sort()
  try {
    await cluster.found(1, 2)
    void leader().control.createNetwork(networkSpec('back'))
    await cluster.run(1_000)
    const task = taskSpec({ networks: [{ target: 'back', aliases: [], addresses: [], driverOptions: {} }] })
    const mode = { kind: 'replicated', replicas: 3 } as const
    void leader().control.createService(serviceSpec('db', { labels: { 'skep.cluster': 'true' }, mode, task }))
    await cluster.until('the members run', 30_000, () => cluster.containers.all.length === 3)
    const first = listAddresses()
    assert.match(first.join(), /^1 10\.\S+,2 10\.\S+,3 10\./)
    const replace = async (what: string, count: number, act: () => unknown, keeps = true): Promise<void> => {
      const old = cluster.containers.all
      await act()
      const isNew = (one: (typeof old)[number]): boolean => !old.includes(one)
      const isDone = (): boolean =>
        cluster.containers.all.length === 3 && cluster.containers.all.filter(isNew).length === count
      await cluster.until(what, 180_000, isDone)
      if (keeps) assert.deepEqual(listAddresses(), first, what)
    }

    await replace('the update', 3, () => {
      const { id, meta, spec } = must(leader().store.view().byName('service', 'db'), 'the service exists')
      void leader().control.updateService(id, meta.version, { ...spec, task: { ...spec.task, forceUpdate: 1 } }, false)
    })
    await cluster.run(10_000)
    const cut = async (): Promise<void> => {
      cluster.wire.cut('n2', 'n1')
      cluster.wire.cut('n1', 'n2')
      await cluster.until('a replacement runs elsewhere', 60_000, () => cluster.containers.all.length > 3)
      assert.equal(new Set(listAddresses()).size, cluster.containers.all.length, 'no address is there twice')
      cluster.wire.heal()
    }
    await replace('the cut', cluster.containers.all.filter(({ host }) => host === 'n2').length, cut, false)
    await cluster.run(10_000)
    await replace('the power cut', 3, () => {
      for (const host of cluster.hosts) host.kill(true)
      for (const host of cluster.hosts) host.start()
    })
  } finally {
    cluster.end()
  }
}
