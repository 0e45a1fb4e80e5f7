import { strict as assert } from 'node:assert'
import { nullLogger } from '#base/log.js'
import { seededRng } from '#base/rng.js'
import { Dispatcher } from '#manager/dispatcher/dispatcher.js'
import { restartGraceMs } from '#model/node.js'
import { dispatcherFixture, FakeAgent } from './fixture.js'

/** Three periods of 5 s with their jitter, and one check of the deadlines. */
const usualMs = 17_500

describe('a node whose daemon has said goodbye', () => {
  let fixture: Awaited<ReturnType<typeof dispatcherFixture>>
  let leader: Dispatcher
  let tasksRun: boolean
  let probes: number

  const electLeader = async (): Promise<void> => {
    await leader.stop()
    const probeNode = (): Promise<boolean> => {
      probes++
      return Promise.resolve(tasksRun)
    }
    leader = new Dispatcher({ ...fixture, rng: seededRng(2), log: nullLogger, nodeId: 'm1', probeNode })
    await leader.start()
  }
  const register = async (): Promise<FakeAgent> => {
    const agent = new FakeAgent(leader, 'n1')
    await agent.register()
    return agent
  }
  const stateAfter = async (ms: number): Promise<string | undefined> => {
    await fixture.clock.advance(ms)
    return fixture.store.view().get('node', 'n1')?.status.state
  }

  beforeEach(async () => {
    fixture = await dispatcherFixture(['n1'])
    leader = fixture.dispatcher
    tasksRun = true
    probes = 0
    await electLeader()
    const agent = await register()
    await agent.announceShutdown()
    agent.controller.abort()
  })
  afterEach(() => leader.stop())

  it('is not down for minutes while its tasks run, but then it is', async () => {
    assert.match(fixture.store.view().get('node', 'n1')?.status.message ?? '', /skepd is stopped or restarts/)
    assert.equal(await stateAfter(restartGraceMs), 'disconnected')
    assert.equal(await stateAfter(usualMs), 'down')
  })

  it('is down in the usual time after its tasks have ended, and is asked no more', async () => {
    assert.equal(await stateAfter(60_000), 'disconnected')
    tasksRun = false
    assert.equal(await stateAfter(usualMs), 'down')
    const before = probes
    await fixture.clock.advance(60_000)
    assert.equal(probes, before)
  })

  it('keeps its grace under a new leader', async () => {
    await electLeader()
    assert.equal(await stateAfter(120_000), 'disconnected')
    tasksRun = false
    assert.equal(await stateAfter(usualMs), 'down')
  })

  it('is ready with its next session, and has no grace without another goodbye', async () => {
    await fixture.clock.advance(60_000)
    await register()
    assert.deepEqual(fixture.store.view().get('node', 'n1')?.status, {
      state: 'ready',
      message: '',
      address: '10.0.0.9',
    })
    assert.equal(await stateAfter(usualMs), 'down')
  })
})
