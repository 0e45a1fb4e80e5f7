import { strict as assert } from 'node:assert'
import { describeNodeMembers, warnOfMove } from '#manager/data/moves/member-warnings.js'
import { crowdingFaults } from '#manager/monitoring/problems/crowding-faults.js'
import { moveFaults } from '#manager/monitoring/problems/volume-faults.js'
import { TaskState } from '#model/task-state.js'
import { MoveFixture, reserving, type Settings } from './fixture.js'

const cluster = { labels: { 'skep.cluster': 'true' } }
const withVolumes = { volumes: ['data-{{.Task.Slot}}'] }
const kinds = { 'with volumes': withVolumes, 'without volumes': { volumes: [] } }
const replicas = (count: number): Settings => ({ mode: { kind: 'replicated', replicas: count } })

describe('the members of a cluster', () => {
  let swarm: MoveFixture
  /** The fewest tasks of db that ran at once since `watch`. */
  let fewest: number
  beforeEach(async () => (swarm = await MoveFixture.start()))
  afterEach(() => swarm[Symbol.asyncDispose]())

  const view = () => swarm.manager.store.view()
  const faults = () => crowdingFaults(view()).map(({ level, message }) => `${level}: ${message}`)

  /** Starts db with one more replica for each of the nodes. */
  async function deployOn(nodeIds: string[], settings: Settings): Promise<void> {
    await swarm.deploy('db', { ...settings, ...replicas(0) })
    for (const [at, nodeId] of nodeIds.entries()) {
      for (const id of swarm.nodes.keys()) await swarm.setAvailability(id, id === nodeId ? 'active' : 'pause')
      await swarm.deploy('db', { ...settings, ...replicas(at + 1) })
    }
    for (const id of swarm.nodes.keys()) await swarm.setAvailability(id, 'active')
    assert.deepEqual(swarm.nodesOf('db'), nodeIds)
    fewest = nodeIds.length
    swarm.manager.store.watch(() => {
      const serving = swarm
        .tasksOf('db')
        .filter(({ status, desiredState }) => status.state === TaskState.running && desiredState === TaskState.running)
      fewest = Math.min(fewest, serving.length)
      return false
    })
  }

  async function drain(...ids: string[]): Promise<void> {
    for (const id of ids) await swarm.setAvailability(id, 'drain')
    await swarm.settle()
  }

  async function rebalance(): Promise<void> {
    await swarm.control.rebalance()
    await swarm.settle()
  }

  describe('are placed', () => {
    it('on a node each, also as three services that come at once beside a full node', async () => {
      await swarm.deploy('web', { volumes: [], ...replicas(6) })
      // The member that may run on one node only comes first, second or last.
      for (const pinned of [0, 1, 2]) {
        const labels = { 'skep.cluster': `etcd${pinned}` }
        const names = ['a', 'b', 'c'].map((name) => `${name}${pinned}`)
        for (const [at, name] of names.entries()) {
          const constraints = at === pinned ? ['node.id==n3'] : []
          await swarm.deploy(name, { labels, constraints, volumes: [name], ...replicas(0) })
        }
        await swarm.manager.store.update((tx) => {
          for (const service of names.flatMap((name) => tx.byName('service', name) ?? []))
            tx.update('service', { ...service, spec: { ...service.spec, mode: { kind: 'replicated', replicas: 1 } } })
        })
        await swarm.settle(1_000)
        assert.deepEqual(names.flatMap((name) => swarm.nodesOf(name)).sort(), ['n1', 'n2', 'n3'])
      }
    })

    it('in the room of their predecessors, rather than beside another member', async () => {
      const settings = { ...cluster, volumes: [], ...reserving(2) }
      await deployOn(['n1', 'n2', 'n3'], settings)
      await swarm.deploy('other', { volumes: [], ...reserving(1) })
      await swarm.deploy('db', { ...settings, ...replicas(3), image: 'db:2' })
      await swarm.settle(30_000)
      const running = swarm.tasksOf('db').filter(({ status }) => status.state === TaskState.running)
      assert.deepEqual(running.map(({ slot, nodeId, spec }) => `${slot} ${nodeId} ${spec.container?.image}`).sort(), [
        '1 n1 db:2',
        '2 n2 db:2',
        '3 n3 db:2',
      ])
    })

    it('beside another member if their host has died', async () => {
      await deployOn(['n1', 'n2', 'n3'], { ...cluster, volumes: [] })
      await swarm.setState('n1', 'down')
      await swarm.settle()
      assert.equal(swarm.nodesOf('db').filter((id) => id !== 'n1').length, 3)
    })
  })

  for (const [kind, data] of Object.entries(kinds))
    describe(kind, () => {
      const settings = { ...cluster, ...data }

      it('stay away during a drain rather than share a host, and return after it', async () => {
        await deployOn(['n1', 'n2', 'n3'], settings)
        assert.match(
          String(describeNodeMembers(view(), 'n1').DrainWarnings),
          /^db.1 will be away until n1 is active again/,
        )
        await drain('n1')
        await swarm.replaceLeader()
        await swarm.settle()
        assert.deepEqual(swarm.nodesOf('db'), ['n2', 'n3'])
        assert.match(swarm.waitOf('db'), /is drained.*member.*--availability active n1/)
        await swarm.setAvailability('n1', 'active')
        await swarm.settle()
        assert.deepEqual(swarm.nodesOf('db'), ['n1', 'n2', 'n3'])
      })

      it('leave two drained nodes one after the other', async () => {
        await deployOn(['n1', 'n2', 'n3'], settings)
        await drain('n1', 'n2')
        assert.deepEqual(swarm.nodesOf('db'), ['n2', 'n3'])
        assert.match(String(describeNodeMembers(view(), 'n2').Undrained), /^db.2 still runs on n2. It waits for db.1/)
        await swarm.setAvailability('n1', 'active')
        await swarm.settle()
        assert.deepEqual([swarm.nodesOf('db'), fewest], [['n1', 'n3'], 2])
      })

      it('take a free node first, when a drain has to leave another one away', async () => {
        await deployOn(['n1', 'n1', 'n2'], settings)
        await drain('n1')
        assert.deepEqual([swarm.nodesOf('db'), fewest], [['n2', 'n3'], 2])
      })

      it('share a host only if a drain could not finish otherwise, which it says beforehand', async () => {
        await deployOn(['n1', 'n1', 'n2'], settings)
        await swarm.setAvailability('n3', 'pause')
        const warnings = describeNodeMembers(view(), 'n1').DrainWarnings.join('\n')
        assert.match(warnings, /^db.\d will share the host n2 with db.3.*\ndb.\d will be away until n1/)
        await drain('n1')
        assert.deepEqual([swarm.nodesOf('db'), fewest], [['n2', 'n2'], 2])
      })

      it('are a problem on one host, until a rebalance has separated them one at a time', async () => {
        await deployOn(['n1', 'n1', 'n1'], settings)
        assert.deepEqual(faults(), ['problem: db loses its quorum if n1 fails. That host runs db.1, db.2, db.3.'])
        const { moves } = await swarm.control.planRebalance()
        assert.deepEqual(moves.map(({ to }) => to).sort(), ['n2', 'n3'])
        await swarm.control.rebalance()
        await swarm.replaceLeader()
        await swarm.settle()
        assert.deepEqual([swarm.nodesOf('db'), fewest, faults()], [['n1', 'n2', 'n3'], 2, []])
        const { decisions, move } = await swarm.control.getService('db')
        const kinds = decisions?.recent.map((one) => one.kind)
        assert.deepEqual([kinds, move], [['move', 'move-completed', 'move', 'move-completed'], undefined])
      })
    })

  describe('beside one that is away', () => {
    beforeEach(async () => {
      await deployOn(['n1', 'n1', 'n2'], { ...cluster, ...withVolumes })
      await swarm.setState('n2', 'down')
    })

    it('wait with their move, also under a new leader, until it is back', async () => {
      const move = await swarm.control.moveVolume({ volume: 'data-1', target: 'n3' })
      assert.match(String(warnOfMove(view(), move)), /the move waits for db.3/)
      await swarm.settle()
      await swarm.replaceLeader()
      const askedCount = swarm.asked.length
      await swarm.settle()
      assert.deepEqual([swarm.phases, swarm.asked.length], [['copying'], askedCount])
      assert.match(swarm.moves[0]?.error ?? '', /^waits for db.3/)
      await swarm.setState('n2', 'ready')
      await swarm.settle()
      assert.deepEqual([swarm.nodesOf('db'), fewest], [['n1', 'n2', 'n3'], 2])
    })

    it('move all the same once a user overrides the wait', async () => {
      await swarm.control.moveVolume({ volume: 'data-1', target: 'n3' })
      await swarm.settle()
      await swarm.control.proceedService('db')
      await swarm.settle()
      assert.deepEqual(swarm.phases, ['done'])
    })

    it('do not wait with the failover from a failed disk', async () => {
      const { id } = await swarm.control.moveVolume({ volume: 'data-1', target: 'n3' })
      await swarm.settle()
      await swarm.manager.store.update((tx) => {
        const node = tx.get('node', 'n1')!
        tx.update('node', {
          ...node,
          description: {
            ...node.description!,
            diskProblem: 'broken',
            diskFault: { kind: 'disk-failed', detail: 'broken' },
          },
        })
        tx.update('volumeMove', { ...tx.get('volumeMove', id)!, cause: 'failover' })
      })
      await swarm.settle()
      assert.deepEqual(swarm.phases, ['done'])
    })

    it('are not rebalanced, and the plan says for whom they wait', async () => {
      const { moves, skipped } = await swarm.control.planRebalance()
      assert.deepEqual(moves, [])
      assert.match(skipped[0]?.reason ?? '', /^it waits for db.3/)
    })
  })

  it('end a rebalance whose move a user cancels', async () => {
    await deployOn(['n1', 'n1', 'n2'], { ...cluster, ...withVolumes })
    swarm.stalled.add('copy first')
    await rebalance()
    await swarm.control.cancelVolumeMove(swarm.moves[0]?.id ?? '')
    await swarm.resume()
    assert.deepEqual(
      [swarm.phases, (await swarm.control.getCluster()).rebalanceRequest?.isRunning],
      [['cancelled'], false],
    )
  })

  it('give up a rebalance that waits too long for one that has gone meanwhile', async () => {
    await deployOn(['n1', 'n1', 'n2'], { ...cluster, ...withVolumes })
    swarm.stalled.add('copy first')
    await rebalance()
    await swarm.setState('n2', 'down')
    await swarm.resume()
    await swarm.settle(120_000)
    assert.deepEqual(swarm.phases, ['cancelled'])
    assert.match(
      (await swarm.control.getService('db')).decisions?.recent.at(-1)?.reason ?? '',
      /^Cancelled.*waits for db.3/,
    )
  })

  it('are a problem on a host with half of them, whatever their budget allows', async () => {
    await deployOn(['n1', 'n1', 'n2'], { labels: { 'skep.cluster': 'max-away=2' }, ...withVolumes })
    assert.deepEqual(faults(), ['problem: db loses its quorum if n1 fails. That host runs db.1, db.2.'])
  })

  it('report a move that would have to stop two of them, which no waiting helps', async () => {
    for (const name of ['a', 'b']) await swarm.deploy(name, { labels: { 'skep.cluster': 'etcd' }, volumes: ['data'] })
    await swarm.move()
    const [fault] = moveFaults(view())
    assert.match(`${fault?.message} ${fault?.remedy}`, /cannot stop 2 at once.*skep service proceed a/)
    assert.equal(fault?.isPassing, false)
    await swarm.control.proceedService('a')
    await swarm.settle()
    assert.deepEqual(swarm.phases, ['done'])
  })

  it('are only a warning on one host if no other node could take one', async () => {
    await deployOn(['n1', 'n1', 'n2'], { ...cluster, ...withVolumes })
    await swarm.setAvailability('n3', 'pause')
    assert.deepEqual(faults(), ['warning: db loses its quorum if n1 fails. That host runs db.1, db.2.'])
    assert.deepEqual(await swarm.control.planRebalance(), { moves: [], skipped: [], isPartial: false })
  })

  it('hold back the reboot of a host with two of them, or beside one that is away', async () => {
    await deployOn(['n1', 'n1', 'n2'], { ...cluster, ...withVolumes })
    const waitsOn = (id: string) =>
      describeNodeMembers(view(), id).HostWaits.map((wait) => [wait.IsCrowded, wait.Reason])
    assert.deepEqual(waitsOn('n1'), [[true, 'it runs db.1, db.2, but only 1 member of db may be away']])
    assert.deepEqual(waitsOn('n2'), [])
    await swarm.setState('n1', 'down')
    assert.deepEqual(waitsOn('n2'), [[false, 'db.3 waits for db.1, db.2, because only 1 member of db may be away']])
  })

  it('let a host with two of them reboot once a user overrides the wait, and stop for nothing else meanwhile', async () => {
    await deployOn(['n1', 'n1', 'n2'], { ...cluster, ...withVolumes })
    const labels = { 'skep.reboot': 'active@2026-01-31T04:00:00Z' }
    await swarm.manager.setNode('n1', (node) => ({ ...node, spec: { ...node.spec, labels, availability: 'pause' } }))
    await swarm.control.moveVolume({ volume: 'data-3', target: 'n3' })
    await swarm.settle()
    assert.match(swarm.moves[0]?.error ?? '', /^waits for db.1, db.2/)
    await swarm.control.cancelVolumeMove(swarm.moves[0]?.id ?? '')
    await swarm.control.proceedService('db')
    await swarm.settle()
    assert.deepEqual(describeNodeMembers(view(), 'n1').HostWaits, [])
  })

  describe('that is not declared', () => {
    for (const parallelism of [1, 2])
      it(`stop for a drain ${parallelism} at a time, as they would for an update`, async () => {
        const update = {
          parallelism,
          delayNs: 0,
          maxFailureRatio: 0,
          failureAction: 'pause',
          order: 'stop-first',
        } as const
        await deployOn(['n1', 'n1', 'n1', 'n1'], { ...withVolumes, update })
        assert.match(String(describeNodeMembers(view(), 'n1').DrainWarnings), /will share the host .*--cluster true db/)
        await drain('n1')
        assert.deepEqual([swarm.nodesOf('db'), fewest], [['n2', 'n2', 'n3', 'n3'], 4 - parallelism])
      })

    it('get one suggestion to declare it', async () => {
      const isSuggested = async (name: string, settings: Settings): Promise<boolean> => {
        await swarm.deploy(name, { volumes: [`${name}-{{.Task.Slot}}`], ...settings })
        return /x-cluster/.test(String(await swarm.control.volumeWarnings({ serviceId: name })))
      }
      assert.equal(await isSuggested('db', replicas(2)), false)
      assert.equal(await isSuggested('db', replicas(3)), true)
      assert.equal(await isSuggested('db', { ...replicas(3), image: 'db:2' }), false)
      assert.equal(await isSuggested('etcd', { ...replicas(3), ...cluster }), false)
    })
  })
})
