import { strict as assert } from 'node:assert'
import { MoveFixture } from './fixture.js'

const steps = ['measure', 'prepare', 'image', 'offer', 'copy first', 'hold', 'copy last', 'adopt', 'setAside']

/** The fixture checks that no task starts on a copy that lacks a write, or beside a writer on another node. */
describe('a move of a volume that is interrupted', () => {
  let swarm: MoveFixture
  beforeEach(async () => {
    swarm = await MoveFixture.start()
    await swarm.deploy('db')
  })
  afterEach(() => swarm[Symbol.asyncDispose]())

  async function moveWith(step: string, moment: string, interrupt: () => Promise<void>): Promise<void> {
    let hasHappened = false
    swarm.onStep = async (...now) => {
      if (hasHappened || now[0] !== step || now[1] !== moment) return
      hasHappened = true
      await interrupt()
    }
    await swarm.move()
    assert.ok(hasHappened)
  }

  function assertEndsOn(nodeId: 'n1' | 'n2'): void {
    assert.deepEqual(swarm.nodesOf('db'), [nodeId])
    assert.deepEqual(swarm.phases, [nodeId === 'n2' ? 'done' : 'failed'])
    assert.deepEqual(swarm.moves[0]?.uncleanNodeIds, [])
    for (const [id, { volumes, locked }] of swarm.nodes)
      assert.deepEqual([volumes.has('data'), locked], [id === nodeId, []])
    assert.equal(swarm.node('n1').keptAside.length, nodeId === 'n2' ? 1 : 0)
  }

  for (const step of steps)
    for (const moment of ['before', 'after']) {
      it(`is finished by the next leader ${moment} ${step}`, async () => {
        await moveWith(step, moment, () => swarm.replaceLeader())
        assertEndsOn('n2')
      })

      for (const [role, id] of [
        ['source', 'n1'],
        ['target', 'n2'],
      ] as const) {
        it(`goes on if the daemon of the ${role} restarts ${moment} ${step}`, async () => {
          await moveWith(step, moment, () => swarm.setState(id, 'disconnected'))
          await swarm.setState(id, 'ready')
          await swarm.settle()
          assertEndsOn('n2')
        })

        it(`leaves one complete volume if the ${role} goes down ${moment} ${step}`, async () => {
          const hasSwitched = step === 'adopt' || step === 'setAside'
          await moveWith(step, moment, () => swarm.setState(id, 'down'))
          // The task does not wait for a node that it does not need.
          if (hasSwitched === (role === 'source')) assert.deepEqual(swarm.nodesOf('db'), [hasSwitched ? 'n2' : 'n1'])
          await swarm.setState(id, 'ready')
          await swarm.settle()
          assertEndsOn(hasSwitched ? 'n2' : 'n1')
        })
      }
    }

  it('goes back to the source if the target is removed before it has started a task', async () => {
    await moveWith('adopt', 'after', () => swarm.setState('n2', 'down'))
    assert.match(swarm.waitOf('db'), /moves from n1 to n2: n2 is down.*"skep node rm n2"/)
    await swarm.control.removeNode('n2', false)
    await swarm.settle()
    assert.deepEqual([swarm.nodesOf('db'), swarm.phases, swarm.moves[0]?.uncleanNodeIds], [['n1'], ['failed'], []])
  })

  it('ends the pause if the target stays out of reach without being down', async () => {
    await moveWith('copy last', 'before', () => swarm.setState('n2', 'disconnected'))
    await swarm.settle(70_000)
    assert.deepEqual([swarm.nodesOf('db'), swarm.moves[0]?.error], [['n1'], 'n2: it has no session'])
  })

  it('ends the pause if a container keeps the volume open', async () => {
    await swarm.move('hold')
    await swarm.settle(60_000)
    assert.deepEqual(swarm.nodesOf('db'), ['n1'])
    assert.match(swarm.moves[0]?.error ?? '', /a container on n1 still uses it/)
  })
})
