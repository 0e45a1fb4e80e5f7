import { strict as assert } from 'node:assert'
import { ConfChangeKind, encodeConfChange } from '#manager/raft/core/confchange.js'
import { emptyConf, EntryKind, noPeer, type Message } from '#manager/raft/core/message.js'
import { droppedContext, Membership, type Member, type Roster } from '#manager/raft/membership.js'
import { Rivals } from '#manager/raft/rivals.js'

const member = (raftId: number): Member => ({ raftId, nodeId: `m${raftId}`, address: `m${raftId}:2377` })
const three: Roster = { members: [1, 2, 3].map(member), removed: [] }
const forced = { byMajority: false }
const heartbeat = (from: number, to = 1): Message => ({
  kind: 'heartbeat',
  from,
  to,
  term: 9,
  commit: 0,
  readSequence: 0,
})

/** Member 1, which has started with this roster in its snapshot, and a committed log that drops `droppedInLog`. */
function start(roster: Roster, droppedInLog: number[] = []) {
  const entries = droppedInLog.map((peer, at) => ({
    term: 1,
    index: at + 1,
    kind: EntryKind.confChange,
    data: encodeConfChange({ kind: ConfChangeKind.remove, peer, context: droppedContext }),
  }))
  const none = { index: 0, term: 0 }
  const hardState = { term: 1, vote: noPeer, commit: entries.length }
  const stored = { snapshot: { ...none, conf: emptyConf }, compacted: none, entries, conf: emptyConf, hardState }
  const raft = { id: 1, leader: noPeer, applied: 0, committed: entries.length }
  const world = { tick: 0, absent: new Set<string>() }
  const rivals = new Rivals({
    raft,
    membership: new Membership(roster),
    loaded: { raftId: 1, roster, stored },
    isAbsent: (nodeId) => world.absent.has(nodeId),
    nowTick: () => world.tick,
    electionTicks: () => 10,
  })
  return { rivals, raft, world }
}

describe('a member that is told of its removal', () => {
  it('gives way to a forced manager unless its group has gone on without that one', () => {
    const { rivals, world } = start(three)
    world.absent.add('m3')
    assert.deepEqual([rivals.givesWay(member(2), forced), rivals.givesWay(member(3), forced)], [true, false])
  })

  it('stays as the leader, as a follower and during an election, and names its rival for as long as that lasts', () => {
    const { rivals, raft, world } = start(three)
    world.absent.add('m3')
    for (const leader of [1, 2, noPeer, 1]) {
      raft.leader = leader
      world.tick += 90
      assert.equal(rivals.givesWay(member(3), forced), false)
    }
    assert.deepEqual(rivals.deniers.list(), [member(3)])
    world.tick += 101
    assert.deepEqual(rivals.deniers.list(), [])
  })

  it('decides only once it has applied its log', () => {
    const { rivals, raft } = start(three)
    raft.committed = 5
    assert.equal(rivals.givesWay(member(3), forced), false)
    raft.applied = 5
    assert.equal(rivals.givesWay(member(3), forced), true)
  })

  it('believes a majority, even from a member that it last knew as absent', () => {
    const { rivals, world } = start(three)
    world.absent.add('m3')
    assert.equal(rivals.givesWay(member(3), { byMajority: true }), true)
  })
})

describe('a member that hears from another group', () => {
  it('takes nothing from those that it has dropped, also while it replays its log', () => {
    const { rivals } = start(three, [2, 3])
    assert.deepEqual([rivals.findRemoval(2, []), rivals.isForeign(heartbeat(2))], [forced, true])
  })

  it('tells a demotion from a forced new cluster', () => {
    const { rivals } = start({ members: [member(1)], removed: [2, 3], dropped: [3] })
    assert.deepEqual([rivals.findRemoval(2, []), rivals.findRemoval(3, [])], [{ byMajority: true }, forced])
  })

  it('follows no manager that the former group has added since', () => {
    const alone = start(three, [2, 3]).rivals
    assert.deepEqual([alone.findRemoval(4, [heartbeat(4)]), alone.isForeign(heartbeat(4))], [forced, true])
    const { rivals, raft } = start({ members: [1, 5, 6].map(member), removed: [2, 3], dropped: [2, 3] })
    raft.leader = 5
    assert.deepEqual([rivals.isForeign(heartbeat(4)), rivals.isForeign(heartbeat(6))], [true, false])
    raft.leader = noPeer
    assert.equal(rivals.isForeign(heartbeat(7)), false, 'it may have missed a promotion')
  })

  it('follows managers that its older disk does not know, unless it has led without them', () => {
    const { rivals, raft } = start({ members: [member(1)], removed: [] })
    assert.equal(rivals.isForeign(heartbeat(2)), false)
    raft.leader = 1
    assert.deepEqual(rivals.findRemoval(2, [heartbeat(2)]), forced)
    assert.equal(rivals.findRemoval(2, [heartbeat(2, 8)]), undefined, 'a restored swarm has only taken an address')
  })
})
