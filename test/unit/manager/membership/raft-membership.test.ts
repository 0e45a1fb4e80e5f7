import assert from 'node:assert/strict'
import { RaftGroup, reachabilityOf } from '#manager/membership/raft-membership.js'
import type { RaftNode } from '#manager/raft/node.js'
import { ManualClock } from '#test/support/clocks/manual-clock.js'

describe('the reachability of a Raft member', () => {
  it('is unknown until the member has a vote', () => {
    assert.equal(reachabilityOf({ learner: true, reachable: true }), 'unknown')
    assert.equal(reachabilityOf({ learner: false, reachable: true }), 'reachable')
  })

  it('is unreachable for a silent member, with or without a vote', () => {
    assert.equal(reachabilityOf({ learner: true, reachable: false }), 'unreachable')
    assert.equal(reachabilityOf({ learner: false, reachable: false }), 'unreachable')
  })

  it('is updated as soon as the members change', () => {
    const clock = new ManualClock()
    const member = { raftId: 2, nodeId: 'n2', address: '192.0.2.2:2377', leader: false, reachable: true }
    let learner = true
    let changed = (): void => undefined
    const group = new RaftGroup(clock)
    group.node = {
      members: () => [{ ...member, learner }],
      onMembers: (listener: () => void) => {
        changed = listener
        return () => undefined
      },
    } as unknown as RaftNode
    const seen: string[] = []
    const stop = group.subscribe(() => seen.push(...group.members().map(({ reachability }) => reachability)))
    learner = false
    changed()
    assert.deepEqual(seen, ['unknown', 'reachable'])
    stop()
    assert.equal(clock.pendingTimers, 0)
  })
})
