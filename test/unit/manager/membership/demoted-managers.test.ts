import { strict as assert } from 'node:assert'
import { Scope } from '#base/scope.js'
import type { Manager } from '#manager/manager.js'
import { refuseDemotedManagers, refuseWorkerInRaft } from '#manager/membership/demoted-managers.js'
import type { Member } from '#manager/raft/membership.js'
import { toWire } from '#manager/raft/transport/message-codec.js'
import type { NodeRole } from '#model/node.js'
import { systemClock } from '#sys/system-clock.js'
import { eventually } from '#test/support/eventually.js'
import { NotAManagerError, NotAppliedError } from '#wire/grpc/error-status.js'
import { ConnectionPool } from '#wire/grpc/grpc-client.js'
import type { CallContext } from '#wire/service-table.js'
import { caService } from '#wire/services/ca-service.js'
import { controlService } from '#wire/services/control-service.js'
import { dispatcherService } from '#wire/services/dispatcher-service.js'
import { raftService } from '#wire/services/raft-service.js'
import { clientOf, methodsOf, once, type OnBehalfOf, type ServedMethod } from '#wire/transport.js'
import { startManagers } from '../loopback-managers.js'

async function* none(): AsyncGenerator<never> {}
const callOf = (nodeId: string): CallContext => ({
  caller: { nodeId, role: 'manager', clusterId: 'c' },
  remoteAddress: '192.0.2.1',
  signal: new AbortController().signal,
  forwardedBy: undefined,
})

const memberOf = ({ raft }: Manager): Member => raft.members().find(({ raftId }) => raftId === raft.raftId) as Member
const setRole = (leader: Manager, nodeId: string, role: NodeRole): Promise<void> =>
  leader.store.update((tx) => {
    const node = tx.get('node', nodeId) ?? assert.fail('the node is missing')
    tx.update('node', { ...node, spec: { ...node.spec, role } })
  })

describe('a demoted manager with its old certificate', () => {
  const called: string[] = []
  const methods = methodsOf(caService).map(
    ([name, method]): ServedMethod => ({
      path: `/ca/${name}`,
      method,
      handle: () => {
        called.push(name)
        return none()
      },
    }),
  )
  const guarded = refuseDemotedManagers(methods, (nodeId) => (nodeId === 'demoted' ? 'was made a worker' : undefined))
  const call = (name: RegExp, nodeId: string) =>
    guarded.find(({ path }) => name.test(path))?.handle(none(), callOf(nodeId))

  it('is refused what only managers may call, but can renew its certificate', () => {
    assert.throws(
      () => call(/getUnlockKey$/, 'demoted'),
      (thrown) =>
        thrown instanceof NotAManagerError &&
        thrown.message === '/ca/getUnlockKey is for manager nodes; node demoted was made a worker',
    )
    assert.deepEqual(called, [])
    call(/issueNodeCertificate$/, 'demoted')
    call(/getUnlockKey$/, 'manager')
    assert.deepEqual(called, ['issueNodeCertificate', 'getUnlockKey'])
  })
})

