import { strict as assert } from 'node:assert'
import { StatusError } from '#base/errors.js'
import { nullLogger } from '#base/log.js'
import { VolumeControl } from '#manager/control/volumes.js'
import { volumeLoop } from '#manager/data/csi/volume-loop.js'
import type { StoreLoop } from '#manager/store/store-loop.js'
import type { CsiAnswer, CsiRequest } from '#model/data/csi.js'
import { questions } from '#model/questions/questions.js'
import { TaskState } from '#model/task-state.js'
import { PublishState, type Volume, type VolumeAccess, type VolumeSpec } from '#model/volume.js'
import { nodesAnswering } from '#test/support/cluster/asked-nodes.js'
import { TestManager } from '#test/support/cluster/manager-loops.js'
import { secret, taskSpec } from '#test/support/cluster/objects.js'

const access: VolumeAccess = { scope: 'single', sharing: 'none', mount: true, fsType: '', mountFlags: [] }

const volumeSpec = (name: string, over: Partial<VolumeSpec> = {}): VolumeSpec => ({
  name,
  labels: {},
  group: '',
  driver: { name: 'disks', options: { tier: 'fast' } },
  accessMode: { ...access },
  secrets: [],
  requiredBytes: 0,
  limitBytes: 0,
  availability: 'active',
  requisite: [],
  preferred: [],
  ...over,
})

