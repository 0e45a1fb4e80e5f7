import { strict as assert } from 'node:assert'
import { nullLogger } from '#base/log.js'
import { EventLog } from '#engine/containers/view/events.js'
import type { GenericResource } from '#model/services/resources.js'
import { HostWatch } from '#node/host-watch.js'
import { ManualClock, settle } from '../../support/clocks/manual-clock.js'

function watched() {
  const clock = new ManualClock()
  const host = {
    name: 'host1',
    subnets: ['192.0.2.0/24'],
    problem: undefined as string | undefined,
    checks: 0,
    fails: false,
    offers: { plugins: [{ type: 'Log', name: 'local' }], generic: [] as GenericResource[] },
  }
  const events = new EventLog(clock)
  const reports: string[] = []
  const watch = new HostWatch({
    hostname: () => host.name,
    subnets: (max) => {
      if (host.fails) throw new Error('no netlink')
      return host.subnets.slice(0, max)
    },
    encryptionProblem: async () => {
      host.checks++
      return host.problem
    },
    offers: () => Promise.resolve(structuredClone(host.offers)),
    clock,
    log: nullLogger,
  })
  const place = { describeAgain: () => void reports.push('changed') }
  const nextCheck = async () => {
    await clock.advance(30_000)
    await settle()
  }
  return { host, reports, watch, place, nextCheck, events }
}

describe('the host watch', () => {
  it('reports the networks of the host again only after a change', async () => {
    const { host, reports, watch, place, nextCheck, events } = watched()
    assert.deepEqual(await watch.describe(), {
      ...host.offers,
      hostname: 'host1',
      hostNetworks: { subnets: ['192.0.2.0/24'] },
    })
    watch.begin(place, events)
    await nextCheck()
    assert.deepEqual(reports, [])
    host.subnets = ['192.0.2.0/24', '10.0.0.0/24']
    await nextCheck()
    assert.deepEqual(reports, ['changed'])
    assert.deepEqual((await watch.describe()).hostNetworks, { subnets: host.subnets })
    await nextCheck()
    assert.deepEqual(reports, ['changed'])
    watch.end()
    host.subnets = []
    await nextCheck()
    assert.deepEqual(reports, ['changed'])
  })

  it('reports a new host name', async () => {
    const { host, reports, watch, place, nextCheck, events } = watched()
    await watch.describe()
    watch.begin(place, events)
    host.name = 'web1'
    await nextCheck()
    assert.deepEqual([reports, (await watch.describe()).hostname], [['changed'], 'web1'])
    watch.end()
  })

  it('reports why the host cannot encrypt, and checks again until it can', async () => {
    const { host, reports, watch, place, nextCheck, events } = watched()
    host.problem = 'no WireGuard'
    assert.equal((await watch.describe()).encryptionProblem, 'no WireGuard')
    watch.begin(place, events)
    await nextCheck()
    assert.deepEqual(reports, [])
    host.problem = undefined
    await nextCheck()
    assert.deepEqual(reports, ['changed'])
    assert.equal((await watch.describe()).encryptionProblem, undefined)
    const before = host.checks
    await nextCheck()
    assert.equal(host.checks, before)
    watch.end()
  })

  it('reports installed plugins at once, and devices and plugins of others at the next check', async () => {
    const { host, reports, watch, place, nextCheck, events } = watched()
    await watch.describe()
    watch.begin(place, events)
    events.publish('plugin', 'enable', 'p1', { name: 'nfs:latest' })
    await settle()
    assert.deepEqual(reports, [])
    host.offers.plugins.push({ type: 'Volume', name: 'nfs:latest' })
    events.publish('plugin', 'enable', 'p1', { name: 'nfs:latest' })
    await settle()
    assert.deepEqual(reports, ['changed'])
    await watch.describe()
    host.offers.generic.push({ kind: 'gpu', value: 'nvidia.com/gpu=0' })
    await nextCheck()
    assert.deepEqual(reports, ['changed', 'changed'])
    watch.end()
    host.offers.plugins.pop()
    events.publish('plugin', 'disable', 'p1', { name: 'nfs:latest' })
    await nextCheck()
    assert.equal(reports.length, 2)
    assert.equal(events.subscriberCount, 0)
  })

  it('reports no change while the networks cannot be read', async () => {
    const { host, reports, watch, place, nextCheck, events } = watched()
    await watch.describe()
    watch.begin(place, events)
    host.fails = true
    await nextCheck()
    assert.deepEqual(reports, [])
    host.fails = false
    await nextCheck()
    assert.deepEqual(reports, [])
    watch.end()
  })
})
