import { strict as assert } from 'node:assert'
import { NodeUpdates } from '#manager/dispatcher/node-updates.js'
import { description, dispatcherFixture } from './fixture.js'

describe('a changed description of a node', () => {
  let fixture: Awaited<ReturnType<typeof dispatcherFixture>>
  beforeEach(async () => (fixture = await dispatcherFixture(['n1'])))
  afterEach(() => fixture.dispatcher.stop())

  const stored = () => fixture.store.view().get('node', 'n1') ?? assert.fail()

  async function register() {
    const agent = fixture.agent('n1')
    const version = (await agent.register())?.descriptionVersion ?? assert.fail()
    const send = (later: number, hostname: string) =>
      fixture.dispatcher.handlers.updateDescription(
        { sessionId: agent.sessionId, version: version + later, description: { ...description, hostname } },
        agent.call(),
      )
    return { agent, send }
  }

  it('is stored while the session and its open questions go on', async () => {
    const { agent, send } = await register()
    const answer = fixture.dispatcher.ask('n1', 'trace', Buffer.from('?'))
    await send(1, 'renamed')
    assert.deepEqual([stored().description?.hostname, stored().status.state], ['renamed', 'ready'])
    const messages = (await agent.session?.takeAll()) ?? []
    assert.equal(messages.at(-1)?.node?.description?.hostname, 'renamed')
    const id = messages.flatMap(({ questions }) => questions)[0]?.id ?? ''
    const reply = { sessionId: agent.sessionId, id, body: Buffer.from('!'), errorKind: '', error: '' }
    await fixture.dispatcher.handlers.answerQuestion(reply, agent.call())
    assert.equal(Buffer.from(await answer).toString(), '!')
  })

  it('is refused if it arrives after a newer one, also that of a continued session', async () => {
    const { agent, send } = await register()
    await send(1, 'first')
    await send(2, 'second')
    await assert.rejects(send(1, 'first'), { kind: 'notFound' })
    await agent.register(agent.sessionId)
    await assert.rejects(send(3, 'delayed'), { kind: 'notFound' })
    assert.equal(stored().description?.hostname, description.hostname)
  })

  it('does not take back the goodbye of a daemon', async () => {
    const { agent, send } = await register()
    await agent.announceShutdown()
    await send(1, 'renamed')
    assert.deepEqual([stored().description?.hostname, stored().status.state], ['renamed', 'disconnected'])
  })

  it('is stored in one write with a message that only a ready node gets', async () => {
    const updates = new NodeUpdates(fixture.store, fixture.clock)
    await Promise.all([updates.describe('n1', description), updates.message('n1', { message: 'a fault' })])
    assert.deepEqual([stored().description?.hostname, stored().status.message], [description.hostname, ''])
  })
})
