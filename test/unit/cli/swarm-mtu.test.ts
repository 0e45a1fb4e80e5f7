import { strict as assert } from 'node:assert'
import { mtuWarnings } from '#cli/commands/swarm/mtu-warnings.js'
import type { Node, NodeState } from '#model/engine-api/swarm.js'

const node = (Hostname: string, EngineVersion: string, State: NodeState): Node => ({
  Description: { Hostname, Engine: { EngineVersion } },
  Status: { State },
})

describe("the warnings after a change of the swarm's MTU", () => {
  it('name the nodes that it waits for, and why', () => {
    const nodes = [node('a', '0.5.0', 'ready'), node('b', '0.4.0', 'ready'), node('c', '0.5.0', 'down')]
    const away = 'WARNING: the MTU changes on c only when skepd there is connected again.\n'
    assert.equal(
      mtuWarnings(nodes, 1400),
      `WARNING: the MTU changes on b only after an upgrade to skep 0.5.0: run "skep swarm upgrade".\n${away}`,
    )
    assert.equal(mtuWarnings(nodes, 0), away)
    assert.equal(mtuWarnings(nodes.slice(0, 1), 1400), '')
  })
})
