import { strict as assert } from 'node:assert'
import { ReadLease } from '#manager/users/read-lease.js'
import { UserSessions } from '#manager/users/user-sessions.js'
import { rightsLeaseMs } from '#model/access/user.js'
import { ManualClock, settle } from '#test/support/clocks/manual-clock.js'
import { hourMs, newUser, socket, usersFixture, type UsersFixture } from './fixture.js'

describe('the lease on rights', () => {
  it('makes a steady client wait only once, with a few barriers a second', async () => {
    const clock = new ManualClock()
    let barriers = 0
    const lease = new ReadLease(async () => void (barriers += 1), clock)
    await lease.confirm()
    for (let request = 0; request < 100; request++) {
      await clock.advance(10)
      assert.equal(lease.confirm(), undefined)
    }
    assert.equal(barriers, 5)
  })

  it('lets no request in on a barrier that began more than a lease before it', async () => {
    const clock = new ManualClock()
    const answers: (() => void)[] = []
    const lease = new ReadLease(() => new Promise((resolve) => answers.push(resolve)), clock)
    const admitted: string[] = []
    void lease.confirm()?.then(() => admitted.push('early'))
    await clock.advance(rightsLeaseMs)
    void lease.confirm()?.then(() => admitted.push('late'))
    for (const expected of [['early'], ['early', 'late']]) {
      answers.shift()?.()
      await settle()
      assert.deepEqual(admitted, expected)
    }
  })
})

describe('the connections of users', () => {
  let swarm: UsersFixture
  let sessions: UserSessions
  let hasQuorum: boolean
  let keyId: string

  function connect(id = keyId) {
    const connection = { isOpen: true, session: sessions.open({ kind: 'key', name: 'ci', keyId: id }, close) }
    function close(): void {
      connection.isOpen = false
      connection.session[Symbol.dispose]()
    }
    connection.session.user()
    return connection
  }

  beforeEach(async () => {
    swarm = await usersFixture()
    hasQuorum = true
    sessions = new UserSessions({
      ...swarm,
      noteKeyUse: swarm.control.noteKeyUse,
      barrier: () => new Promise((resolve) => hasQuorum && resolve()),
    })
    keyId = await swarm.redeem(await swarm.create({ keyLifetimeMs: hourMs }))
  })

  it('stay open when rights grow, and end when the new right is taken again', async () => {
    const connection = connect()
    await swarm.update({ addStacks: ['pr-*'] })
    assert.ok(connection.isOpen)
    await swarm.update({ removeStacks: ['pr-*'] })
    assert.ok(!connection.isOpen)
    assert.deepEqual(connect().session.user().stacks, ['shop'])
  })

  it('end only for the key that is removed', async () => {
    const [first, second] = [connect(), connect(await swarm.redeem(await swarm.control.inviteUser(newUser, socket)))]
    await swarm.update({ removeKeys: [keyId.slice(0, 12)] })
    assert.deepEqual([first.isOpen, second.isOpen], [false, true])
  })

  it('end when the key expires, and leave no timer', async () => {
    const connection = connect()
    swarm.clock.setWall(hourMs)
    await swarm.clock.advance(3_000)
    assert.deepEqual([connection.isOpen, swarm.clock.pendingTimers], [false, 0])
    assert.throws(connect, /this key of user ci expired at/)
  })

  it('never wait for the leader after a pause', async () => {
    const { session } = connect()
    await session.confirm()
    for (const pauseMs of [700, 900, 5_000]) {
      await swarm.clock.advance(pauseMs)
      assert.equal(session.confirm(), undefined)
    }
  })

  it('outlast an election, but not the loss of the quorum', async () => {
    const connection = connect()
    hasQuorum = false
    await swarm.clock.advance(5_000)
    assert.ok(connection.isOpen)
    await swarm.clock.advance(7_000)
    assert.ok(!connection.isOpen)
  })
})
