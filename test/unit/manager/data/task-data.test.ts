import { strict as assert } from 'node:assert'
import { must } from '#base/assert.js'
import { planDrainedTasks } from '#manager/data/moves/drained-tasks.js'
import { describeDataBeside, findLeftData } from '#manager/data/moves/left-data.js'
import type { ChangeRequest } from '#model/stacks/change-plan.js'
import type { ContainerSpec, MountSpec } from '#model/containers/container-spec.js'
import type { Control } from '#model/control.js'
import { describeLeftData } from '#model/data/node-data-json.js'
import type { Node } from '#model/node.js'
import { questions } from '#model/questions/questions.js'
import type { ServiceSpec } from '#model/service.js'
import { TaskState } from '#model/task-state.js'
import { followAdvice } from '#test/support/advice.js'
import { terminalOf } from '#test/support/data/manager-terminal.js'
import { nodesAnswering } from '#test/support/cluster/asked-nodes.js'
import { TestManager, testNode } from '#test/support/cluster/manager-loops.js'
import { containerSpec, serviceSpec, taskSpec } from '#test/support/cluster/objects.js'
import { controlFixture, echoQuestion } from '../control/fixture.js'

const volume: MountSpec = { type: 'volume', source: 'orders', target: '/data', readOnly: false, consistency: '' }
const bind: MountSpec = { ...volume, type: 'bind', source: '/srv/db/', target: '/db' }

type Settings = Partial<Pick<ServiceSpec, 'labels' | 'mode' | 'endpoint'>> & {
  container?: Partial<ContainerSpec>
  on?: string
}

function specOf(name: string, mounts: MountSpec[], { container, on, ...over }: Settings = {}): ServiceSpec {
  const placement = { constraints: on ? [`node.id==${on}`] : [], preferences: [], maxReplicas: 0, platforms: [] }
  const task = taskSpec({ container: containerSpec({ image: 'db:1', mounts, ...container }), placement })
  // No node answers here, so none could take a snapshot.
  return serviceSpec(name, { ...over, labels: { 'skep.snapshot': 'off', ...over.labels }, task })
}

const replicas = (count: number): Settings => ({ mode: { kind: 'replicated', replicas: count } })
const policy = (value: string): Settings => ({ labels: { 'skep.volume-policy': value } })
const force = { add: ['--force'] }
const detach = { add: ['--detach'] }
const newImage: Settings = { container: { image: 'db:2' } }
const inStack: Settings = { labels: { 'com.docker.stack.namespace': 'shop' } }
const fileOf = (...services: ServiceSpec[]): ChangeRequest => ({
  stack: 'shop',
  services,
  secrets: [],
  configs: [],
  networks: [],
  removedServices: [],
})

