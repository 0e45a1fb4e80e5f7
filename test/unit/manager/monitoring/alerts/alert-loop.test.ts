import { strict as assert } from 'node:assert'
import { resolvedAlertsMax } from '#manager/monitoring/alerts/alert-loop.js'
import { channelFaults } from '#manager/monitoring/problems/channel-faults.js'
import { RefusalError } from '#manager/monitoring/alerts/notification.js'
import { AlertSwarm } from './alert-swarm.js'

const dayMs = 86_400_000

describe('alerts', () => {
  let swarm: AlertSwarm
  const hears = async (seconds: number, ...messages: string[]): Promise<void> =>
    assert.deepEqual(await swarm.pass(seconds), messages)
  const faults = (): string[] => channelFaults(swarm.store.view()).map(({ message }) => message)

  async function killHost(): Promise<void> {
    await swarm.open('node/h2')
    await swarm.open('service/web', { causeId: 'node/h2', nodeId: 'h2' })
    await swarm.open('stack/shop', { causeId: 'service/web' })
  }

  beforeEach(async () => {
    swarm = await AlertSwarm.start()
  })
  afterEach(() => swarm[Symbol.asyncDispose]())

  it('sends a problem after a minute, again each day, and its end after a minute', async () => {
    await swarm.open('service/web')
    await hears(55)
    await hears(10, 'ops: firing service/web')
    await swarm.change('service/web', { message: 'other numbers' })
    await hears(300)
    swarm.clock.jump(dayMs)
    await hears(300, 'ops: firing service/web')
    await swarm.end('service/web')
    await hears(55)
    await hears(20, 'ops: resolved service/web')
    assert.equal(swarm.store.view().count('alert'), 0)
  })

  it('waits for another time than a minute if it is given one', async () => {
    await swarm.restartLoops({}, 30_000)
    await swarm.open('service/web')
    await hears(25)
    await hears(10, 'ops: firing service/web')
    await swarm.end('service/web')
    await hears(25)
    await hears(20, 'ops: resolved service/web')
  })

  it('neither sends nor writes for a warning or a short problem', async () => {
    await swarm.open('node/h2', { level: 'warning' })
    await swarm.open('service/web')
    await hears(50)
    await swarm.end('service/web')
    const { index } = swarm.store.view()
    await hears(300)
    assert.equal(swarm.store.view().index, index)
  })

  it('sends a problem that keeps returning, once its occurrences add up to a minute', async () => {
    const occur = async (nodeId: string, pauseSeconds: number, ...messages: string[]): Promise<void> => {
      await swarm.open('service/web', { nodeId })
      await hears(40, ...messages)
      await swarm.end('service/web')
      await hears(pauseSeconds)
    }
    await occur('h1', 70)
    await occur('h1', 20)
    await occur('h2', 20)
    await occur('h2', 20, 'ops: firing service/web')
    await occur('h2', 20)
    await hears(60, 'ops: resolved service/web')
  })

  it('waits the whole minute when an old warning becomes a problem', async () => {
    await swarm.open('node/h2', { level: 'warning' })
    await hears(120)
    await swarm.change('node/h2', { level: 'problem' })
    await hears(55)
    await hears(10, 'ops: firing node/h2')
  })

  it('counts the first seconds of a problem that begins as a warning', async () => {
    await swarm.open('node/h2', { level: 'warning' })
    await hears(45)
    await swarm.change('node/h2', { level: 'problem' })
    await hears(20, 'ops: firing node/h2')
  })

  it('says in the alert of a dead manager that the quorum is at risk', async () => {
    await swarm.open('node/h2')
    await swarm.open('swarm/quorum', { causeId: 'node/h2', message: 'The quorum is at risk.' })
    await hears(65, 'ops: firing node/h2')
    assert.equal(swarm.store.view().get('alert', 'node/h2')?.message, 'down The quorum is at risk.')
  })

  it('takes a problem that comes and goes for one, and resolves it when it becomes a warning', async () => {
    await swarm.open('service/web')
    await hears(65, 'ops: firing service/web')
    for (let n = 0; n < 3; n++) {
      await swarm.end('service/web')
      await hears(45)
      await swarm.open('service/web')
      await hears(20)
    }
    await swarm.change('service/web', { level: 'warning' })
    await hears(75, 'ops: resolved service/web')
  })

  it('sends one message for a dead host, and its service only if that does not recover', async () => {
    await killHost()
    await hears(120, 'ops: firing node/h2 (service web, stack shop)')
    await swarm.end('node/h2')
    await hears(55)
    await hears(20, 'ops: firing service/web (stack shop)', 'ops: resolved node/h2 (service web, stack shop)')
  })

  it('hides no problem behind a warning, or in a circle of causes', async () => {
    await swarm.open('node/h2', { level: 'warning' })
    await swarm.open('service/a', { causeId: 'service/b' })
    await swarm.open('service/b', { causeId: 'service/a' })
    await swarm.open('service/c', { causeId: 'node/h2' })
    await hears(65, 'ops: firing service/a, firing service/b, firing service/c')
  })

  it('sends what does not fit into a chat message in the next one', async () => {
    for (const name of 'abc') await swarm.open(`service/${name}`, { message: 'x'.repeat(600) })
    await hears(75, 'ops: firing service/a, firing service/b', 'ops: firing service/c')
  })

  it('lets a new leader send what was not delivered, and nothing else', async () => {
    await swarm.add('slow')
    swarm.faults.set('slow', 'hang')
    await swarm.open('service/web')
    await hears(65, 'ops: firing service/web')
    swarm.faults.clear()
    await swarm.restartLoops()
    await hears(120, 'slow: firing service/web')
  })

  it('lets a new leader check an old problem before it is sent', async () => {
    await swarm.open('service/web', { sinceMs: swarm.clock.nowMs() - dayMs })
    await swarm.restartLoops()
    await hears(10)
    await swarm.end('service/web')
    await hears(120)
  })

  it('takes a channel that hangs for a problem, and later tells it what it has missed', async () => {
    swarm.faults.set('ops', 'hang')
    await swarm.open('service/web')
    await hears(90)
    assert.deepEqual(faults(), ['Alerts cannot be sent to the channel ops. No answer within 15s.'])
    await swarm.store.update((tx) => tx.remove('problem', 'service/web'))
    await hears(300)
    await swarm.add('later')
    swarm.faults.clear()
    await hears(90, 'ops: resolved service/web')
    assert.deepEqual([faults(), swarm.store.view().count('alert')], [[], 0])
  })

  it('waits as long as a receiver asks', async () => {
    swarm.faults.set('ops', new RefusalError('429', 300_000))
    await swarm.open('service/web')
    await hears(350)
    assert.equal(swarm.attempts, 1)
    swarm.faults.clear()
    await hears(30, 'ops: firing service/web')
  })

  it('bounds what waits for a channel that refuses, and forgets it with the channel', async () => {
    swarm.faults.set('ops', new Error('refused'))
    const ids = Array.from({ length: resolvedAlertsMax + 5 }, (_, n) => `service/s${n}`)
    const passUntil = async (count: number): Promise<void> => {
      for (let n = 0; n < 100 && swarm.store.view().count('alert') !== count; n++) await hears(5)
      assert.equal(swarm.store.view().count('alert'), count)
    }
    for (const id of ids) await swarm.open(id)
    await passUntil(ids.length)
    for (const id of ids) await swarm.end(id)
    await passUntil(resolvedAlertsMax)
    await swarm.control.removeAlertChannel('ops')
    await passUntil(0)
  })

  it('repeats an alert to Alertmanager each minute without a write, also during a silence', async () => {
    await swarm.add('am', { path: '/api/v2/alerts' })
    await swarm.open('service/web')
    await hears(65, 'am: firing service/web', 'ops: firing service/web')
    await swarm.control.silenceAlerts('swarm', dayMs)
    await hears(20)
    const { index } = swarm.store.view()
    await hears(120, 'am: firing service/web', 'am: firing service/web')
    assert.equal(swarm.store.view().index, index)
  })

  for (const target of ['swarm', 'service/web', 'stack/shop', 'node/h2', 'service-down']) {
    it(`holds back a service's problem until the silence of ${target} expires`, async () => {
      await swarm.control.silenceAlerts(target, 200_000)
      await swarm.open('service/web', { nodeId: 'h2' })
      await hears(195)
      await hears(15, 'ops: firing service/web')
    })
  }

  it('says nothing of the maintenance of a silenced node, also if the silence ends before its services are back', async () => {
    await swarm.control.silenceAlerts('node/h2', dayMs)
    await killHost()
    await swarm.open('service/other')
    await hears(120, 'ops: firing service/other')
    await swarm.end('node/h2')
    await swarm.control.silenceAlerts('node/h2', 0)
    await hears(30)
    for (const id of ['service/web', 'stack/shop']) await swarm.end(id)
    await hears(120)
  })

  it('sends the end, but no reminder, of a problem that was silenced after it was sent', async () => {
    await swarm.open('service/web')
    await hears(65, 'ops: firing service/web')
    await swarm.control.silenceAlerts('service/web', 2 * dayMs)
    swarm.clock.jump(dayMs)
    await hears(30)
    await swarm.end('service/web')
    await hears(70, 'ops: resolved service/web')
  })

  for (const need of ['hasQuorum', 'areProblemsCurrent'] as const) {
    it(`sends heartbeats without a write, and only while ${need}`, async () => {
      await swarm.control.removeAlertChannel('ops')
      await swarm.add('beat', { isHeartbeat: true })
      await swarm.control.silenceAlerts('swarm', dayMs)
      await hears(30, 'beat: heartbeat')
      const { index } = swarm.store.view()
      await hears(120, 'beat: heartbeat', 'beat: heartbeat')
      swarm[need] = false
      await hears(180)
      swarm[need] = true
      await hears(20, 'beat: heartbeat')
      assert.equal(swarm.store.view().index, index)
    })
  }

  it('sends a heartbeat in its own period', async () => {
    await swarm.control.addAlertChannel({ name: 'beat', url: 'https://a.test', isHeartbeat: true, periodMs: 600_000 })
    await hears(30, 'beat: heartbeat')
    await hears(560)
    await hears(60, 'beat: heartbeat')
  })

  it('lets a manager report a minute without a leader and its end, but no election', async () => {
    swarm.raft.fail()
    swarm.hasQuorum = false
    await hears(45)
    swarm.hasQuorum = true
    await hears(10)
    swarm.hasQuorum = false
    await hears(55)
    await hears(200, 'ops: firing no-leader/h1')
    swarm.hasQuorum = true
    await hears(200, 'ops: resolved no-leader/h1')
  })

  it('lets a manager report a leader that never lasts', async () => {
    swarm.raft.fail()
    for (let outage = 0; outage < 2; outage++) {
      swarm.hasQuorum = false
      await hears(25)
      swarm.hasQuorum = true
      await hears(10)
    }
    swarm.hasQuorum = false
    await hears(30, 'ops: firing no-leader/h1')
  })

  it('reports once that there is a leader again, also if the manager has restarted meanwhile', async () => {
    swarm.hasQuorum = false
    await hears(200, 'ops: firing no-leader/h1')
    swarm.hasQuorum = true
    await swarm.restartLoops()
    await hears(200, 'ops: resolved no-leader/h1')
    await swarm.restartLoops()
    await hears(200)
  })

  it('counts the time without a leader over the restarts of a failing manager', async () => {
    const outage = {}
    swarm.hasQuorum = false
    await swarm.restartLoops(outage)
    await hears(40)
    await swarm.restartLoops(outage)
    await hears(30, 'ops: firing no-leader/h1')
  })

  it('ends an outage that the only manager could not record', async () => {
    await hears(30)
    await swarm[Symbol.asyncDispose]()
    await hears(90)
    await swarm.restartLoops()
    await hears(200, 'ops: resolved no-leader/h1')
  })
})
