import { strict as assert } from 'node:assert'
import { messageOf } from '#base/errors.js'
import { describeNodeMembers, warnOfMove } from '#manager/data/moves/member-warnings.js'
import { checkAutomaticPromotion } from '#manager/data/moves/promotions.js'
import { moveFaults, standbyFaults } from '#manager/monitoring/problems/volume-faults.js'
import { describeRemedy } from '#model/monitoring/failure-text.js'
import { questions } from '#model/questions/questions.js'
import { TaskState } from '#model/task-state.js'
import { followAdvice, type Terminal } from '#test/support/advice.js'
import { nodesAnswering } from '#test/support/cluster/asked-nodes.js'
import { testNode } from '#test/support/cluster/manager-loops.js'
import { terminalOf } from '#test/support/data/manager-terminal.js'
import type { MoveFixture, Settings } from './moves/fixture.js'
import { StandbyFixture, twoCopies, withLabels } from '../volume-copies/standby/fixture.js'

const detach = { add: ['--detach'] }
const toN3 = { ...detach, fill: { NODE: 'n3' } }
const cluster = { labels: { 'skep.cluster': 'true' } }
const members = (replicas: number): Settings => ({
  volumes: ['data-{{.Task.Slot}}'],
  mode: { kind: 'replicated', replicas },
})

