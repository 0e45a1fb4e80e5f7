import { strict as assert } from 'node:assert'
import { readdir, rm, stat, truncate } from 'node:fs/promises'
import { join } from 'node:path'
import type { Clock } from '#base/clock.js'
import { kindOf } from '#base/errors.js'
import { assertManager } from '#manager/membership/role-manager.js'
import type { Leadership } from '#manager/raft/node-types.js'
import { loneLeaderPeriodMs, raftSettingsDefault } from '#manager/raft/settings.js'
import { systemClock } from '#sys/system-clock.js'
import { eventually } from '#test/support/eventually.js'
import { freePort } from '#test/support/free-port.js'
import { node as nodeObject } from '#test/support/cluster/objects.js'
import { NotAppliedError } from '#wire/grpc/error-status.js'
import { LoopbackGroup, type LoopbackMember } from './loopback-group.js'

const bytes = (text: string): Uint8Array => Buffer.from(text)
/** With shorter ticks, one slow write on a busy disk would start an election. */
const pace = { tickMs: 100 }

async function startGroup(size: number, options = {}): Promise<{ group: LoopbackGroup; members: LoopbackMember[] }> {
  const group = await LoopbackGroup.create({ ...pace, ...options })
  const members = [await group.start('m1', { kind: 'bootstrap' })]
  await leaderOf(group)
  for (let i = 2; i <= size; i++) {
    members.push(await group.start(`m${i}`, { joinThrough: (await leaderOf(group)).address }))
    await eventually(`m${i} votes`, () => group.leader?.node.members().filter((m) => !m.learner).length === i)
  }
  return { group, members }
}

const leaderOf = (group: LoopbackGroup): Promise<LoopbackMember> => eventually('a leader', () => group.leader)

const allHave = (members: Iterable<LoopbackMember>, values: string[]): Promise<unknown> =>
  eventually('all members have applied the same entries', () => {
    for (const member of members) assert.deepEqual(member.machine.values, values)
    return true
  })

