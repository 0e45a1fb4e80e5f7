import { strict as assert } from 'node:assert'
import { ReleasedAddresses } from '#manager/allocator/released-addresses.js'
import { wireChangeCodec } from '#manager/store/wire-codec.js'
import { TaskState } from '#model/task-state.js'
import { createTestStore } from '#test/support/cluster/memory-cluster.js'
import { network, service, task } from '#test/support/cluster/objects.js'

const endpoint = (...addresses: string[]) => ({
  spec: { mode: 'vip' as const, ports: [] },
  ports: [],
  virtualIps: addresses.map((address) => ({ networkId: 'back', address })),
})

describe('released addresses', () => {
  it('rest after the update of a service too', async () => {
    const { store, clock } = createTestStore()
    using released = new ReleasedAddresses(store, clock)
    await store.update((tx) =>
      tx.create('service', service('db', { endpoint: endpoint('10.0.0.2/24', '10.0.0.3/24') })),
    )
    assert.deepEqual(released.resting(), [])
    await store.update((tx) => tx.update('service', { ...tx.get('service', 'db')!, endpoint: endpoint('10.0.0.3/24') }))
    assert.deepEqual(
      released.resting().map(({ address }) => address),
      ['10.0.0.2/24'],
    )
    await clock.advance(10_000)
    assert.deepEqual(released.resting(), [])
  })

  it('rest after the end of a task is committed, however long ago it was decided', async () => {
    const { store, clock } = createTestStore()
    using released = new ReleasedAddresses(store, clock)
    await store.update((tx) => tx.create('network', network('back')))
    await store.update((tx) => {
      const attachment = { addresses: ['10.0.0.4/24'], aliases: [], driverOptions: {} }
      tx.create('task', task('t1', { networks: [{ ...attachment, network: tx.get('network', 'back')! }] }))
    })
    const decidedAtMs = clock.nowMs()
    await clock.advance(30_000)
    const ended = { state: TaskState.failed, timestampMs: decidedAtMs, appliedAtMs: decidedAtMs }
    await store.update((tx) => {
      const held = tx.get('task', 't1')!
      tx.update('task', { ...held, status: { ...held.status, ...ended } })
    })
    const resting = (): string[] => released.resting().map(({ address }) => address)
    assert.deepEqual(resting(), ['10.0.0.4/24'])
    await store.update((tx) => tx.remove('task', 't1'))
    assert.deepEqual(resting(), ['10.0.0.4/24'])
    await clock.advance(10_000)
    assert.deepEqual(resting(), [])
  })

  it('rest on a manager that starts with a snapshot', async () => {
    const { store, clock } = createTestStore({ codec: wireChangeCodec })
    using released = new ReleasedAddresses(store, clock)
    await store.update((tx) => {
      tx.create('network', network('back'))
      tx.create('service', service('db', { endpoint: endpoint('10.0.0.2/24') }))
      const attachment = {
        network: tx.get('network', 'back')!,
        addresses: ['10.0.0.4/24'],
        aliases: [],
        driverOptions: {},
      }
      tx.create('task', task('t1', { networks: [attachment] }))
    })
    await store.update((tx) => {
      tx.remove('task', 't1')
      tx.remove('service', 'db')
    })
    await clock.advance(5_000)

    const { store: copy } = createTestStore({ clock, codec: wireChangeCodec })
    using known = new ReleasedAddresses(copy, clock)
    await copy.restore(store.view().index, store.snapshot(released.resting()))
    assert.deepEqual(
      known.resting().map(({ networkId, address }) => `${networkId} ${address}`),
      ['back 10.0.0.4/24', 'back 10.0.0.2/24'],
    )
    await clock.advance(10_000)
    assert.deepEqual(known.resting(), [])
  })
})
