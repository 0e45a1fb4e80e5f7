import { strict as assert } from 'node:assert'
import type { StackFile } from '#cli/stack/load.js'
import type { PreparedStack } from '#cli/stack/prepare.js'
import { planTakeover } from '#cli/stack/takeover/plan.js'
import type { ReplacedProject } from '#cli/stack/takeover/project.js'

describe("the plan of a project's takeover", () => {
  it("starts a global service on the project's host, which tells the managers whose container names it takes", () => {
    const containers = [{ name: 'shop-web', service: 'web', running: true, summary: {} }]
    const project = { name: 'shop', nodeId: 'n1', containers, leftOver: [], bridges: [], neighbours: [] }
    const { firstTasks } = planTakeover(
      project as unknown as ReplacedProject,
      { targets: [{ spec: { Name: 'shop_web', Mode: { Global: {} } } }] } as PreparedStack,
      { services: { web: {} } } as unknown as StackFile,
    )
    assert.deepEqual(firstTasks, [{ Service: 'shop_web', Slot: 0, NodeID: 'n1', IsComplete: false }])
  })
})
