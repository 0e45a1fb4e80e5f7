import { strict as assert } from 'node:assert'
import { LeaderTracker } from '#manager/leadership/leader-tracker.js'
import type { RaftNode } from '#manager/raft/node.js'

describe('the leader that a manager sends its calls to', () => {
  it('has its true term while a restarted follower has announced none', () => {
    const leader = { raftId: 2, nodeId: 'm2', address: 'm2:2377' }
    const onLeadership: RaftNode['onLeadership'] = (listener) => {
      listener({ isLeader: false, term: 0, leader: undefined })
      return () => undefined
    }
    const tracker = new LeaderTracker()
    tracker.follow({ raftId: 1, isLeader: false, term: 7, leader: () => leader, onLeadership } as unknown as RaftNode)
    assert.deepEqual([tracker.current(), tracker.term()], [{ self: false, nodeId: 'm2', address: 'm2:2377' }, 7])
  })
})
