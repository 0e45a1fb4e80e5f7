import { strict as assert } from 'node:assert'
import { must } from '#base/assert.js'
import { encryptNetworksOf } from '#manager/specs/rules/changeover.js'
import { changeoverOf, isEncrypted, presentOptionsOf } from '#model/networks/encrypted-option.js'
import { TestManager } from '#test/support/cluster/manager-loops.js'
import { network, networkSpec, taskSpec } from '#test/support/cluster/objects.js'

describe('a plain network whose service is written', () => {
  async function begin(manager: TestManager, options: Record<string, string>): Promise<string[]> {
    const spec = networkSpec('back', { driver: { name: 'overlay', options } })
    await manager.store.update((tx) => tx.create('network', network('back', { spec })))
    const task = taskSpec({ networks: [{ target: 'back', aliases: [], addresses: [], driverOptions: {} }] })
    await manager.create('web', { task, mode: { kind: 'replicated', replicas: 2 } })
    await manager.store.update((tx) => encryptNetworksOf(tx, manager.service('web').spec))
    await manager.quiet()
    return manager.running('web').map(({ nodeId }) => nodeId)
  }
  function stateOf(manager: TestManager): string {
    const options = presentOptionsOf(must(manager.store.view().get('network', 'back'), 'it stays'))
    return changeoverOf(options) ?? (isEncrypted(options) ? 'encrypted' : 'plain')
  }

  it('takes each step when all nodes with its tasks have, and restarts none', async () => {
    await using manager = await TestManager.lead(3)
    const users = await begin(manager, {})
    const tasks = manager.running('web').map(({ id }) => id)
    const states = [stateOf(manager)]
    for (const step of ['accept', 'send'])
      for (const id of users) {
        await manager.setNode(id, (node) => ({
          ...node,
          description: { ...must(node.description, 'test nodes have one'), changeovers: { steps: [`back ${step}`] } },
        }))
        states.push(stateOf(manager))
      }
    assert.deepEqual(states, ['accept', 'accept', 'send', 'send', 'encrypted'])
    assert.deepEqual(
      manager.running('web').map(({ id }) => id),
      tasks,
    )
  })

  it('stays plain if it has opted out', async () => {
    await using manager = await TestManager.lead(2)
    await begin(manager, { encrypted: 'false' })
    assert.equal(stateOf(manager), 'plain')
  })
})
