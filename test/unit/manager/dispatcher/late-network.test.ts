import { strict as assert } from 'node:assert'
import { NetworkTables } from '#manager/dispatcher/network-tables.js'
import { finishSteps } from '#manager/store/steps.js'
import { networkSpec, serviceSpec, taskSpec } from '#test/support/objects.js'
import { controlFixture } from '../control/fixture.js'

describe('a network that is allocated after its services are stored', () => {
  it('has the names of those without a virtual IP', async () => {
    const { control, store } = controlFixture()
    const stored = await control.createNetwork(networkSpec('data'))
    const task = taskSpec({
      networks: [{ target: stored.id, aliases: ['database'], addresses: [], driverOptions: {} }],
    })
    await control.createService(serviceSpec('shop_database', { task, endpoint: { mode: 'dnsrr', ports: [] } }))
    const tables = new NetworkTables()
    finishSteps(tables.read(store.view()))
    assert.deepEqual(tables.rowsOf(stored.id), [])

    const allocated = { ...stored, driverState: { name: 'overlay', options: {} } }
    await store.update((tx) => tx.update('network', allocated))
    const event = { table: 'network', action: 'update', index: 0, object: allocated, old: stored } as const
    const changes = tables.observe(store.view(), event)
    assert.deepEqual(
      changes.map(({ change }) => change.network?.spec.name ?? change.service?.aliases),
      ['data', ['database']],
    )
  })
})
