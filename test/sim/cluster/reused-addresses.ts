import { must } from '#base/assert.js'
import { networkSpec, serviceSpec, taskSpec } from '#test/support/cluster/objects.js'
import { SimCluster } from './cluster.js'

/** A service is removed, the leader restarts at once, and another service is created. Throws if it gets their addresses. */
export async function allocatesAtNewLeader(): Promise<void> {
  const cluster = new SimCluster(1)
  const leader = () => must(cluster.leader, 'there is a leader')
  const create = async (name: string): Promise<void> => {
    const networks = [{ target: 'back', aliases: [], addresses: [], driverOptions: {} }]
    void leader().control.createService(serviceSpec(name, { task: taskSpec({ networks }) }))
    await cluster.until(`${name} runs`, 30_000, () => cluster.containers.all.length === 1)
  }
  try {
    await cluster.found(1, 0)
    void leader().control.createNetwork(networkSpec('back'))
    await cluster.run(1_000)
    await create('first')
    void leader().control.removeService('first')
    await cluster.until('the removal', 30_000, () => leader().store.view().count('task') === 0)
    const host = must(cluster.hosts[0], 'there is a host')
    host.kill()
    host.start()
    await cluster.until('the next leader', 10_000, () => cluster.leader !== undefined)
    await create('second')
  } finally {
    cluster.end()
  }
}
