import { strict as assert } from 'node:assert'
import { encodeTraffic } from '#api/tasks/encode-traffic.js'
import { countTasks } from '#manager/control/services.js'
import { findStopWait } from '#manager/orchestrator/rules/stop-budget.js'
import { TaskState } from '#model/task-state.js'
import { testNode } from '#test/support/cluster/manager-loops.js'
import { Database, imageOf } from './fixture.js'

describe('a member that runs, but does not do its part', () => {
  const breakages = {
    'it fails the check for replicas (HTTP status 503)': 'lags',
    'its health check keeps failing': 'failsHealthCheck',
  } as const

  for (const [reason, breakage] of Object.entries(breakages))
    it(`holds up every stop, is shown and is a problem while ${reason}`, async () => {
      await using db = await Database.start({})
      db[breakage] = ({ slot }) => slot === 3
      await db.pass(40, 10)
      const view = db.manager.store.view()
      for (const cause of ['drain', 'reboot', 'move'] as const)
        assert.match(findStopWait(view, [db.task(2)], cause)?.reason ?? '', /^waits for db.3/)
      assert.deepEqual([countTasks(view, db.service).away, encodeTraffic(db.task(3), []).Skep?.Away], [1, reason])
      assert.deepEqual(db.problems, [])
      await db.pass(70, 10)
      assert.deepEqual(db.problems, [`db has a member that is away. db.3 on ${db.task(3).nodeId} runs, but ${reason}.`])
      await db.deploy({ image: 'v2' }, 30)
      assert.deepEqual(db.stopped, [3])
      db[breakage] = () => false
      await db.pass(40)
      assert.deepEqual([db.stopped, db.verdict, db.problems], [[3, 2, 1], 'completed', []])
    })

  it('is no problem for a lag that comes and goes', async () => {
    await using db = await Database.start({})
    for (const seconds of [4, 4, 4, 4, 4, 4, 4, 4, 60, 4, 60])
      for (const lags of [true, false]) {
        db.lags = () => lags
        await db.pass(lags ? seconds : 20, lags ? seconds / 2 : 10)
        assert.deepEqual(db.problems, [])
      }
  })

  it('is away for its health check only in a cluster', async () => {
    for (const isCluster of [true, false]) {
      await using db = await Database.start({ check: '', isCluster })
      db.failsHealthCheck = ({ slot }) => slot === 3
      await db.pass(60, 30)
      assert.equal(db.problems.length, isCluster ? 1 : 0)
    }
  })

  it('is updated first if it is the primary, because the others wait for it', async () => {
    await using db = await Database.start({})
    db.mayLead = ({ slot }) => slot > 1
    db.failsHealthCheck = (task) => task.slot === 1 && imageOf(task) === 'v1'
    await db.pass(0)
    await db.deploy({ image: 'v2' }, 50)
    assert.deepEqual([db.stopped, db.verdict], [[1, 3, 2], 'completed'])
  })

  it('fails an update in ten minutes, unless another replica has caught up with that version', async () => {
    await using db = await Database.start({})
    db.mayLead = ({ slot }) => slot > 1
    db.lags = (task) => imageOf(task) === 'v2' || (imageOf(task) === 'v3' && task.slot === 1)
    await db.deploy({ image: 'v2' }, 4)
    await db.pass(540, 60)
    assert.equal(db.verdict, 'running')
    await db.pass(120, 60)
    assert.match(db.verdict, /^failed: update paused because task \w+ runs, but it fails the check for replicas/)
    await db.rollBack(20)
    assert.deepEqual([db.stopped, db.state, db.served], [[2, 2], 'rollback_completed', 1])
    await db.deploy({ image: 'v3' }, 40)
    await db.pass(3_600, 600)
    assert.deepEqual([db.running.map(imageOf), db.verdict], [['v3', 'v3', 'v3'], 'running'])
    db.lags = () => false
    await db.pass(14)
    assert.equal(db.verdict, 'completed')
  })
})

