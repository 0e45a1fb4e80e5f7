import { strict as assert } from 'node:assert'
import { must } from '#base/assert.js'
import { planDrainedTasks } from '#manager/data/moves/drained-tasks.js'
import { planDrain } from '#manager/data/moves/plan.js'
import { moveFaults } from '#manager/monitoring/problems/volume-faults.js'
import { scaleService } from '#manager/specs/scale-service.js'
import { TaskState } from '#model/task-state.js'
import { MoveFixture, reserving } from './fixture.js'

describe('draining a node with volumes', () => {
  let swarm: MoveFixture
  beforeEach(async () => (swarm = await MoveFixture.start()))
  afterEach(() => swarm[Symbol.asyncDispose]())

  async function drain(stallAt?: string): Promise<void> {
    if (stallAt !== undefined) swarm.stalled.add(stallAt)
    await swarm.setAvailability('n1', 'drain')
    await swarm.settle()
  }

  for (const order of ['stop-first', 'start-first'] as const)
    it(`keeps a ${order} task running during the first pass, while other tasks leave at once`, async () => {
      const update = { parallelism: 1, delayNs: 0, maxFailureRatio: 0, failureAction: 'pause', order } as const
      await swarm.deploy('db', { update })
      await swarm.deploy('web', { volumes: [] })
      await drain('copy first')
      await swarm.replaceLeader()
      await swarm.settle()
      assert.deepEqual([swarm.nodesOf('db'), swarm.tasksOf('db').length], [['n1'], 1])
      assert.notDeepEqual(swarm.nodesOf('web'), ['n1'])
      assert.deepEqual(await swarm.control.volumeWarnings({ nodeId: 'n1' }), [])
      await swarm.resume()
      assert.deepEqual(swarm.nodesOf('db'), [swarm.moves[0]?.targetId])
    })

  it('moves what the plan says, and counts the room that each move takes', async () => {
    await swarm.deploy('a', { ...reserving(2), volumes: ['a'] })
    await swarm.deploy('b', { ...reserving(2), volumes: ['b'] })
    for (const id of ['n2', 'n3'])
      await swarm.deploy(`on-${id}`, { ...reserving(1), volumes: [], constraints: [`node.id==${id}`] })
    const planned = planDrain(swarm.manager.store.view(), 'n1')
    assert.deepEqual(planned.map(({ targetId }) => targetId).sort(), ['n2', 'n3'])
    await drain()
    for (const { services, targetId } of planned) assert.deepEqual(swarm.nodesOf(services[0] ?? ''), [targetId])
  })

  it('plans no move to a node that lacks rsync', async () => {
    await swarm.deploy('db')
    await swarm.manager.store.update((tx) => {
      const planWithoutRsyncOn = (id: string) => {
        const subject = { kind: 'node', id, name: id } as const
        const rest = { level: 'warning', message: '', remedy: '', sinceMs: 0, nodeId: id, causeId: '' } as const
        tx.create('problem', { id: `program-missing/${id}/rsync`, code: 'program-missing', subject, ...rest })
        return must(planDrain(tx, 'n1')[0], 'the volume has a plan')
      }
      const usual = planDrain(tx, 'n1')[0]?.targetId ?? ''
      const other = planWithoutRsyncOn(usual).targetId
      assert.deepEqual([usual, other].sort(), ['n2', 'n3'])
      assert.match(planWithoutRsyncOn(other).problem, /rsync is not installed on 2 nodes/)
    })
  })

  it('does with the other tasks what the plan says', async () => {
    const restart = { condition: 'none', maxAttempts: 0, windowNs: 0 } as const
    await swarm.deploy('agent', { volumes: [], mode: { kind: 'global' } })
    await swarm.deploy('big', { ...reserving(2), volumes: [], mode: { kind: 'replicated', replicas: 2 } })
    await swarm.deploy('db')
    await swarm.deploy('once', { volumes: [], task: { restart } })
    await swarm.deploy('pinned', { volumes: ['pinned'], constraints: ['node.id==n1'] })
    await swarm.deploy('on-n2', { ...reserving(1), volumes: [], constraints: ['node.id==n2'] })
    await swarm.deploy('on-n3', { ...reserving(3), volumes: [], constraints: ['node.id==n3'] })
    await swarm.settle()
    const planned = planDrainedTasks(swarm.manager.store.view(), 'n1')
    assert.deepEqual(
      planned.map(({ Service, Count, Outcome }) => `${Service} ${Count} ${Outcome}`),
      ['agent 1 stop', 'big 1 move', 'big 1 wait', 'once 1 stop', 'pinned 1 wait'],
    )
    assert.match(planned[2]?.Reason ?? '', /insufficient CPU/)
    await drain()
    assert.deepEqual(
      ['big', 'once', 'pinned'].map((name) => swarm.nodesOf(name)),
      [['n2'], [], []],
    )
    assert.match(swarm.waitOf('big'), /insufficient CPU/)
  })

  describe('of a sleeping service', () => {
    const labels = { 'skep.autoscale': 'min=0,idle=1h', 'skep.http': 'db.test=80' }
    beforeEach(async () => {
      await swarm.deploy('db', { labels })
      const { id } = await swarm.control.getService('db')
      await swarm.manager.store.update((tx) => scaleService(tx, id, 0, { timeMs: 0, kind: 'sleep', reason: 'a test' }))
      await swarm.settle()
    })

    it('sends the image along with the volume', async () => {
      await drain()
      assert.deepEqual([swarm.phases, swarm.tasksOf('db')], [['done'], []])
      assert.ok(swarm.asked.includes(`${swarm.moves[0]?.targetId} image`))
    })

    it('warns if no node can take the volume', async () => {
      for (const id of ['n2', 'n3']) await swarm.setAvailability(id, 'pause')
      await drain()
      for (const about of [{ nodeId: 'n1' }, { serviceId: 'db' }])
        assert.match(String(await swarm.control.volumeWarnings(about)), /db.1 wait: .*n1 holds its volume data/)
    })
  })

  it('copies two volumes at a time', async () => {
    await swarm.deploy('db', { volumes: ['data-{{.Task.Slot}}'], mode: { kind: 'replicated', replicas: 3 } })
    await drain('copy first')
    assert.deepEqual(swarm.phases.sort(), ['copying', 'copying', 'queued'])
    await swarm.resume()
    assert.deepEqual(swarm.phases, ['done', 'done', 'done'])
  })

  it('tries another node if the first has no room, without stopping the task', async () => {
    await swarm.deploy('db')
    const first = planDrain(swarm.manager.store.view(), 'n1')[0]?.targetId ?? ''
    swarm.node(first).hasRoom = false
    await drain('copy first')
    assert.deepEqual([swarm.phases, swarm.nodesOf('db')], [['failed', 'copying'], ['n1']])
    await swarm.resume()
    assert.deepEqual(swarm.nodesOf('db'), [first === 'n2' ? 'n3' : 'n2'])
  })

  it('leaves the task running if no node has room, and warns of it for as long as the node is drained', async () => {
    await swarm.deploy('db')
    for (const node of swarm.nodes.values()) node.hasRoom = false
    await drain()
    assert.deepEqual(swarm.phases, ['failed', 'failed'])
    await swarm.settle(4_000_000)
    await swarm.replaceLeader()
    await swarm.settle()
    assert.deepEqual([swarm.phases, swarm.nodesOf('db'), swarm.tasksOf('db').length], [['failed'], ['n1'], 1])
    for (const about of [{ nodeId: 'n1' }, { serviceId: 'db' }])
      assert.match(
        String(await swarm.control.volumeWarnings(about)),
        /^db.1 stays on the drained node n1, .*no room.*volume move data/,
      )
    await swarm.setAvailability('n1', 'active')
    await swarm.settle()
    assert.deepEqual([swarm.phases, swarm.nodesOf('db')], [[], ['n1']])
  })

  for (const broken of ['copy first', 'copy last'])
    it(`goes on at the old place after three attempts that break off at ${broken}, until a user moves it`, async () => {
      await swarm.deploy('db')
      swarm.onStep = (step) => assert.notEqual(step, broken, 'the disk is broken')
      await drain()
      assert.deepEqual([swarm.phases, swarm.nodesOf('db')], [['failed', 'failed', 'failed'], ['n1']])
      swarm.onStep = () => undefined
      await swarm.move()
      assert.deepEqual([swarm.nodesOf('db'), await swarm.control.volumeWarnings({ nodeId: 'n1' })], [['n2'], []])
    })

  it('runs the task again during the first pass of the next attempt', async () => {
    await swarm.deploy('db')
    await drain('copy last')
    swarm.stalled.add('copy first')
    await swarm.setState(swarm.moves[0]?.targetId ?? '', 'down')
    await swarm.settle()
    assert.deepEqual([swarm.phases, swarm.nodesOf('db')], [['failed', 'copying'], ['n1']])
  })

  it('goes on at the old place if a user cancels the move', async () => {
    await swarm.deploy('db')
    await drain('copy last')
    await swarm.control.cancelVolumeMove(swarm.moves[0]?.id ?? '')
    await swarm.settle()
    assert.deepEqual([swarm.phases, swarm.nodesOf('db')], [['cancelled'], ['n1']])
  })

  it('stops a task that no node can take, also after an earlier move that failed', async () => {
    await swarm.deploy('db')
    swarm.node('n2').hasRoom = false
    await swarm.move()
    for (const id of ['n2', 'n3']) await swarm.setAvailability(id, 'pause')
    await drain()
    assert.deepEqual([swarm.phases, swarm.nodesOf('db')], [['failed', 'failed'], []])
    assert.match(swarm.waitOf('db'), /is drained\). The volume cannot move: .*--availability active n1/)
  })

  it('warns of a volume whose service may run nowhere else', async () => {
    await swarm.deploy('db', { constraints: ['node.id==n1'] })
    await drain()
    assert.deepEqual(swarm.phases, ['failed'])
    const [warning = ''] = await swarm.control.volumeWarnings({ nodeId: 'n1' })
    assert.match(warning, /db.1 wait: .*cannot move: no suitable node \(.*constraint/)
  })

  for (const step of ['copy first', 'copy last'])
    it(`cancels its moves at ${step} when the node is active again`, async () => {
      await swarm.deploy('db')
      await drain(step)
      await swarm.setAvailability('n1', 'active')
      await swarm.resume()
      assert.deepEqual([swarm.phases, swarm.nodesOf('db')], [['cancelled'], ['n1']])
    })

  it('warns of a move that has failed only for as long as the node is drained', async () => {
    await swarm.deploy('db', { constraints: ['node.id==n1'] })
    await drain()
    assert.equal(moveFaults(swarm.manager.store.view()).length, 1)
    await swarm.setAvailability('n1', 'active')
    await swarm.settle()
    assert.deepEqual([moveFaults(swarm.manager.store.view()), swarm.nodesOf('db')], [[], ['n1']])
  })

  it('completes an update that begins during the first pass', async () => {
    const update = {
      parallelism: 1,
      delayNs: 0,
      maxFailureRatio: 0,
      failureAction: 'rollback',
      order: 'stop-first',
    } as const
    await swarm.deploy('db', { update })
    await drain('copy first')
    await swarm.deploy('db', { update, image: 'db:2' })
    await swarm.settle(200_000)
    assert.deepEqual(swarm.nodesOf('db'), ['n1'])
    await swarm.resume()
    await swarm.settle(40_000)
    const running = swarm.tasksOf('db').filter(({ status }) => status.state === TaskState.running)
    assert.deepEqual(
      running.map(({ nodeId, spec }) => [nodeId, spec.container?.image]),
      [[swarm.moves[0]?.targetId, 'db:2']],
    )
    assert.equal((await swarm.control.getService('db')).updateStatus?.state, 'completed')
  })

  it('runs a job again that it has to stop, on the target', async () => {
    await swarm.deploy('db')
    await swarm.deploy('dump', { mode: { kind: 'replicatedJob', maxConcurrent: 1, totalCompletions: 1 } })
    await drain('copy first')
    assert.deepEqual(swarm.nodesOf('dump'), ['n1'])
    await swarm.resume()
    const targetId = swarm.moves[0]?.targetId
    assert.deepEqual([swarm.nodesOf('db'), swarm.nodesOf('dump')], [[targetId], [targetId]])
  })

  it('leaves a move that a user has started alone', async () => {
    await swarm.deploy('db')
    await swarm.move('copy first')
    await drain()
    await swarm.setAvailability('n1', 'active')
    await swarm.resume()
    assert.deepEqual([swarm.phases, swarm.nodesOf('db')], [['done'], ['n2']])
  })

  it('moves the volume of a service without replicas, and not a cache', async () => {
    await swarm.deploy('cache', {
      volumes: ['cache'],
      labels: { 'skep.volume-policy': 'fresh' },
      mode: { kind: 'replicated', replicas: 0 },
    })
    await swarm.deploy('db')
    await swarm.deploy('db', { mode: { kind: 'replicated', replicas: 0 } })
    await drain()
    await swarm.deploy('db')
    assert.deepEqual(
      [swarm.moves.map(({ volumes }) => volumes), swarm.nodesOf('db')],
      [[['data']], [swarm.moves[0]?.targetId]],
    )
  })
})