describe("a task's data", () => {
  let manager: TestManager
  let control: Control
  beforeEach(async () => {
    manager = await TestManager.lead(3)
    manager.leaveOut('volume location checker')
    const askNode = nodesAnswering(questions.confirmDirectory, () => false, echoQuestion)
    control = controlFixture(Object.assign({}, manager, { cluster: manager.raft }), { askNode }).control
  })
  afterEach(() => manager[Symbol.asyncDispose]())

  const settle = (): Promise<void> => manager.pass(12_000, 2_000)
  const idOf = (name: string): string => must(manager.store.view().byName('service', name), `${name} exists`).id
  const nodesOf = (name: string): string[] => manager.running(idOf(name)).map(({ nodeId }) => nodeId)
  const waitOf = (name: string): string =>
    manager
      .tasks(idOf(name))
      .find(({ status, desiredState }) => status.state === TaskState.pending && desiredState <= TaskState.running)
      ?.status.err ?? ''
  const confirm = (place: string) => terminalOf(manager, control)(['volume', 'confirm', '--force', place])

  async function put(spec: ServiceSpec): Promise<string> {
    const old = manager.store.view().byName('service', spec.name)
    const { warnings = [] } = await (old
      ? control.updateService(old.id, old.meta.version, spec, false)
      : control.createService(spec))
    await settle()
    return warnings.join('\n')
  }
  async function deploy(request: ChangeRequest): Promise<string> {
    const { changes, errors } = await control.apply(request)
    assert.deepEqual(errors, [])
    await settle()
    return changes.flatMap(({ warnings }) => warnings).join('\n')
  }
  async function remove(name: string): Promise<void> {
    await control.removeService(name)
    await settle()
  }
  async function setAvailability(availability: Node['spec']['availability']): Promise<void> {
    await manager.setNode('n1', (node) => ({ ...node, spec: { ...node.spec, availability } }))
    await settle()
  }
  async function setState(state: Node['status']['state']): Promise<void> {
    await manager.setNode('n1', (node) => ({ ...node, status: { ...node.status, state } }))
    await settle()
  }

  describe('in a bound directory', () => {
    /** Starts `db` on n1, which is then the last node that the scheduler would choose. */
    async function start(settings?: Settings, mounts = [bind], directoryMounts = [0]): Promise<void> {
      manager.agent.container.data = { imageVolumes: [], directoryMounts }
      await put(specOf('crowd', [], { ...replicas(4), on: 'n1' }))
      await put(specOf('db', mounts, { ...settings, on: 'n1' }))
      await put(specOf('db', mounts, settings))
    }

    it('keeps a single replica on its node through updates, scaling, removal and a new name', async () => {
      await start()
      for (const settings of [newImage, replicas(0), {}, replicas(3), {}]) await put(specOf('db', [bind], settings))
      assert.deepEqual(nodesOf('db'), ['n1'])
      await remove('db')
      await put(specOf('renamed', [bind]))
      assert.deepEqual(nodesOf('renamed'), ['n1'])
    })

    it('keeps it there although its predecessor has the host port', async () => {
      const port = { name: '', protocol: 'tcp', targetPort: 80, publishedPort: 80, publishMode: 'host' } as const
      const settings: Settings = { endpoint: { mode: 'vip', ports: [port] } }
      await start(settings)
      await put(specOf('db', [bind], { ...settings, ...newImage }))
      assert.deepEqual(
        manager.running(idOf('db')).map(({ nodeId, spec }) => [nodeId, spec.container?.image]),
        [['n1', 'db:2']],
      )
    })

    it('does not hold it if the node reports a share', async () => {
      await start(policy('stay'), [bind], [])
      await setAvailability('drain')
      assert.equal(nodesOf('db').length, 1)
    })

    it('makes the replica wait for a node that is lost, until it returns or the user accepts another', async () => {
      await start()
      await setState('down')
      assert.match(waitOf('db'), /n1 holds its directory \/srv\/db, but is down/)
      await setState('ready')
      assert.deepEqual([nodesOf('db'), waitOf('db')], [['n1'], ''])
      await setState('down')
      assert.equal((await confirm('n2:/srv/db')).code, 0)
      await settle()
      await put(specOf('db', [bind], newImage))
      assert.deepEqual([nodesOf('db'), waitOf('db')], [['n2'], ''])
    })

    it('has its home where the replica has gone on, also if an earlier release has started it there', async () => {
      await start(policy('fresh'))
      const [home] = manager.store.view().list('directoryLocation')
      await put(specOf('db', [bind], { ...policy('fresh'), on: 'n2' }))
      await manager.store.update((tx) => {
        for (const { id } of tx.list('directoryLocation')) if (id !== home?.id) tx.remove('directoryLocation', id)
        tx.update('directoryLocation', {
          ...must(tx.get('directoryLocation', home?.id ?? ''), 'it stays'),
          role: 'home',
        })
      })
      await settle()
      await put(specOf('db', [bind], { ...newImage, on: 'n2' }))
      await setState('down')
      await put(specOf('db', [bind]))
      assert.deepEqual([nodesOf('db'), waitOf('db')], [['n2'], ''])
    })

    it('makes the replica wait with an explicit policy, as the plan of the drain says', async () => {
      await start(policy('stay'))
      const planned = planDrainedTasks(manager.store.view(), 'n1').find(({ Service }) => Service === 'db')
      assert.deepEqual([planned?.Outcome, planned?.Reason], ['wait', 'the directory /srv/db cannot move'])
      await setAvailability('drain')
      assert.match(waitOf('db'), /n1 holds its directory \/srv\/db, but is drained/)
      await setAvailability('active')
      assert.deepEqual(nodesOf('db'), ['n1'])
    })

    it('is named by a move of the volume beside it, which an explicit policy forbids', async () => {
      await start(policy('stay'), [bind, volume])
      assert.deepEqual(describeDataBeside(manager.store.view(), 'n1', ['orders']), ['the directory /srv/db of db'])
      const problem = (await control.planDrain('n1'))[0]?.problem ?? ''
      assert.match(problem, /^db stays with the directory \/srv\/db.*"skep volume move n1:\/srv\/db VOLUME"/)
    })

    it('is accepted beside a volume with a standby copy in a protected stack, which rule out the policy fresh', async () => {
      const copied = { ...volume, volume: { noCopy: false, subpath: '', labels: { 'skep.copies': '2' } } }
      await start(inStack, [bind, copied])
      const terminal = terminalOf(manager, control)
      assert.equal((await terminal(['stack', 'protect', 'shop'])).code, 0)
      await manager.setNode('n1', (node) => ({ ...node, status: { ...node.status, state: 'down' } }))
      await control.removeNode('n1', true)
      await control.recordRestoredVolumes({ volumes: ['orders'], nodeId: 'n2', backupNodeId: 'n1', momentMs: 1 })
      await settle()
      assert.match((await terminal(['service', 'update', '-d', '--volume-policy', 'fresh', 'db'])).stderr, /standby/)
      assert.equal((await confirm('n2:/srv/db')).code, 0)
      await settle()
      assert.deepEqual(nodesOf('db'), ['n2'])
    })

    it('does not hold a cache', async () => {
      await start(policy('fresh'))
      await setAvailability('drain')
      assert.equal(nodesOf('db').length, 1)
    })

    it('is not confirmed by a wrong node or path, or for another service with the same path', async () => {
      await start()
      await put(specOf('other', [bind], { ...newImage, on: 'n3' }))
      await setState('down')
      for (const [place, refusal] of [
        ['/srv/db', /with its node/],
        ['n2:/db', /no service with data in the directory \/db/],
        ['n9:/srv/db', /n9/],
      ] as const)
        assert.match((await confirm(place)).stderr, refusal)
      await confirm('n3:/srv/db')
      await settle()
      assert.match(waitOf('db'), /n1 holds its directory/)
      assert.equal((await confirm('n2:/srv/db/')).code, 0)
      await settle()
      assert.deepEqual([nodesOf('db'), nodesOf('other')], [['n2'], ['n3']])
    })

    describe('on a host that has joined again', () => {
      const description = { ...testNode('n1').description!, hostname: 'one' }
      beforeEach(() => manager.setNode('n1', (node) => ({ ...node, description })))

      async function rejoin(): Promise<void> {
        manager.agent.silent.add('n1')
        await manager.setNode('n1', (node) => ({ ...node, status: { ...node.status, state: 'down' } }))
        await settle()
        await manager.store.update((tx) => tx.create('node', { ...testNode('again'), description }))
        await settle()
      }
      async function useItsData(text: string): Promise<void> {
        await followAdvice(terminalOf(manager, control), text, 'home-advice.ts: volume confirm', force)
        await settle()
      }
      const liveNodes = (): string[] => nodesOf('db').filter((id) => id !== 'n1')

      for (const source of ['/srv/db', '/srv/my db', '/srv/db-{{.Task.Slot}}'])
        it(`is used again by a task that waits for ${source}`, async () => {
          await start(policy('stay'), [{ ...bind, source }])
          await rejoin()
          await useItsData(waitOf('db'))
          assert.deepEqual(liveNodes(), ['again'])
        })

      it('is used again after the volume beside it', async () => {
        await start(policy('stay'), [bind, volume])
        await rejoin()
        await control.recordRestoredVolumes({ volumes: ['orders'], nodeId: 'again', backupNodeId: 'n1', momentMs: 1 })
        await settle()
        await useItsData(waitOf('db'))
        assert.equal(waitOf('db'), '')
      })

      it('is used again without a policy, after the old node was removed', async () => {
        await start()
        await rejoin()
        await control.removeNode('n1', true)
        await settle()
        await useItsData(waitOf('db'))
        await settle()
        assert.deepEqual(liveNodes(), ['again'])
      })
    })

    it('is listed for a node that does not answer, also after its service is removed', async () => {
      await start({}, [bind, volume])
      await remove('db')
      const askNode = (): Promise<never> => Promise.reject(new Error('no answer'))
      assert.deepEqual(
        describeLeftData(await findLeftData({ store: manager.store, clock: manager.clock, askNode }, 'n1'), 'n1'),
        [
          'the directory /srv/db of db stays behind on n1',
          'the volume orders of db stays behind on n1',
          'n1 has not listed its volumes, so it may have other data too',
        ],
      )
    })
  })

  describe('after a rename', () => {
    for (const mount of [volume, bind])
      it(`gets its new writer only when the old one has stopped, with a ${mount.type} mount`, async () => {
        if (mount === bind) manager.agent.container.data = { imageVolumes: [], directoryMounts: [0] }
        await deploy(fileOf(specOf('db', [mount])))
        const home = nodesOf('db')
        const renamed = fileOf(specOf('postgres', [mount], { container: { image: 'other:1' } }))
        const wait = /waits for the service db, which writes the .*"skep service rm db"/
        assert.match((await control.plan(renamed)).changes[0]?.warnings.join() ?? '', wait)
        assert.match(await deploy(renamed), wait)
        assert.match(waitOf('postgres'), wait)
        manager.agent.behave = () => 'stubborn'
        await deploy({ ...renamed, prune: true })
        assert.match(waitOf('postgres'), /^waits until task db\.1\.\w+ has ended/)
        manager.agent.behave = () => 'run'
        await manager.agent.poke()
        await settle()
        assert.deepEqual(nodesOf('postgres'), home)
      })

    it('gets its new writer in a protected stack, which refuses the removal of the old one', async () => {
      await deploy(fileOf(specOf('db', [volume])))
      const [home, terminal] = [nodesOf('db'), terminalOf(manager, control)]
      assert.equal((await terminal(['stack', 'protect', 'shop'])).code, 0)
      await deploy(fileOf(specOf('postgres', [volume])))
      await followAdvice(terminal, waitOf('postgres'), 'stop-command.ts: service scale', detach)
      await settle()
      assert.deepEqual([nodesOf('db'), nodesOf('postgres')], [[], home])
    })

    it('has one writer when the old service is scaled down and up, and when the name is changed back', async () => {
      await deploy(fileOf(specOf('db', [volume])))
      await deploy(fileOf(specOf('postgres', [volume])))
      await put(specOf('db', [volume], { ...inStack, ...replicas(0) }))
      await put(specOf('db', [volume], inStack))
      assert.match(waitOf('db'), /waits for the service postgres/)
      await remove('db')
      await deploy(fileOf(specOf('db', [volume])))
      await manager.agent.end(must(manager.running(idOf('postgres'))[0], 'it runs').id, TaskState.failed)
      await settle()
      assert.deepEqual([nodesOf('db').length, nodesOf('postgres').length], [0, 1])
    })

    it('has one writer after a rollback to the revision with both names', async () => {
      await deploy(fileOf(specOf('db', [volume])))
      await deploy(fileOf(specOf('postgres', [volume])))
      await deploy({ ...fileOf(specOf('third', [volume])), prune: true })
      await deploy({ ...fileOf(), rollbackTo: 2 })
      assert.equal([...nodesOf('db'), ...nodesOf('postgres')].length, 1)
    })

    it("has one writer with another command, until Docker's client sends both services, in either order", async () => {
      const db = specOf('db', [volume], inStack)
      const renamed = specOf('postgres', [volume], { ...inStack, container: { args: ['-c', 'jit=off'] } })
      await put(db)
      for (const order of [
        [db, renamed],
        [renamed, db],
      ]) {
        await control.createService(renamed, undefined, ['postgres'])
        await settle()
        assert.match(waitOf('postgres'), /waits for the service db/)
        const sent: string[] = []
        for (const spec of order) {
          const { id, meta } = await control.getService(spec.name)
          sent.push(spec.name)
          await control.updateService(id, meta.version, spec, false, undefined, sent)
        }
        await settle()
        assert.deepEqual(nodesOf('postgres'), nodesOf('db'))
        await remove('postgres')
      }
    })

    it('has one writer with single requests too, until a label says that it is shared', async () => {
      await put(specOf('db', [volume], inStack))
      await put(specOf('postgres', [volume], { ...inStack, ...newImage }))
      assert.match(waitOf('postgres'), /waits for the service db/)
      await put(specOf('db', [volume], { labels: { ...inStack.labels, 'skep.shares-volumes': 'true' } }))
      assert.deepEqual(nodesOf('postgres'), nodesOf('db'))
    })

    it('is still shared by the services of one file, other programs, readers and other nodes', async () => {
      const web = specOf('web', [volume], { on: 'n1' })
      await deploy(fileOf(web))
      await deploy(fileOf(web, specOf('twin', [volume], { on: 'n1' })))
      await deploy(fileOf(specOf('reader', [{ ...volume, readOnly: true }]), specOf('apart', [volume], { on: 'n2' })))
      await put(specOf('worker', [volume], { ...inStack, container: { args: ['work'] } }))
      await control.createService(specOf('first', [bind], inStack))
      assert.match(await put(specOf('second', [bind], inStack)), /second and first run the same program on the path/)
      for (const name of ['web', 'twin', 'reader', 'apart', 'worker', 'first', 'second'])
        assert.equal(nodesOf(name).length, 1, name)
    })
  })
})
