import { strict as assert } from 'node:assert'
import { mtuWarnings } from '#cli/commands/swarm/mtu-warnings.js'
import type { Node, NodeState } from '#model/engine-api/swarm.js'

const node = (Hostname: string, State: NodeState): Node => ({
  Description: { Hostname },
  Status: { State },
})

describe("the warnings after a change of the swarm's MTU", () => {
  it('name the nodes that it waits for, and why', () => {
    const nodes = [node('a', 'ready'), node('c', 'down')]
    assert.equal(mtuWarnings(nodes), 'WARNING: the MTU changes on c only when skepd there is connected again.\n')
    assert.equal(mtuWarnings(nodes.slice(0, 1)), '')
  })
})
