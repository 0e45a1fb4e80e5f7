import { strict as assert } from 'node:assert'
import type { EventsBackend } from '#api/events/backend.js'
import { eventsBackend } from '#daemon/backends/events.js'
import { EventLog } from '#engine/containers/view/events.js'
import { EventReader } from '#manager/history/event-reader.js'
import { MemoryStore } from '#manager/store/memory-store.js'
import { wireChangeCodec } from '#manager/store/wire-codec.js'
import type { EventMessage } from '#model/engine-api/system.js'
import { historyAgeMaxMs } from '#model/monitoring/history.js'
import type { TestStore } from '#test/support/cluster/memory-cluster.js'
import { service, serviceSpec } from '#test/support/cluster/objects.js'
import { createHistoryStore } from '../../manager/history/fixture.js'

describe('the events of engine and cluster', () => {
  let leader: TestStore
  let engine: EventLog
  let reader: EventReader
  let backend: EventsBackend
  let stop: AbortController
  beforeEach(async () => {
    leader = await createHistoryStore()
    engine = new EventLog(leader.clock)
    reader = new EventReader(leader.clock)
    backend = eventsBackend(engine, reader)
    stop = new AbortController()
  })
  afterEach(() => stop.abort())

  const follow = (store = leader.store, hasLeader = true) => {
    const manager = { store, hasLeader }
    reader.follow(manager, stop.signal)
    return manager
  }
  const newStore = (): MemoryStore => new MemoryStore(leader.cluster, wireChangeCodec, leader.clock)
  const catchUp = (store: MemoryStore): void =>
    leader.cluster.log.forEach((data, at) => at >= store.view().index && store.apply(at + 1, data))
  const create = (...names: string[]): Promise<void> =>
    leader.store.update((tx) => {
      for (const name of names) tx.create('service', { ...service(name), spec: serviceSpec(name) })
    })
  const namesOf = (events: readonly EventMessage[]): unknown[] => events.map(({ Actor }) => Actor?.Attributes?.['name'])
  /** Asks as the API's handler does. The returned function ends the request, and gives the names in its answer. */
  const request = (wantsPast: boolean): (() => Promise<unknown[]>) => {
    const ended = new AbortController()
    const received = wantsPast ? [...backend.listSince(0)] : []
    const live = backend.live(ended.signal, wantsPast)
    return async () => {
      await leader.clock.advance(1)
      ended.abort()
      for await (const event of live) received.push(event)
      return namesOf(received)
    }
  }

  it('are returned in order of time, from both sources, for 30 days', async () => {
    const { clock, store } = leader
    const startMs = clock.nowMs()
    const shown = (sinceMs: number): string[] =>
      backend.listSince(sinceMs).map(({ scope, Action }) => `${scope} ${Action}`)
    follow()
    engine.publish('container', 'start', 'c', { name: 'one' })
    await clock.advance(10)
    await create('web')
    await clock.advance(10)
    engine.publish('container', 'die', 'c', { name: 'one' })
    await clock.advance(10)
    await store.update((tx) => tx.remove('service', 'web'))
    assert.deepEqual(shown(0), ['local start', 'swarm create', 'local die', 'swarm remove'])
    assert.deepEqual(shown(startMs + 11), ['local die', 'swarm remove'])
    await clock.advance(historyAgeMaxMs)
    assert.deepEqual(shown(0), ['local start', 'local die', 'swarm remove'])
  })

  it('have no gap and no double for a request right before or after a commit', async () => {
    follow()
    await create('a')
    leader.cluster.hold()
    const written = create('b')
    const before = request(true)
    leader.cluster.release()
    const after = request(true)
    await written
    await create('c')
    for (const answer of [before, after]) assert.deepEqual(await answer(), ['a', 'b', 'c'])
  })

  it('reach clients from before this node was a manager, and its replayed log only those that want the past', async () => {
    const [withPast, onlyNew] = [request(true), request(false)]
    const store = newStore()
    await create('read')
    catchUp(store)
    const manager = follow(store, false)
    await create('replayed')
    catchUp(store)
    manager.hasLeader = true
    await create('new')
    catchUp(store)
    engine.publish('container', 'start', 'c', { name: 'local' })
    assert.deepEqual(await withPast(), ['read', 'replayed', 'new', 'local'])
    assert.deepEqual(await onlyNew(), ['new', 'local'])
  })

  it('have no gap and no double on a manager that catches up by snapshots', async () => {
    await create('yesterday')
    await leader.clock.advance(24 * 3_600_000)
    const { store } = follow(newStore())
    const [withPast, onlyNew] = [request(true), request(false)]
    for (const name of ['a', 'b']) {
      await create(name)
      await store.restore(leader.store.view().index, leader.store.snapshot())
    }
    assert.deepEqual(await withPast(), ['yesterday', 'a', 'b'])
    assert.deepEqual(await onlyNew(), ['a', 'b'])
  })
})
