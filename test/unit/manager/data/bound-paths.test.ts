import { strict as assert } from 'node:assert'
import { must } from '#base/assert.js'
import { conflict } from '#base/errors.js'
import { planDrainedTasks } from '#manager/data/moves/drained-tasks.js'
import { checkDrainMoves } from '#manager/data/moves/node-checks.js'
import { heldTaskFaults } from '#manager/monitoring/problems/data-faults.js'
import type { MountSpec } from '#model/containers/container-spec.js'
import type { PathState } from '#model/data/path-gap.js'
import type { MeasuredMove } from '#model/data/volume-move.js'
import type { ServiceSpec } from '#model/service.js'
import type { PlannedChange } from '#model/stacks/change-plan.js'
import { stackLabel } from '#model/stacks/stack.js'
import { isWanted } from '#model/task.js'
import { TaskState } from '#model/task-state.js'
import { followAdvice } from '#test/support/advice.js'
import { testNode } from '#test/support/cluster/manager-loops.js'
import { terminalOf } from '#test/support/data/manager-terminal.js'
import { bindMount, PathsFixture, replicas, specOf, volumeMount } from './paths-fixture.js'

const nothing = { secrets: [], configs: [], networks: [], removedServices: [] }
const ini = bindMount('/srv/php.ini', { readOnly: true })
const data = bindMount('/srv/db', { isCreated: true })

