import { strict as assert } from 'node:assert'
import { answerSnapshots } from '#test/support/data/snapshot-answers.js'
import { must } from '#base/assert.js'
import { delay } from '#base/clock.js'
import { locationCheckerLoop } from '#manager/data/locations/location-checker.js'
import { recordMissingVolume } from '#manager/data/rules/vanished-volumes.js'
import { holdersMax } from '#manager/data/rules/volume-homes.js'
import { jobLoops } from '#manager/orchestrator/jobs/loop.js'
import type { MountSpec } from '#model/containers/container-spec.js'
import type { Control } from '#model/control.js'
import type { VolumeData, VolumeKind, VolumeReport } from '#model/data/volume-location.js'
import type { Node } from '#model/node.js'
import { questions } from '#model/questions/questions.js'
import { currentRelease } from '#model/release.js'
import type { ServiceSpec } from '#model/service.js'
import { TaskState } from '#model/task-state.js'
import { nodesAnswering } from '#test/support/cluster/asked-nodes.js'
import { TestManager, testNode } from '#test/support/cluster/manager-loops.js'
import { containerSpec, serviceSpec, taskSpec } from '#test/support/cluster/objects.js'
import { controlFixture, refused } from '../control/fixture.js'

interface Settings extends Partial<Pick<ServiceSpec, 'labels' | 'mode' | 'update'>> {
  source?: string
  driver?: { name: string; options: Record<string, string> }
  image?: string
  on?: string
  maxReplicas?: number
}

function withVolume(
  name: string,
  { source = 'data', driver, image = 'db:1', on, maxReplicas = 0, ...over }: Settings = {},
): ServiceSpec {
  const volume = driver && { noCopy: false, labels: {}, subpath: '', driver }
  const mount: MountSpec = {
    type: 'volume',
    source,
    target: '/data',
    readOnly: false,
    consistency: '',
    ...(volume && { volume }),
  }
  const placement = { constraints: on ? [`node.id==${on}`] : [], preferences: [], maxReplicas, platforms: [] }
  return serviceSpec(name, {
    ...over,
    task: taskSpec({ container: containerSpec({ image, mounts: [mount] }), placement }),
  })
}

const replicas = (count: number): Settings => ({ mode: { kind: 'replicated', replicas: count } })
const apart = (count: number): Settings => ({ ...replicas(count), maxReplicas: 1 })
const fresh: Settings = { labels: { 'skep.volume-policy': 'fresh' } }
const job: Settings = { mode: { kind: 'replicatedJob', maxConcurrent: 1, totalCompletions: 1 } }
const perSlot: Settings = { source: 'data-{{.Task.Slot}}' }

