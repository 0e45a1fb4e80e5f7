import { strict as assert } from 'node:assert'
import { must } from '#base/assert.js'
import type { Network } from '#model/network.js'
import { TaskState } from '#model/task-state.js'
import { createTestStore } from '#test/support/cluster/memory-cluster.js'
import { network, service, serviceSpec, task, taskSpec } from '#test/support/cluster/objects.js'
import { CommittedState } from './committed-state.js'

describe('the check of a simulated swarm’s state', () => {
  it('does not take the address of an ended task for a new one when a manager starts again', async () => {
    const violations: string[] = []
    const state = new CommittedState({
      nowMs: () => 0,
      log: () => undefined,
      note: () => undefined,
      violation: (what) => violations.push(what),
    })
    const { store } = createTestStore()
    let isAlive = true
    state.follow(store, () => isAlive)
    const networks = [
      { network: network('net') as Network, addresses: ['10.0.0.2/24'], aliases: [], driverOptions: {} },
    ]
    await store.update((tx) => tx.create('task', task('t', { networks })))
    await store.update((tx) => {
      const old = must(tx.get('task', 't'), 'the task is there')
      tx.update('task', { ...old, status: { ...old.status, state: TaskState.shutdown } })
    })
    isAlive = false
    await store.update((tx) => tx.create('service', service('web')))
    state.follow(store, () => true)
    assert.deepEqual(violations, [])
  })

  it('finds a spec that was stored past the admission, and one that has lost what it needs', async () => {
    const violations: string[] = []
    const state = new CommittedState({
      nowMs: () => 0,
      log: () => undefined,
      note: () => undefined,
      violation: (what) => violations.push(what),
    })
    const { store } = createTestStore()
    state.follow(store, () => true)
    const networks = [{ target: 'net', addresses: [], aliases: [], driverOptions: {} }]
    await store.update((tx) => {
      tx.create('network', network('net'))
      tx.create('service', service('web', { spec: serviceSpec('web', { task: taskSpec({ networks }) }) }))
    })
    assert.equal(violations.length, 0)
    await store.update((tx) => tx.remove('network', 'net'))
    assert.deepEqual(violations.splice(0), ['the stored spec of web would not be admitted: network net not found'])
    await store.update((tx) => {
      const web = must(tx.get('service', 'web'), 'the service is there')
      tx.update('service', { ...web, spec: serviceSpec('web', { labels: { 'skep.http': 'a.test' } }) })
    })
    assert.match(violations.join(), /^the stored spec of web would not be admitted: invalid HTTP route/)
  })
})