describe('a task with paths of its host', () => {
  let swarm: PathsFixture
  beforeEach(async () => {
    swarm = await PathsFixture.start()
    swarm.give('/srv/php.ini', { n1: 'file' })
    swarm.give('/srv/db', { n1: 'directory' })
  })
  afterEach(() => swarm[Symbol.asyncDispose]())

  const view = (): ReturnType<typeof swarm.manager.store.view> => swarm.manager.store.view()
  const idsOf = (name: string): string[] => swarm.running(name).map(({ id }) => id)
  const problems = (): string[] => heldTaskFaults(view()).map(({ message, remedy }) => `${message} ${remedy}`)
  async function plan(spec: ServiceSpec): Promise<PlannedChange | undefined> {
    return (await swarm.control.plan({ ...nothing, services: [spec] })).changes[0]
  }

  describe('at its first placement', () => {
    it('gets a node that has them', async () => {
      await swarm.put('web', [ini], replicas(3))
      assert.deepEqual(swarm.nodesOf('web'), ['n1', 'n1', 'n1'])
    })

    it('gets the node with contents, and not one that would make an empty directory', async () => {
      swarm.give('/srv/db', { n2: 'empty' })
      await swarm.put('crowd', [], { ...replicas(4), on: 'n1' })
      await swarm.put('db', [data])
      assert.deepEqual(swarm.nodesOf('db'), ['n1'])
    })

    it('has a plan that says if no node has them, and is assigned as before', async () => {
      const mounts = [bindMount('/srv/nowhere')]
      assert.match(
        String((await plan(specOf('web', mounts)))?.warnings),
        /binds \/srv\/nowhere, which none of its nodes has/,
      )
      assert.match(
        String((await plan(specOf('web', [bindMount('/var/run/docker.sock')])))?.warnings),
        /docker\.sock, which none of its nodes has\. skep serves Docker's API at \/var\/run\/skep\.sock/,
      )
      assert.deepEqual((await plan(specOf('web', [ini])))?.warnings, [])
      await swarm.put('web', mounts)
      assert.equal(swarm.nodesOf('web').length, 1)
    })

    it('keeps new replicas with the directory, unless it is a cache', async () => {
      await swarm.startOnFirst('search', [data])
      await swarm.put('search', [data], replicas(3))
      assert.deepEqual(swarm.nodesOf('search'), ['n1', 'n1', 'n1'])
      await swarm.put('search', [data], replicas(1))
      await swarm.put('search', [data], { ...replicas(3), labels: { 'skep.volume-policy': 'fresh' } })
      assert.deepEqual(swarm.nodesOf('search'), ['n1', 'n2', 'n3'])
    })

    it('is not asked about for a deployer who lacks the grant', async () => {
      const actor = { kind: 'follower', name: 'git', stack: 'shop' } as const
      const request = { stack: 'shop', secrets: [], configs: [], networks: [], removedServices: [] }
      await assert.rejects(
        swarm.control.plan({ ...request, services: [specOf('shop_web', [ini])] }, actor),
        /--path \/srv\/php.ini/,
      )
      assert.deepEqual(swarm.askedPaths, [])
    })
  })

  describe('in a drain', () => {
    const device = { name: 'local', options: { type: 'none', o: 'bind', device: '/srv/db' } }
    const boundVolume: MountSpec = {
      ...volumeMount('files'),
      volume: { noCopy: false, subpath: '', labels: {}, driver: device },
    }
    const holding: [string, MountSpec, RegExp][] = [
      ['a file that the others lack', ini, /binds \/srv\/php.ini, which n2 lacks. Copy it to n2$/],
      [
        'a directory that would be created',
        { ...data, readOnly: true },
        /n2 lacks.*"skep volume move n1:\/srv\/db VOLUME"/,
      ],
      ['a volume with o=bind', boundVolume, /binds \/srv\/db, which n2 lacks/],
    ]
    for (const [what, mount, reason] of holding)
      it(`keeps running with ${what}, as the plan and doctor say`, async () => {
        await swarm.startOnFirst('web', [mount])
        const before = idsOf('web')
        await swarm.control.planDrain('n1')
        assert.equal(planDrainedTasks(view(), 'n1')[0]?.Outcome, 'stay')
        await swarm.setAvailability('n1', 'drain')
        assert.deepEqual(idsOf('web'), before)
        assert.match(swarm.held(), reason)
        assert.match(String(problems()), /^web.1 still runs on the drained node n1/)
      })

    it('fails the command and its plan, and leaves by itself once a node has the path', async () => {
      await swarm.startOnFirst('web', [ini])
      const run = terminalOf(swarm.manager, swarm.control)
      const drain = ['node', 'update', '--availability', 'drain', 'n1']
      const [planned, drained] = [await run([...drain, '--plan']), await run(drain)]
      assert.deepEqual([planned.code, drained.code], [1, 1])
      assert.match(planned.stdout, /web: leaves 1 task running on the node: web binds \/srv\/php.ini/)
      assert.match(drained.stderr, /web.1 keeps running on n1: web binds \/srv\/php.ini, which n2 lacks/)
      swarm.give('/srv/php.ini', { n3: 'file' })
      await swarm.settle()
      assert.deepEqual([swarm.nodesOf('web'), problems(), swarm.held()], [['n3'], [], ''])
    })

    it('notices a path that has gone since its placement', async () => {
      swarm.give('/srv/php.ini', { n2: 'file', n3: 'file' })
      await swarm.startOnFirst('web', [ini])
      swarm.give('/srv/php.ini', { n2: 'missing', n3: 'missing' })
      await swarm.setAvailability('n1', 'drain')
      assert.deepEqual(swarm.nodesOf('web'), ['n1'])
    })

    it('stays through an election and a new node, and returns after a crash', async () => {
      await swarm.startOnFirst('web', [ini])
      await swarm.setAvailability('n1', 'drain')
      const before = idsOf('web')
      for (const id of ['n1', 'n2', 'n3']) await swarm.setState(id, 'unknown')
      await swarm.replaceLeader()
      for (const id of ['n1', 'n2', 'n3']) await swarm.setState(id, 'ready')
      await swarm.manager.store.update((tx) => tx.create('node', testNode('n4')))
      await swarm.settle()
      assert.deepEqual(idsOf('web'), before)
      await swarm.manager.store.update((tx) => {
        for (const task of swarm.running('web'))
          tx.update('task', { ...task, status: { ...task.status, state: TaskState.failed } })
      })
      await swarm.settle()
      assert.deepEqual(swarm.nodesOf('web'), ['n1'])
    })

    it('stays with the data that it has written, whatever another node has there, until a user confirms that', async () => {
      swarm.reportDirectories()
      swarm.give('/srv/db', { n2: 'directory', n3: 'directory' })
      await swarm.startOnFirst('db', [data])
      await swarm.setAvailability('n1', 'drain')
      assert.match(swarm.held(), /db keeps its data in \/srv\/db on n1/)
      await terminalOf(swarm.manager, swarm.control)(['volume', 'confirm', '--force', 'n3:/srv/db'])
      await swarm.settle()
      assert.deepEqual(swarm.nodesOf('db'), ['n3'])
    })

    it('has the node go on without a share, of which the leader has no record, if a user confirms that', async () => {
      const confirm = () => terminalOf(swarm.manager, swarm.control)(['volume', 'confirm', '--force', 'n2:/mnt/share'])
      assert.match((await confirm()).stderr, /knows of no service with data in the directory/)
      swarm.unmounted.add('n2:/mnt/share')
      assert.deepEqual([(await confirm()).code, swarm.unmounted.size], [0, 0])
    })

    const leaving: [string, MountSpec, Parameters<PathsFixture['give']>[1], string?][] = [
      ['a file of every node', bindMount('/etc/localtime'), { n1: 'file', n2: 'file', n3: 'file' }],
      ['a share', bindMount('/nfs'), { n1: 'share', n2: 'share', n3: 'empty' }],
      ['a directory that its node exports', bindMount('/nfs'), { n1: 'directory', n2: 'share', n3: 'empty' }],
      ['a cache', data, {}, 'fresh'],
    ]
    for (const [what, mount, states, policy] of leaving)
      it(`leaves with ${what}`, async () => {
        if (states['n1'] !== 'file' && states['n1'] !== 'share') swarm.reportDirectories()
        swarm.give(mount.source, states)
        await swarm.startOnFirst('web', [mount], policy ? { labels: { 'skep.volume-policy': policy } } : {})
        await swarm.setAvailability('n1', 'drain')
        assert.match(String(swarm.nodesOf('web')), states['n3'] === 'empty' ? /^n2$/ : /^n[23]$/)
      })

    it('does not stop for a node that is silent', async () => {
      await swarm.startOnFirst('web', [ini])
      for (const id of ['n2', 'n3']) swarm.silent.add(id)
      await swarm.setAvailability('n1', 'drain')
      assert.match(swarm.held(), /n2 has not said whether it has that/)
      assert.deepEqual(swarm.nodesOf('web'), ['n1'])
    })

    it("goes to a silent node with the system's paths", async () => {
      swarm.give('/var/run/docker.sock', { n1: 'file' })
      await swarm.startOnFirst('proxy', [bindMount('/var/run/docker.sock')])
      swarm.silent.add('n3')
      await swarm.setAvailability('n1', 'drain')
      assert.deepEqual(swarm.nodesOf('proxy'), ['n3'])
    })
  })

  describe('in an update', () => {
    it('is not stopped for a node without its data, as the plan says', async () => {
      swarm.reportDirectories()
      await swarm.startOnFirst('db', [data])
      const before = idsOf('db')
      assert.match((await plan(specOf('db', [data], { on: 'n2' })))?.problem ?? '', /keeps its data in \/srv\/db on n1/)
      await swarm.put('db', [data], { on: 'n2' })
      assert.match(
        String(await swarm.control.volumeWarnings({ serviceId: 'db' })),
        /new tasks of db go to no other node/,
      )
      assert.deepEqual(idsOf('db'), before)
    })

    it('keeps replicas with the directory that they share', async () => {
      await swarm.startOnFirst('web', [data], replicas(2))
      await swarm.put('web', [data], { ...replicas(2), image: 'app:2' })
      assert.deepEqual(swarm.nodesOf('web'), ['n1', 'n1'])
    })
  })

  it('waits when the node with its directory is down', async () => {
    swarm.reportDirectories()
    await swarm.startOnFirst('db', [data])
    swarm.manager.agent.silent.add('n1')
    await swarm.setState('n1', 'down')
    await swarm.settle()
    assert.deepEqual(swarm.nodesOf('db'), [])
  })

  it('does not fail again and again on nodes that lack them, while its own is down', async () => {
    await swarm.startOnFirst('web', [ini])
    swarm.manager.agent.silent.add('n1')
    await swarm.setState('n1', 'down')
    await swarm.settle()
    assert.deepEqual(swarm.nodesOf('web'), [])
  })

  describe('in a stack with the defaults, when its node is down', () => {
    async function loseNodeOf(mount: MountSpec, others: PathState): Promise<void> {
      swarm.reportDirectories()
      swarm.give(mount.source, { n1: 'directory' })
      const spec = specOf('shop_db', [mount], { labels: { [stackLabel]: 'shop' } })
      await swarm.control.apply({ ...nothing, stack: 'shop', defaults: true, services: [spec] })
      await swarm.settle()
      assert.deepEqual(swarm.nodesOf('shop_db'), ['n1'])
      swarm.give(mount.source, { n2: others, n3: others })
      swarm.manager.agent.silent.add('n1')
      await swarm.setState('n1', 'down')
      await swarm.settle()
    }
    const waiting: [string, MountSpec, PathState][] = [
      ['that would be created', data, 'missing'],
      ['that the others lack', bindMount('/srv/db'), 'missing'],
      ['whose target looks temporary', bindMount('/srv/kafka', { target: '/tmp/kafka-logs' }), 'empty'],
      ['among the logs of its host', bindMount('/var/log/shop'), 'empty'],
      ['that is named like a socket', bindMount('/srv/wool.sock'), 'empty'],
      ['of which the others have an old copy', data, 'directory'],
      ['that it reads, and is empty elsewhere', { ...data, readOnly: true }, 'empty'],
    ]
    for (const [what, mount, others] of waiting)
      it(`waits for a directory ${what}`, async () => {
        await loseNodeOf(mount, others)
        assert.deepEqual(swarm.nodesOf('shop_db'), [])
        swarm.manager.agent.silent.delete('n1')
        await swarm.setState('n1', 'ready')
        await swarm.settle()
        assert.deepEqual(swarm.nodesOf('shop_db'), ['n1'])
      })

    it('goes where the files that it reads are', async () => {
      await loseNodeOf({ ...data, readOnly: true }, 'empty')
      swarm.give('/srv/db', { n3: 'directory' })
      await swarm.settle()
      assert.deepEqual(swarm.nodesOf('shop_db'), ['n3'])
    })

    it('goes on with the directory of another node by the advised command', async () => {
      await loseNodeOf(data, 'empty')
      const { status } = must(view().tasksByService(swarm.service('shop_db').id).find(isWanted), 'a task waits')
      await followAdvice(terminalOf(swarm.manager, swarm.control), status.err, 'home-advice.ts: volume confirm', {
        fill: { NODE: 'n3' },
        add: ['--force'],
      })
      await swarm.settle()
      assert.deepEqual(swarm.nodesOf('shop_db'), ['n3'])
    })
  })

  it('is not rebalanced to a node that lacks them', async () => {
    await swarm.startOnFirst('web', [ini], replicas(4))
    assert.deepEqual((await swarm.control.planRebalance()).moves, [])
  })

  it('leaves no record when its service goes', async () => {
    await swarm.startOnFirst('web', [ini])
    await swarm.control.removeService('web')
    await swarm.settle()
    assert.deepEqual(
      view()
        .list('node')
        .flatMap(({ paths }) => paths ?? []),
      [],
    )
  })

  describe('and a volume', () => {
    const html = volumeMount('html.v1')
    beforeEach(() => swarm.startOnFirst('web', [ini, html]))
    const move = (): Promise<unknown> => swarm.control.moveVolume({ volume: 'html.v1', target: 'n2' })
    async function planMoves(): Promise<MeasuredMove[]> {
      const moves = await swarm.control.planDrain('n1')
      const deps = { askNode: swarm.manager.askNode, clock: swarm.manager.clock }
      return checkDrainMoves(deps, view(), moves, new AbortController().signal)
    }

    it('is moved only to a node that has them', async () => {
      await assert.rejects(move(), /web binds \/srv\/php.ini, which n2 lacks. Copy it to n2/)
      swarm.give('/srv/php.ini', { n2: 'file' })
      await move()
      await swarm.settle()
      assert.deepEqual(swarm.nodesOf('web'), ['n2'])
    })

    it('is not stopped if the path goes during the first pass', async () => {
      swarm.give('/srv/php.ini', { n2: 'file' })
      swarm.onStep = (name) => {
        if (name === 'n2 copy first') swarm.give('/srv/php.ini', { n2: 'missing' })
      }
      const before = idsOf('web')
      await move()
      await swarm.settle()
      assert.deepEqual([swarm.moves[0]?.phase, idsOf('web')], ['failed', before])
    })

    it('keeps the other users of that volume running in a drain', async () => {
      await swarm.put('cron', [html])
      const before = [idsOf('web'), idsOf('cron')]
      assert.match((await planMoves())[0]?.problem ?? '', /web binds \/srv\/php.ini/)
      await swarm.setAvailability('n1', 'drain')
      assert.deepEqual([idsOf('web'), idsOf('cron')], before)
    })

    it('has a plan that asks the targets, and tries the next one as the drain does', async () => {
      swarm.give('/srv/php.ini', { n2: 'file', n3: 'file' })
      const full = new Set([(await planMoves())[0]?.targetId])
      swarm.onStep = (name, { moveId, step }) => {
        assert.match(moveId, /^\w[\w-]{0,63}$/)
        if (step === 'check' && full.has(name.slice(0, 2) as never)) throw conflict('no room for the copy')
      }
      const [other] = await planMoves()
      assert.deepEqual([other?.problem, full.has(other?.targetId)], ['', false])
      full.add(other?.targetId)
      assert.match((await planMoves())[0]?.problem ?? '', /^n[23]: no room for the copy/)
    })

    it('gets a standby copy on a node that has them, or else on any', async () => {
      const copied = { ...html, volume: { noCopy: false, subpath: '', labels: { 'skep.copies': '2' } } }
      await swarm.put('web', [ini, copied])
      const targetId = (): string => view().list('volumeStandby')[0]?.targetId ?? ''
      assert.match(targetId(), /^n[23]$/)
      const better = targetId() === 'n2' ? 'n3' : 'n2'
      swarm.give('/srv/php.ini', { [better]: 'file' })
      await swarm.control.planDrain('n1')
      await swarm.settle()
      assert.equal(targetId(), better)
    })
  })
})