/** The fixture fails a test in which a task starts without a write that it should have. */
describe('advice about data, followed on a leader', () => {
  let standby: StandbyFixture
  let swarm: MoveFixture
  let terminal: Terminal

  beforeEach(async () => {
    standby = await StandbyFixture.start()
    swarm = standby.swarm
    swarm.answerStandby = (nodeId, step) => standby.node(nodeId).answer(step)
    const askNode = nodesAnswering(questions.emptyRestore, (nodeId, { volumes }) => {
      for (const { name } of volumes) swarm.node(nodeId).volumes.set(name, [])
      return volumes.map(({ name }) => ({ Name: name }))
    })
    terminal = terminalOf(swarm.manager, swarm.control, askNode)
  })
  afterEach(() => standby[Symbol.asyncDispose]())

  const view = () => swarm.manager.store.view()
  const refusalOf = (work: Promise<unknown>): Promise<string> =>
    work.then(() => assert.fail('it is allowed'), messageOf)
  const promotionRefusal = (): Promise<string> => refusalOf(swarm.control.planPromotion({ volume: 'data' }))
  const moveRemedies = (): string =>
    moveFaults(view())
      .map(({ remedy }) => remedy)
      .join('\n')

  /** What `doctor` advises for the task of db that waits. */
  function remedyOfWait(): string {
    const task = swarm.tasksOf('db').find((one) => one.nodeId === '' && one.desiredState <= TaskState.running)
    return (task?.status.failure && describeRemedy(task.status.failure)) ?? ''
  }

  async function runsOn(...nodeIds: string[]): Promise<void> {
    await swarm.settle(20_000)
    const nodes = swarm.nodesOf('db').filter((id) => !swarm.away.has(id))
    assert.deepEqual([nodes, swarm.waitOf('db')], [nodeIds, ''])
  }

  async function lose(id: string): Promise<void> {
    await standby.setState(id, 'down')
    await standby.pass(2_000)
  }

  /** Starts db with one more replica for each of the nodes. */
  async function deployOn(nodeIds: string[], settings: Settings): Promise<void> {
    await swarm.deploy('db', { ...settings, ...members(0) })
    for (const [at, nodeId] of nodeIds.entries()) {
      for (const id of swarm.nodes.keys()) await swarm.setAvailability(id, id === nodeId ? 'active' : 'pause')
      await swarm.deploy('db', { ...settings, ...members(at + 1) })
    }
    for (const id of swarm.nodes.keys()) await swarm.setAvailability(id, 'active')
  }

  describe('for a database with a standby copy', () => {
    beforeEach(() => standby.deploy())

    async function pauseItsNode(): Promise<string> {
      await swarm.setAvailability('n1', 'pause')
      await swarm.deploy('db', withLabels(twoCopies, ['data'], 'db:2'))
      await swarm.settle()
      assert.doesNotMatch(swarm.waitOf('db'), /--empty|fresh/)
      return swarm.waitOf('db')
    }

    it('activates its paused node', async () => {
      await followAdvice(terminal, await pauseItsNode(), 'home-advice.ts: node update --availability')
      await runsOn('n1')
    })

    it('moves it away from its paused node', async () => {
      await followAdvice(terminal, await pauseItsNode(), 'home-advice.ts: volume move', toN3)
      await runsOn('n3')
    })

    it('moves it to the node that its new constraints allow', async () => {
      const { task } = withLabels(twoCopies)
      await swarm.deploy('db', { ...(task && { task }), constraints: ['node.id==n3'] })
      await swarm.settle()
      await followAdvice(terminal, swarm.waitOf('db'), 'home-advice.ts: volume move', toN3)
      await runsOn('n3')
    })

    it('drains a node whose disk has failed', async () => {
      await swarm.manager.setNode('n1', (node) => ({
        ...node,
        description: {
          ...node.description!,
          diskProblem: 'broken',
          diskFault: { kind: 'disk-failed', detail: 'broken' },
        },
      }))
      const [warning = ''] = await swarm.control.volumeWarnings({ nodeId: 'n1' })
      assert.match(warning, /drain n1"\. Or run "skep volume promote data" .* loses the writes/)
      await followAdvice(terminal, warning, 'home-advice.ts: node update --availability', detach)
      await runsOn('n2')
    })

    it('moves it from a failed disk instead of promoting', async () => {
      const diskFault = { kind: 'disk-failed', detail: 'broken' } as const
      await swarm.manager.setNode('n1', (node) => ({
        ...node,
        description: { ...node.description!, diskProblem: 'broken', diskFault },
      }))
      const { stdout } = await terminalOf(swarm.manager, swarm.control)(['volume', 'promote', '--plan', 'data'])
      await followAdvice(terminal, stdout, 'volume/promote.ts: volume move', detach)
      await runsOn('n2')
    })

    it('moves it instead of a promotion while its node is ready', async () => {
      await followAdvice(terminal, await promotionRefusal(), 'promotions.ts: volume move', toN3)
      await runsOn('n3')
    })

    it('activates the standby node, and then promotes the copy', async () => {
      await lose('n1')
      await swarm.setAvailability('n2', 'pause')
      await followAdvice(terminal, await promotionRefusal(), 'promotions.ts: node update --availability')
      await followAdvice(terminal, remedyOfWait(), 'promotion-hint.ts: volume promote', { add: ['-f', '-d'] })
      await runsOn('n2')
    })

    it('states a long loss in days, and promotes a copy that is too old for an automatic failover', async () => {
      await lose('n1')
      await swarm.manager.store.update((tx) => {
        const { record } = standby
        tx.update('volumeStandby', {
          ...record,
          last: { ...record.last!, momentMs: record.last!.momentMs - 8_640_000_000 },
        })
      })
      const [late] = standbyFaults(view(), swarm.manager.clock.nowMs())
      assert.match(late?.remedy ?? '', /^Bring n1 back\. Or run "skep volume promote data" .*\(101 days, or more/)
      const check = async (): Promise<void> =>
        checkAutomaticPromotion(view(), standby.record.id, swarm.manager.clock.nowMs())
      await followAdvice(terminal, await refusalOf(check()), 'promotions.ts: volume promote', { add: ['-f', '-d'] })
      await runsOn('n2')
    })

    it('gives up the data of a dead node, which the policy fresh would be refused for', async () => {
      await lose('n1')
      await followAdvice(terminal, swarm.waitOf('db'), 'home-advice.ts: volume restore --empty --node', {
        fill: { NODE: 'n3' },
      })
      await swarm.settle()
      assert.ok(swarm.nodesOf('db').includes('n3'))
    })

    it('removes a mount that the standby copy lacks', async () => {
      standby.stalled.add('receive')
      await swarm.deploy('db', withLabels(twoCopies, ['data', 'logs']))
      await swarm.settle()
      await lose('n1')
      const refusal = await promotionRefusal()
      assert.match(refusal, /also need logs.* without that data/)
      await followAdvice(terminal, refusal, 'mount-removal.ts: service update --detach --mount-rm')
      standby.stalled.clear()
      await swarm.settle()
      await swarm.control.promoteVolume({ volume: 'data' })
      await runsOn('n2')
    })

    it('does not take the labelled volume of a host that has joined again for a stray one', async () => {
      await lose('n1')
      await swarm.control.removeNode('n1', true)
      const again = testNode('n1')
      const description = { ...again.description!, copied: { volumes: [{ name: 'data', everyMs: 60_000 }] } }
      await swarm.manager.store.update((tx) => tx.create('node', { ...again, id: testNode('again').id, description }))
      await standby.pass(200_000)
      const remedies = standbyFaults(view(), swarm.manager.clock.nowMs()).map(({ remedy }) => remedy?.split('. ')[0])
      const wayBack =
        'If the new node n1 is the same host, run "skep volume restore data --id data --node n1" to use its data'
      assert.deepEqual([remedies, remedyOfWait().split('. ')[0]], [[wayBack], wayBack])
    })
  })

  describe('for a move', () => {
    beforeEach(() => swarm.deploy('db'))

    it('cancels one that takes long', async () => {
      await swarm.move('copy first')
      await followAdvice(terminal, moveRemedies(), 'volume-faults.ts: volume move --cancel')
      await swarm.resume()
      await runsOn('n1')
      assert.equal(moveRemedies(), '')
    })

    it('cancels one that is in the way of a restore', async () => {
      await swarm.move('copy first')
      const restore = (): Promise<void> =>
        swarm.control.recordRestoredVolumes({ volumes: ['data'], nodeId: 'n1', backupNodeId: 'n1', momentMs: 1 })
      await followAdvice(terminal, await refusalOf(restore()), 'activity-text.ts: volume move --cancel')
      await restore()
    })

    it('repeats one that has failed', async () => {
      swarm.node('n2').hasRoom = false
      await swarm.move()
      swarm.node('n2').hasRoom = true
      await followAdvice(terminal, moveRemedies(), 'volume-faults.ts: volume move', detach)
      await runsOn('n2')
      assert.equal(moveRemedies(), '')
    })

    it('moves a volume for which a drain has found no node', async () => {
      for (const id of ['n2', 'n3']) await swarm.setAvailability(id, 'pause')
      await swarm.setAvailability('n1', 'drain')
      await swarm.settle()
      const wait = swarm.waitOf('db')
      assert.doesNotMatch(wait, /--empty|fresh/)
      await swarm.setAvailability('n3', 'active')
      await followAdvice(terminal, wait, 'moves/plan.ts: volume move', toN3)
      await runsOn('n3')
    })

    it('moves a volume that a drain has left running', async () => {
      for (const id of ['n2', 'n3']) swarm.node(id).hasRoom = false
      await swarm.setAvailability('n1', 'drain')
      await swarm.settle(30_000)
      swarm.node('n3').hasRoom = true
      const warnings = await swarm.control.volumeWarnings({ nodeId: 'n1' })
      await followAdvice(terminal, warnings.join('\n'), 'volume-warnings.ts: volume move', toN3)
      await runsOn('n3')
    })

    it('removes a target that has died, and goes on with all data on the source', async () => {
      await swarm.move('adopt')
      await lose('n2')
      await followAdvice(terminal, swarm.waitOf('db'), 'transitions.ts: node rm')
      await swarm.resume()
      await runsOn('n1')
    })
  })

  it('stops a service that scales by itself for a restore', async () => {
    await swarm.deploy('db', { labels: { 'skep.autoscale': 'min=0,max=1,idle=1h', 'skep.http': 'db.test=80' } })
    const restore = (): Promise<void> =>
      swarm.control.recordRestoredVolumes({ volumes: ['data'], nodeId: 'n2', backupNodeId: 'n1', momentMs: 1 })
    const refusal = await refusalOf(restore())
    await followAdvice(terminal, refusal, 'stop-command.ts: service update --autoscale --replicas', detach)
    await swarm.settle()
    await restore()
  })

  describe('for the members of a cluster', () => {
    const emptyOn = { fill: { NODE: 'n1' } }

    for (const availability of ['drain', 'pause'] as const)
      it(`offers no way that loses data on a ${availability}`, async () => {
        await deployOn(['n1', 'n2', 'n3'], cluster)
        await swarm.setAvailability('n3', availability)
        await swarm.settle()
        const warnings = (await swarm.control.volumeWarnings({ nodeId: 'n3' })).join('\n')
        assert.doesNotMatch(warnings, /--empty|fresh|restore/)
        await followAdvice(terminal, warnings, 'home-advice.ts: node update --availability')
        await runsOn('n1', 'n2', 'n3')
      })

    it('waits for a dead host first, and rebuilds the member of a removed one from the others', async () => {
      await deployOn(['n1', 'n2', 'n3'], cluster)
      await lose('n3')
      assert.match(remedyOfWait(), /^Bring n3 back\. Or run "skep volume restore data-3 --empty --node NODE" to start/)
      await swarm.control.removeNode('n3', true)
      const [warning = ''] = await swarm.control.volumeWarnings({ nodeId: 'n3' })
      assert.match(warning, /removed from the swarm\)\. Run "skep volume restore data-3 --empty --node NODE"/)
      await followAdvice(terminal, warning, 'home-advice.ts: volume restore --empty --node', emptyOn)
      await runsOn('n1', 'n1', 'n2')
    })

    it('does not promise a rebuild if no other member is left', async () => {
      await deployOn(['n2', 'n3'], cluster)
      await lose('n2')
      await lose('n3')
      await swarm.control.removeNode('n3', true)
      const [warning = ''] = await swarm.control.volumeWarnings({ nodeId: 'n3' })
      assert.match(warning, /\)\. If n3 still has the data, let it join the swarm again\. .* without the data of n3$/)
    })

    it('gives up one volume instead of all with the policy fresh', async () => {
      await deployOn(['n1', 'n2', 'n3'], {})
      await lose('n3')
      const { spec } = await swarm.control.getService('db')
      const fresh = { ...spec, labels: { 'skep.volume-policy': 'fresh' } }
      const { changes } = await swarm.control.plan({
        secrets: [],
        configs: [],
        networks: [],
        services: [fresh],
        removedServices: [],
      })
      await followAdvice(terminal, String(changes[0]?.warnings), 'volume-warnings.ts: volume restore --empty --node', {
        fill: { NODE: 'n1', VOLUME: 'data-3' },
      })
      await runsOn('n1', 'n1', 'n2')
    })

    async function moveTwoAtOnce(): Promise<string> {
      const etcd = { labels: { 'skep.cluster': 'etcd' } }
      for (const name of ['db', 'other']) await swarm.deploy(name, { ...etcd, volumes: ['data'] })
      await swarm.move()
      return moveRemedies()
    }

    it('overrides the wait of a move that stops two at once', async () => {
      await followAdvice(terminal, await moveTwoAtOnce(), 'volume-faults.ts: service proceed')
      await runsOn('n2')
    })

    it('cancels a move that stops two at once', async () => {
      await followAdvice(terminal, await moveTwoAtOnce(), 'volume-faults.ts: volume move --cancel')
      await runsOn('n1')
      assert.equal(moveRemedies(), '')
    })

    it('separates two that a move has brought together', async () => {
      await deployOn(['n1', 'n2'], cluster)
      const move = await swarm.control.moveVolume({ volume: 'data-1', target: 'n2' })
      const warning = String(warnOfMove(view(), move))
      await runsOn('n2', 'n2')
      await followAdvice(terminal, warning, 'member-warnings.ts: swarm rebalance', detach)
      await swarm.settle(30_000)
      assert.equal(new Set(swarm.nodesOf('db')).size, 2)
    })

    it('declares replicas a cluster, so that a drain keeps them apart', async () => {
      await deployOn(['n1', 'n2', 'n3'], {})
      const warnings = (): string => String(describeNodeMembers(view(), 'n1').DrainWarnings)
      await followAdvice(terminal, warnings(), 'member-warnings.ts: service update --cluster', detach)
      await swarm.settle()
      assert.doesNotMatch(warnings(), /will share the host/)
    })
  })
})
