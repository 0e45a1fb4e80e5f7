import { strict as assert } from 'node:assert'
import { must } from '#base/assert.js'
import { listLoneImages } from '#manager/control/lone-images.js'
import type { PathState } from '#model/data/path-gap.js'
import { withPinnedImage } from '#model/images/pinned-image.js'
import { mergeLosses } from '#model/monitoring/host-loss.js'
import { stackLabel } from '#model/stacks/stack.js'
import { TaskState } from '#model/task-state.js'
import { network, networkSpec } from '#test/support/cluster/objects.js'
import { failingOver, ForecastSwarm, gigabytes, volume } from './fixture.js'

const downBecause = (names: string, ...reasons: string[]): string =>
  [`down until you act, because of ${names}`, ...reasons].join(' | ')
const pathsOf = (path: string, states: Record<string, PathState>) => ({
  paths: new Map(Object.entries(states).map(([id, state]) => [id, new Map([[path, state]])])),
})

describe('the forecast of the loss of a host', () => {
  let swarm: ForecastSwarm
  beforeEach(async () => (swarm = await ForecastSwarm.start()))
  afterEach(() => swarm[Symbol.asyncDispose]())

  async function restart(nodes: number, managers: number): Promise<void> {
    await swarm[Symbol.asyncDispose]()
    swarm = await ForecastSwarm.start(nodes, managers)
  }

  async function addDatabase(stack = 'shop', task: object = {}): Promise<void> {
    await swarm.add(`${stack}_db`, { on: 'n1', container: failingOver(`${stack}_rows`), task })
    await swarm.copy(`${stack}_rows`, 'n1', 'n2')
  }

  /** Sets what the nodes report of the service's running tasks. */
  function report(name: string, status: (slot: number) => object): Promise<void> {
    return swarm.manager.store.update((tx) => {
      for (const task of tx.tasksByService(name))
        if (task.status.state === TaskState.running)
          tx.update('task', { ...task, status: { ...task.status, ...status(task.slot) } })
    })
  }

  it('gives the time and the lost writes of an automatic failover, and leaves the store as it is', async () => {
    await addDatabase()
    await swarm.add('shop_web', { replicas: 3 })
    const before = [...swarm.manager.store.snapshot()]
    assert.match(swarm.say('shop', 'n1'), /^back by itself in about 90 s, without the last 70 s of writes$/)
    assert.deepEqual(swarm.loss('shop', 'n1').Interrupted, ['shop_db'])
    assert.equal(swarm.say('shop', 'n2'), 'keeps running')
    assert.deepEqual([...swarm.manager.store.snapshot()], before)
    assert.deepEqual(swarm.warnings(), [])
  })

  it('gives the age of a copy that is late', async () => {
    await addDatabase()
    await swarm.manager.pass(200_000, 10_000)
    assert.match(swarm.say('shop', 'n1'), /without the last 270 s of writes/)
  })

  it('names and warns of the services that the failover of a database leaves behind', async () => {
    await addDatabase()
    await swarm.add('shop_web', { on: 'n1', container: { Mounts: [volume('shop_uploads')] } })
    await swarm.add('shop_redis', { on: 'n1', container: { Mounts: [volume('shop_cache', { 'skep.copies': '2' })] } })
    await swarm.copy('shop_cache', 'n1', 'n3')
    const reason = 'redis stays down: the standby copy of cache waits for your command.'
    assert.equal(
      swarm.say('shop', 'n1'),
      downBecause('redis and web', reason, 'web stays down: the volume uploads has no standby copy.'),
    )
    assert.deepEqual(swarm.warnings(), [
      `shop would not survive the loss of n1, although it asks for failover. ${reason}`,
    ])
  })

  it('does not warn while a first copy is on its way, but once it has failed', async () => {
    await swarm.add('shop_db', { on: 'n1', container: failingOver('shop_rows') })
    const waiting = downBecause('db', 'db stays down: the first standby copy of rows is on its way.')
    assert.deepEqual([swarm.say('shop', 'n1'), swarm.warnings()], [waiting, []])
    await swarm.copy('shop_rows', 'n1', 'n2', { last: undefined })
    assert.deepEqual([swarm.say('shop', 'n1'), swarm.warnings()], [waiting, []])
    await swarm.copy('shop_rows', 'n1', 'n2', { last: undefined, error: 'no room' })
    assert.match(swarm.warnings().join(), /no standby copy of rows could take over \(no room\)/)
  })

  it('does not warn during an update, or of a stack that asks for nothing', async () => {
    await addDatabase()
    for (const stack of ['shop', 'blog'])
      await swarm.add(`${stack}_web`, { container: { Mounts: [volume(`${stack}_uploads`)] } })
    assert.equal(swarm.warnings().length, 1)
    swarm.manager.agent.behave = () => 'hang'
    await swarm.manager.updateSpec('shop_web', (spec) => ({ ...spec, task: { ...spec.task, forceUpdate: 1 } }))
    await swarm.manager.pass(1_000)
    assert.deepEqual(swarm.warnings(), [])
  })

  it('knows that a paused node takes no promoted copy', async () => {
    await addDatabase()
    await swarm.setAvailability('n2', 'pause')
    assert.match(swarm.say('shop', 'n1'), /^down until you act.*on n2, which takes no tasks/)
  })

  it('counts the quorum: nothing is replaced, and a fence stops a task on a host that works', async () => {
    await restart(3, 1)
    await swarm.add('shop_db', { on: 'n2', container: failingOver('shop_rows') })
    await swarm.add('blog_web', { on: 'n1' })
    await swarm.add('wiki_web', { on: 'n2' })
    await swarm.add('news_web', { replicas: 3 })
    assert.deepEqual(
      ['shop', 'blog', 'wiki', 'news'].map((stack) => swarm.say(stack, 'n1')),
      [
        downBecause('the quorum', 'db stays down: the managers would have no quorum.'),
        downBecause('the quorum', 'web stays down: the managers would have no quorum.'),
        'keeps running',
        'keeps running, with fewer replicas of web, and some requests fail until the managers have a quorum',
      ],
    )
  })

  it('counts a manager that is down, and leaves the warning to its problem', async () => {
    await addDatabase()
    await swarm.manager.setNode('n3', (node) => ({ ...node, status: { ...node.status, state: 'down' } }))
    assert.deepEqual(
      mergeLosses(swarm.forecast(['shop']).get('shop') ?? []).map(({ Hosts, Causes }) => [Hosts, Causes[0]?.Kind]),
      [[['n1', 'n2'], 'quorum']],
    )
    assert.deepEqual(swarm.warnings(), [])
  })

  it('counts the room on the standby node, and on all others', async () => {
    await addDatabase('shop', gigabytes(5))
    await swarm.add('blog_web', { on: 'n2', task: gigabytes(4) })
    assert.match(
      swarm.say('shop', 'n1'),
      /db stays down: n2, which has its standby copy, has no room for its reservations/,
    )
    assert.match(swarm.say('blog', 'n2'), /^back by itself in about 30 s$/)
    await swarm.add('wiki_web', { on: 'n3', task: gigabytes(5) })
    assert.match(swarm.say('blog', 'n2'), /web stays down: no other host has room for its reservations/)
  })

  it('says so if it is chance which of two tasks gets the only room', async () => {
    for (const stack of ['shop', 'blog']) await swarm.add(`${stack}_web`, { on: 'n1', task: gigabytes(4) })
    await swarm.add('wiki_a', { on: 'n2', task: gigabytes(5) })
    await swarm.add('wiki_b', { on: 'n3', task: gigabytes(3) })
    for (const stack of ['shop', 'blog'])
      assert.match(swarm.say(stack, 'n1'), /^may be down until you act.*web may stay down/)
  })

  it('counts a task that has no room beside its volume, and would get some by the failover', async () => {
    await swarm.add('blog_db', { on: 'n1', container: failingOver('blog_rows') })
    await swarm.copy('blog_rows', 'n1', 'n2')
    await addDatabase('shop', gigabytes(5))
    await swarm.manager.updateSpec('blog_db', (spec) => ({
      ...spec,
      task: { ...spec.task, resources: swarm.manager.service('shop_db').spec.task.resources },
    }))
    await swarm.manager.pass(3_000, 1_000)
    assert.match(swarm.say('shop', 'n1'), /^may be down until you act/)
  })

  it('counts constraints, host ports, limits of replicas and restart policies', async () => {
    const port = { TargetPort: 80, PublishedPort: 80, PublishMode: 'host' }
    await swarm.add('pinned_web', { task: { Placement: { Constraints: ['node.hostname==n1'] } } })
    await swarm.add('port_web', {
      on: 'n1',
      ports: [port],
      task: { Placement: { Constraints: ['node.hostname!=n3'] } },
    })
    await swarm.add('rival_web', { on: 'n2' })
    await swarm.manager.store.update((tx) => {
      const [own, rival] = ['port_web', 'rival_web'].map((id) => must(tx.tasksByService(id)[0], 'it runs'))
      if (rival) tx.update('task', { ...rival, endpoint: own?.endpoint })
    })
    assert.equal(swarm.loss('port', 'n1').Causes[0]?.Kind, 'host-port')
    await swarm.add('spread_web', { replicas: 3, task: { Placement: { MaxReplicas: 1 } } })
    await swarm.add('once_web', { on: 'n1', task: { RestartPolicy: { Condition: 'none' } } })
    assert.deepEqual(
      ['pinned', 'once'].map((stack) => swarm.loss(stack, 'n1').Causes[0]?.Kind),
      ['constraint', 'restart'],
    )
    assert.equal(swarm.say('spread', 'n1'), 'keeps running, with fewer replicas of web')
  })

  it('waits 15 minutes for the host whose port a single replica has', async () => {
    await swarm.add(
      'shop_web',
      { on: 'n1', ports: [{ TargetPort: 80, PublishedPort: 80, PublishMode: 'host' }] },
      (spec) => ({
        ...spec,
        defaults: { silent: [], role: 'host-port' },
      }),
    )
    assert.equal(swarm.say('shop', 'n1'), 'back by itself in about 16 minutes')
  })

  it('counts the paths that other hosts lack', async () => {
    const Mounts = [{ Type: 'bind', Source: '/etc/app.conf', Target: '/app.conf', ReadOnly: true }]
    await swarm.add('shop_web', { on: 'n1', container: { Mounts } })
    const say = (n3: PathState): string =>
      swarm.say('shop', 'n1', pathsOf('/etc/app.conf', { n1: 'file', n2: 'missing', n3 }))
    assert.equal(say('missing'), downBecause('web', 'web stays down: no other host has /etc/app.conf.'))
    assert.match(say('file'), /^back by itself/)
  })

  it('knows that a task waits for its directory, whichever client has deployed it', async () => {
    const container = { Mounts: [{ Type: 'bind', Source: '/srv/rows', Target: '/rows' }] }
    const data = {
      containerId: 'c',
      pid: 1,
      exitCode: 0,
      imageVolume: '',
      data: { directoryMounts: [0], imageVolumes: [] },
    }
    for (const stack of ['shop', 'old']) {
      await swarm.add(`${stack}_db`, { on: 'n1', container, hasDefaults: stack === 'shop' })
      await report(`${stack}_db`, () => ({ container: data }))
    }
    await swarm.manager.pass(3_000, 1_000)
    const paths = pathsOf('/srv/rows', { n1: 'directory', n2: 'directory', n3: 'missing' })
    assert.equal(
      swarm.say('shop', 'n1', paths),
      downBecause('db', 'db stays down: its data is in the directory /srv/rows.'),
    )
    assert.equal(swarm.say('old', 'n1', paths), swarm.say('shop', 'n1', paths))
  })

  it('names all directories that keep a task on its host', async () => {
    const Mounts = ['/rows', '/files'].map((Target) => ({ Type: 'bind', Source: `/srv${Target}`, Target }))
    const data = { directoryMounts: [0, 1], imageVolumes: [] }
    await swarm.add('shop_db', { on: 'n1', container: { Mounts }, hasDefaults: true })
    await report('shop_db', () => ({ container: { containerId: 'c', pid: 1, exitCode: 0, imageVolume: '', data } }))
    await swarm.manager.pass(3_000, 1_000)
    assert.equal(
      swarm.say('shop', 'n1', pathsOf('/srv/rows', { n1: 'directory', n2: 'directory', n3: 'missing' })),
      downBecause('db', 'db stays down: its data is in the directory /srv/rows, and in /srv/files.'),
    )
  })

  it('names the directory behind a volume with o=bind', async () => {
    const VolumeOptions = { DriverConfig: { Options: { type: 'none', o: 'bind', device: '/srv/rows' } } }
    const container = { Mounts: [{ Type: 'volume', Source: 'rows', Target: '/rows', VolumeOptions }] }
    const data = { directoryMounts: [0], imageVolumes: [] }
    await swarm.add('shop_db', { on: 'n1', container, hasDefaults: true })
    await report('shop_db', () => ({ container: { containerId: 'c', pid: 1, exitCode: 0, imageVolume: '', data } }))
    await swarm.manager.pass(3_000, 1_000)
    assert.equal(
      swarm.say('shop', 'n1', pathsOf('/srv/rows', { n1: 'directory', n2: 'directory', n3: 'missing' })),
      downBecause('db', 'db stays down: its data is in the directory /srv/rows.'),
    )
  })

  it('counts an image that only the lost host has', async () => {
    const builds = [{ platform: 'linux/amd64', id: 'sha256:1' }]
    await swarm.add('shop_web', { on: 'n1' }, (spec) => ({
      ...spec,
      task: withPinnedImage(spec.task, { builds, taggedAtMs: 0 }),
    }))
    const say = (...holders: string[]): string =>
      swarm.say('shop', 'n1', {
        loneImages: listLoneImages(swarm.view, { isComplete: true, holdersOf: () => holders }),
      })
    assert.equal(say('n1'), downBecause('web', 'web stays down: no other host has its image app:1.'))
    assert.match(say('n1', 'n3'), /^back by itself/)
  })

  it('follows the stacks that one needs through others, also in a circle', async () => {
    await swarm.manager.store.update((tx) => {
      tx.create('network', network('shared'))
      tx.create(
        'network',
        network('api_default', { spec: networkSpec('api_default', { labels: { [stackLabel]: 'api' } }) }),
      )
    })
    const on = (...targets: string[]): object => ({ Networks: targets.map((Target) => ({ Target })) })
    await swarm.add('base_db', {
      on: 'n1',
      container: { Mounts: [volume('base_rows')], Env: ['HOOK=http://api_web/'] },
      task: on('shared'),
    })
    await swarm.add('api_web', { on: 'n2', container: { Env: ['DB_HOST=base_db'] }, task: on('shared', 'api_default') })
    await swarm.add('shop_web', { on: 'n3', task: on('api_default') })
    await swarm.add('blog_web', { on: 'n3', task: on('shared') })
    assert.equal(
      swarm.say('shop', 'n1'),
      downBecause('web', 'web stays down: it needs the service api_web, whose stack would be down.'),
    )
    assert.equal(swarm.say('shop', 'n2'), 'back by itself in about 30 s')
    assert.equal(swarm.say('blog', 'n1'), 'keeps running')
  })

  it('leaves a cluster to its own failover, unless the host has most of its members', async () => {
    const shape = {
      replicas: 3,
      labels: { 'skep.cluster': 'true' },
      container: { Mounts: [volume('rows-{{.Task.Slot}}')] },
    }
    await swarm.add('shop_db', shape)
    assert.equal(swarm.say('shop', 'n1'), 'keeps running, with fewer replicas of db')
    await swarm.add('blog_db', { ...shape, on: 'n1', container: { Mounts: [volume('posts-{{.Task.Slot}}')] } })
    assert.equal(swarm.say('blog', 'n1'), downBecause('db', 'db stays down: too few members of db would be left.'))
  })

  it('counts a site whose name points only at the host', async () => {
    await swarm.add('shop_web', { replicas: 3 })
    const facts = { loneNames: [{ name: 'shop.test', serviceId: 'shop_web', nodeId: 'n2' }] }
    assert.equal(
      swarm.say('shop', 'n2', facts),
      downBecause('shop.test', 'web gets no visitors: shop.test points only at n2.'),
    )
    assert.equal(swarm.say('shop', 'n1', facts), 'keeps running')
  })

  it('says nothing of a stack that is stopped or down, with one host, or while a node is about to be down', async () => {
    await swarm.add('stopped_web', { replicas: 0 })
    await swarm.add('stuck_web', { task: gigabytes(9) })
    await swarm.add('shop_web')
    assert.deepEqual([...swarm.forecast(['stopped', 'stuck', 'shop']).keys()], ['shop'])
    await swarm.manager.setNode('n3', (node) => ({ ...node, status: { ...node.status, state: 'unknown' } }))
    assert.equal(swarm.forecast(['shop']).size, 0)
    await restart(1, 1)
    await swarm.add('shop_web')
    assert.equal(swarm.forecast(['shop']).size, 0)
  })

  for (const hosts of [50, 3])
    it(`has at most three results for each of 100 stacks on ${hosts} hosts`, async () => {
      await restart(hosts, 3)
      const stacks = Array.from({ length: 100 }, (_, at) => `s${at}`)
      const task = { Resources: { Reservations: { MemoryBytes: 2 ** 20 } } }
      for (const stack of stacks)
        for (const [name, shape] of Object.entries({
          db: { container: failingOver(`${stack}_rows`) },
          web: { replicas: 3 },
          worker: {},
          cache: {},
        }))
          await swarm.manager.create(
            `${stack}_${name}`,
            ForecastSwarm.describe(`${stack}_${name}`, { ...shape, task, hasDefaults: true }),
          )
      await swarm.manager.pass(3_000, 1_000)
      for (const { volume: name, nodeId } of swarm.view.list('volumeLocation'))
        await swarm.copy(name, nodeId, nodeId === 'n1' ? 'n2' : 'n1')
      const results = [...swarm.forecast(stacks).values()].map(mergeLosses)
      assert.equal(results.length, 100)
      assert.ok(results.every((losses) => losses.length <= 3 && losses[0]?.LossSeconds !== undefined))
    }).timeout(120_000)
})
