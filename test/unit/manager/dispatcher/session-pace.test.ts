import { strict as assert } from 'node:assert'
import { kindOf } from '#base/errors.js'
import { eventually } from '#test/support/eventually.js'
import { dispatcherFixture, type FakeAgent } from './fixture.js'

const ids = Array.from({ length: 300 }, (_, at) => `n${at}`)

describe('the pace of new sessions', () => {
  let fixture: Awaited<ReturnType<typeof dispatcherFixture>>
  beforeEach(async () => (fixture = await dispatcherFixture(ids)))
  afterEach(() => fixture.dispatcher.stop())

  const countReady = (): number =>
    fixture.store
      .view()
      .list('node')
      .filter(({ status }) => status.state === 'ready').length

  /** A hundred nodes ask for sessions while the managers commit nothing. */
  async function registerWhileBusy(): Promise<FakeAgent[]> {
    fixture.cluster.hold()
    const agents = ids.slice(0, 100).map((id) => fixture.agent(id))
    await Promise.all(agents.map((agent) => agent.register()))
    return agents
  }

  it('follows the commits: each lets a limited number of sessions begin', async () => {
    await registerWhileBusy()
    fixture.cluster.release()
    fixture.cluster.hold()
    assert.equal(countReady(), 24)
    fixture.cluster.release()
    await eventually('all sessions have begun', () => countReady() === 100)
  })

  it('writes nothing for nodes that gave up while they waited', async () => {
    const agents = await registerWhileBusy()
    for (const { controller } of agents.slice(40, 99)) controller.abort()
    fixture.cluster.release()
    await eventually('the last session has begun', () => agents[99]?.session?.messages.length === 1)
    assert.equal(countReady(), 41)
  })

  it('writes nothing for a session that has ended while it waited', async () => {
    const agents = await registerWhileBusy()
    await fixture.dispatcher.stop()
    fixture.cluster.release()
    await eventually('all streams have ended', () => agents.every(({ session }) => session?.done))
    assert.deepEqual([countReady(), kindOf(agents[99]?.session?.failure)], [24, 'notFound'])
  })

  it('is four times as high at the first attempt', async () => {
    const agent = fixture.agent('n0')
    await agent.register()
    assert.equal((await agent.heartbeat()).firstSpreadMs, 500)
  })
})
