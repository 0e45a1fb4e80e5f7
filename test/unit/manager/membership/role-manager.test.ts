import { strict as assert } from 'node:assert'
import { nullLogger } from '#base/log.js'
import { seededRng } from '#base/rng.js'
import {
  isAbsentManager,
  roleManagerLoop,
  roleStep,
  type RaftMember,
  type RaftMembership,
} from '#manager/membership/role-manager.js'
import type { Node } from '#model/node.js'
import { settle } from '../../../support/clocks/manual-clock.js'
import { createTestStore } from '../../../support/cluster/memory-cluster.js'
import { node } from '../../../support/cluster/objects.js'

class FakeRaft implements RaftMembership {
  selfRaftId = 1
  removable = true
  acknowledgedIndex = Infinity
  readonly calls: string[] = []
  private list: RaftMember[]
  private readonly listeners = new Set<() => void>()

  constructor(...nodeIds: string[]) {
    this.list = nodeIds.map((nodeId, i) => ({
      raftId: i + 1,
      nodeId,
      address: `${nodeId}:2377`,
      reachability: 'reachable',
    }))
  }
  members = () => this.list
  hasEntry = (_raftId: number, index: number) => index <= this.acknowledgedIndex
  canRemove = () => this.removable
  async removeMember(raftId: number): Promise<void> {
    this.calls.push(`remove ${raftId}`)
    this.set(this.list.filter((member) => member.raftId !== raftId))
  }
  async transferLeadership(): Promise<void> {
    this.calls.push('transfer')
  }
  subscribe(listener: () => void): () => void {
    this.listeners.add(listener)
    return () => this.listeners.delete(listener)
  }
  set(list: RaftMember[]): void {
    this.list = list
    for (const listener of this.listeners) listener()
  }
}

async function start(raft: FakeRaft, roles: Record<string, ['worker' | 'manager', 'worker' | 'manager']>) {
  const made = createTestStore()
  await made.store.update((tx) => {
    for (const [id, [spec, certificate]] of Object.entries(roles)) {
      const one = node(id)
      tx.create('node', {
        ...one,
        spec: { ...one.spec, role: spec },
        certificate: { ...one.certificate, role: certificate },
      })
    }
  })
  const loop = roleManagerLoop({ ...made, rng: seededRng(1), log: nullLogger }, raft)
  loop.start()
  const quiet = async () => {
    for (let i = 0; i < 5; i++) await settle()
  }
  await quiet()
  const get = (id: string): Node => made.store.view().get('node', id)!
  return { ...made, get, quiet, [Symbol.asyncDispose]: () => loop[Symbol.asyncDispose]() }
}

