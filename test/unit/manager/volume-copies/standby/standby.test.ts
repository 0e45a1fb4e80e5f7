import { strict as assert } from 'node:assert'
import { must } from '#base/assert.js'
import { standbyMetrics } from '#daemon/metrics/standby-metrics.js'
import { listCopyStamps } from '#manager/data/rules/copy-stamps.js'
import { mismatchFaults } from '#manager/monitoring/problems/round-faults.js'
import { describeStandbyFault, standbyStatusOf } from '#model/data/standby-status.js'
import { goodCopyOf, type StandbyCopy } from '#model/data/volume-standby.js'
import { StandbyFixture, twoCopies, withLabels } from './fixture.js'
import { reserving, type MoveFixture, type Settings } from '../../data/moves/fixture.js'

describe('the loop for standby copies', () => {
  let standby: StandbyFixture
  let swarm: MoveFixture

  beforeEach(async () => {
    standby = await StandbyFixture.start()
    swarm = standby.swarm
  })
  afterEach(() => standby[Symbol.asyncDispose]())

  const countOf = (question: string): number => standby.asked.filter((one) => one === question).length
  const describeFault = (): string =>
    describeStandbyFault(standbyStatusOf(standby.record, false, swarm.manager.clock.nowMs())) ?? ''
  const removeService = async (): Promise<void> =>
    swarm.control.removeService((await swarm.control.getService('db')).id)

  it("copies all of a task's volumes to one node, with one write a round, and sends the image", async () => {
    await standby.deploy(withLabels(twoCopies, ['data', 'wal']))
    assert.deepEqual(standby.record.last?.volumes, ['data', 'wal'])
    standby.writeCount = standby.asked.length = standby.events.length = 0
    await standby.pass(180_000)
    assert.deepEqual([standby.writeCount, countOf('n1 capture'), countOf('n2 image')], [3, 3, 3])
    assert.deepEqual([standby.holders, standby.events, standby.node('n1').moments.size], [['n2'], [], 0])
  })

  it("gives a copy's stamp to its volume's node, and not to one with another volume of that name", async () => {
    await standby.deploy()
    const stamp = `${'0'.repeat(12)}-1`
    await swarm.manager.store.update((tx) => {
      const { last, ...record } = standby.record
      tx.update('volumeStandby', { ...record, ...(last && { last: { ...last, stamp } }) })
    })
    const stampsFor = (nodeId: string) => listCopyStamps(swarm.manager.store.view(), nodeId, ['data'])
    assert.deepEqual([stampsFor('n1'), stampsFor('n3')], [[{ volume: 'data', stamp }], []])
  })

  it('has a node without stamps keep a copy aside that is newer than the store knows', async () => {
    await standby.deploy()
    const { store } = swarm.manager
    const putBack = (last: StandbyCopy | undefined) =>
      store.update((tx) => {
        tx.update('volumeStandby', {
          ...standby.record,
          ...(last && { last: { ...last, stamp: `${'0'.repeat(12)}-1` } }),
        })
      })
    const older = standby.record.last
    await putBack(older)
    await standby.pass(60_000)
    assert.equal(swarm.node('n2').keptAside.length, 0)
    await putBack(older)
    await standby.pass(60_000)
    assert.deepEqual([swarm.node('n2').keptAside.length, standby.record.last?.nodeId], [1, 'n2'])
  })

  it('chooses a node that meets the constraints, and says so if there is none', async () => {
    const settings = withLabels(twoCopies)
    await swarm.deploy('db', { ...settings, constraints: ['node.id==n1'] })
    await standby.pass(5_000)
    assert.doesNotMatch(describeFault(), /drained/)
    assert.match(describeFault(), /has failed\. No node can take the copy: .*constraints.* There is no good copy/)
    await swarm.deploy('db', { ...settings, constraints: ['node.id!=n2'] })
    await standby.pass(5_000)
    assert.deepEqual([standby.holders, describeFault()], [['n3'], ''])
  })

  it('makes a copy at once after a restore, and drops a round from before it', async () => {
    await standby.deploy(withLabels({ ...twoCopies, 'skep.copy-every': '1h' }))
    standby.asked.length = 0
    standby.stalled.add('receive')
    for (const captures of [1, 2]) {
      await standby.reportRestore('n1', 'data')
      await standby.pass(4_000)
      assert.deepEqual([countOf('n1 capture'), standby.record.last?.isBeforeRestore], [captures, true])
    }
    standby.stalled.clear()
    await standby.pass(60_000)
    assert.deepEqual([countOf('n1 capture'), standby.record.last?.isBeforeRestore], [2, undefined])
  })

  it('has a problem for as long as a node reports that a full comparison found a difference', async () => {
    standby.node('n1').mismatch = 'one file differed'
    await standby.deploy()
    assert.match(mismatchFaults(swarm.manager.store.view())[0]?.message ?? '', /not exact\. One file differed/)
    standby.node('n1').mismatch = undefined
    await standby.pass(60_000)
    assert.deepEqual(mismatchFaults(swarm.manager.store.view()), [])
  })

  it('never overlaps rounds, and shows a copy that is overdue with its time', async () => {
    await standby.deploy()
    standby.stalled.add('receive')
    await standby.pass(178_000)
    assert.equal(countOf('n1 capture'), 2)
    assert.match(describeFault(), /is overdue\. The last good copy, on n2, is from 2023-11-14 22:13:2\d UTC/)
    const metrics = standbyMetrics([standbyStatusOf(standby.record, false, swarm.manager.clock.nowMs())])
    assert.match(metrics, /^skep_volume_standby_overdue\{.*volume="data".*\} 1$/m)
    const capturedByMs = swarm.manager.clock.nowMs() - 130_000
    standby.stalled.clear()
    await standby.pass(2_000)
    assert.ok((standby.record.last?.momentMs ?? Infinity) < capturedByMs)
    assert.equal(countOf('n1 capture'), 2)
    await standby.pass(35_000)
    assert.deepEqual(standby.events, ['done', 'overdue', 'done'])
  })

  it('stays with a paused standby, and keeps the copy of a drained one until the next is complete', async () => {
    await standby.deploy()
    await swarm.setAvailability('n2', 'pause')
    await standby.pass(5_000)
    assert.equal(standby.record.targetId, 'n2')
    standby.stalled.add('receive')
    await swarm.setAvailability('n2', 'drain')
    await standby.pass(5_000)
    assert.deepEqual([standby.record.targetId, standby.record.last?.nodeId, standby.holders], ['n3', 'n2', ['n2']])
    standby.stalled.clear()
    await standby.pass(5_000)
    assert.deepEqual([standby.record.holderIds, standby.holders, swarm.node('n2').keptAside], [['n3'], ['n3'], []])
  })

  it('replaces a standby that is down, and cleans it up when it returns', async () => {
    await standby.deploy()
    await standby.setState('n2', 'down')
    await standby.pass(5_000)
    assert.equal(standby.record.last?.nodeId, 'n3')
    await standby.setState('n2', 'ready')
    await standby.pass(65_000)
    assert.deepEqual(standby.holders, ['n3'])
  })

  it('goes back to a standby that returns before the first copy on another node is complete', async () => {
    await standby.deploy()
    standby.stalled.add('receive')
    await standby.setState('n2', 'down')
    await standby.pass(5_000)
    assert.equal(standby.record.targetId, 'n3')
    await standby.setState('n2', 'ready')
    await standby.pass(2_000)
    standby.stalled.clear()
    await standby.pass(65_000)
    assert.deepEqual([standby.record.holderIds, standby.holders], [['n2'], ['n2']])
  })

  const reservingThree = (volume: string): Settings => ({
    task: { ...withLabels(twoCopies, [volume]).task, ...reserving(3).task },
  })

  it('leaves a standby that no longer has room for the tasks, unless no node has', async () => {
    await standby.deploy(reservingThree('data'))
    const fill = (id: string) => swarm.deploy(id, { ...reserving(2), volumes: [], constraints: [`node.id==${id}`] })
    await fill('n2')
    await standby.pass(70_000)
    assert.deepEqual([swarm.nodesOf('n2'), standby.holders], [['n2'], ['n3']])
    await fill('n3')
    await standby.pass(70_000)
    assert.deepEqual([standby.holders, standby.record.error], [['n3'], ''])
  })

  it('parts the copies of one node if no standby has room for the tasks of both', async () => {
    await swarm.manager.setNode('n1', (node) => {
      const description = must(node.description, 'it has reported')
      return { ...node, description: { ...description, resources: { ...description.resources, nanoCpus: 8e9 } } }
    })
    await standby.deploy(reservingThree('data'))
    await swarm.deploy('queue', reservingThree('jobs'))
    await standby.pass(70_000)
    assert.deepEqual(standby.records.map(({ last }) => last?.nodeId).sort(), ['n2', 'n3'])
  })

  it('leaves a standby on which another service gets a volume of the same name', async () => {
    await standby.deploy()
    await swarm.deploy('other', { mode: { kind: 'global' }, constraints: ['node.id==n2'] })
    await standby.pass(35_000)
    assert.deepEqual([swarm.nodesOf('other'), standby.holders], [['n2'], ['n3']])
  })

  it('no longer names the copy of a node that was removed', async () => {
    await standby.deploy()
    standby.stalled.add('receive')
    await standby.setState('n2', 'down')
    await swarm.control.removeNode('n2', true)
    await standby.pass(5_000)
    assert.deepEqual([standby.record.last, standby.record.holderIds], [undefined, ['n3']])
  })

  it('shows that the standby has no room, and then takes another node', async () => {
    await standby.deploy()
    swarm.node('n2').hasRoom = false
    await standby.pass(30_000)
    assert.match(
      describeFault(),
      /has failed\. n2: there is no room.* The last good copy, on n2, is from 2023-11-14 22:13:2\d UTC/,
    )
    await standby.pass(30_000)
    assert.deepEqual([standby.holders, standby.events], [['n3'], ['done', 'failed', 'done']])
  })

  it('lets the node get the image from other nodes, so that the registry does not send it again', async () => {
    await standby.deploy(withLabels(twoCopies, ['data'], 'postgres:17'))
    assert.deepEqual([...standby.allowedImages], ['n2 postgres:17'])
  })

  it('copies the data although the image is missing, and says so', async () => {
    await standby.deploy(withLabels(twoCopies, ['data'], 'missing:1'))
    assert.match(standby.record.error, /n2 has the data, but cannot get the image: No such image/)
  })

  it('does not take an emptied volume to another node, and reports a copy that was kept aside', async () => {
    await standby.deploy()
    swarm.node('n1').volumes.set('data', [])
    await standby.pass(120_000)
    assert.deepEqual([standby.record.targetId, standby.record.error], ['n2', 'n2: volume data has become empty'])
    swarm.node('n1').volumes.set('data', [7])
    await standby.pass(62_000)
    assert.match(standby.record.notice, /n2 keeps its former standby copy as the volume data.old/)
    assert.deepEqual(standby.events, ['done', 'failed', 'overdue', 'done', 'kept-aside'])
  })

  it('goes on after a move to the standby node', async () => {
    await standby.deploy()
    standby.stalled.add('receive')
    await swarm.move()
    assert.deepEqual(
      [swarm.nodesOf('db'), standby.record.primaryId, goodCopyOf(standby.record)],
      [['n2'], 'n2', undefined],
    )
    standby.stalled.clear()
    await standby.pass(5_000)
    assert.deepEqual([standby.holders, swarm.node('n2').keptAside], [[standby.record.targetId], []])
    assert.notEqual(standby.record.targetId, 'n2')
  })

  it('follows a change of the labels without replacing the task, and deletes the copy at the end', async () => {
    await standby.deploy()
    await swarm.deploy('db', withLabels({ ...twoCopies, 'skep.copy-every': '10s' }))
    await standby.pass(5_000)
    assert.equal(countOf('n1 capture'), 2)
    await swarm.deploy('db', withLabels({}))
    await standby.pass(5_000)
    assert.deepEqual([standby.records, standby.holders, swarm.node('n2').keptAside], [[], [], []])
    assert.equal(swarm.tasksOf('db').length, 1)
  })

  it('keeps the copy of a removed service while its node is down, and aside if the volume is gone', async () => {
    await standby.deploy()
    await standby.setState('n1', 'down')
    await removeService()
    await standby.pass(40_000)
    assert.deepEqual([goodCopyOf(standby.record)?.nodeId, standby.record.everyMs], ['n2', 60_000])
    standby.stalled.add('inspect')
    await standby.setState('n1', 'ready')
    await standby.pass(5_000)
    swarm.node('n1').volumes.delete('data')
    standby.stalled.clear()
    await standby.pass(5_000)
    assert.deepEqual([standby.records, swarm.node('n2').keptAside.length, standby.events.at(-1)], [[], 1, 'kept-aside'])
  })

  it("keeps the copy of a node's own volume through a move, while the nodes have not reported it yet", async () => {
    swarm.node('n1').write('data', 1)
    await standby.label('n1', 'data', 60_000)
    await standby.pass(5_000)
    const { id, targetId } = standby.record
    const other = targetId === 'n2' ? 'n3' : 'n2'
    standby.node(other).labelled.add('data')
    await swarm.control.moveVolume({ volume: 'data', target: other })
    await standby.pass(20_000)
    assert.deepEqual([standby.record.primaryId, standby.holders], [other, [targetId]])
    await standby.label('n1', 'data')
    await standby.label(other, 'data', 60_000)
    await standby.pass(5_000)
    assert.deepEqual([standby.record.id, standby.record.everyMs, standby.holders], [id, 60_000, [targetId]])
  })

  it("says so if the labels are on another node's volume than the one that services use", async () => {
    await swarm.deploy('db')
    await standby.label('n3', 'data', 60_000)
    await standby.pass(5_000)
    assert.match(standby.record.error, /services use the volume data of n1, not this one/)
  })

  it('joins the records of volumes that a task begins to use together', async () => {
    await standby.deploy()
    await standby.label('n1', 'wal', 60_000)
    await standby.pass(5_000)
    assert.equal(standby.records.length, 2)
    await swarm.deploy('db', withLabels(twoCopies, ['data', 'wal']))
    await standby.pass(30_000)
    assert.deepEqual(standby.record.last?.volumes, ['data', 'wal'])
  })

  const crashes: Record<string, () => void> = {
    leader: () => standby.replaceLeader(),
    primary: () => standby.node('n1').restart(),
    'new standby': () => standby.node('n3').restart(),
  }
  for (const [who, crash] of Object.entries(crashes))
    it(`always has a good copy if the ${who} restarts at any step of a change of the standby`, async function () {
      this.timeout(60_000)
      for (let at = 0, hasCrashed = true; hasCrashed; at++) {
        await standby[Symbol.asyncDispose]()
        standby = await StandbyFixture.start()
        swarm = standby.swarm
        await standby.deploy()
        let [steps, fewestHolders] = [0, Infinity]
        standby.onStep = () => {
          fewestHolders = Math.min(fewestHolders, standby.holders.length)
          if (steps++ === at) crash()
        }
        await swarm.setAvailability('n2', 'drain')
        await standby.pass(15_000)
        hasCrashed = steps > at
        await standby.pass(60_000)
        assert.deepEqual([fewestHolders, standby.holders, standby.record.error], [1, ['n3'], ''], `at step ${at}`)
      }
    })

  it('refuses labels that cannot work', async () => {
    const refuses = (settings: ReturnType<typeof withLabels>, message: RegExp): Promise<void> =>
      assert.rejects(swarm.deploy('db', settings), message)
    await refuses(withLabels({ 'skep.copies': '3' }), /use 2 for a standby copy, or 1 for none/)
    await refuses(withLabels({ 'skep.copy-every': '1m' }), /needs --copies 2/)
    await refuses(withLabels({ ...twoCopies, 'skep.copy-every': '60' }), /use a duration such as 1m/)
    await refuses(withLabels({ ...twoCopies, 'skep.copy_every': '1m' }), /unknown label skep.copy_every/)
    await refuses(withLabels(twoCopies, ['data-{{.Task.ID}}']), /only a local volume whose name stays the same/)
    await refuses({ ...withLabels(twoCopies), mode: { kind: 'replicated', replicas: 2 } }, /no single volume to copy/)
    await refuses({ ...withLabels(twoCopies), labels: { 'skep.volume-policy': 'fresh' } }, /use stay/)
  })
})
