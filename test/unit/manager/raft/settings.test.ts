import { strict as assert } from 'node:assert'
import { forSwarmOf, raftSettingsDefault } from '#manager/raft/settings.js'

describe('the election timeout', () => {
  it('grows with a large swarm up to a limit, and is never shorter than configured', () => {
    const ticks = (nodes: number, tasks: number, electionTicks = 10): number =>
      forSwarmOf({ nodes, tasks }, { ...raftSettingsDefault, electionTicks }).electionTicks
    assert.deepEqual([ticks(3, 100, 3), ticks(300, 10_000), ticks(1_000, 10_000), ticks(5_000, 1e6)], [3, 10, 22, 55])
    assert.equal(ticks(5_000, 1e6, 100), 100)
  })
})
