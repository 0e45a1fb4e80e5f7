import { strict as assert } from 'node:assert'
import { must } from '#base/assert.js'
import { unavailable } from '#base/errors.js'
import { describeFailover } from '#manager/changes/failover-notes.js'
import { standbyFaults } from '#manager/monitoring/problems/volume-faults.js'
import { forecastFaults } from '#manager/forecast/faults.js'
import { forecastLosses } from '#manager/forecast/forecast.js'
import { startRestore } from '#manager/stack-copies/rules/restores.js'
import { finishSteps } from '#manager/store/steps.js'
import { strayLocationId, volumeLocationId } from '#model/data/volume-location.js'
import type { NodeId } from '#model/ids.js'
import { questions } from '#model/questions/questions.js'
import { isFenced, stopOnDisconnectLabel } from '#model/services/stop-on-disconnect.js'
import { stackLabel } from '#model/stacks/stack.js'
import { TaskState } from '#model/task-state.js'
import { isPlaced, type Task } from '#model/task.js'
import { nodesAnswering } from '#test/support/cluster/asked-nodes.js'
import { serviceSpec, taskSpec } from '#test/support/cluster/objects.js'
import { specOf, type MoveFixture, type Settings } from './fixture.js'
import { StandbyFixture, twoCopies, withLabels } from '../../volume-copies/standby/fixture.js'

