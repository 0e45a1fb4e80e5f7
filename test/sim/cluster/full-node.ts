import { must } from '#base/assert.js'
import { containerSpec, serviceSpec, taskSpec } from '#test/support/cluster/objects.js'
import { SimCluster } from './cluster.js'

/** A node has room for two of five tasks, and those crash. Throws if it gets more than two at any time. */
export async function fillsNode(): Promise<void> {
  const cluster = new SimCluster(1)
  try {
    await cluster.found(1, 0)
    const task = taskSpec({
      container: containerSpec({ image: 'app:0' }),
      resources: { reservations: { nanoCpus: 1e9, memoryBytes: 0, generic: [] } },
    })
    const spec = serviceSpec('web', { task, mode: { kind: 'replicated', replicas: 5 } })
    void must(cluster.leader, 'there is a leader').control.createService(spec)
    const isFull = (): boolean => cluster.containers.all.length === 2
    await cluster.until('two tasks run', 10_000, isFull)
    await cluster.run(1_000)
    cluster.hosts[0]?.engine.crashAll()
    await cluster.until('two tasks run again', 20_000, isFull)
  } finally {
    cluster.end()
  }
}
