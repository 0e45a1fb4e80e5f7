import { strict as assert } from 'node:assert'
import { newestContainerField } from '#model/containers/container-spec.js'
import type { NodeState } from '#model/node.js'
import { currentRelease } from '#model/release.js'
import { stopOnDisconnectLabel } from '#model/services/stop-on-disconnect.js'
import { TestManager } from '#test/support/cluster/manager-loops.js'
import { containerSpec, network, networkSpec, taskSpec } from '#test/support/cluster/objects.js'

describe('the addresses of a node that is down', () => {
  const setState = (manager: TestManager, id: string, state: NodeState): Promise<void> =>
    manager.setNode(id, (node) => ({ ...node, status: { ...node.status, state } }))
  const holders = (manager: TestManager): string[] =>
    manager
      .tasks('db')
      .flatMap(({ nodeId, networks }) =>
        networks.flatMap(({ addresses }) => addresses.map((one) => `${nodeId} ${one}`)),
      )
      .sort()

  /** Runs a service on n1, which then dies. */
  async function loseNode(subnet: string, replicas: number, addresses: string[], labels = {}): Promise<TestManager> {
    const manager = await TestManager.lead(2)
    const ipam = {
      driver: { name: 'default', options: {} },
      configs: [{ subnet, range: '', gateway: '', auxAddresses: {} }],
    }
    await manager.store.update((tx) => tx.create('network', network('back', { spec: networkSpec('back', { ipam }) })))
    for (const id of ['n1', 'n2'])
      await manager.setNode(id, ({ description, ...node }) => ({
        ...node,
        ...(description && {
          description: { ...description, engineVersion: currentRelease, containerFieldMax: newestContainerField },
        }),
      }))
    await setState(manager, 'n2', 'down')
    await manager.create('db', {
      mode: { kind: 'replicated', replicas },
      task: taskSpec({
        container: containerSpec({ labels }),
        networks: [{ target: 'back', aliases: [], addresses, driverOptions: {} }],
      }),
    })
    await setState(manager, 'n2', 'ready')
    manager.agent.silent.add('n1')
    await setState(manager, 'n1', 'down')
    return manager
  }

  it('go to the replacement if they are fixed, and have one owner', async () => {
    await using manager = await loseNode('10.9.0.0/24', 1, ['10.9.0.53'])
    assert.equal(manager.running('db').length, 1)
    assert.deepEqual(holders(manager), ['n2 10.9.0.53/24'])
  })

  it('are given out again after their rest if the subnet has no others, by a new leader too', async () => {
    // The gateway and the virtual IP leave four addresses.
    await using manager = await loseNode('10.9.0.0/29', 3, [])
    await manager.stop()
    manager.start()
    await manager.pass(9_000, 1_000)
    assert.equal(manager.running('db').length, 1)
    await manager.pass(2_000, 1_000)
    assert.equal(manager.running('db').length, 3)
    assert.equal(new Set(holders(manager)).size, 3)
    assert.ok(holders(manager).every((one) => one.startsWith('n2')))
  })

  it('stay with a task that stops by itself, until it must have stopped', async () => {
    await using manager = await loseNode('10.9.0.0/24', 1, ['10.9.0.53'], { [stopOnDisconnectLabel]: '30s' })
    await manager.pass(30_000, 5_000)
    assert.deepEqual(holders(manager), ['n1 10.9.0.53/24'])
    await manager.pass(60_000, 5_000)
    assert.deepEqual(
      manager.running('db').map(({ nodeId }) => nodeId),
      ['n2'],
    )
  })

  it('stay with their tasks while the subnet has others', async () => {
    await using manager = await loseNode('10.9.0.0/24', 1, [])
    await manager.pass(20_000, 1_000)
    assert.deepEqual(holders(manager), ['n1 10.9.0.3/24', 'n2 10.9.0.4/24'])
  })
})
