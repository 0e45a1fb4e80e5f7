import { strict as assert } from 'node:assert'
import { TaskState } from '#model/task-state.js'
import { Database, imageOf, rightCheck } from './fixture.js'

const noPrimary = 'failed: update paused because no task passes the traffic check for the primary'

describe('an update that leaves no primary', () => {
  it('stops no member if only the check changes, and the primary fails the new one', async () => {
    for (const [check, reason] of [
      ['http=80/wrong,primary', 'HTTP status 404'],
      ['http=81/primary,primary', 'port 81 refuses connections'],
      ['primary,test=false', 'the command exits with code 1'],
    ] as const) {
      await using db = await Database.start({})
      await db.deploy({ check }, 8)
      assert.deepEqual([db.verdict, db.stopped, db.served], [`${noPrimary} (${reason})`, [], 1])
      await db.rollBack(8)
      assert.deepEqual([db.state, db.stopped, db.served], ['rollback_completed', [], 1])
    }
  })

  it('is not mistaken for a new check that passes, or that the new image brings', async () => {
    await using db = await Database.start({})
    await db.deploy({ image: 'v2', check: 'http=80/leader,primary' }, 30)
    assert.deepEqual([db.verdict, db.stopped], ['completed', [2, 3, 1]])
    await db.deploy({ image: 'v2' }, 30)
    assert.deepEqual([db.verdict, db.stopped.length], ['completed', 6])
  })

  it('stops at the first member if that gives no answer', async () => {
    for (const isCluster of [true, false]) {
      await using db = await Database.start({ isCluster })
      await db.deploy({ isCluster, image: 'v2', check: 'http=81/primary,primary' }, 4)
      await db.pass(150, 30)
      assert.match(db.verdict, /^failed: .* runs, but its traffic check gets no answer \(port 81 refuses connections\)/)
      assert.deepEqual([db.stopped, db.served], [[2], 1])
      await db.rollBack(12)
      assert.deepEqual([db.state, db.stopped, db.served], ['rollback_completed', [2, 2], 1])
    }
  })

  for (const [replicas, check] of [
    [2, 'http=80/wrong,primary'],
    [3, rightCheck.replace('/primary', '/wrong')],
  ] as const)
    it(`stops at the first of ${replicas} members if the new image has not brought the new path, also under a new leader`, async () => {
      await using db = await Database.start({ replicas })
      await db.deploy({ replicas, image: 'v2', check }, 12)
      await db.changeLeader()
      await db.pass(60, 6)
      assert.deepEqual([db.verdict, db.stopped, db.served], [`${noPrimary} (HTTP status 404)`, [2], 1])
      await db.rollBack(12)
      assert.deepEqual([db.state, db.stopped, db.served], ['rollback_completed', [2, 2], 1])
    })

  it('waits for a first member that is slow to listen, although its check is new', async () => {
    await using db = await Database.start({})
    db.listens = (task) => imageOf(task) === 'v1'
    await db.deploy({ image: 'v2', check: 'http=80/leader,primary' }, 40)
    assert.deepEqual(db.stopped, [2])
  })

  it('stops where the primary is lost on the way', async () => {
    await using db = await Database.start({ check: 'http=80/primary,primary' })
    await db.deploy({ image: 'v2', check: 'http=80/never,primary' }, 0)
    db.primaries = new Set([2])
    await db.pass(60)
    assert.deepEqual([db.verdict, db.stopped], [noPrimary, [2]])
  })

  for (const check of ['http=80/never,primary', rightCheck.replace('/primary', '/never')])
    it(`fails within a minute after the last member, also under a new leader, and is rolled back: ${check}`, async () => {
      await using db = await Database.start({})
      await db.deploy({ image: 'v2', check }, 0)
      for (let round = 0; round < 20 && db.stopped.length < 3; round++) await db.pass(2)
      await db.changeLeader()
      await db.pass(56)
      assert.deepEqual([db.verdict, db.served], [noPrimary, undefined])
      await db.rollBack(70)
      assert.deepEqual([db.state, db.running.map(imageOf), db.problems], ['rollback_completed', ['v1', 'v1', 'v1'], []])
    })

  it('rolls back by itself, although no replica can catch up before the last member is back', async () => {
    const update = { failureAction: 'rollback' } as const
    await using db = await Database.start({ update })
    db.mayLead = (task) => task.slot === 3 && imageOf(task) === 'v1'
    await db.deploy({ update, image: 'v2' }, 30)
    assert.equal(db.served, undefined)
    await db.pass(240, 6)
    assert.deepEqual([db.state, db.served], ['rollback_completed', 3])
    assert.match(db.problems.join(), /^The update of db was rolled back. No task of db passes .* for the primary.$/)
  })

  it('is rolled back to the end if the primary fails just after the rollback has stopped a replica', async () => {
    await using db = await Database.start({})
    await db.deploy({ image: 'v2' }, 30)
    const last = db.served
    const { meta, spec } = db.service
    await db.control.updateService('db', meta.version, spec, true)
    await db.manager.quiet()
    assert.equal(db.stopped.length, 4)
    db.primaries.clear()
    db.mayLead = (task) => task.slot === last && imageOf(task) === 'v1'
    await db.pass(150, 6)
    assert.deepEqual([db.state, db.served], ['rollback_completed', last])
  })

  it('does not keep the next update from mending a cluster whose primary is dead', async () => {
    await using db = await Database.start({})
    db.mayLead = (task) => task.slot === 3 && imageOf(task) === 'v2'
    await db.manager.agent.end(db.task(1).id, TaskState.failed)
    await db.pass(60, 10)
    assert.match(db.problems.join(), /^db has no primary/)
    await db.deploy({ image: 'v2' }, 120)
    assert.deepEqual([db.verdict, db.served], ['completed', 3])
  })

  it('is not the version that a rollback returns to, although its replicas have run', async () => {
    await using db = await Database.start({})
    await db.deploy({ image: 'v2', check: 'http=80/never,primary' }, 30)
    await db.deploy({ image: 'v3', check: 'http=80/never,primary' }, 0)
    assert.equal(db.service.previousSpec?.task.container?.image, 'v1')
  })
})