describe('the role manager', () => {
  it('lets a promoted node renew its certificate as a manager', async () => {
    await using run = await start(new FakeRaft('m1'), { m1: ['manager', 'manager'], w1: ['manager', 'worker'] })
    assert.deepEqual([run.get('w1').certificate.role, run.get('w1').certificate.state], ['manager', 'renew'])
  })

  it('changes the role in a pending certificate request of a promoted node', async () => {
    await using run = await start(new FakeRaft('m1'), { m1: ['manager', 'manager'], w1: ['worker', 'worker'] })
    await run.store.update((tx) =>
      tx.update('node', { ...run.get('w1'), certificate: { ...run.get('w1').certificate, state: 'pending' } }),
    )
    await run.store.update((tx) =>
      tx.update('node', { ...run.get('w1'), spec: { ...run.get('w1').spec, role: 'manager' } }),
    )
    await run.quiet()
    assert.deepEqual([run.get('w1').certificate.role, run.get('w1').certificate.state], ['manager', 'pending'])
  })

  it('removes a demoted node from the Raft group before it changes the certificate', async () => {
    const raft = new FakeRaft('m1', 'm2', 'm3')
    await using run = await start(raft, {
      m1: ['manager', 'manager'],
      m2: ['worker', 'manager'],
      m3: ['manager', 'manager'],
    })
    assert.deepEqual(raft.calls, ['remove 2'])
    assert.deepEqual([run.get('m2').certificate.role, run.get('m2').certificate.state], ['worker', 'renew'])
    assert.equal(run.get('m2').managerStatus, undefined)
  })

  it('delays a demotion while it would lose the quorum', async () => {
    const raft = new FakeRaft('m1', 'm2')
    raft.removable = false
    await using run = await start(raft, { m1: ['manager', 'manager'], m2: ['worker', 'manager'] })
    assert.deepEqual(raft.calls, [])
    assert.equal(run.get('m2').certificate.role, 'manager')
    raft.removable = true
    await run.clock.advance(1000)
    await run.quiet()
    assert.deepEqual(raft.calls, ['remove 2'])
    assert.equal(run.get('m2').certificate.role, 'worker')
  })

  it('transfers the leadership of a demoted leader, and leaves the rest to the next one', async () => {
    const raft = new FakeRaft('m1', 'm2', 'm3')
    await using run = await start(raft, {
      m1: ['worker', 'manager'],
      m2: ['manager', 'manager'],
      m3: ['manager', 'manager'],
    })
    assert.deepEqual(raft.calls.slice(0, 1), ['transfer'])
    assert.equal(run.get('m1').certificate.role, 'manager')
  })

  it('removes members without a node from the Raft group', async () => {
    const raft = new FakeRaft('m1', 'gone')
    await using run = await start(raft, { m1: ['manager', 'manager'] })
    assert.deepEqual(raft.calls, ['remove 2'])
    assert.ok(run.get('m1'))
  })

  it('keeps the manager status of nodes up to date with the Raft group', async () => {
    const raft = new FakeRaft('m1', 'm2')
    await using run = await start(raft, { m1: ['manager', 'manager'], m2: ['manager', 'manager'] })
    assert.deepEqual(run.get('m1').managerStatus, {
      raftId: 1,
      address: 'm1:2377',
      leader: true,
      reachability: 'reachable',
    })
    raft.set(
      raft
        .members()
        .map((member) => (member.raftId === 2 ? { ...member, reachability: 'unreachable' as const } : member)),
    )
    await run.quiet()
    assert.equal(run.get('m2').managerStatus?.reachability, 'unreachable')
  })

  it('takes a manager for absent until it has the entry that says so, whatever old messages arrive', async () => {
    const raft = new FakeRaft('m1', 'm2')
    await using run = await start(raft, { m1: ['manager', 'manager'], m2: ['manager', 'manager'] })
    const heard = raft.members()
    raft.acknowledgedIndex = run.store.view().index
    raft.set(heard.map((member) => (member.raftId === 2 ? { ...member, reachability: 'unreachable' } : member)))
    await run.quiet()
    raft.set(heard)
    await run.clock.advance(60_000)
    await run.quiet()
    assert.ok(isAbsentManager(run.get('m2')))
    raft.acknowledgedIndex = run.store.view().index
    await run.clock.advance(1000)
    await run.quiet()
    assert.ok(!isAbsentManager(run.get('m2')))
    assert.ok(isAbsentManager(node('demoted')) && isAbsentManager(undefined))
  })

  it('corrects a reachability that lasted too briefly for the Raft group to report it', async () => {
    const raft = new FakeRaft('m1', 'm2')
    await using run = await start(raft, { m1: ['manager', 'manager'], m2: ['manager', 'manager'] })
    await run.clock.advance(1000)
    const member = raft.members()[1]!
    member.reachability = 'unreachable'
    // Any change of a node makes the loop read the members.
    await run.store.update((tx) => tx.update('node', run.get('m2')))
    await run.quiet()
    assert.equal(run.get('m2').managerStatus?.reachability, 'unreachable')
    member.reachability = 'reachable'
    await run.clock.advance(1000)
    await run.quiet()
    assert.equal(run.get('m2').managerStatus?.reachability, 'reachable')
  })

  it('does nothing for a node that is neither in the store nor in the Raft group', () => {
    const raft = new FakeRaft('m1')
    assert.equal(roleStep(undefined, undefined, raft).kind, 'none')
  })
})