describe('CSI volumes', () => {
  let manager: TestManager
  let loop: StoreLoop
  let control: VolumeControl
  /** `create data on n1`: the calls of drivers. */
  let calls: string[]
  /** Answers or throws instead of the driver. */
  let driver: (request: CsiRequest) => CsiAnswer | Promise<CsiAnswer> | undefined

  const lead = (): void => {
    loop = volumeLoop({
      ...manager.deps,
      log: nullLogger,
      askNode: nodesAnswering(questions.csi, async (nodeId, request) => {
        const subject = 'name' in request ? request.name : 'volumeId' in request ? request.volumeId : '(volume)'
        const place = 'csiNodeId' in request ? ` for ${request.csiNodeId}` : ''
        calls.push(`${request.call} ${subject}${place}${'readOnly' in request ? ' read-only' : ''} on ${nodeId}`)
        const info = { capacityBytes: 1, volumeContext: {}, volumeId: subject, accessibleTopology: [] }
        return (await driver(request)) ?? (request.call === 'create' ? { info } : { publishContext: { lun: '7' } })
      }),
    })
    loop.start()
  }

  beforeEach(async () => {
    calls = []
    driver = () => undefined
    manager = await TestManager.lead(3)
    manager.leaveOut('cluster volumes')
    for (const n of [1, 2, 3])
      await manager.setNode(`n${n}`, (node) => ({
        ...node,
        ...(n === 1 && { managerStatus: { raftId: 1, address: '', leader: true, reachability: 'reachable' as const } }),
        description: {
          ...node.description!,
          csi: {
            drivers: [
              { name: 'disks', controller: true, nodeId: `csi${n}`, volumesMax: 0, segments: { rack: `r${n}` } },
            ],
          },
        },
      }))
    control = new VolumeControl({ store: manager.store, ids: manager.ids })
    lead()
  })
  afterEach(async () => {
    await loop[Symbol.asyncDispose]()
    await manager[Symbol.asyncDispose]()
  })

  const create = async (name: string, over: Partial<VolumeSpec> = {}): Promise<void> => {
    await control.create(volumeSpec(name, over))
    await manager.quiet()
  }
  const run = (name: string, source: string, readOnly = false, replicas = 1) =>
    manager.create(name, {
      mode: { kind: 'replicated', replicas },
      task: taskSpec({
        container: withMount(source, readOnly),
        restart: { condition: 'any', delayNs: 0, maxAttempts: 0, windowNs: 0 },
      }),
    })
  const withMount = (source: string, readOnly: boolean) => {
    const { container } = taskSpec()
    const mount = { type: 'cluster', source, target: '/data', readOnly, consistency: '' } as const
    return { ...container!, mounts: [mount] }
  }
  const states = (name: string): string[] =>
    control.get(name).published.map(({ nodeId, state }) => `${nodeId} ${state}`)
  const reasons = (service: string): string[] =>
    manager.tasks(service).flatMap(({ status: { err } }) => (err === '' ? [] : [err]))
  const stop = async (service: string): Promise<void> => {
    await manager.store.update((tx) => tx.remove('service', service))
    await manager.quiet()
  }

  it('stay with the old task of an update until the new one has its image, and move if the new one has to', async () => {
    await create('data')
    await run('db', 'data')
    const [old] = manager.running('db')
    manager.agent.behave = ({ spec }) => (spec.forceUpdate === 1 ? 'reject' : 'run')
    await manager.updateSpec('db', (spec) => ({ ...spec, task: { ...spec.task, forceUpdate: 1 } }))
    assert.deepEqual([manager.service('db').updateStatus?.state, manager.running('db')], ['paused', [old]])
    const placement = { constraints: [`node.id!=${old?.nodeId}`], preferences: [], maxReplicas: 0, platforms: [] }
    await manager.updateSpec('db', (spec) => ({ ...spec, task: { ...spec.task, forceUpdate: 2, placement } }))
    const [moved] = manager.running('db')
    assert.notEqual(moved?.nodeId, old?.nodeId)
    assert.deepEqual(states('data'), [`${moved?.nodeId} ${PublishState.published}`])
  })

  it('are created, attached for tasks, detached after them, and deleted', async () => {
    await create('data')
    await run('db', 'data')
    const [task] = manager.running('db')
    assert.ok(task)
    assert.deepEqual(task.volumes, { attachments: [{ id: control.get('data').id, source: 'data', target: '/data' }] })
    assert.deepEqual(states('data'), [`${task.nodeId} ${PublishState.published}`])
    assert.deepEqual(control.get('data').published[0]?.publishContext, { lun: '7' })
    await assert.rejects(control.remove('data', false), /volume is still in use by task db\.1/)
    await stop('db')
    assert.deepEqual(states('data'), [])
    await control.remove('data', false)
    await manager.quiet()
    assert.deepEqual(control.list(), [])
    const place = `csi${task.nodeId.slice(1)}`
    assert.deepEqual(calls, [
      'create data on n1',
      `publish data for ${place} on n1`,
      `release (volume) on ${task.nodeId}`,
      `unpublish data for ${place} on n1`,
      'delete data on n1',
    ])
  })

  it('show why a driver does not do its work, and the call is repeated, also by the next leader', async () => {
    driver = () => {
      throw new StatusError('unavailable', 'the array is rebooting')
    }
    await create('data')
    assert.equal(control.get('data').problem, 'the array is rebooting')
    await manager.pass(1000)
    assert.ok(calls.length > 1)
    // The leader is lost during a call whose result nobody records.
    driver = () => new Promise<never>(() => undefined)
    await manager.pass(3000)
    const disposed = loop[Symbol.asyncDispose]()
    driver = () => undefined
    await disposed
    lead()
    await manager.quiet()
    assert.deepEqual([control.get('data').problem, control.get('data').info?.volumeId], ['', 'data'])
  })

  it('do not wait for each other when a driver hangs', async () => {
    driver = (request) =>
      'name' in request && request.name === 'stuck' ? new Promise<never>(() => undefined) : undefined
    await create('stuck')
    await create('data')
    assert.equal(control.get('data').info?.volumeId, 'data')
  })

  it('can be removed if their driver refused to create them, or does not exist', async () => {
    driver = () => {
      throw new StatusError('invalid', 'no such tier')
    }
    await create('data')
    await create('typo', { driver: { name: 'diks', options: {} } })
    assert.match(control.get('typo').problem, /no manager has the storage driver diks: install it/)
    for (const name of ['data', 'typo']) await control.remove(name, false)
    await manager.pass(2000)
    assert.deepEqual(control.list(), [])
  })

  it('are for one task and one node at a time unless they are shared, and tasks say what they wait for', async () => {
    await create('data')
    await run('db', 'data', false, 2)
    assert.equal(manager.running('db').length, 1)
    assert.match(reasons('db').join(), /CSI volume data is in use (by another task|on node n\d)/)
    await create('shared', { accessMode: { ...access, scope: 'multi', sharing: 'onewriter' } })
    await run('writer', 'shared', false, 2)
    await run('reader', 'shared', true, 3)
    assert.deepEqual([manager.running('writer').length, manager.running('reader').length], [1, 3])
    assert.match(reasons('writer').join(), /CSI volume shared has a writer already/)
    await run('lost', 'nowhere')
    assert.equal(reasons('lost').join(), 'no suitable node (CSI volume nowhere not found)')
  })

  describe('with scope multi', () => {
    const runOn = async (name: string, constraint: string, readOnly = false): Promise<void> => {
      const placement = { constraints: [constraint], preferences: [], maxReplicas: 0, platforms: [] }
      const restart = { condition: 'any', delayNs: 0, maxAttempts: 0, windowNs: 0 } as const
      await manager.create(name, { task: taskSpec({ container: withMount('data', readOnly), placement, restart }) })
    }
    const moveLabel = (to: string): Promise<void> =>
      manager.store
        .update((tx) => {
          for (const node of tx.list('node'))
            tx.update('node', { ...node, spec: { ...node.spec, labels: { db: node.id === to ? 'here' : '' } } })
        })
        .then(() => manager.quiet())
    const modes = (): string[] =>
      control
        .get('data')
        .published.map(({ nodeId, readOnly }) => `${nodeId} ${readOnly ? 'reads' : 'writes'}`)
        .sort()
    const share = (sharing: VolumeAccess['sharing']) =>
      create('data', { accessMode: { ...access, scope: 'multi', sharing } })

    for (const sharing of ['none', 'onewriter'] as const)
      it(`and sharing ${sharing} follow a label only after the old task has stopped and its node has let go`, async () => {
        await share(sharing)
        await moveLabel('n1')
        await runOn('db', 'node.labels.db==here')
        manager.agent.behave = () => 'stubborn'
        await moveLabel('n2')
        await manager.pass(120_000, 10_000)
        assert.deepEqual([states('data'), manager.running('db')], [['n1 published'], []])
        let unmounted = (_: CsiAnswer): void => undefined
        driver = ({ call }) => (call === 'release' ? new Promise((resolve) => (unmounted = resolve)) : undefined)
        manager.agent.behave = () => 'run'
        await manager.agent.poke()
        await manager.quiet()
        assert.deepEqual(states('data'), ['n1 pending-node-unpublish'])
        unmounted({})
        await manager.quiet()
        assert.deepEqual([states('data'), manager.running('db')[0]?.nodeId], [['n2 published'], 'n2'])
        assert.deepEqual(reasons('db'), ['assigned node no longer meets constraints'])
      })

    it('are writable on one node at any moment, while their writer moves among the nodes of readers', async () => {
      let writersMax = 0
      using _watch = manager.store.watch((event) => {
        if (event.table === 'volume')
          writersMax = Math.max(writersMax, event.object.published.filter(({ readOnly }) => !readOnly).length)
        return false
      })
      await share('onewriter')
      for (const id of ['n1', 'n2', 'n3']) await runOn(`reader-${id}`, `node.id==${id}`, true)
      assert.ok(calls.includes('publish data for csi2 read-only on n1'), calls.join('\n'))
      await moveLabel('n1')
      await runOn('db', 'node.labels.db==here')
      assert.deepEqual(modes(), ['n1 writes', 'n2 reads', 'n3 reads'])
      await moveLabel('n2')
      assert.deepEqual([modes(), writersMax], [['n1 reads', 'n2 writes', 'n3 reads'], 1])
      const counts = (name: string): number[] => [manager.running(name).length, manager.tasks(name).length]
      assert.deepEqual(['reader-n1', 'reader-n2', 'reader-n3'].map(counts), [
        [1, 3],
        [1, 2],
        [1, 1],
      ])
      assert.deepEqual(reasons('reader-n2'), ['CSI volume data is attached again, because its writer moves'])
    })

    it('get no second writer while the node of the first is down', async () => {
      await share('onewriter')
      await moveLabel('n2')
      await runOn('db', 'node.labels.db==here')
      manager.agent.silent.add('n2')
      await manager.setNode('n2', (node) => ({ ...node, status: { ...node.status, state: 'down' } }))
      await moveLabel('n3')
      assert.match(reasons('db').join(), /data is attached for writing to node n2, which is down: make sure that/)
    })
  })

  it('volumes of a group stand in for one another, where their topology allows it', async () => {
    driver = (request) =>
      request.call === 'create'
        ? {
            info: {
              capacityBytes: 0,
              volumeContext: {},
              volumeId: request.name,
              accessibleTopology: [{ segments: { rack: request.name } }],
            },
          }
        : undefined
    await create('r2', { group: 'pool' })
    await create('r3', { group: 'pool' })
    await run('db', 'group:pool', false, 3)
    assert.deepEqual(
      manager
        .running('db')
        .map(({ nodeId }) => nodeId)
        .sort(),
      ['n2', 'n3'],
    )
    assert.match(reasons('db').join(), /CSI volume r\d cannot be reached from/)
  })

  it('do not keep an update from starting new tasks first', async () => {
    await create('data')
    await run('db', 'data')
    const [old] = manager.running('db')
    await manager.updateSpec('db', (spec) => ({
      ...spec,
      update: {
        parallelism: 1,
        delayNs: 0,
        failureAction: 'pause',
        monitorNs: 0,
        maxFailureRatio: 0,
        order: 'start-first',
      },
      task: { ...spec.task, forceUpdate: 1 },
    }))
    await manager.pass(1000)
    const [task] = manager.running('db')
    assert.ok(task && task.id !== old?.id, manager.table('db').join('\n'))
  })

  it('are for nodes that have the driver, and room for one more', async () => {
    for (const n of [1, 2])
      await manager.setNode(`n${n}`, (node) => {
        const { csi, ...description } = node.description!
        const [driver] = csi!.drivers
        return {
          ...node,
          description: n === 2 ? description : { ...description, csi: { drivers: [{ ...driver!, nodeId: '' }] } },
        }
      })
    await manager.setNode('n3', (node) => {
      const [driver] = node.description!.csi!.drivers
      return { ...node, description: { ...node.description!, csi: { drivers: [{ ...driver!, volumesMax: 1 }] } } }
    })
    await create('a')
    await create('b')
    await run('one', 'a')
    assert.equal(manager.running('one')[0]?.nodeId, 'n3')
    await run('two', 'b')
    assert.match(reasons('two').join(), /missing storage driver disks on 2 nodes/)
    assert.match(reasons('two').join(), /1 node with as many volumes as the storage driver disks allows/)
    await stop('one')
    assert.equal(manager.running('two')[0]?.nodeId, 'n3')
  })

  it('stay with a node that is down until it is removed', async () => {
    await create('data')
    await run('db', 'data')
    const nodeId = manager.running('db')[0]!.nodeId
    manager.agent.silent.add(nodeId)
    await manager.setNode(nodeId, (node) => ({ ...node, status: { ...node.status, state: 'down' } }))
    assert.match(
      reasons('db').join(),
      new RegExp(`data is in use on node ${nodeId}, which is down: make sure that it is off`),
    )
    await manager.store.update((tx) => {
      tx.remove('node', nodeId)
      for (const { id } of tx.tasksByNode(nodeId)) tx.remove('task', id)
    })
    await manager.quiet()
    assert.equal(manager.running('db').length, 1)
    assert.ok(calls.includes(`unpublish data for csi${nodeId.slice(1)} on n1`), calls.join('\n'))
    assert.ok(!calls.some((call) => call.startsWith('release')))
  })

  it('lose their tasks when they are drained, and keep them when they are paused', async () => {
    await create('data')
    await run('db', 'data')
    const change = async (availability: Volume['spec']['availability']): Promise<void> => {
      const { id, meta, spec } = control.get('data')
      await control.update(id, meta.version, { ...spec, availability })
      await manager.quiet()
    }
    await change('pause')
    assert.equal(manager.running('db').length, 1)
    await change('drain')
    assert.equal(manager.running('db').length, 0)
    const ended = manager.tasks('db').find(({ status }) => status.state === TaskState.rejected)
    assert.equal(ended?.status.err, 'attached to volume which is being drained')
    assert.match(reasons('db').join(), /CSI volume data is drained/)
    assert.deepEqual(states('data'), [])
    await change('active')
    assert.equal(manager.running('db').length, 1)
  })

  it('are refused with the reason if their spec is wrong, or a manager does not know them', async () => {
    const refused = (over: Partial<VolumeSpec>, why: RegExp) =>
      assert.rejects(control.create(volumeSpec('data', over)), why)
    await refused({ name: '' }, /name must be provided/)
    await refused({ name: 'group:x' }, /is not a name for a CSI volume/)
    await refused({ driver: { name: 'local', options: {} } }, /driver must be specified/)
    await refused({ requiredBytes: 2, limitBytes: 1 }, /2 bytes or more, and at most 1/)
    await refused(
      {
        secrets: [
          { key: 'a', secret: 'x' },
          { key: 'b', secret: 'y' },
        ],
      },
      /secrets not found: x, y/,
    )
    await manager.store.update((tx) => tx.create('secret', secret('token')))
    await create('data', { secrets: [{ key: 'a', secret: 'token' }] })
    await refused({}, /volume data already exists/)
    const { id, meta, spec } = control.get('data')
    await assert.rejects(control.update(id, meta.version, { ...spec, group: 'other' }), /Group cannot be updated/)
  })
})