describe('a service with a local volume', () => {
  let manager: TestManager
  let control: Control
  beforeEach(async () => {
    manager = await TestManager.lead(3)
    manager.leaveOut('volume location checker')
    control = controlFixture(Object.assign({}, manager, { cluster: manager.raft })).control
  })
  afterEach(() => manager[Symbol.asyncDispose]())

  const settle = (): Promise<void> => manager.pass(12_000, 1_000)
  const idOf = (name: string): string => must(manager.store.view().byName('service', name), `${name} exists`).id
  const nodesOf = (name: string): string[] => manager.running(idOf(name)).map(({ nodeId }) => nodeId)
  const nodeOf = (name: string): string => must(nodesOf(name)[0], `${name} runs`)
  const errorOf = (name: string): string | undefined =>
    manager
      .tasks(idOf(name))
      .find((task) => task.status.state === TaskState.pending && task.desiredState <= TaskState.complete)?.status.err
  const records = (): string[] =>
    manager.store
      .view()
      .list('volumeLocation')
      .map(({ id, nodeId }) => `${id} ${nodeId}`)
  const warningsOf = (name: string): Promise<string> =>
    control.volumeWarnings({ serviceId: idOf(name) }).then((all) => all.join('\n'))

  async function deploy(name: string, settings?: Settings): Promise<void> {
    const old = manager.store.view().byName('service', name)
    const spec = withVolume(name, settings)
    await (old ? control.updateService(old.id, old.meta.version, spec, false) : control.createService(spec))
    await settle()
  }
  async function change(id: string, edit: (node: Node) => Partial<Node>): Promise<void> {
    await manager.setNode(id, (node) => ({ ...node, ...edit(node) }))
    await settle()
  }
  const setAvailability = (id: string, availability: 'active' | 'drain' | 'pause'): Promise<void> =>
    change(id, ({ spec }) => ({ spec: { ...spec, availability } }))
  async function setState(id: string, state: 'down' | 'ready'): Promise<void> {
    manager.agent.silent[state === 'down' ? 'add' : 'delete'](id)
    await change(id, ({ status }) => ({ status: { ...status, state } }))
    await manager.agent.poke()
    await settle()
  }
  /** Makes the node the last that the scheduler would choose. */
  const crowd = async (id: string): Promise<void> => {
    const placement = { constraints: [`node.id==${id}`], preferences: [], maxReplicas: 0, platforms: [] }
    await manager.create(`crowd-${id}`, { mode: { kind: 'replicated', replicas: 5 }, task: taskSpec({ placement }) })
  }

  it('stays on its node in an update, after a crash, and after scaling to 0 and back', async () => {
    await deploy('db')
    const home = nodeOf('db')
    await crowd(home)
    await deploy('db', { image: 'db:2' })
    assert.deepEqual(
      manager.running(idOf('db')).map(({ spec }) => spec.container?.image),
      ['db:2'],
    )
    assert.deepEqual(nodesOf('db'), [home])
    for (let crash = 0; crash < 7; crash++) {
      await manager.agent.end(must(manager.running(idOf('db'))[0], 'it runs').id, TaskState.failed)
      await settle()
      assert.deepEqual(nodesOf('db'), [home])
    }
    await deploy('db', replicas(0))
    await deploy('db')
    assert.deepEqual(nodesOf('db'), [home])
  })

  it('returns to its node when it is removed and created again, also under another name', async () => {
    await deploy('db')
    const home = nodeOf('db')
    await crowd(home)
    for (const [old, next] of [
      ['db', 'db'],
      ['db', 'postgres'],
    ] as const) {
      await control.removeService(old)
      await settle()
      await deploy(next)
      assert.deepEqual(nodesOf(next), [home])
    }
  })

  it('waits while its node is drained or down, and says for what', async () => {
    await deploy('db')
    const home = nodeOf('db')
    await setAvailability(home, 'drain')
    assert.deepEqual(nodesOf('db'), [])
    const error = `no suitable node (${home} holds its volume data, but is drained). Run "skep node update --availability active ${home}". Or move the volume with "skep volume move data NODE"`
    assert.equal(errorOf('db'), error)
    assert.deepEqual(await control.volumeWarnings({ nodeId: home }), [`new tasks of db.1 wait: ${error}`])
    await setAvailability(home, 'active')
    assert.deepEqual(nodesOf('db'), [home])
    assert.deepEqual(await control.volumeWarnings({ nodeId: home }), [])
    await setState(home, 'down')
    assert.match(errorOf('db') ?? '', /holds its volume data, but is down\)/)
    await setState(home, 'ready')
    assert.deepEqual(nodesOf('db'), [home])
  })

  it('waits for a node that was removed, until the policy is fresh, and then stays on its new node', async () => {
    await deploy('db')
    const lost = nodeOf('db')
    await setState(lost, 'down')
    await control.removeNode(lost, false)
    await settle()
    assert.match(errorOf('db') ?? '', new RegExp(`${lost} holds its volume data, but was removed from the swarm`))
    assert.equal((await control.volumeWarnings({ nodeId: lost })).length, 1)
    await deploy('db', fresh)
    const home = nodeOf('db')
    assert.match(await warningsOf('db'), /with the volume policy fresh, new tasks of db may start without the data/)
    await crowd(home)
    await deploy('db', { image: 'db:2' })
    assert.deepEqual(nodesOf('db'), [home])
    assert.deepEqual(records(), [`data/db ${home}`])
  })

  it('keeps running where it is if new constraints exclude its node', async () => {
    await deploy('db', { on: 'n1' })
    await deploy('db', { on: 'n2' })
    assert.deepEqual(
      nodesOf('db').filter((id) => id !== 'n1'),
      [],
    )
    assert.match(
      errorOf('db') ?? '',
      /n1 holds its volume data, but cannot take it: scheduling constraints not satisfied/,
    )
    assert.match(await warningsOf('db'), /n1 holds its volume data, but does not meet its constraints/)
  })

  it('does not return to the old copy after a move, under an earlier name, a new one, or as a job', async () => {
    await deploy('first', { on: 'n1' })
    await control.removeService('first')
    await deploy('second')
    await deploy('backup', job)
    await deploy('second', { ...fresh, on: 'n2' })
    await deploy('second', { on: 'n2' })
    for (const name of ['second', 'backup']) await control.removeService(name)
    await crowd('n2')
    for (const [name, settings] of [['backup', job], ['first'], ['third']] as const) {
      await deploy(name, settings)
      assert.deepEqual(nodesOf(name), ['n2'], name)
      await control.removeService(name)
    }
  })

  it('takes the newest copy that removed services have left, unless one of them had its name', async () => {
    for (const [name, on] of Object.entries({ a: 'n1', b: 'n2', c: 'n3' })) await deploy(name, { on })
    for (const name of ['a', 'b', 'c']) await control.removeService(name)
    await deploy('d')
    await deploy('b')
    assert.deepEqual([nodeOf('d'), nodeOf('b')], ['n3', 'n2'])
  })

  it('finds its record among those of very many services with a volume of that name', async function () {
    this.timeout(120_000)
    await deploy('z', { on: 'n2' })
    await control.removeService('z')
    await Promise.all(
      Array.from({ length: holdersMax }, (_, at) => control.createService(withVolume(`a${at}`, { on: 'n1' }))),
    )
    await settle()
    await deploy('z')
    assert.deepEqual(nodesOf('z'), ['n2'])
  })

  it('warns if its constraints exclude the node on which a job has filled the volume', async () => {
    await deploy('init', { ...job, on: 'n1' })
    const services = [withVolume('db', { on: 'n2' })]
    const { changes } = await control.plan({ secrets: [], configs: [], networks: [], services, removedServices: [] })
    assert.match(changes[0]?.warnings.join() ?? '', /^db starts without the data of the volume data, which is on n1/)
  })

  it('names the command that takes it to a host that has joined again', async () => {
    await deploy('db', { on: 'n1' })
    await setState('n1', 'down')
    await manager.store.update((tx) => tx.create('node', { ...testNode('n1'), id: testNode('again').id }))
    await settle()
    const remedy = /If the new node n1 is the same host, run "skep volume restore data --id data --node n1"/
    assert.match(errorOf('db') ?? '', remedy)
    await control.removeNode(testNode('n1').id, true)
    await settle()
    assert.match(errorOf('db') ?? '', remedy)
  })

  it('can be asked for its waits alone', async () => {
    await deploy('db', { ...replicas(2), source: 'shared' })
    assert.deepEqual(await control.volumeWarnings({ serviceId: idOf('db'), onlyWaits: true }), [])
    await deploy('one')
    await setAvailability(nodeOf('one'), 'drain')
    assert.equal((await control.volumeWarnings({ serviceId: idOf('one'), onlyWaits: true })).length, 1)
  })

  it('keeps each slot with a volume of its own on its node, and scales down from the highest slot', async () => {
    await deploy('db', { ...perSlot, ...replicas(3) })
    const homes = nodesOf('db')
    await crowd(must(homes[0], 'slot 1 runs'))
    await deploy('db', { ...perSlot, ...replicas(3), image: 'db:2' })
    await settle()
    assert.deepEqual(nodesOf('db'), homes)
    await setAvailability(must(homes[0], 'slot 1 runs'), 'drain')
    assert.deepEqual(nodesOf('db'), homes.slice(1))
    await deploy('db', { ...perSlot, ...replicas(1), image: 'db:2' })
    await setAvailability(must(homes[0], 'slot 1 runs'), 'active')
    assert.deepEqual(nodesOf('db'), homes.slice(0, 1))
    await deploy('db', { ...perSlot, ...replicas(3), image: 'db:2' })
    assert.deepEqual(nodesOf('db'), homes)
    assert.match(await warningsOf('db'), /^the replicas of db have a volume each\. If they form a quorum.*$/)
  })

  it('has all its replicas on the node of the volume, also outside a stack', async () => {
    await deploy('db', replicas(2))
    const [home] = nodesOf('db')
    await deploy('db', replicas(3))
    assert.deepEqual([nodesOf('db'), await warningsOf('db')], [[home, home, home], ''])
  })

  it('warns when it is scaled up to a node each, and keeps the replica with the data when it is scaled down again', async () => {
    await deploy('db')
    const home = nodeOf('db')
    await deploy('db', apart(3))
    assert.match(
      await warningsOf('db'),
      /the 3 replicas of db use the local volume data, which is not shared between nodes/,
    )
    await setAvailability(home, 'drain')
    await deploy('db')
    assert.deepEqual(nodesOf('db'), [])
    await setAvailability(home, 'active')
    assert.deepEqual(nodesOf('db'), [home])
  })

  it('keeps the replica with the data in scaling down, also if that is not the first slot', async () => {
    await deploy('db', apart(2))
    const [first, second] = manager.running(idOf('db'))
    // Scaling down removes a slot that has no node first.
    for (const id of ['n1', 'n2', 'n3']) await setAvailability(id, 'pause')
    await setAvailability(must(first, 'slot 1 runs').nodeId, 'drain')
    await deploy('db')
    for (const id of ['n1', 'n2', 'n3']) await setAvailability(id, 'active')
    await deploy('db', apart(3))
    await deploy('db')
    assert.deepEqual(
      manager.running(idOf('db')).map(({ id }) => id),
      [second?.id],
    )
  })

  it('shares a node with the services and jobs that use the same volume, also if they are created together', async () => {
    await Promise.all(
      [withVolume('app'), withVolume('web'), withVolume('backup', job)].map((spec) => control.createService(spec)),
    )
    await settle()
    assert.deepEqual([nodeOf('web'), nodeOf('backup')], [nodeOf('app'), nodeOf('app')])
  })

  it('lets constraints give services volumes of one name on different nodes', async () => {
    for (const on of ['n1', 'n2']) await deploy(`db-${on}`, { on })
    assert.equal(await warningsOf('db-n2'), '')
    await crowd('n2')
    await deploy('db-n2', { image: 'db:2' })
    assert.deepEqual([nodeOf('db-n1'), nodeOf('db-n2')], ['n1', 'n2'])
  })

  it('warns, also in the plan, if it is created again with constraints that exclude its data', async () => {
    await deploy('db', { on: 'n1' })
    await control.removeService('db')
    await settle()
    const services = [withVolume('db', { on: 'n2' })]
    const { changes } = await control.plan({ secrets: [], configs: [], networks: [], services, removedServices: [] })
    assert.deepEqual(changes[0]?.warnings, [
      'db starts without the data of the volume data, which is on n1. Its constraints exclude that node: change them, or move the volume',
    ])
  })

  it('says in the plan that its new task would wait', async () => {
    await deploy('db')
    await setAvailability(nodeOf('db'), 'pause')
    const services = [withVolume('db', { image: 'db:2' })]
    const { changes } = await control.plan({ secrets: [], configs: [], networks: [], services, removedServices: [] })
    assert.match(changes[0]?.problem ?? '', /holds its volume data, but is paused/)
  })

  it('is not tied to a node that rejected its first task', async () => {
    manager.agent.behave = ({ nodeId }) => (nodeId === 'n1' ? 'reject' : 'run')
    await deploy('db', { on: 'n1' })
    await deploy('db', { on: 'n2' })
    assert.deepEqual(nodesOf('db'), ['n2'])
  })

  it('warns of start-first', async () => {
    const update = {
      parallelism: 1,
      delayNs: 0,
      failureAction: 'pause',
      maxFailureRatio: 0,
      order: 'start-first',
    } as const
    await deploy('db', { update })
    assert.match(await warningsOf('db'), /two tasks of db will have the volume data open at the same time/)
  })

  it('is refused with an unknown policy', () =>
    refused(
      'invalid',
      'invalid volume policy "keep"',
      control.createService(withVolume('db', { labels: { 'skep.volume-policy': 'keep' } })),
    ))

  for (const [what, settings] of Object.entries({
    'the policy fresh': fresh,
    'an NFS volume': { driver: { name: 'local', options: { type: 'nfs', device: ':/export', o: 'addr=files' } } },
    'an anonymous volume for a cache': { ...fresh, source: '' },
    'a volume for each task': { source: 'data-{{.Task.ID}}' },
    'a volume for each node': { source: 'data-{{.Node.Hostname}}' },
    'two replicas that share the name, and have a node each': apart(2),
  } satisfies Record<string, Settings>)) {
    it(`leaves a drained node with ${what}`, async () => {
      await deploy('db', settings)
      const before = nodesOf('db')
      await setAvailability(nodeOf('db'), 'drain')
      assert.equal(nodesOf('db').length, before.length)
      assert.deepEqual(records(), [])
    })
  }

  it('gets its record from a new leader that finds none', async () => {
    await deploy('db', { on: 'n1' })
    await manager.stop()
    await manager.store.update((tx) => tx.remove('volumeLocation', 'data/db'))
    manager.start()
    await settle()
    assert.deepEqual(records(), ['data/db n1'])
  })

  it('warns of a job without its constraints before it has a task, as in the deployment that creates both', async () => {
    await manager.stop()
    await deploy('init', job)
    await deploy('db', { on: 'n2' })
    assert.match(await warningsOf('db'), /^the job init may fill the volume data/)
  })

  it('warns of a job that lacks its constraints and may be placed before it', async () => {
    await manager.stop()
    const loop = jobLoops({ ...manager.deps, askNode: manager.askNode })
    for (const one of loop) one.start()
    await deploy('init', job)
    await deploy('db', { on: 'n2' })
    for (const one of loop) await one[Symbol.asyncDispose]()
    assert.match(await warningsOf('db'), /^the job init may fill the volume data on a different node than db/)
  })

  describe('that is older than the service', () => {
    /** A node without an entry never answers. */
    async function haveVolumes(byNode: Record<string, string[]>): Promise<void> {
      for (const id of ['n1', 'n2', 'n3'])
        await change(id, ({ description }) => ({
          description: { ...must(description, 'it is described'), engineVersion: currentRelease },
        }))
      const askNode: Control['askNode'] = async (id, _, body, signal) => {
        const present = byNode[id]
        if (!present) await delay(manager.clock, 60_000, signal)
        const names = JSON.parse(Buffer.from(body).toString()) as string[]
        return Buffer.from(JSON.stringify(names.map((name) => (present?.includes(name) ? 'local' : 'missing'))))
      }
      control = controlFixture(Object.assign({}, manager, { cluster: manager.raft }), {
        askNode: answerSnapshots(manager.clock, askNode),
      }).control
    }

    it('goes to the only node that has the volume, also if another does not answer', async () => {
      await haveVolumes({ n1: [], n2: ['data'] })
      await crowd('n2')
      await Promise.all([control.createService(withVolume('db')), settle()])
      assert.deepEqual(nodesOf('db'), ['n2'])
    })

    it('finds the volume of each slot', async () => {
      await haveVolumes({ n1: ['data-3'], n2: [], n3: ['data-1', 'data-2'] })
      await deploy('db', { ...perSlot, ...replicas(3) })
      assert.deepEqual(nodesOf('db'), ['n3', 'n3', 'n1'])
    })

    it('is refused if a node for its task lacks a volume that its file calls external', async () => {
      await haveVolumes({ n1: ['data', 'twice'], n2: ['other', 'twice'], n3: [] })
      const plan = async (source: string, settings: Settings = {}): Promise<string> => {
        const labels = { 'skep.external-volumes': source, ...settings.labels }
        const services = [withVolume('db', { ...settings, source, labels })]
        return (
          await control.plan({ secrets: [], configs: [], networks: [], removedServices: [], services })
        ).errors.join()
      }
      assert.match(await plan('typo'), /external volume typo of db is missing on n1, n2, n3\. Check its name/)
      assert.match(await plan('twice'), /missing on n3\. .*or constrain the service to n1, n2$/)
      assert.deepEqual([await plan('data'), await plan('twice', { on: 'n2' }), await plan('typo', fresh)], ['', '', ''])
      await setAvailability('n3', 'drain')
      assert.equal(await plan('twice'), '')
      await deploy('db')
      assert.match(await plan('other'), /other of db is missing on n1\. .*constrain the service to n2$/)
    })

    it('says in plans and updates which volumes will start empty', async () => {
      const present = { n1: ['data', 'twice'], n2: ['other', 'twice'], n3: [] }
      await haveVolumes(present)
      const plan = async (settings: Settings): Promise<string> => {
        const request = { secrets: [], configs: [], networks: [], removedServices: [] }
        const { changes } = await control.plan({ ...request, services: [withVolume('db', settings)] })
        return changes.flatMap(({ warnings }) => warnings).join('\n')
      }
      assert.equal(await plan({}), '')
      assert.equal(
        await plan({ source: 'new' }),
        'the volume new of db starts empty. If it should have data, check its name',
      )
      assert.match(await plan({ source: 'twice' }), /starts empty if its task goes to n3, though .* on n1, n2:/)
      assert.match(
        await plan({ ...perSlot, ...replicas(2) }),
        /^.*data-1 of db starts empty.*\n.*data-2 of db starts empty.*$/,
      )
      await deploy('db')
      assert.equal(await plan({ image: 'db:2' }), '')
      assert.match(await plan({ source: 'other', on: 'n1' }), /other of db starts empty, though .* on n2:/)
      await setState('n2', 'down')
      assert.match(await plan({ source: 'other' }), /starts empty. .*check n2, where it was not looked for$/)
      await deploy('db', replicas(0))
      assert.equal(await plan({}), '')
      present.n1.length = 0
      const { id, meta } = await control.getService('db')
      const { warnings } = await control.updateService(id, meta.version, withVolume('db'), false)
      assert.match(warnings?.join() ?? '', /data of db starts empty, because n1 does not have it/)
    })

    for (const defaults of [false, true])
      it(`keeps the id of a plan when the swarm forgets a removed volume, ${defaults ? 'with' : 'without'} the defaults`, async () => {
        const present = { n1: ['data'], n2: [], n3: [] }
        await haveVolumes(present)
        await deploy('shop_db')
        await control.removeService(idOf('shop_db'))
        await settle()
        present.n1.length = 0
        const request = { secrets: [], configs: [], networks: [], removedServices: [], stack: 'shop', defaults }
        const plan = () => control.plan({ ...request, services: [withVolume('shop_db')] })
        const seen = await plan()
        assert.match(String(seen.changes[0]?.warnings), /starts empty, because n1 does not have it/)
        await manager.store.update((tx) => tx.remove('volumeLocation', 'data/shop_db'))
        const later = await plan()
        assert.deepEqual([later.id, seen.concerns], [seen.id, []])
      })

    it('names the new volumes of a new stack with the defaults in one note', async () => {
      await haveVolumes({ n1: [], n2: ['other'], n3: [] })
      const services = Object.entries({ a: 'new', b: 'new', c: 'other', d: 'second' }).map(([name, source]) =>
        withVolume(`shop_${name}`, { source, on: 'n1' }),
      )
      const request = { secrets: [], configs: [], networks: [], removedServices: [], stack: 'shop', defaults: true }
      const listEmpty = async (): Promise<string[]> => {
        const { changes, notes = [] } = await control.plan({ ...request, services })
        const texts = [...changes.flatMap(({ warnings }) => warnings), ...notes]
        return texts.flatMap((text) => /^.* starts? empty(: .*)?/.exec(text)?.[0] ?? [])
      }
      assert.deepEqual(await listEmpty(), [
        'the volume other of shop_c starts empty',
        'new volumes start empty: new, second',
      ])
      await control.apply({ ...request, services: [serviceSpec('shop_web')] })
      assert.ok((await listEmpty()).includes('the volume second of shop_d starts empty'))
    })

    it('is no news for a new service, a notice in an update, and a warning if its data may be elsewhere', async () => {
      await haveVolumes({ n1: [], n2: ['other'], n3: [] })
      const create = async (name: string, settings: Settings) => {
        const { warnings, notices } = await control.createService(withVolume(name, settings))
        return { warnings: warnings?.length, notices }
      }
      assert.deepEqual(await create('a', { source: 'new' }), { warnings: undefined, notices: undefined })
      await deploy('idle', { source: 'first', ...replicas(0) })
      const { id, meta } = await control.getService('idle')
      const { notices } = await control.updateService(id, meta.version, withVolume('idle', { source: 'typo' }), false)
      assert.match(String(notices), /^the volume typo of idle starts empty/)
      assert.deepEqual(await create('b', { source: 'other', on: 'n1' }), { warnings: 1, notices: undefined })
      await setState('n2', 'down')
      assert.deepEqual(await create('c', { source: 'unknown' }), { warnings: 1, notices: undefined })
    })

    it('is not held by a node that its constraints exclude', async () => {
      await haveVolumes({ n1: ['data'], n2: [], n3: [] })
      await deploy('db', { on: 'n2' })
      assert.deepEqual(nodesOf('db'), ['n2'])
    })
  })

  describe('whose node is asked about the volume', () => {
    let kind: VolumeKind
    let details: Omit<VolumeReport, 'kind'>
    let checker: AsyncDisposable
    beforeEach(() => {
      kind = 'local'
      details = {}
      const loop = locationCheckerLoop({
        ...manager.deps,
        askNode: nodesAnswering(
          questions.volumeContents,
          (_, queries) => queries.map(() => ({ kind, ...details })),
          nodesAnswering(questions.volumeKinds, (_, names) => names.map(() => kind)),
        ),
      })
      loop.start()
      checker = loop
    })
    afterEach(() => checker[Symbol.asyncDispose]())

    it('fails over if the volume was created there as a share', async () => {
      kind = 'mounted'
      await deploy('db')
      await setState(nodeOf('db'), 'down')
      assert.equal(nodesOf('db').length, 1)
    })

    it('tells a node that lacks the volume where it is a share, for as long as a service uses it', async () => {
      const askAbout = async (): Promise<string | undefined> =>
        (await manager.store.update((tx) => recordMissingVolume(tx, 'other', { volume: 'data' }))).shareNode
      kind = 'mounted'
      await deploy('db')
      assert.equal(await askAbout(), nodeOf('db'))
      await control.removeService('db')
      assert.equal(await askAbout(), undefined)
    })

    it('records its identity and a size that has changed much, and forgets them only if it was removed', async () => {
      const data = { createdMs: 7, bytes: 1000, hasVanished: false }
      const report = async (next: typeof details, afterMs = 70_000): Promise<VolumeData | undefined> => {
        details = next
        await manager.pass(afterMs, 5_000)
        return manager.store.view().get('volumeLocation', 'data/db')?.data
      }
      await deploy('db')
      assert.deepEqual(await report({ data }), data)
      assert.deepEqual(await report({ data: { ...data, bytes: 1050 } }), data)
      assert.equal((await report({ data: { ...data, bytes: 2000 } }))?.bytes, 2000)
      assert.equal((await report({ data: { ...data, hasVanished: true } }))?.hasVanished, true)
      assert.deepEqual(await report({ data }, 10_000), data)
      kind = 'missing'
      assert.deepEqual(await report({ wasRemoved: false }), data)
      assert.equal(await report({ wasRemoved: true }), undefined)
    })

    it('keeps its record after its removal, until the volume is gone too', async () => {
      await deploy('db', { on: 'n1' })
      await control.removeService('db')
      await manager.pass(130_000, 10_000)
      assert.deepEqual(records(), ['data/db n1'])
      kind = 'missing'
      await manager.pass(70_000, 10_000)
      assert.deepEqual(records(), [])
    })

    it('waits for its removed node also when it is created again, until a week after its own removal', async () => {
      await deploy('db', { on: 'n1' })
      await control.removeNode('n1', true)
      await settle()
      assert.deepEqual(records(), ['data/db n1'])
      for (const settings of [{}, { on: 'n2' }]) {
        await control.removeService('db')
        await manager.pass(130_000, 10_000)
        await deploy('db', settings)
        assert.match(errorOf('db') ?? '', /n1 holds its volume data, but was removed from the swarm/)
      }
      await control.removeService('db')
      await manager.pass(8 * 24 * 3_600_000, 12 * 3_600_000)
      assert.deepEqual(records(), [])
    })
  })
})
