import { strict as assert } from 'node:assert'
import { must } from '#base/assert.js'
import { containerSpec, serviceSpec, taskSpec } from '#test/support/cluster/objects.js'
import { SimCluster } from './cluster.js'

/**
 * Gives a running service `x-failover`, and then cuts the messages from its host, to it, or both. Throws unless it fails over,
 * and never runs twice.
 */
export async function failsOverInPartition(direction: 'from' | 'to' | 'both'): Promise<void> {
  const cluster = new SimCluster(1)
  const runsOn = (): string[] => cluster.containers.all.map(({ host }) => host)
  try {
    await cluster.found(3, 0)
    const mounts = [{ type: 'volume' as const, source: 'db-1', target: '/data', readOnly: false, consistency: '' }]
    const task = taskSpec({ container: containerSpec({ image: 'stubborn:1', mounts }) })
    const { control, store } = must(cluster.leader, 'a manager leads')
    void control.createService(serviceSpec('db', { task }))
    await cluster.until('the task runs', 10_000, () => runsOn().length > 0)
    await cluster.run(30_000)
    const [old] = cluster.containers.all
    const { id, meta, spec } = must(store.view().byName('service', 'db'), 'the service exists')
    void control.updateService(id, meta.version, { ...spec, labels: { 'skep.failover': 'auto' } }, false)
    await cluster.until('a copy and a confirmed fence', 60_000, () =>
      store
        .view()
        .list('volumeStandby')
        .some(({ last, fencedNodeId }) => last && fencedNodeId),
    )
    assert.deepEqual(cluster.containers.all, [old])

    const home = must(old?.host, 'it runs')
    for (const { name } of cluster.hosts.filter((host) => host.name !== home)) {
      if (direction !== 'to') cluster.wire.cut(home, name)
      if (direction !== 'from') cluster.wire.cut(name, home)
    }
    await cluster.until('the task runs elsewhere', 240_000, () => {
      assert.ok(runsOn().length <= 1, 'there are two writers')
      return runsOn().some((name) => name !== home)
    })
  } finally {
    cluster.end()
  }
}
