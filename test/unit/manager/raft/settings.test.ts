import { strict as assert } from 'node:assert'
import { forSwarmOf, raftSettingsDefault } from '#manager/raft/settings.js'

describe('the election timeout', () => {
  it('grows with a large swarm up to a limit, and is never shorter than configured', () => {
    const ticks = (nodes: number, tasks: number, electionTicks = 10): number =>
      forSwarmOf({ nodes, tasks }, { ...raftSettingsDefault, electionTicks }).electionTicks
    assert.deepEqual([ticks(3, 100, 3), ticks(300, 10_000), ticks(1_000, 10_000), ticks(5_000, 1e5)], [3, 10, 22, 55])
    assert.deepEqual([ticks(10_000, 0), ticks(10_000, 5e5), ticks(10_000, 1e6), ticks(10, 5e6)], [55, 100, 200, 200])
    assert.equal(ticks(5_000, 1e5, 100), 100)
  })
})
