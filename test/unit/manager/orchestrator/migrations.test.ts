import { strict as assert } from 'node:assert'
import type { RestartCondition } from '#model/service.js'
import { TestManager } from '#test/support/cluster/manager-loops.js'
import { containerSpec, taskSpec } from '#test/support/cluster/objects.js'

const once = (image: string, condition: RestartCondition) =>
  taskSpec({ container: containerSpec({ image }), restart: { condition, maxAttempts: 0, windowNs: 0 } })

describe('a program that ends with exit code 0 during an update', () => {
  for (const [condition, state] of [
    ['none', 'completed'],
    ['on-failure', 'completed'],
    ['any', 'paused'],
  ] as const)
    it(`leaves the update ${state} with the restart condition ${condition}`, async () => {
      await using manager = await TestManager.lead(1)
      manager.agent.behave = () => 'complete'
      await manager.create('seed', { task: once('seed:1', 'none') })
      await manager.updateSpec('seed', (spec) => ({ ...spec, task: once('seed:2', condition) }))
      await manager.pass(10_000, 1_000)
      assert.equal(manager.service('seed').updateStatus?.state, state)
    })
})