describe('a member that gives no answer', () => {
  const check = 'http=80/primary,primary'

  async function start(listens: Database['listens'], replicas = 3): Promise<Database> {
    const db = await Database.start()
    db.listens = listens
    await db.deploy({ check, replicas }, 8)
    return db
  }

  it('is a replica if only the primary listens, also after a former one has answered for a moment', async () => {
    await using db = await start(() => false)
    db.primaries = new Set([2])
    db.listens = ({ slot }) => slot === 1
    await db.pass(6)
    db.listens = () => false
    await db.pass(120, 20)
    assert.deepEqual([db.verdict, db.problems, db.served], ['completed', [], 2])
    await db.deploy({ check, image: 'v2' }, 30)
    assert.deepEqual([db.verdict, db.stopped], ['completed', [1, 3, 2]])
  })

  it('holds up no rollback from a wrong check that all members have answered', async () => {
    await using db = await start(() => false)
    db.listens = (task) => imageOf(task) === 'v2'
    await db.deploy({ check: 'http=80/wrong,primary', image: 'v2' }, 90)
    await db.rollBack(60)
    assert.deepEqual([db.state, db.problems], ['rollback_completed', []])
  })

  it('is away from the moment when another replica answers', async () => {
    await using db = await start(() => false)
    db.listens = ({ slot }) => slot === 2
    await db.pass(120, 20)
    assert.match(db.problems.join(), /^db has a member that is away. db.3 .* gets no answer/)
  })

  it('is away if it has answered before, or the task that it replaces has', async () => {
    await using db = await start(() => true, 2)
    db.listens = () => false
    await db.pass(120, 20)
    assert.match(db.problems.join(), /^db has a member that is away. db.2 /)
    db.listens = (task) => imageOf(task) === 'v1'
    await db.pass(4)
    await db.deploy({ check, replicas: 2, image: 'v2' }, 4)
    await db.pass(150, 30)
    assert.deepEqual([db.state, db.stopped, db.served], ['paused', [2], 1])
  })
})

describe('the first deployment of a cluster', () => {
  /** It has a primary once all members run. */
  async function startSlowly(nodes: number, isSlow: (slot: number) => boolean, check = 'http=80/primary,primary') {
    const db = await Database.start(undefined, nodes)
    db.primaries.clear()
    db.mayLead = () => db.running.length === 3
    db.manager.agent.behave = ({ slot, status }) => (isSlow(slot) && status.state < TaskState.running ? 'hang' : 'run')
    await db.deploy({ check }, 2)
    return db
  }
  const withUpstream = 'http=80/primary,primary,replica-http=80/replica'

  it('waits for members that get their image slowly', async () => {
    let isSlow = true
    await using db = await startSlowly(3, (slot) => isSlow && slot > 1, withUpstream)
    await db.pass(600, 60)
    assert.equal(db.verdict, 'running')
    isSlow = false
    await db.manager.agent.poke()
    await db.pass(12)
    assert.equal(db.verdict, 'completed')
  })

  it('waits for hosts that join late, also with a member that exits without the others', async () => {
    await using db = await startSlowly(1, () => false)
    for (let round = 0; round < 10; round++) {
      await db.manager.agent.end(db.running[0]!.id, TaskState.failed)
      await db.pass(30, 15)
    }
    assert.equal(db.verdict, 'running')
    await db.manager.store.update((tx) => ['n2', 'n3'].forEach((id) => tx.create('node', testNode(id))))
    await db.pass(80, 10)
    assert.equal(db.verdict, 'completed')
  })

  it('fails in bounded time if they never come, and as soon as ever if all run', async () => {
    await using db = await startSlowly(3, (slot) => slot > 1, withUpstream)
    await db.pass(1_140, 60)
    assert.equal(db.verdict, 'failed: no task passes the traffic check for the primary')
    await using wrong = await startSlowly(3, () => false, 'http=80/wrong,primary,replica-http=80/replica')
    await wrong.pass(150, 30)
    assert.equal(wrong.verdict, 'failed: no task passes the traffic check for the primary')
  })
})
