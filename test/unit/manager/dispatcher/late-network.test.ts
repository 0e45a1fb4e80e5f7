import { strict as assert } from 'node:assert'
import { NetworkTables } from '#manager/dispatcher/network-tables.js'
import { finishSteps } from '#manager/store/steps.js'
import type { StoreEvent } from '#manager/store/store.js'
import type { NodeId } from '#model/ids.js'
import { TaskState } from '#model/task-state.js'
import { networkSpec, serviceSpec, task, taskSpec } from '#test/support/cluster/objects.js'
import { controlFixture } from '../control/fixture.js'

describe('a network that is allocated after its services are stored', () => {
  for (const first of ['network', 'task'])
    it(`has the names of those without a virtual IP, if the event of the ${first} comes first`, async () => {
      const { control, store } = controlFixture()
      const stored = await control.createNetwork(networkSpec('data'))
      const attachment = { aliases: ['database'], addresses: [], driverOptions: {} }
      const spec = taskSpec({ networks: [{ ...attachment, target: stored.id }] })
      await control.createService(serviceSpec('shop_database', { task: spec, endpoint: { mode: 'dnsrr', ports: [] } }))
      const tables = new NetworkTables()
      finishSteps(tables.read(store.view()))
      assert.deepEqual(tables.rowsOf(stored.id), [])

      const network = { ...stored, driverState: { name: 'overlay', options: {} } }
      const placed = task('t1', {
        nodeId: 'n1' as NodeId,
        status: { ...task('t1').status, state: TaskState.assigned },
        networks: [{ ...attachment, network, addresses: ['10.0.1.3/24'] }],
      })
      await store.update((tx) => {
        tx.update('network', network)
        tx.create('task', placed)
      })
      const events: StoreEvent[] = [
        { table: 'network', action: 'update', index: 0, object: network, old: stored },
        { table: 'task', action: 'create', index: 0, object: { ...placed, meta: stored.meta }, old: undefined },
      ]
      if (first === 'task') events.reverse()
      const changes = events.flatMap((event) => tables.observe(store.view(), event))
      assert.deepEqual(
        changes.map(({ change }) => change.network?.spec.name ?? change.service?.aliases ?? change.endpoint?.taskId),
        ['data', ['database'], 't1'],
      )
    })
})
