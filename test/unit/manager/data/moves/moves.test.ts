import { strict as assert } from 'node:assert'
import { must } from '#base/assert.js'
import type { UpdateConfig } from '#model/service.js'
import { TaskState } from '#model/task-state.js'
import { MoveFixture, reserving } from './fixture.js'
import { refused } from '../../control/fixture.js'

const rollsBack: UpdateConfig = {
  parallelism: 1,
  delayNs: 0,
  monitorNs: 5e9,
  maxFailureRatio: 0,
  failureAction: 'rollback',
  order: 'stop-first',
}

describe('a move of a volume', () => {
  let swarm: MoveFixture
  beforeEach(async () => (swarm = await MoveFixture.start()))
  afterEach(() => swarm[Symbol.asyncDispose]())

  const request = (target = 'n2', volume = 'data') => swarm.control.moveVolume({ volume, target })

  it('copies while the task runs, pauses it for the last pass, and starts it on the target', async () => {
    await swarm.deploy('db')
    const events = swarm.control.watch(new AbortController().signal)
    await swarm.move('copy first')
    assert.deepEqual([swarm.nodesOf('db'), swarm.moves[0]?.copiedBytes, swarm.moves[0]?.totalBytes], [['n1'], 7, 1_000])
    swarm.stalled.add('copy last').delete('copy first')
    await swarm.settle()
    assert.deepEqual(swarm.nodesOf('db'), [])
    assert.equal(swarm.waitOf('db'), 'waits for its volume data, which moves from n1 to n2')
    await swarm.resume()
    assert.deepEqual(swarm.nodesOf('db'), ['n2'])
    assert.equal(
      [...new Set(swarm.asked)].join(', '),
      'n1 measure, n2 prepare, n2 image, n1 offer, n2 copy first, n1 hold, n2 copy last, n2 adopt, n1 setAside',
    )
    const phases: string[] = []
    for await (const { table, action, name, attributes } of events) {
      assert.deepEqual([table, action, name], ['volume', 'move', 'data'])
      if (phases.push(attributes['phase'] ?? '') === 7) break
    }
    assert.equal(phases.join(' '), 'queued checking copying stopping finishing switched done')
  })

  it('takes along the other volumes of its tasks, and the other tasks of those', async () => {
    await swarm.deploy('db', { volumes: ['data', 'logs'] })
    await swarm.deploy('shipper', { volumes: ['logs', 'spool'] })
    await swarm.deploy('other', { volumes: ['else'] })
    const { volumes, services } = await swarm.move()
    assert.deepEqual(
      [volumes, services],
      [
        ['data', 'logs', 'spool'],
        ['db', 'shipper'],
      ],
    )
    assert.deepEqual(
      ['db', 'shipper', 'other'].map((name) => swarm.nodesOf(name)),
      [['n2'], ['n2'], ['n1']],
    )
  })

  it('moves the volume of one slot only', async () => {
    await swarm.deploy('db', { volumes: ['data-{{.Task.Slot}}'], mode: { kind: 'replicated', replicas: 2 } })
    await request('n3', 'data-2')
    await swarm.settle()
    assert.deepEqual([swarm.nodesOf('db'), swarm.tasksOf('db').length], [['n1', 'n3'], 3])
  })

  it('moves a volume that no service uses, and a later service finds it', async () => {
    swarm.node('n1').volumes.set('data', [])
    await swarm.move('setAside')
    assert.deepEqual(swarm.phases, ['done'])
    swarm.node('n2').volumes.delete('data')
    await swarm.deploy('db')
    await swarm.settle()
    assert.deepEqual(swarm.nodesOf('db'), ['n2'])
  })

  it('moves back once the source has set its copy aside', async () => {
    await swarm.deploy('db')
    await swarm.move('setAside')
    await request('n1')
    await swarm.settle()
    assert.deepEqual(swarm.phases, ['done', 'queued'])
    await swarm.resume()
    assert.deepEqual([swarm.phases, swarm.nodesOf('db')], [['done', 'done'], ['n1']])
  })

  it('starts the task again whatever its restart policy says, and uses up no attempt', async () => {
    await swarm.deploy('db', { task: { restart: { condition: 'none', delayNs: 3600e9, maxAttempts: 0, windowNs: 0 } } })
    await swarm.deploy('app', { task: { restart: { condition: 'any', delayNs: 0, maxAttempts: 1, windowNs: 0 } } })
    await swarm.move()
    await swarm.replaceLeader()
    const task = swarm.tasksOf('app').find(({ status }) => status.state === TaskState.running)
    await swarm.manager.agent.end(must(task, 'app runs').id, TaskState.failed)
    await swarm.settle()
    assert.deepEqual([swarm.nodesOf('db'), swarm.nodesOf('app')], [['n2'], ['n2']])
  })

  it('does not wait for the restart delay of a task that has failed', async () => {
    await swarm.deploy('db', { task: { restart: { condition: 'any', delayNs: 3600e9, maxAttempts: 0, windowNs: 0 } } })
    await swarm.manager.agent.end(must(swarm.tasksOf('db')[0], 'db has a task').id, TaskState.failed)
    await swarm.move()
    assert.deepEqual(swarm.nodesOf('db'), ['n2'])
  })

  for (const step of ['copy first', 'copy last']) {
    it(`leaves the task on the source if it is cancelled at ${step}`, async () => {
      await swarm.deploy('db')
      const { id } = await swarm.move(step)
      swarm.stalled.add('release')
      assert.equal((await swarm.control.cancelVolumeMove(id)).phase, 'cancelled')
      await swarm.settle()
      assert.deepEqual(swarm.nodesOf('db'), step === 'copy first' ? ['n1'] : [])
      await swarm.resume()
      assert.deepEqual([swarm.nodesOf('db'), swarm.node('n2').locked], [['n1'], []])
    })

    it(`lets an update at ${step} complete without a rollback, however long it takes`, async () => {
      await swarm.deploy('db', { update: rollsBack })
      await swarm.move(step)
      await swarm.deploy('db', { update: rollsBack, image: 'db:2' })
      await swarm.settle(200_000)
      await swarm.resume()
      await swarm.settle()
      const { updateStatus, spec } = await swarm.control.getService('db')
      assert.deepEqual(
        [updateStatus?.state, spec.task.container?.image, swarm.nodesOf('db')],
        ['completed', 'db:2', ['n2']],
      )
    })

    it(`goes on if the service is removed and created again at ${step}`, async () => {
      await swarm.deploy('db')
      await swarm.move(step)
      await swarm.control.updateService(...(await scaledToZero()))
      await swarm.settle()
      const { spec } = await swarm.control.getService('db')
      await swarm.control.removeService('db')
      await swarm.control.createService({ ...spec, mode: { kind: 'replicated', replicas: 1 } })
      await swarm.resume()
      assert.deepEqual(swarm.nodesOf('db'), ['n2'])
    })

    it(`breaks off if the service gets a constraint against the target at ${step}`, async () => {
      await swarm.deploy('db')
      await swarm.move(step)
      await swarm.deploy('db', { constraints: ['node.id!=n2'] })
      await swarm.resume()
      assert.deepEqual([swarm.phases, swarm.nodesOf('db')], [['failed'], ['n1']])
      assert.equal(swarm.moves[0]?.pausedAtMs !== undefined, step === 'copy last')
    })
  }

  async function scaledToZero(): Promise<Parameters<typeof swarm.control.updateService>> {
    const { id, meta, spec } = await swarm.control.getService('db')
    return [id, meta.version, { ...spec, mode: { kind: 'replicated', replicas: 0 } }, false]
  }

  it('breaks off if an update ties the volume to another one', async () => {
    await swarm.deploy('db')
    await swarm.move('copy first')
    await swarm.deploy('db', { volumes: ['data', 'logs'] })
    await swarm.resume()
    assert.match(swarm.moves[0]?.error ?? '', /now uses it together with logs/)
    assert.deepEqual(swarm.nodesOf('db'), ['n1'])
  })

  it('does not stop the task if the target lacks room or cannot get the image', async () => {
    await swarm.deploy('db', { image: 'missing:1' })
    await swarm.move()
    swarm.node('n2').hasRoom = false
    await swarm.move()
    assert.deepEqual(
      swarm.moves.map(({ error }) => error),
      ['n2: No such image: missing:1', 'n2: there is no room. Free some'],
    )
    assert.equal(swarm.tasksOf('db').length, 1)
  })

  it('is refused if the tasks do not fit the target together', async () => {
    await swarm.deploy('db', reserving(2))
    await swarm.deploy('app', reserving(2))
    await swarm.deploy('hog', { ...reserving(1), volumes: [], constraints: ['node.id==n2'] })
    await refused('conflict', 'n2 cannot take it (insufficient CPU on 1 node)', request())
    assert.deepEqual(swarm.moves, [])
  })

  it('is refused for nodes that are down or drained', async () => {
    await swarm.deploy('db')
    await refused('conflict', 'it is on n1 already', request('n1'))
    await swarm.setAvailability('n2', 'drain')
    await refused('conflict', 'drained or paused', request())
    await swarm.setState('n2', 'down')
    await refused('conflict', 'n2 is down', request())
  })

  it('is refused for unknown volumes, shares, and volumes of a global service', async () => {
    await refused('notFound', 'no node is known to have a volume data', request())
    await swarm.deploy('db')
    await swarm.deploy('backup', { mode: { kind: 'global' }, constraints: ['node.id==n1'] })
    await refused('conflict', 'backup uses it on n1 and would not follow it', request())
    await swarm.manager.store.update((tx) =>
      tx.update('volumeLocation', { ...must(tx.get('volumeLocation', 'data/db'), 'it is recorded'), kind: 'mounted' }),
    )
    await refused('conflict', 'it is a share', request())
  })

  it('fails before the pause if the target lacks a share that the service only names', async () => {
    await swarm.deploy('db', { volumes: ['data', 'archive'] })
    await swarm.manager.store.update((tx) => {
      const record = must(tx.get('volumeLocation', 'archive/db'), 'it is recorded')
      tx.update('volumeLocation', { ...record, kind: 'mounted' })
    })
    await swarm.move()
    assert.match(swarm.moves[0]?.error ?? '', /the share archive, which n2 lacks/)
    assert.equal(swarm.tasksOf('db').length, 1)
    swarm.shares.add('n2 archive')
    await swarm.move('copy first')
    assert.deepEqual(swarm.phases, ['failed', 'copying'])
  })

  it('brings a volume that no service uses to a service that lacks it, and to none that has it', async () => {
    await swarm.deploy('db')
    await swarm.deploy('db', { mode: { kind: 'replicated', replicas: 0 } })
    swarm.node('n2').volumes.set('data', [7])
    const moveBack = async (): Promise<void> => {
      await swarm.control.moveVolume({ volume: 'data', source: 'n2', target: 'n1' })
      await swarm.settle()
    }
    await moveBack()
    swarm.node('n1').volumes.delete('data')
    await moveBack()
    assert.deepEqual([swarm.phases, swarm.node('n1').volumes.get('data')], [['failed', 'done'], [7]])
  })

  it('tells the source which slots have left with the volume', async () => {
    await swarm.deploy('db')
    await swarm.move()
    const { id: serviceId } = await swarm.control.getService('db')
    assert.deepEqual(swarm.departures, [{ targetName: 'n2', slots: [{ serviceId, slot: 1 }] }])
  })

  it('refuses a second move, and cancelling after the switch', async () => {
    await swarm.deploy('db')
    const { id } = await swarm.move('copy first')
    await refused('conflict', 'data is being moved from n1 to n2', request('n3'))
    await swarm.resume()
    await refused('conflict', 'move it back instead', swarm.control.cancelVolumeMove(id))
  })

  it('is forgotten an hour after both nodes have cleaned up', async () => {
    await swarm.deploy('db')
    await swarm.move('copy first')
    await swarm.setState('n2', 'down')
    await swarm.settle(4_000_000)
    assert.deepEqual(swarm.phases, ['failed'])
    await swarm.setState('n2', 'ready')
    await swarm.settle()
    assert.deepEqual([swarm.phases, swarm.node('n2').locked], [[], []])
  })
})
