import { strict as assert } from 'node:assert'
import { kindOf, messageOf } from '#base/errors.js'
import { faultsBetweenHosts } from '#manager/monitoring/problems/node-faults.js'
import { description, dispatcherFixture, Reader } from './fixture.js'

describe('a node that is too old for the swarm', () => {
  it('gets no session, is a problem, and is down only once it stops asking', async () => {
    const { dispatcher, agent, store, clock } = await dispatcherFixture(['n1'])
    const request = { description: { ...description, engineVersion: '0.4.0' }, sessionId: '', advertiseAddress: '' }
    const readState = (): string | undefined => store.view().get('node', 'n1')?.status.state
    for (let attempt = 0; attempt < 4; attempt++) {
      const session = new Reader(dispatcher.handlers.session(request, agent('n1').call()))
      assert.deepEqual(await session.takeAll(), [])
      assert.equal(kindOf(session.failure), 'forbidden')
      assert.match(messageOf(session.failure), /runs skep 0.4.0, but .*: install skep 0.6.0 there, and then/)
      await clock.advance(30_000)
      assert.equal(readState(), 'disconnected')
    }
    const faults = faultsBetweenHosts(store.view().list('node'), new Map())
    assert.deepEqual(
      faults.map(({ code, level }) => `${level} ${code}`),
      ['problem node-outdated'],
    )
    const readCause = (): string | undefined => store.view().get('node', 'n1')?.status.cause
    assert.equal(readCause(), 'outdated')
    await clock.advance(35_000)
    assert.deepEqual([readState(), readCause()], ['down', undefined])
    await agent('n1').register()
    assert.equal(readState(), 'ready')
    await dispatcher.stop()
  })

  it('stays down if it returns after its tasks were replaced, so that no new task waits for them', async () => {
    const { dispatcher, agent, store, clock } = await dispatcherFixture(['n1'])
    const request = { description: { ...description, engineVersion: '0.4.0' }, sessionId: '', advertiseAddress: '' }
    const readProblems = (): string[] =>
      faultsBetweenHosts(store.view().list('node'), new Map()).map(({ code }) => code)
    await agent('n1').register()
    await clock.advance(60_000)
    assert.deepEqual(readProblems(), ['node-down'])
    for (let attempt = 0; attempt < 4; attempt++) {
      await new Reader(dispatcher.handlers.session(request, agent('n1').call())).takeAll()
      await clock.advance(30_000)
      assert.equal(store.view().get('node', 'n1')?.status.state, 'down')
      assert.deepEqual(readProblems(), ['node-outdated'])
    }
    await clock.advance(35_000)
    assert.deepEqual(readProblems(), ['node-down'])
    await dispatcher.stop()
  })
})
