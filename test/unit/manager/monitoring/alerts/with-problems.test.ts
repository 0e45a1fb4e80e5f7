import { strict as assert } from 'node:assert'
import { must } from '#base/assert.js'
import { NodeUpdates } from '#manager/dispatcher/node-updates.js'
import { alertLoop } from '#manager/monitoring/alerts/alert-loop.js'
import type { AlertSender } from '#manager/monitoring/alerts/notification.js'
import { WatchedSwarm } from '../problems/fixture.js'

describe("alerts of the leader's own problems", () => {
  it('tells once of a node that is lost for 40 s of every minute', async () => {
    await using swarm = await WatchedSwarm.start(1)
    const { manager } = swarm
    const heard: string[] = []
    await using loop = alertLoop({
      ...manager.deps,
      alertSender: {
        send: async (_, { alerts }) => void heard.push(...alerts.map(({ status, code }) => `${status} ${code}`)),
      },
      confirmLead: () => Promise.resolve(),
      areProblemsCurrent: () => true,
    })
    loop.start()
    await manager.store.update((tx) =>
      tx.create('alertChannel', { id: 'ops', name: 'ops', url: 'https://example.test', isHeartbeat: false }),
    )
    await manager.create('web')
    await swarm.pass(30)
    const updates = new NodeUpdates(manager.store, manager.clock)
    const description = must(manager.store.view().get('node', 'n1')?.description, 'it has one')
    for (let outage = 0; outage < 5; outage++) {
      await Promise.all([updates.down('n1', 'heartbeat failure'), swarm.pass(40)])
      await Promise.all([updates.ready('n1', description, '192.0.2.1'), swarm.pass(20)])
    }
    await swarm.pass(300)
    assert.deepEqual(heard, ['firing node-flapping', 'resolved node-flapping'])
  })

  it('tells of a dead host once, of the channel that fails to take it, and of both ends', async () => {
    await using swarm = await WatchedSwarm.start(1)
    const { manager } = swarm
    const heard: string[] = []
    let isBroken = true
    const alertSender: AlertSender = {
      async send({ name }, { alerts }) {
        if (name === 'chat' && isBroken) throw new Error('refused')
        if (name === 'ops')
          heard.push(...alerts.map(({ status, code, affected }) => `${status} ${code} ${affected}`.trim()))
      },
    }
    await using loop = alertLoop({
      ...manager.deps,
      alertSender,
      confirmLead: () => Promise.resolve(),
      areProblemsCurrent: () => true,
    })
    loop.start()
    await manager.store.update((tx) => {
      for (const name of ['ops', 'chat'])
        tx.create('alertChannel', { id: name, name, url: 'https://example.test', isHeartbeat: false })
    })
    for (const name of ['api', 'web']) await manager.create(name)
    await swarm.pass(30)

    await swarm.setState('n1', 'down')
    await swarm.pass(200)
    assert.deepEqual(heard.splice(0), ['firing node-down service api, service web', 'firing alert-failed'])

    isBroken = false
    await swarm.setState('n1', 'ready')
    await swarm.pass(200)
    assert.deepEqual(heard.sort(), ['resolved alert-failed', 'resolved node-down service api, service web'])
  })
})
