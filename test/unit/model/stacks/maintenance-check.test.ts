import { strict as assert } from 'node:assert'
import { unavailable } from '#base/errors.js'
import type { Node, NodeState } from '#model/node.js'
import type { AskNode } from '#model/questions/question.js'
import { questions } from '#model/questions/questions.js'
import { waitForMaintenance } from '#model/stacks/maintenance-check.js'
import { ManualClock } from '#test/support/clocks/manual-clock.js'
import { testNode } from '#test/support/cluster/manager-loops.js'

function nodeOf(name: string, state: NodeState = 'ready'): Node {
  const { description, status, ...rest } = testNode(name)
  return {
    ...rest,
    status: { ...status, state },
    description: { ...description, hostname: name },
  } as Node
}

describe('the wait for a maintenance page', () => {
  const nodes = [nodeOf('away', 'down'), nodeOf('good'), nodeOf('mute'), nodeOf('taken')]
  const askNode: AskNode = async (id) => {
    if (id === 'mute') throw unavailable('no session')
    return questions.maintenance.answer.encode(id === 'taken' ? 'no-proxy' : 'served')
  }
  const listMissing = async (digest: string): Promise<string[]> => {
    const deps = { askNode, clock: new ManualClock() }
    const missing = await waitForMaintenance(deps, nodes, { stack: 'shop', digest }, new AbortController().signal)
    return missing.map(({ NodeName, Cause }) => `${NodeName} ${Cause}`)
  }

  it('names each node that does not serve it, with the cause', async () => {
    assert.deepEqual(await listMissing('sha256:1'), ['away down', 'mute unconfirmed', 'taken no-proxy'])
  })
})