describe('managers, after one of them was demoted,', function () {
  this.timeout(60_000)
  const scope = new Scope()
  let leader: Manager
  let follower: Manager
  let members: { leader: Member; follower: Member; demoted: Member }
  /** Connections with the old certificate. */
  let pool: ConnectionPool
  let asLeader: OnBehalfOf

  before(async () => {
    const { managers, cluster } = await startManagers(scope, 3)
    leader = await eventually('a leader', () => managers.find(({ isLeader }) => isLeader))
    const [other, demoted] = managers.filter((one) => one !== leader) as [Manager, Manager]
    follower = other
    members = { leader: memberOf(leader), follower: memberOf(follower), demoted: memberOf(demoted) }
    const { nodeId } = members.demoted
    const identity = await cluster.identity(nodeId, 'manager')
    pool = scope.use(new ConnectionPool(identity, systemClock))
    const { clusterId } = identity.current()
    asLeader = { caller: { nodeId: members.leader.nodeId, role: 'manager', clusterId }, remoteAddress: '' }
    await clientOf(controlService, pool.to(members.leader.address), asLeader).getNode({ ref: nodeId })
    await setRole(leader, nodeId, 'worker')
    await eventually('it has left', () => [leader, follower].every(({ raft }) => raft.members().length === 2))
  })
  after(() => scope[Symbol.asyncDispose]())

  it('refuse the calls that it forwards, so that their nodes ask another manager', async () => {
    const toLeader = pool.to(members.leader.address)
    const refusal = (thrown: unknown): boolean =>
      thrown instanceof NotAppliedError && /was made a worker, and only managers may forward/.test(thrown.message)
    const { nodeId } = members.leader
    await assert.rejects(clientOf(controlService, toLeader, asLeader).getNode({ ref: nodeId }), refusal)
    await assert.rejects(clientOf(raftService, toLeader, asLeader).leave({ nodeId }), refusal)
    // Heartbeats travel in batches.
    await assert.rejects(clientOf(dispatcherService, toLeader, asLeader).heartbeat({ sessionId: 'one' }), refusal)
  })

  it('refuse its own calls through a follower', async () => {
    await assert.rejects(
      clientOf(controlService, pool.to(members.follower.address)).getNode({ ref: members.leader.nodeId }),
      NotAManagerError,
    )
  })

  it('refuse its Raft messages under any name, and tell it that it was removed', async () => {
    const raft = clientOf(raftService, pool.to(members.follower.address))
    const envelope = { to: members.follower.raftId, term: 1000 }
    const send = (sender: Member | undefined, from: number) => {
      const message = toWire({ kind: 'heartbeat', ...envelope, from, commit: 0, readSequence: 0 })
      return raft.send(once({ messages: [message], ...(sender && { sender }) }))
    }
    const { raftId } = members.leader
    const unknown = { ...members.demoted, raftId: 7 }
    for (const sender of [undefined, members.leader, { ...members.demoted, raftId }, unknown])
      await assert.rejects(send(sender, raftId), /can send Raft messages only in its own name/)
    await assert.rejects(send(unknown, 7), /is a worker, and only managers take part in the Raft group/)
    const snapshot = { index: 1000, term: 1000, conf: { voters: [7], learners: [] } }
    const message = toWire({ kind: 'snapshot', ...envelope, from: 7, snapshot })
    await assert.rejects(
      raft.sendSnapshot(
        once({ message, members: [], removed: [], dropped: [], data: new Uint8Array(), end: false, sender: unknown }),
      ),
      /is a worker, and only managers take part in the Raft group/,
    )
    assert.equal((await send(members.demoted, members.demoted.raftId)).removed, true)
    assert.ok(follower.raft.status().term < envelope.term)
  })

  it('take Raft messages of a worker whose promotion they may have missed', () => {
    const { nodeId } = members.demoted
    const check = (leaderId?: string) => () => refuseWorkerInRaft(nodeId, { store: follower.store, leaderId })
    assert.throws(check(members.leader.nodeId), { kind: 'forbidden' })
    assert.doesNotThrow(check(undefined))
    assert.doesNotThrow(check(nodeId))
  })
})

describe('a follower that was away', () => {
  it('follows a leader that it knows as a worker', async function () {
    this.timeout(120_000)
    await using scope = new Scope()
    const { managers, cluster, start } = await startManagers(scope, 4)
    const leader = await eventually('a leader', () => managers.find(({ isLeader }) => isLeader))
    const [other, away, demoted] = managers.filter((one) => one !== leader) as [Manager, Manager, Manager]
    const [{ nodeId }, { nodeId: awayId }] = [memberOf(demoted), memberOf(away)]
    const roleAt = ({ store }: Manager): string | undefined => store.view().get('node', nodeId)?.spec.role
    await setRole(leader, nodeId, 'worker')
    await eventually('it has left', () => away.raft.members().length === 3)
    for (const one of [away, demoted]) await one[Symbol.asyncDispose]()

    await setRole(leader, nodeId, 'manager')
    const [promoted] = await start('promoted', {
      identity: await cluster.identity(nodeId, 'manager'),
      start: { kind: 'join', managers: [memberOf(leader).address] },
    })
    await eventually('it votes', () => leader.raft.members().filter(({ learner }) => !learner).length === 4)
    await leader.raft.transferLeadership(promoted.raft.raftId)
    await eventually('it leads', () => promoted.isLeader && other.raft.leader()?.nodeId === nodeId)

    const [back] = await start(`m${managers.indexOf(away)}`, { identity: await cluster.identity(awayId, 'manager') })
    await eventually('the follower has caught up', () => roleAt(back) === 'manager')
    assert.equal(back.raft.leader()?.nodeId, nodeId)
  })
})