describe('a Raft member', () => {
  it('needs no heartbeat to spread a commit, or to go on without either follower', async () => {
    for (const lost of ['m2', 'm3']) {
      const { group, members } = await startGroup(3, { tickMs: 3_600_000 })
      await using _ = group
      const { node } = await leaderOf(group)
      for (const value of ['a', 'b', 'c']) await node.propose(bytes(value))
      await allHave(members, ['a', 'b', 'c'])
      await group.stop(lost)
      await node.propose(bytes('d'))
      await allHave(group.members.values(), ['a', 'b', 'c', 'd'])
    }
  })

  it('wakes rarely while it leads alone, and for each tick as soon as another member joins', async () => {
    const tickMs = 101
    const periods: ('rest' | 'tick')[] = []
    const clock: Clock = {
      ...systemClock,
      // A whole period is then left, whenever a rest begins.
      monotonicMs: () => 0,
      setTimer(delayMs, callback) {
        if (delayMs === tickMs) periods.push('tick')
        else if (delayMs === loneLeaderPeriodMs) periods.push('rest')
        return systemClock.setTimer(delayMs, callback)
      },
    }
    await using group = await LoopbackGroup.create({ tickMs })
    const { node, address } = await group.start('m1', { kind: 'bootstrap' }, { clock })
    await eventually('it rests', () => periods.at(-1) === 'rest')
    const atJoin = new Promise((resolve) => node.onMembers(() => resolve(periods.at(-1))))
    await group.start('m2', { joinThrough: address })
    assert.equal(await atJoin, 'tick')
  })

  it('replaces a leader that refuses connections without waiting for the election timeout', async () => {
    const settings = () => ({ ...raftSettingsDefault, electionTicks: 1_000_000 })
    const { group, members } = await startGroup(3, { settings })
    await using _ = group
    await (await leaderOf(group)).node.propose(bytes('a'))
    await allHave(members, ['a'])
    await group.stop('m1')
    await (await leaderOf(group)).node.propose(bytes('b'))
    await allHave(group.members.values(), ['a', 'b'])
  })

  it('leads alone, keeps its entries over a restart, and refuses to remove itself', async () => {
    const group = await LoopbackGroup.create(pace)
    await using _ = group
    const changes: Leadership[] = []
    const { node } = await group.start('m1', { kind: 'bootstrap' })
    node.onLeadership((leadership) => changes.push(leadership))
    await leaderOf(group)
    assert.equal(await node.propose(bytes('a')), (await node.propose(bytes('b'))) - 1)
    assert.ok((await node.readIndex()) >= 3)
    await assert.rejects(node.removeMember(node.raftId), /can't remove manager m1: it is the last one/)
    assert.deepEqual(
      node.members().map(({ nodeId, learner, leader, reachable }) => ({ nodeId, learner, leader, reachable })),
      [{ nodeId: 'm1', learner: false, leader: true, reachable: true }],
    )
    await group.stop('m1')
    const turns = changes.map((h) => h.isLeader).filter((now, i, all) => i === 0 || now !== all[i - 1])
    assert.deepEqual(turns, [false, true, false])
    await assert.rejects(node.propose(bytes('late')), (thrown) => kindOf(thrown) === 'unavailable')
    const again = await group.start('m1')
    await eventually('it leads again', () => again.node.isLeader)
    await again.node.propose(bytes('c'))
    assert.deepEqual(again.machine.values, ['a', 'b', 'c'])
  })

  it('replicates in order, reads on followers, and accepts a lost leader back at a new address', async () => {
    const { group, members } = await startGroup(3)
    await using _ = group
    const leader = await leaderOf(group)
    const values = Array.from({ length: 200 }, (_, i) => `v${i}`)
    const indexes = await Promise.all(values.map((value) => leader.node.propose(bytes(value))))
    assert.deepEqual(
      indexes,
      [...indexes].sort((a, b) => a - b),
    )
    const follower = members.find((m) => m !== leader) as LoopbackMember
    await follower.node.readIndex()
    assert.deepEqual(follower.machine.values, values)
    await assert.rejects(follower.node.propose(bytes('no')), (thrown) => {
      // Certainly not applied, so the caller may retry with the leader.
      assert.ok(thrown instanceof NotAppliedError)
      assert.match(thrown.message, new RegExp(`does not lead the swarm: ask ${leader.address}`))
      return true
    })

    await group.stop(leader.name)
    const next = await leaderOf(group)
    assert.notEqual(next.name, leader.name)
    await next.node.propose(bytes('after'))
    const back = await group.start(leader.name)
    assert.notEqual(back.address, leader.address)
    await allHave(group.members.values(), [...values, 'after'])
    await eventually('all members know the new address', () =>
      [...group.members.values()].every((m) => m.node.addressOf(back.node.raftId) === back.address),
    )
  })

  it('gives a new member its vote as soon as it has the log, not after some ticks', async () => {
    const { group, members } = await startGroup(3, { tickMs: 600_000 })
    await using _ = group
    await members[0]?.node.propose(bytes('a'))
    await allHave(members, ['a'])
  })

  it('receives a snapshot if it joins after the start of the log was removed', async () => {
    const { group } = await startGroup(1, {
      settings: () => ({ ...raftSettingsDefault, entriesPerSnapshot: 50, entriesBehindSnapshot: 5 }),
      segmentBytes: 4096,
    })
    await using _ = group
    const { node, machine } = await leaderOf(group)
    for (let i = 0; i < 10; i++)
      await Promise.all(Array.from({ length: 20 }, (_, j) => node.propose(bytes(`v${i * 20 + j}`))))
    await eventually('the start of the log is removed', () => node.status().firstIndex > 100)
    const late = await group.start('m2', { joinThrough: (await leaderOf(group)).address })
    await eventually('it votes', () => node.members().filter((m) => !m.learner).length === 2)
    // The leader makes it a voter without waiting for it, so the last entries may still be on their way.
    await allHave([late], machine.values)
    // The member can restart from that snapshot.
    await group.stop('m2')
    const again = await group.start('m2')
    await allHave([again], machine.values)
  })

  it('follows the cluster’s snapshot settings when they change', async () => {
    let settings = raftSettingsDefault
    const { group } = await startGroup(1, { settings: () => settings, segmentBytes: 4096 })
    await using _ = group
    const { node, name } = await leaderOf(group)
    const snapshots = async () =>
      (await readdir(join(group.dir, name, 'snap'))).filter((name) => name.endsWith('.snap')).length
    for (let i = 0; i < 30; i++) await node.propose(bytes(`v${i}`))
    assert.equal(node.status().snapshotIndex, 0)
    settings = { ...settings, entriesPerSnapshot: 5, olderSnapshots: 3, entriesBehindSnapshot: 2 }
    for (let i = 0; i < 60; i++) await node.propose(bytes(`w${i}`))
    await eventually('three older snapshots are kept', async () => (await snapshots()) === 4)
    settings = { ...settings, olderSnapshots: 0 }
    for (let i = 0; i < 20; i++) await node.propose(bytes(`x${i}`))
    await eventually('one older snapshot is kept in case the newest is damaged', async () => (await snapshots()) === 2)
  })

  it('saves a growing state after ever more entries, not again and again', async () => {
    const group = await LoopbackGroup.create({ ...pace, snapshotEveryBytes: 5_000 })
    await using _ = group
    const { node, machine } = await group.start('m1', { kind: 'bootstrap' })
    await leaderOf(group)
    let saved = 0
    const snapshot = machine.snapshot.bind(machine)
    machine.snapshot = () => {
      saved++
      return snapshot()
    }
    for (let i = 0; i < 200; i++) await node.propose(bytes('x'.repeat(1_000)))
    // 5 kB, 10 kB, 20 kB ... instead of 40 times all of it.
    assert.ok(saved >= 3 && saved <= 8, `${saved} snapshots`)
  })

  it('stops if it was removed before it heard from any leader', async () => {
    const { group } = await startGroup(1)
    await using _ = group
    const { node } = await leaderOf(group)
    const joined = await node.join('m2', `127.0.0.1:${await freePort()}`)
    await node.removeMember(joined.raftId)
    const late = await group.start('m2', { kind: 'join', joined })
    const { reason, by } = await late.node.stopped
    assert.deepEqual([reason, by?.raftId], ['removed', node.raftId])
  })

  it('stops when it is removed, and steps down as the leader without a quorum', async () => {
    const { group, members } = await startGroup(3)
    await using _ = group
    const leader = await leaderOf(group)
    const [gone, rest] = members.filter((m) => m !== leader) as [LoopbackMember, LoopbackMember]
    await leader.node.removeMember(gone.node.raftId)
    // Its own log or the answer of another member may be first to say so.
    const { by: _by, ...stopped } = await gone.node.stopped
    assert.deepEqual(stopped, { reason: 'removed' })
    assert.deepEqual(
      leader.node
        .members()
        .map((m) => m.nodeId)
        .sort(),
      [leader.name, rest.name].sort(),
    )
    // Two members are left, and both are needed for a quorum.
    await group.stop(rest.name)
    await eventually(
      'the leader notices the lost member',
      () => leader.node.members().some((m) => !m.reachable) || !leader.node.isLeader,
    )
    await eventually('the leader steps down', () => !leader.node.isLeader)
    await assert.rejects(leader.node.propose(bytes('no')), /the swarm has no leader/)
  })

  it('stops if its log was truncated, and can join again as a new member', async () => {
    const { group, members } = await startGroup(3)
    await using _ = group
    const leader = await leaderOf(group)
    const victim = members.find((m) => m !== leader) as LoopbackMember
    for (let i = 0; i < 20; i++) await leader.node.propose(bytes(`v${i}`))
    await allHave(
      members,
      Array.from({ length: 20 }, (_, i) => `v${i}`),
    )
    await group.stop(victim.name)
    const folder = join(group.dir, victim.name, 'wal')
    const file = join(folder, (await readdir(folder)).sort().at(-1) as string)
    await truncate(file, (await stat(file)).size - 200)
    const back = await group.start(victim.name)
    const { reason, failure } = await back.node.stopped
    assert.equal(reason, 'lost')
    assert.match(
      failure?.message ?? '',
      /^the log on disk ends at entry \d+, but entry \d+ was in it: it was cut short$/,
    )
    const now = await leaderOf(group)
    await group.stop(victim.name)
    await rm(join(group.dir, victim.name), { recursive: true })
    const rejoined = await group.start(victim.name, { joinThrough: now.address })
    await allHave([rejoined], now.machine.values)
    await eventually('it votes', () => now.node.members().filter((m) => !m.learner).length === 3)
  })

  it('admits only nodes with the role of a manager', async () => {
    await using group = await LoopbackGroup.create(pace)
    const a = await group.start('a', { kind: 'bootstrap' })
    await eventually('a leads', () => a.node.isLeader)
    group.admit = (nodeId) => assertManager({ spec: { ...nodeObject(nodeId).spec, role: 'worker' } }, nodeId)
    await assert.rejects(
      group.start('b', { joinThrough: a.address }),
      /node b cannot be a manager: it is to be a worker: promote it first/,
    )
    group.admit = (nodeId) => assertManager(undefined, nodeId)
    await assert.rejects(
      group.start('b', { joinThrough: a.address }),
      /node b cannot be a manager: it is not in the swarm/,
    )
    assert.deepEqual(
      a.node.members().map(({ nodeId }) => nodeId),
      ['a'],
    )
  })

  it('refuses a removal that would lose the quorum', async () => {
    const { group, members } = await startGroup(3)
    await using _ = group
    const leader = await leaderOf(group)
    const [down, victim] = members.filter((m) => m !== leader) as [LoopbackMember, LoopbackMember]
    await group.stop(down.name)
    await eventually('the leader notices the lost member', () =>
      leader.node.members().some((m) => m.nodeId === down.name && !m.reachable),
    )
    await assert.rejects(
      leader.node.removeMember(victim.node.raftId),
      /can't remove member from the raft: this would result in a loss of quorum \(1 of the 2 managers that remain is reachable\)/,
    )
    // The unreachable member can be removed.
    await leader.node.removeMember(down.node.raftId)
    await leader.node.propose(bytes('goes on'))
  })

  it('transfers its leadership', async () => {
    // The transfer has ten ticks, and may need a heartbeat.
    const { group, members } = await startGroup(3, { tickMs: 300 })
    await using _ = group
    const leader = await leaderOf(group)
    const target = members.find((m) => m !== leader) as LoopbackMember
    await leader.node.transferLeadership(target.node.raftId)
    await eventually('the chosen one leads', () => target.node.isLeader)
    await target.node.propose(bytes('mine'))
    await assert.rejects(leader.node.transferLeadership(), /does not lead the swarm/)
  })

  it('gives up the transfer of its leadership when it stops', async () => {
    const { group } = await startGroup(3)
    await using _ = group
    const { node } = await leaderOf(group)
    const refused = assert.rejects(node.transferLeadership(), /this manager's Raft member was stopped/)
    await node.stop()
    await refused
  })

  it('continues as the only member after the quorum was lost', async () => {
    const { group, members } = await startGroup(3)
    await using _ = group
    const leader = await leaderOf(group)
    await leader.node.propose(bytes('kept'))
    await allHave(group.members.values(), ['kept'])
    for (const { name } of members) await group.stop(name)
    const survivor = await group.start('m2', undefined, { forceNewCluster: true })
    await eventually('it leads', () => survivor.node.isLeader)
    assert.deepEqual(
      survivor.node.members().map((m) => m.nodeId),
      ['m2'],
    )
    await survivor.node.propose(bytes('new'))
    assert.deepEqual(survivor.machine.values, ['kept', 'new'])
    // The others may join again, as new members, once their old logs are gone.
    await group.start('m4', { joinThrough: survivor.address })
    await eventually('m4 votes', () => survivor.node.members().filter((m) => !m.learner).length === 2)
    // It knows who was dropped, and how, in case that one of them calls it.
    const removal = group.members.get('m4')?.node.rivals.findRemoval(members[0]?.node.raftId ?? 0, [])
    assert.deepEqual(removal, { byMajority: false })
  })

  it('goes on as the leader if a forced member seems back by a late message', async function () {
    this.timeout(90_000)
    const { group, members } = await startGroup(3, { isAbsent: () => true })
    await using _ = group
    const leader = await leaderOf(group)
    const [cutOff] = members.filter((m) => m !== leader) as [LoopbackMember]
    const { raftId } = cutOff.node
    await group.stop(cutOff.name)
    await eventually('it is missed', () => leader.node.members().some((m) => m.raftId === raftId && !m.reachable))
    const { address } = await group.start(cutOff.name, undefined, { forceNewCluster: true })
    leader.node.receive([], { raftId, nodeId: cutOff.name, address })
    await eventually('the leader disputes its removal', () => leader.node.rivals.deniers.list().length === 1)
  })

  it('encrypts its log, and starts only with the key', async () => {
    const dataKeys = [{ id: 1, key: new Uint8Array(32).fill(5) }]
    const group = await LoopbackGroup.create({
      ...pace,
      settings: () => ({ ...raftSettingsDefault, entriesPerSnapshot: 20, entriesBehindSnapshot: 2 }),
    })
    await using _ = group
    const { node } = await group.start('m1', { kind: 'bootstrap' }, { dataKeys })
    await leaderOf(group)
    for (let i = 0; i < 50; i++) await node.propose(bytes(`v${i}`))
    await group.stop('m1')
    await assert.rejects(group.start('m1'), /no data key|encrypted/)
    const again = await group.start('m1', undefined, { dataKeys })
    await eventually('it leads', () => again.node.isLeader)
    assert.equal(again.machine.values.length, 50)
  })

  it('removes everything encrypted with the old data key when it renews the key', async () => {
    const [old, next] = [
      { id: 0, key: new Uint8Array(32).fill(5) },
      { id: 1, key: new Uint8Array(32).fill(6) },
    ]
    const group = await LoopbackGroup.create({ ...pace, segmentBytes: 1000 })
    await using _ = group
    const { node } = await group.start('m1', { kind: 'bootstrap' }, { dataKeys: [old] })
    await leaderOf(group)
    for (let i = 0; i < 30; i++) await node.propose(bytes(`v${i}`))
    await assert.rejects(node.renewDataKey([{ id: 2, key: new Uint8Array(5) }]), { kind: 'invalid' })
    await assert.rejects(node.renewDataKey([next, old], AbortSignal.abort()), /abort/)
    const writing = (async () => {
      for (let i = 30; i < 60; i++) await node.propose(bytes(`v${i}`))
    })()
    await node.renewDataKey([next, old])
    await writing
    // Nothing is left to do the second time.
    await node.renewDataKey([next, old])
    await group.stop('m1')
    await assert.rejects(node.renewDataKey([next, old]), { kind: 'unavailable' })
    await assert.rejects(
      group.start('m1', undefined, { dataKeys: [old] }),
      /sealed with data key 1, which this manager does not have/,
    )
    const again = await group.start('m1', undefined, { dataKeys: [next] })
    await eventually('it leads', () => again.node.isLeader)
    assert.deepEqual(
      again.machine.values,
      Array.from({ length: 60 }, (_, i) => `v${i}`),
    )
  })

  it('refuses to start with a damaged log, or without one', async () => {
    const group = await LoopbackGroup.create(pace)
    await using _ = group
    await assert.rejects(group.start('m1'), /there is no Raft log in .*: this node is not a manager yet/)
    const { node } = await group.start('m1', { kind: 'bootstrap' })
    await leaderOf(group)
    for (let i = 0; i < 10; i++) await node.propose(bytes(`v${i}`))
    await group.stop('m1')
    const folder = join(group.dir, 'm1', 'wal')
    // Start a second segment, as only the last one may end with an incomplete record.
    const again = await group.start('m1', undefined, { segmentBytes: 1 })
    await eventually('it leads', () => again.node.isLeader)
    await group.stop('m1')
    const [first] = (await readdir(folder)).sort() as [string]
    await truncate(join(folder, first), 100)
    await assert.rejects(
      group.start('m1'),
      /the Raft log is damaged: bad record in .*\.wal at offset \d+ of 100: restore/,
    )
  })
})
