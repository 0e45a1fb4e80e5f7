import { strict as assert } from 'node:assert'
import { must } from '#base/assert.js'
import { locationCheckerLoop } from '#manager/data/locations/location-checker.js'
import type { VolumeKind } from '#model/data/volume-location.js'
import { defaultUpdateConfig } from '#model/defaults.js'
import { formatRebootMark, rebootGraceMs, rebootLabel } from '#model/hosts/reboot.js'
import { questions } from '#model/questions/questions.js'
import type { ServiceSpec } from '#model/service.js'
import { TaskState } from '#model/task-state.js'
import { followAdvice } from '#test/support/advice.js'
import { nodesAnswering } from '#test/support/cluster/asked-nodes.js'
import { networkSpec } from '#test/support/cluster/objects.js'
import { terminalOf } from '#test/support/data/manager-terminal.js'
import { controlFixture } from '../control/fixture.js'
import { bindMount, volumeMount } from './paths-fixture.js'
import { Projects, routed, socket, withImage, type File, type Part } from './project-fixture.js'

const uploads = [volumeMount('uploads')]
const singles: File = { a: {}, b: {}, c: {}, d: {} }
const asSwarm = { defaults: false }
const joins = (network: string): Part => ({
  container: { sharedNamespaces: { network, pid: '', ipc: '', awaitsHealth: false } },
})
const otherThan = (id: string): string => (id === 'n1' ? 'n2' : 'n1')

