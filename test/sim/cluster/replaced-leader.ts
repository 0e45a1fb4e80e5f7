import { must } from '#base/assert.js'
import { networkSpec } from '#test/support/cluster/objects.js'
import { SimCluster } from './cluster.js'
import { freeze } from './process.js'

/**
 * A leader's timers and messages stand still, so it does not notice that another one has taken over and acknowledged a
 * change. Throws if a read at any manager then succeeds without that change.
 */
export async function readsAtReplacedLeader(): Promise<void> {
  const cluster = new SimCluster(1)
  try {
    await cluster.found(3, 0)
    const old = must(
      cluster.hosts.find(({ manager }) => manager === cluster.leader),
      'there is a leader',
    )
    freeze(cluster.clock, must(old.process, 'the leader runs'), 20_000)
    await cluster.until('another leader', 10_000, () => cluster.leader !== undefined && cluster.leader !== old.manager)
    let isCreated = false
    void cluster.leader?.control.createNetwork(networkSpec('new')).then(() => (isCreated = true))
    await cluster.until('the change', 5_000, () => isCreated)
    let [answers, failures] = [0, 0]
    for (const { control } of cluster.managers)
      control.listNetworks().then(
        (networks) => {
          answers++
          if (!networks.some(({ spec }) => spec.name === 'new'))
            cluster.violate('a read lacks a network whose creation was acknowledged before')
        },
        () => failures++,
      )
    await cluster.until('the reads', 60_000, () => answers >= 2 && answers + failures === 3)
  } finally {
    cluster.end()
  }
}