describe('x-failover', () => {
  let standby: StandbyFixture
  let swarm: MoveFixture
  let confirms: boolean

  beforeEach(async () => {
    standby = await StandbyFixture.start()
    swarm = standby.swarm
    swarm.answerStandby = (nodeId, step) => standby.node(nodeId).answer(step)
    confirms = true
    const listFences = (nodeId: string) => {
      if (!confirms || swarm.away.has(nodeId)) throw unavailable('it has no session')
      const tasks = swarm.manager.store.view().tasksByNode(nodeId)
      return tasks.flatMap(({ id, fence }) => (fence ? { taskId: id, version: fence.version } : []))
    }
    swarm.manager.askNode = nodesAnswering(questions.fences, listFences, swarm.manager.askNode)
    await standby.setManagers(3)
  })
  afterEach(() => standby[Symbol.asyncDispose]())

  const inShop = (mode: string | undefined, settings: Settings): Settings => ({
    ...settings,
    labels: {
      [stackLabel]: 'shop',
      'skep.snapshot': 'off',
      ...(mode && { 'skep.failover': mode }),
      ...settings.labels,
    },
  })

  async function deploy(
    mode: string | undefined,
    { db = withLabels({}), web = withLabels({}, ['files'], 'web:1') } = {},
  ) {
    await swarm.deploy('db', inShop(mode, db))
    await swarm.deploy('web', inShop(mode, web))
    await standby.pass(40_000)
  }

  function withFence(labels: Record<string, string>, after: string): Settings {
    const container = must(withLabels(labels).task?.container, 'it has one')
    return { task: { container: { ...container, labels: { [stopOnDisconnectLabel]: after } } } }
  }

  async function lose(id = 'n1'): Promise<void> {
    await standby.setState(id, 'down')
    await standby.pass(120_000)
  }

  const placed = (): Task[] => ['db', 'web'].flatMap((name) => swarm.tasksOf(name).filter(isPlaced))
  const fenced = (): string[] => placed().flatMap((task) => (isFenced(task) ? task.serviceAnnotations.name : []))
  const copied = (): string[] => standby.records.map(({ volumes }) => volumes.join()).sort()
  const moved = (): string[] => swarm.moves.map(({ cause, volumes }) => `${cause} ${volumes.join()}`)

  async function createWithoutDefaults(mode: string | undefined, images: Record<string, string>): Promise<void> {
    for (const [name, image] of Object.entries(images))
      await swarm.control.createService(specOf(name, inShop(mode, { volumes: [name], image })))
    await standby.pass(5_000)
  }

  for (const mode of ['manual', undefined])
    it(`keeps the volumes of a stack without the defaults on one node, also in a drain: ${mode ?? 'no key'}`, async () => {
      await createWithoutDefaults(mode, { db: 'db:1', web: mode ? 'db:1' : 'web:1' })
      const [first = ''] = swarm.nodesOf('db')
      assert.deepEqual(swarm.nodesOf('web'), [first])
      await swarm.setAvailability(first, 'drain')
      await standby.pass(20_000)
      assert.notDeepEqual(swarm.nodesOf('db'), [first])
      assert.deepEqual(swarm.nodesOf('web'), swarm.nodesOf('db'))
    })

  it('spreads services that look like the members of a cluster, without the key', async () => {
    await createWithoutDefaults(undefined, { etcd1: 'etcd:3', etcd2: 'etcd:3', etcd3: 'etcd:3' })
    assert.equal(new Set(['etcd1', 'etcd2', 'etcd3'].flatMap((name) => swarm.nodesOf(name))).size, 3)
  })

  it("moves the stack's other volumes with the one that a user names", async () => {
    await deploy(undefined)
    await swarm.control.moveVolume({ volume: 'data', target: 'n3' })
    await standby.pass(20_000)
    assert.deepEqual([moved(), placed().map(({ nodeId }) => nodeId)], [['user data,files'], ['n3', 'n3']])
  })

  it('copies the volumes of a node as of one moment, and promotes them together, twice', async () => {
    await deploy('auto')
    assert.deepEqual([copied(), standby.record.everyMs, fenced()], [['data,files'], 5_000, ['db', 'web']])
    await lose()
    assert.deepEqual(
      [moved(), swarm.nodesOf('db'), swarm.nodesOf('web')],
      [['auto-promote data,files'], ['n2'], ['n2']],
    )
    await lose('n2')
    assert.deepEqual(
      placed().map(({ nodeId }) => nodeId),
      ['n3', 'n3'],
    )
  })

  it('keeps its copy as it is while a restore replaces the services and their data', async () => {
    await deploy('auto')
    swarm.manager.leaveOut('stack restores')
    await swarm.manager.store.update((tx) => {
      const order = {
        kind: 'rollback',
        stack: 'shop',
        original: 'shop',
        backupId: '',
        actor: { kind: 'socket' },
      } as const
      startRestore(tx, order, 'restore', 0)
      const amounts = { bytes: 0, stagedBytes: 0, users: [], lateUsers: [] }
      const parts = [
        { snapshotId: '', nodeId: 'n1', nodeName: 'n1', state: 'staged' as const, names: ['data'], ...amounts },
      ]
      tx.update('stackRestore', {
        ...must(tx.get('stackRestore', 'shop'), 'it has begun'),
        phase: 'swapping',
        isMixed: true,
        parts,
      })
      for (const { id } of tx.list('service')) tx.remove('service', id)
    })
    const { everyMs, last } = standby.record
    await standby.pass(25_000)
    assert.deepEqual([standby.record.everyMs, standby.record.last], [everyMs, last])
  })

  it('has no overdue copy while the first one after a failover is on its way', async () => {
    await deploy('auto')
    await standby.setState('n1', 'down')
    standby.stalled.add('receive')
    while (swarm.moves[0]?.phase !== 'done') await standby.pass(1_000)
    await standby.pass(10_000)
    assert.deepEqual(standbyFaults(swarm.manager.store.view(), swarm.manager.clock.nowMs()), [])
  })

  it('is a warning on a single host, and no problem', async () => {
    await standby.setManagers(1)
    await deploy('auto')
    await swarm.manager.store.update((tx) => ['n2', 'n3'].forEach((id) => tx.remove('node', id)))
    await standby.pass(5_000)
    const faults = standbyFaults(swarm.manager.store.view(), swarm.manager.clock.nowMs())
    assert.deepEqual(
      faults.map(({ level, message }) => `${level}: ${message}`),
      ['warning: x-failover keeps no standby copy of data, files, because the swarm has only one host.'],
    )
  })

  it('is turned on and off without a new task', async () => {
    await deploy(undefined)
    const ids = placed().map(({ id }) => id)
    await deploy('auto')
    assert.deepEqual(fenced(), ['db', 'web'])
    await deploy('off')
    assert.deepEqual([copied(), standby.holders, placed().map(({ id, fence }) => fence ?? id)], [[], [], ids])
  })

  it('follows the number of managers without a new task', async () => {
    await standby.setManagers(2)
    await deploy('auto')
    const ids = placed().map(({ id }) => id)
    assert.deepEqual([standby.holders, fenced()], [['n2'], []])
    await standby.setManagers(3)
    await standby.pass(3_000)
    assert.deepEqual(fenced(), ['db', 'web'])
    await standby.setManagers(2)
    await standby.pass(3_000)
    assert.deepEqual(
      placed().map(({ id, fence }) => fence ?? id),
      ids,
    )
    await lose()
    assert.deepEqual(moved(), [])
  })

  it('promotes nothing of a node that has not confirmed its fences, even once its tasks are forgotten', async () => {
    confirms = false
    await deploy('auto')
    assert.ok(placed().every(({ fence }) => fence))
    await lose()
    await swarm.manager.store.update((tx) => tx.tasksByNode('n1').forEach(({ id }) => tx.remove('task', id)))
    await standby.pass(120_000)
    assert.deepEqual(moved(), [])
  })

  it('promotes nothing of a node that was lost before the third manager came', async () => {
    await standby.setManagers(2)
    await deploy('auto')
    await lose()
    await swarm.manager.store.update((tx) => tx.tasksByNode('n1').forEach(({ id }) => tx.remove('task', id)))
    await standby.setManagers(3)
    await standby.pass(120_000)
    assert.deepEqual(moved(), [])
  })

  it('gives a later task its fence from the start', async () => {
    await deploy('auto')
    confirms = false
    await swarm.deploy('db', inShop('auto', withLabels({}, ['data'], 'db:2')))
    await standby.pass(20_000)
    assert.deepEqual(fenced(), ['db', 'web'])
    assert.ok(standby.allowedImages.has('n2 db:2'))
  })

  it('does not promote a copy that is far behind, until it has caught up', async () => {
    await deploy('auto')
    standby.stalled.add('receive')
    await standby.pass(140_000)
    await lose()
    assert.deepEqual(moved(), [])
    standby.stalled.clear()
    await standby.setState('n1', 'ready')
    await standby.pass(60_000)
    await lose()
    assert.deepEqual(moved(), ['auto-promote data,files'])
  })

  it('waits for one command with manual, and names it', async () => {
    await deploy('manual')
    assert.deepEqual(fenced(), [])
    await assert.rejects(swarm.control.planPromotion({ volume: 'shop' }), /its node \S+ is ready/)
    await lose()
    assert.deepEqual(moved(), [])
    assert.match(swarm.waitOf('db'), /"skep volume promote shop"/)
    await swarm.control.promoteVolume({ volume: 'shop' })
    await standby.pass(20_000)
    assert.deepEqual(
      [moved(), ['db', 'web'].map((name) => swarm.nodesOf(name).at(-1))],
      [['promote data,files'], ['n2', 'n2']],
    )
  })

  it('leaves out a volume that opts out', async () => {
    await deploy('auto', { web: withLabels({ 'skep.copies': '1' }, ['files']) })
    assert.deepEqual([copied(), fenced()], [['data'], ['db']])
  })

  it('leaves a cluster to its own failover', async () => {
    await deploy('auto', { db: { ...withLabels({}, ['data-{{.Task.Slot}}']), labels: { 'skep.cluster': 'true' } } })
    assert.deepEqual([copied(), fenced()], [['files'], ['web']])
  })

  it('copies no volume with which no task has started', async () => {
    await deploy('auto')
    swarm.manager.agent.silent.add('n1')
    await swarm.deploy('extra', inShop('auto', withLabels({}, ['data', 'foreign'])))
    await standby.pass(40_000)
    assert.deepEqual(copied(), ['data,files'])
  })

  it('takes the time between copies from a label', async () => {
    await deploy('auto', { web: withLabels({ ...twoCopies, 'skep.copy-every': '5m' }, ['files']) })
    assert.deepEqual([copied(), standby.record.everyMs], [['data,files'], 300_000])
  })

  for (const [label, db] of [
    ['skep.promote=manual', withLabels({ ...twoCopies, 'skep.promote': 'manual' })],
    ['skep.stop-on-disconnect=0', withFence({}, '0')],
  ] as const)
    it(`leaves a volume to the command because of ${label}`, async () => {
      await deploy('auto', { db })
      await lose()
      assert.deepEqual(moved(), ['auto-promote files'])
      const { ofStack } = await swarm.control.planPromotion({ volume: 'shop' })
      assert.deepEqual(ofStack?.copies, [{ volume: 'data', source: 'n1' }])
    })

  describe('asked for by the label skep.promote=auto', () => {
    const auto = { ...twoCopies, 'skep.promote': 'auto' }
    const deployLabel = async (db = withLabels(auto)): Promise<void> => {
      await swarm.deploy('db', inShop(undefined, db))
      await standby.pass(70_000)
    }
    const warn = (): string => {
      const view = swarm.manager.store.view()
      const forecast = finishSteps(forecastLosses(view, ['shop'], swarm.manager.clock.nowMs()))
      return forecastFaults(view, forecast)
        .map(({ message, remedy }) => `${message} ${remedy}`)
        .join()
    }
    const tasks = (): Task[] => swarm.tasksOf('db').filter(isPlaced)

    it('fences the running task, which the label does not replace, and promotes its copy', async () => {
      await deployLabel(withLabels(twoCopies))
      const [before] = tasks()
      await deployLabel()
      assert.deepEqual([tasks().map((task) => [task.id, isFenced(task)]), warn()], [[[before?.id, true]], ''])
      await standby.setState('n1', 'down')
      await standby.pass(25_000)
      assert.deepEqual(moved(), [])
      await standby.pass(25_000)
      assert.deepEqual(moved(), ['auto-promote data'])
    })

    it('promotes nothing of a node that has not confirmed its fence', async () => {
      confirms = false
      await deployLabel()
      await lose()
      assert.deepEqual(moved(), [])
    })

    it('promotes the copy of a task that stops itself, although no leader has recorded its fence', async () => {
      swarm.manager.leaveOut('fences')
      await deployLabel(withFence(auto, '30s'))
      assert.equal(standby.record.fencedNodeId, undefined)
      await lose()
      assert.deepEqual(moved(), ['auto-promote data'])
    })

    for (const [how, db] of [
      ['without', withLabels(auto)],
      ['with', withFence(auto, '30s')],
    ] as const) {
      it(`needs three managers ${how} --stop-on-disconnect, and says so in each plan`, async () => {
        await standby.setManagers(2)
        await deployLabel(db)
        const view = swarm.manager.store.view()
        assert.match(describeFailover(view, view, 'shop').join(), /^skep.promote=auto needs three managers/)
        assert.deepEqual(
          tasks().map(({ fence }) => fence),
          [undefined],
        )
        await lose()
        assert.deepEqual(moved(), [])
      })

      it(`leaves a copy that is far behind ${how} --stop-on-disconnect, and warns of it`, async () => {
        await deployLabel(db)
        standby.stalled.add('receive')
        await standby.pass(190_000)
        assert.match(warn(), /the standby copy of data is too old to take over unasked/)
        await lose()
        assert.deepEqual(moved(), [])
      })
    }

    it('warns of too few managers if the volume is on a worker', async () => {
      await deployLabel(withFence(auto, '30s'))
      await standby.setManagers(2)
      await swarm.manager.setNode('n1', ({ managerStatus: _, ...node }) => node)
      await standby.pass(5_000)
      assert.match(warn(), /data fails over by itself only with three managers/)
    })

    it('warns of too few managers when a service outside of stacks gets the label', async () => {
      const container = must(withLabels(auto).task?.container, 'it has one')
      const create = async (name: string): Promise<string> =>
        (await swarm.control.createService(serviceSpec(name, { task: taskSpec({ container }) }))).warnings?.join() ?? ''
      assert.doesNotMatch(await create('first'), /managers/)
      await standby.setManagers(1)
      assert.match(await create('second'), /skep.promote=auto needs three managers, and the swarm has 1/)
    })

    it('leaves a copy that fell behind before the label came', async () => {
      await deployLabel(withFence(twoCopies, '30s'))
      standby.stalled.add('receive')
      await standby.pass(190_000)
      await lose()
      await deployLabel(withFence(auto, '30s'))
      await standby.pass(60_000)
      assert.deepEqual(moved(), [])
    })

    it('promotes a copy that keeps a long period', async () => {
      await deployLabel(withLabels({ ...auto, 'skep.copy-every': '1h' }))
      await standby.pass(10 * 60_000)
      assert.equal(warn(), '')
      await lose()
      assert.deepEqual(moved(), ['auto-promote data'])
    })

    it('warns all the time if copies cannot keep their period, and names one that they can', async () => {
      await deployLabel(withLabels({ ...auto, 'skep.copy-every': '10s' }))
      standby.transfersMs.set(standby.record.id, 40_000)
      await standby.pass(200_000)
      for (let step = 0; step < 9; step++) {
        assert.match(warn(), /copies of data take so long .* skep.copy-every=2m/)
        await standby.pass(10_000)
      }
      await deployLabel(withLabels({ ...auto, 'skep.copy-every': '2m' }))
      await standby.pass(240_000)
      assert.equal(warn(), '')
    })

    it('states its price in the plan once', async () => {
      const empty = swarm.manager.store.fork().view()
      await deployLabel(withLabels({ ...auto, 'skep.copy-every': '5m' }))
      const view = swarm.manager.store.view()
      assert.match(
        describeFailover(empty, view, 'shop').join('\n'),
        /^The service db fails over by itself, unless .* 15m .*"skep volume promote data"\.\n.* for 30s stops db\.$/,
      )
      assert.deepEqual(describeFailover(view, view, 'shop'), [])
    })
  })

  it('does not let a service that cannot move hold the others back', async () => {
    await deploy('auto', { web: { ...withLabels({}, ['files']), constraints: ['node.id==n1'] } })
    assert.deepEqual(fenced(), ['db'])
    await lose()
    assert.deepEqual(moved(), ['auto-promote data'])
  })

  it('does not let a volume that every node has hold the others back', async () => {
    await deploy('auto')
    await swarm.manager.store.update((tx) => {
      const { meta: _, ...own } = must(tx.get('volumeLocation', volumeLocationId('files', 'web')), 'web has started')
      for (const slot of [2, 3])
        tx.create('volumeLocation', {
          ...own,
          id: strayLocationId('files', 'web', slot),
          slot,
          nodeId: `n${slot}` as NodeId,
        })
    })
    await standby.pass(60_000)
    await lose()
    assert.deepEqual(moved(), ['auto-promote data'])
  })

  it('fences a one-off that shares a volume, so that it holds no failover up', async () => {
    await deploy('auto')
    const request = { ref: 'web', command: ['import'], tty: false, openStdin: false, sharesVolumes: true }
    const { serviceId } = await swarm.control.createOneOff({ ...request, isDetached: true })
    await standby.pass(10_000)
    assert.deepEqual(swarm.manager.tasks(serviceId).map(isFenced), [true])
    await lose()
    assert.deepEqual(moved(), ['auto-promote data,files'])
  })

  describe('with a service outside of the stack that uses one of its volumes', () => {
    const foresee = (): string[] => {
      const view = swarm.manager.store.view()
      const forecast = finishSteps(forecastLosses(view, ['shop'], swarm.manager.clock.nowMs()))
      return forecastFaults(view, forecast).map(({ message }) => message)
    }

    beforeEach(async () => {
      await deploy('auto')
      await swarm.deploy('export', withLabels({}, ['files']))
      await standby.pass(60_000)
    })

    it('waits while that service runs, and warns of it beforehand', async () => {
      assert.match(foresee().join(), /the service export would go on writing to/)
      await lose()
      assert.deepEqual(moved(), [])
    })

    it('fails over while that service has no task, as foreseen', async () => {
      await swarm.deploy('export', { ...withLabels({}, ['files']), mode: { kind: 'replicated', replicas: 0 } })
      await standby.pass(60_000)
      assert.deepEqual(foresee(), [])
      await lose()
      assert.deepEqual(moved(), ['auto-promote data,files'])
    })
  })

  it('sends the images of the services without data too', async () => {
    await swarm.deploy('worker', inShop('auto', { volumes: [], image: 'worker:1' }))
    await deploy('auto')
    assert.ok(['db:1', 'web:1', 'worker:1'].every((image) => standby.allowedImages.has(`n2 ${image}`)))
  })

  it('sends the image of a hook too, although the copy does not wait for it', async () => {
    await deploy('auto')
    const hook = {
      command: ['true'],
      image: 'missing:1',
      env: [],
      user: '',
      dir: '',
      privileged: false,
      perReplica: false,
    }
    await swarm.deploy('db', inShop('auto', { ...withLabels({}), before: { dependsOn: [], preStart: [hook] } }))
    await standby.pass(40_000)
    assert.ok(standby.allowedImages.has('n2 missing:1'))
    await lose()
    assert.deepEqual(moved(), ['auto-promote data,files'])
  })

  it('keeps both copies when one volume moves to a node that the other may not have, and sets none aside', async () => {
    await deploy('auto', { web: { ...withLabels({}, ['files'], 'web:1'), constraints: ['node.id!=n3'] } })
    await swarm.control.moveVolume({ volume: 'data', target: 'n3' })
    await standby.pass(90_000)
    const states = standby.records.map(({ volumes, primaryId, last, notice }) => [
      volumes,
      primaryId,
      last?.volumes,
      notice,
    ])
    assert.deepEqual(states.sort(), [
      [['data'], 'n3', ['data'], ''],
      [['files'], 'n1', ['files'], ''],
    ])
    assert.ok(placed().every((task) => isFenced(task) && task.status.state === TaskState.running))
  })

  it('is advised if labels let only a part of the stack fail over', async () => {
    const empty = swarm.manager.store.fork().view()
    await deploy(undefined, { db: withFence({ ...twoCopies, 'skep.promote': 'auto' }, '30s') })
    const view = swarm.manager.store.view()
    assert.match(describeFailover(empty, view, 'shop').join(), /let db fail over, but web would wait for a lost host/)
    assert.deepEqual(describeFailover(view, view, 'shop'), [])
  })

  it('states its price in the plan once, and what is missing each time', async () => {
    await standby.setManagers(1)
    const view = () => swarm.manager.store.view()
    const empty = swarm.manager.store.fork().view()
    const container = must(withLabels({}, ['files']).task?.container, 'it has one')
    const bind = { type: 'bind', source: '/srv/media', target: '/media', readOnly: false, consistency: '' } as const
    await deploy('auto', { web: { task: { container: { ...container, mounts: [bind] } } } })
    const first = describeFailover(empty, view(), 'shop').join('\n')
    assert.match(first, /standby copy of data, made every 5s.*loses the writes since the last copy/)
    assert.match(first, /more than 2m.* behind.*\n.*stops without a quorum/)
    const later = describeFailover(view(), view(), 'shop').join('\n')
    assert.match(
      later,
      /^x-failover needs three managers, and the swarm has 1\..*\nx-failover cannot copy \/srv\/media, which web/,
    )
    assert.match(describeFailover(view(), empty, 'shop').join(), /^x-failover is off/)
  })
})