describe('a project on several nodes', () => {
  let projects: Projects
  beforeEach(async () => void (projects = await Projects.start()))
  afterEach(() => projects[Symbol.asyncDispose]())

  describe('with single replicas', () => {
    it('starts on one node, which later services join, and another stack takes another node', async () => {
      await projects.deploy(singles)
      await projects.deploy(singles, { stack: 'blog' })
      await projects.deploy({ ...singles, e: {}, many: { count: 3 } })
      assert.notEqual(projects.nodeOf('a', 'b', 'c', 'd', 'e'), projects.nodeOf('blog_a', 'blog_b', 'blog_c'))
      assert.equal(projects.nodesOf('many').length, 3)
    })

    it('is spread without the defaults, and stays so when it gets them and is updated', async () => {
      await projects.deploy(singles, asSwarm)
      const before = Object.keys(singles).map((name) => projects.nodeOf(name))
      assert.equal(new Set(before).size, 3)
      await projects.deploy(withImage(singles, 'app:2'))
      assert.deepEqual(
        Object.keys(singles).map((name) => projects.nodeOf(name)),
        before,
      )
    })

    it('takes the node that suits the constraints and paths of all', async () => {
      await projects.deploy({ ...singles, z: { on: 'n2' } })
      assert.equal(projects.nodeOf('a', 'b', 'z'), 'n2')
      projects.swarm.give('/srv/site', { n3: 'directory' })
      await projects.deploy(
        { ...singles, z: { mounts: [bindMount('/srv/site', { readOnly: true })] } },
        { stack: 'blog' },
      )
      assert.equal(projects.nodeOf('blog_a', 'blog_b', 'blog_c', 'blog_d', 'blog_z'), 'n3')
    })

    it('takes the node with room for all reservations, and several nodes if none has', async () => {
      await projects.deploy(
        { x: { on: 'n1', gibibytes: 4 }, y: { on: 'n2', gibibytes: 4 }, z: { on: 'n3', count: 4 } },
        { stack: 'old' },
      )
      await projects.deploy({ a: { gibibytes: 3 }, b: { gibibytes: 3 } })
      assert.equal(projects.nodeOf('a', 'b'), 'n3')
      await projects.deploy({ a: { gibibytes: 3 }, b: { gibibytes: 3 } }, { stack: 'blog' })
      assert.deepEqual(projects.nodesOf('blog_a', 'blog_b'), ['n1', 'n2'])
    })

    it('keeps each slot on its node through updates, crashes and rebalancing', async () => {
      const file = { ...singles, many: { count: 2 } }
      await projects.deploy(file)
      const places = (): string[][] => Object.keys(file).map((name) => projects.slotsOf(name))
      const before = places()
      await projects.deploy(withImage(file, 'app:2'))
      for (const name of ['a', 'many'])
        for (let round = 0; round < 6; round++) {
          for (const { id } of projects.swarm.running(`shop_${name}`))
            await projects.swarm.manager.agent.end(id, TaskState.failed)
          await projects.swarm.settle(8_000)
        }
      assert.deepEqual(places(), before)
      assert.deepEqual((await projects.swarm.control.planRebalance()).moves, [])
    })

    it('says in its plan that a task without room beside its predecessor stops first', async () => {
      const file = { web: { gibibytes: 5, update: { ...defaultUpdateConfig, order: 'start-first' as const } } }
      await projects.deploy(file)
      const home = projects.nodeOf('web')
      assert.match(await projects.plan(withImage(file, 'app:2')), /stop-first instead of start-first/)
      await projects.deploy(withImage(file, 'app:2'))
      assert.deepEqual(
        projects.swarm.running('shop_web').map(({ nodeId, spec }) => [nodeId, spec.container?.image]),
        [[home, 'app:2']],
      )
    })

    it('leaves a dead node and a drained one together', async () => {
      await projects.deploy(singles)
      const first = projects.nodeOf('a')
      await projects.cutPower(first)
      const second = projects.nodeOf('a', 'b', 'c', 'd')
      await projects.swarm.setAvailability(second, 'drain')
      assert.equal(new Set([first, second, projects.nodeOf('a', 'b', 'c', 'd')]).size, 3)
    })

    it('takes all its volumes and tasks to one node in a drain', async () => {
      await projects.deploy({ ...singles, db: { mounts: [volumeMount('rows')] }, web: { mounts: uploads } })
      const names = ['a', 'b', 'c', 'd', 'db', 'web']
      const home = projects.nodeOf(...names)
      await projects.swarm.setAvailability(home, 'drain')
      assert.notEqual(projects.nodeOf(...names), home)
    })

    it('stays on a node that reboots', async () => {
      await projects.deploy(singles)
      const home = projects.nodeOf('a')
      const labels = { [rebootLabel]: formatRebootMark({ startedAtMs: 0, restore: 'active' }) }
      await projects.swarm.manager.setNode(home, (node) => ({
        ...node,
        spec: { ...node.spec, labels, availability: 'pause' },
      }))
      assert.deepEqual((await projects.swarm.control.planRebalance()).moves, [])
      await projects.cutPower(home)
      await projects.restorePower(home)
      await projects.swarm.setAvailability(home, 'active')
      assert.equal(projects.nodeOf('a', 'b', 'c', 'd'), home)
    })

    it('waits for the node that has its host port, but not for ever', async () => {
      const port = { name: '', protocol: 'tcp', targetPort: 53, publishedPort: 53, publishMode: 'host' } as const
      const request = projects.request({ dns: {} })
      const services = request.services.map((spec) => ({ ...spec, endpoint: { mode: 'vip' as const, ports: [port] } }))
      await projects.deploy({}, { services })
      const home = projects.nodeOf('dns')
      await projects.cutPower(home)
      assert.match(projects.waitOf('dns'), /waits up to 15 minutes for n\d, which has its address/)
      await projects.restorePower(home)
      assert.equal(projects.nodeOf('dns'), home)
      await projects.cutPower(home)
      await projects.swarm.manager.pass(rebootGraceMs, 60_000)
      assert.notEqual(projects.nodeOf('dns'), home)
    })
  })

  const directory = bindMount('/srv/uploads', { isCreated: true })
  const groups: Record<string, File> = {
    'a volume': { db: { mounts: uploads }, web: { mounts: uploads, count: 3 } },
    'a third service': {
      db: { mounts: uploads },
      web: { mounts: [volumeMount('files')], count: 2 },
      backup: { mounts: [...uploads, volumeMount('files')] },
    },
    'a namespace': { db: { mounts: uploads }, web: { ...joins('db'), count: 3 } },
    'the socket': {
      db: { ...routed, mounts: uploads },
      web: { ...routed, count: 3 },
      proxy: { mounts: [socket, volumeMount('certificates')] },
    },
  }
  for (const [what, file] of Object.entries(groups))
    it(`is placed, moved, drained and awaited as one if it shares ${what}`, async () => {
      const names = Object.keys(file)
      assert.equal(await projects.plan(file), '')
      await projects.deploy(file)
      const target = otherThan(projects.nodeOf(...names))
      await projects.swarm.control.moveVolume({ volume: 'uploads', target })
      await projects.swarm.settle()
      assert.equal(projects.nodeOf(...names), target)
      await projects.swarm.setAvailability(target, 'drain')
      const home = projects.nodeOf(...names)
      assert.notEqual(home, target)
      await projects.cutPower(home)
      assert.match(projects.waitOf('web'), new RegExp(`${home} holds .* is down`))
      await projects.restorePower(home)
      assert.deepEqual([projects.nodeOf(...names), projects.slotsOf('web').length], [home, file['web']?.count])
      assert.deepEqual(projects.faults, [])
    })

  it('takes a group without data to one other node, and never rebalances it', async () => {
    const file = { proxy: { mounts: [socket] }, web: { ...routed, count: 4 }, side: joins('proxy') }
    await projects.deploy(file)
    const first = projects.nodeOf('proxy', 'web', 'side')
    assert.deepEqual((await projects.swarm.control.planRebalance()).moves, [])
    await projects.swarm.setAvailability(first, 'drain')
    const second = projects.nodeOf('proxy', 'web', 'side')
    await projects.cutPower(second)
    assert.equal(new Set([first, second, projects.nodeOf('proxy', 'web', 'side')]).size, 3)
  })

  it('keeps the replicas that write to one directory on its node, also through a drain', async () => {
    projects.swarm.reportDirectories()
    const reader = { mounts: [bindMount('/srv', { readOnly: true })] }
    projects.swarm.give('/srv', { n1: 'directory', n2: 'directory', n3: 'directory' })
    await projects.deploy({ web: { mounts: [directory], count: 2 }, reader })
    const home = projects.nodeOf('web', 'reader')
    projects.swarm.give(directory.source, { [home]: 'directory' })
    await projects.deploy({ web: { mounts: [directory], count: 4 }, reader })
    await projects.swarm.setAvailability(home, 'drain')
    await projects.deploy(withImage({ web: { mounts: [directory], count: 4 }, reader }, 'app:2'))
    assert.deepEqual([projects.nodeOf('web', 'reader'), projects.slotsOf('web').length], [home, 4])
  })

  for (const [what, part] of Object.entries<Part>({
    'a cluster': { mounts: uploads, labels: { 'skep.cluster': 'true' } },
    'a limit for each node': { mounts: uploads, maxReplicas: 1 },
    'a volume for each slot': { mounts: [{ ...volumeMount('data'), source: 'data-{{.Task.Slot}}' }] },
    'a cache': { mounts: uploads, labels: { 'skep.volume-policy': 'fresh' } },
    'a directory in memory': { mounts: [bindMount('/run/web', { isCreated: true })] },
    'no label for the proxy': {},
  }))
    it(`spreads replicas with ${what}`, async () => {
      await projects.deploy({ web: { ...part, count: 3 }, proxy: { mounts: [socket] }, app: routed })
      assert.deepEqual([projects.nodesOf('web').length, projects.faults], [3, []])
    })

  for (const [what, kinds, count] of [
    ['spreads replicas whose volume was created as a share', { n1: 'mounted', n2: 'mounted', n3: 'mounted' }, 3],
    ['starts replicas on the node that has their volume', { n3: 'local' }, 1],
  ] as const)
    it(what, async () => {
      const { manager } = projects.swarm
      const known: Record<string, VolumeKind> = kinds
      const askNode = nodesAnswering(questions.volumeKinds, (id, names) => names.map(() => known[id] ?? 'missing'))
      const { control } = controlFixture(Object.assign({}, manager, { cluster: manager.raft }), { askNode })
      await control.apply(projects.request({ web: { mounts: uploads, count: 3 } }))
      await projects.swarm.settle()
      assert.deepEqual([projects.nodesOf('web'), projects.faults], [['n1', 'n2', 'n3'].slice(-count), []])
    })

  it('starts beside the proxy of another stack on its network', async () => {
    const { id } = await projects.swarm.control.createNetwork(networkSpec('edge'))
    const attach = (spec: ServiceSpec): ServiceSpec => ({
      ...spec,
      task: { ...spec.task, networks: [{ target: id, aliases: [], driverOptions: {}, addresses: [] }] },
    })
    for (const [stack, file] of Object.entries<File>({
      edge: { proxy: { mounts: [socket] } },
      shop: { web: routed, db: {} },
    }))
      await projects.deploy({}, { stack, services: projects.request(file, { stack }).services.map(attach) })
    projects.nodeOf('edge_proxy', 'web', 'db')
  })

  it('says in its plan that constraints keep a group apart, or that it has no room', async () => {
    const apart = { a: { mounts: uploads, on: 'n1' }, b: { mounts: uploads, on: 'n2' } }
    assert.match(await projects.plan(apart), /shop_a cannot run on one node with shop_b, .* share the volume uploads/)
    const { changes } = await projects.swarm.control.plan(
      projects.request({ a: { ...joins('b'), on: 'n1' }, b: { on: 'n2' } }),
    )
    assert.match(changes[0]?.problem ?? '', /share a namespace/)
    assert.match(await projects.plan({ web: { mounts: uploads, count: 3, gibibytes: 3 } }), /insufficient memory/)
    await projects.deploy(apart)
    assert.deepEqual([projects.nodesOf('a', 'b'), projects.faults], [['n1', 'n2'], []])
  })

  describe('that was torn apart before', () => {
    const split = { web: { mounts: uploads, count: 2 } }
    const spread = ({ web }: { web: Part }) => ({ web: { ...web, labels: { 'skep.volume-policy': 'fresh' } } })
    const terminal = (): ReturnType<typeof terminalOf> => terminalOf(projects.swarm.manager, projects.swarm.control)

    it('keeps each replica with its part of a volume, through updates, a stop and a drain', async () => {
      await projects.deploy(spread(split))
      const before = projects.slotsOf('web')
      await projects.deploy(withImage(split, 'app:2'))
      await projects.deploy({ web: { ...split.web, count: 0 } })
      await projects.swarm.replaceLeader()
      await projects.deploy(split)
      assert.deepEqual(projects.slotsOf('web'), before)
      const [fault, second] = projects.faults
      assert.deepEqual([fault?.code, fault?.level, second], ['data-split', 'problem', undefined])
      await projects.swarm.setAvailability(must(before[1], 'it runs').slice(2), 'drain')
      const after = projects.slotsOf('web')
      assert.deepEqual([after[0], projects.nodesOf('web').length, projects.faults.length], [before[0], 2, 1])
      assert.notEqual(after[1], before[1])
    })

    it('comes together once the second part is removed', async () => {
      await projects.deploy(spread(split))
      await projects.deploy(split)
      const [home = '', other] = projects.slotsOf('web').map((slot) => slot.slice(2))
      assert.match(projects.faults[0]?.remedy ?? '', new RegExp(`--node ${other} volume rm uploads`))
      await projects.deploy({ web: { ...split.web, count: 0 } })
      const askNode = nodesAnswering(
        questions.volumeContents,
        (id, queries) => queries.map(() => ({ kind: id === other ? ('missing' as const) : ('local' as const) })),
        nodesAnswering(questions.volumeKinds, (_, names) => names.map(() => 'local' as const)),
      )
      await using checker = locationCheckerLoop({ ...projects.swarm.manager.deps, askNode })
      checker.start()
      await projects.swarm.settle()
      assert.deepEqual(projects.faults, [])
      await projects.deploy(split)
      assert.equal(projects.nodeOf('web'), home)
    })

    it('reports a directory that replicas have on several nodes, and leaves them there', async () => {
      const file = { web: { mounts: [directory], count: 2 } }
      projects.swarm.reportDirectories()
      await projects.deploy(spread(file))
      const before = projects.slotsOf('web')
      projects.swarm.give(directory.source, { n1: 'directory', n2: 'directory', n3: 'directory' })
      await projects.deploy(withImage(file, 'app:2'))
      assert.deepEqual([projects.slotsOf('web'), projects.faults.map(({ code }) => code)], [before, ['data-split']])
    })

    it('reports a task that its proxy cannot see, which its next update brings back', async () => {
      const file = { proxy: { mounts: [socket] }, web: routed }
      await projects.deploy(file, asSwarm)
      await projects.deploy(file)
      assert.equal(projects.nodesOf('proxy', 'web').length, 2)
      assert.match(
        await projects.plan(withImage(file, 'app:2')),
        /shop_web moves from n\d to n\d, and shares the engine/,
      )
      await followAdvice(terminal(), projects.faults[0]?.remedy ?? '', 'group-faults.ts: service update --force', {
        add: ['--detach'],
      })
      await projects.swarm.settle()
      assert.deepEqual([projects.nodesOf('proxy', 'web').length, projects.faults], [1, []])
    })

    it('advises to move the volume of such a task', async () => {
      const file = { proxy: { mounts: [socket, volumeMount('certificates')] }, web: { ...routed, mounts: uploads } }
      await projects.deploy({ ...file, web: { ...file.web, labels: { 'skep.failover': 'off' } } }, asSwarm)
      await projects.deploy(withImage(file, 'app:2'))
      await followAdvice(terminal(), projects.faults[0]?.remedy ?? '', 'group-faults.ts: volume move', {
        add: ['--detach'],
      })
      await projects.swarm.settle()
      assert.deepEqual([projects.nodesOf('proxy', 'web').length, projects.faults], [1, []])
    })
  })
})
