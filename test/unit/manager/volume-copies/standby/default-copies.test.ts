import { strict as assert } from 'node:assert'
import { NoRoomError } from '#engine/volume/room.js'
import { standbyFaults } from '#manager/monitoring/problems/volume-faults.js'
import { isFenced } from '#model/services/stop-on-disconnect.js'
import { stackLabel } from '#model/stacks/stack.js'
import type { Settings } from '../../data/moves/fixture.js'
import { StandbyFixture, twoCopies, withLabels } from './fixture.js'

describe('the standby copy of a stack that says nothing', function () {
  this.timeout(60_000)
  let standby: StandbyFixture
  beforeEach(async () => {
    standby = await StandbyFixture.start()
    standby.swarm.answerStandby = (nodeId, step) => standby.node(nodeId).answer(step)
    await standby.setManagers(3)
  })
  afterEach(() => standby[Symbol.asyncDispose]())

  async function deploy(db: Settings = {}, web: Settings = {}): Promise<void> {
    for (const [name, given] of Object.entries({ db, web })) {
      const labels = { [stackLabel]: 'shop', 'skep.snapshot': 'off', ...given.labels }
      await standby.swarm.deploy(name, { volumes: [name === 'db' ? 'data' : 'files'], ...given, labels })
    }
    await standby.pass(60_000)
  }
  const copied = (): string[] => standby.records.map(({ last }) => String(last?.volumes)).sort()
  const listFaults = (): string[] => {
    const { store, clock } = standby.swarm.manager
    return standbyFaults(store.view(), clock.nowMs()).map(({ level, code }) => `${level} ${code}`)
  }

  it('has all its volumes, is never a minute old, and waits for a command without a fence', async () => {
    await deploy()
    assert.deepEqual([copied(), listFaults()], [['data,files'], []])
    for (let step = 0; step < 30; step++) {
      await standby.pass(5_000)
      assert.ok(standby.swarm.manager.clock.nowMs() - (standby.record.last?.momentMs ?? 0) < 60_000)
    }
    assert.ok(!standby.swarm.tasksOf('db').some(isFenced))
    assert.ok(!standby.asked.some((one) => one.endsWith('image')))
    await standby.setState('n1', 'down')
    await standby.pass(120_000)
    assert.match(standby.swarm.waitOf('db'), /"skep restore shop --at standby-\w{8}"/)
    await standby.swarm.control.promoteVolume({ volume: 'data' })
    await standby.pass(10_000)
    for (const name of ['db', 'web']) assert.ok(standby.swarm.nodesOf(name).includes('n2'))
  })

  it('goes to the node that returns after a failover, unless another has all of it by then', async () => {
    await deploy()
    await standby.setState('n1', 'down')
    await standby.pass(5_000)
    standby.stalled.add('receive')
    await standby.swarm.control.promoteVolume({ volume: 'data' })
    await standby.pass(10_000)
    assert.deepEqual([standby.record.primaryId, standby.record.targetId], ['n2', 'n3'])
    await standby.setState('n1', 'ready')
    await standby.pass(2_000)
    standby.stalled.clear()
    await standby.pass(10_000)
    assert.deepEqual([standby.holders, standby.record.holderIds], [['n1'], ['n1']])

    await standby.setState('n2', 'down')
    await standby.swarm.control.promoteVolume({ volume: 'data' })
    await standby.pass(10_000)
    await standby.setState('n2', 'ready')
    await standby.pass(10_000)
    assert.deepEqual([standby.holders, standby.record.targetId], [['n3'], 'n3'])
  })

  it('wakes the leader only when something is due', async () => {
    const countRuns = async (): Promise<number> => {
      const before = standby.loopRuns
      await standby.pass(100_000)
      return standby.loopRuns - before
    }
    await deploy({ constraints: ['node.id==n1'] }, { constraints: ['node.id==n1'] })
    assert.deepEqual([copied(), await countRuns()], [[], 0])
    await standby.swarm.deploy('wiki', { volumes: ['pages'], labels: { [stackLabel]: 'wiki', 'skep.snapshot': 'off' } })
    await standby.pass(25_000)
    assert.deepEqual(copied(), ['pages'])
    const runs = await countRuns()
    assert.ok(runs <= 12, `${runs} runs for two copies`)
  })

  const exceptions: Record<string, Settings> = {
    'opts out': { labels: { 'skep.failover': 'off' } },
    'has a volume that opts out': withLabels({ 'skep.copies': '1' }, ['files']),
    'may run on no other node': { constraints: ['node.id==n1'] },
    'starts empty elsewhere': { labels: { 'skep.volume-policy': 'fresh' } },
  }
  for (const [exception, web] of Object.entries(exceptions))
    it(`leaves out a service that ${exception}`, async () => {
      await deploy({}, web)
      assert.deepEqual([copied(), listFaults()], [['data'], []])
    })

  it("leaves a label's copy as it is asked for", async () => {
    await deploy(withLabels({ ...twoCopies, 'skep.copy-every': '1h' }))
    const kinds = standby.records.map(({ volumes, everyMs, isDefault }) => `${volumes.join()} ${everyMs} ${isDefault}`)
    assert.deepEqual(kinds.sort(), ['data 3600000 undefined', 'files 50000 true'])
  })

  it('is not missed while no other node takes tasks, and stays on one that is drained for a while', async () => {
    await standby.swarm.deploy('db', { labels: { [stackLabel]: 'shop', 'skep.snapshot': 'off' } })
    for (const id of ['n2', 'n3']) await standby.swarm.setAvailability(id, 'drain')
    await standby.pass(120_000)
    assert.deepEqual([copied(), listFaults()], [[], []])
    await standby.swarm.setAvailability('n2', 'active')
    await standby.pass(10_000)
    await standby.swarm.setAvailability('n2', 'drain')
    await standby.pass(60_000)
    assert.deepEqual([standby.holders, listFaults()], [['n2'], ['warning standby-late']])
  })

  it('is forgotten when its node has given it up, goes to another, and rests if none has room', async () => {
    await deploy()
    const runOutOfRoom = (id: string): void => {
      const node = standby.node(id)
      const answer = node.answer.bind(node)
      standby.mayLoseCopies = true
      node.copies.clear()
      node.answer = (step) => {
        if (step.step === 'receive') throw new NoRoomError('no room for the copy')
        return answer(step)
      }
    }
    runOutOfRoom('n2')
    await standby.pass(60_000)
    assert.deepEqual([standby.holders, listFaults()], [['n3'], []])
    runOutOfRoom('n3')
    await standby.pass(120_000)
    assert.deepEqual([standby.record.last, listFaults()], [undefined, ['warning standby-late']])
    standby.asked.length = 0
    await standby.pass(300_000)
    assert.deepEqual(standby.asked, [])
  })
})
