import { strict as assert } from 'node:assert'
import type { Steps } from '#manager/store/steps.js'
import type { WriteTx } from '#manager/store/store.js'
import { createTestStore, testCodec } from '#test/support/cluster/memory-cluster.js'
import { service } from '#test/support/cluster/objects.js'
import { NotAppliedError } from '#wire/grpc/error-status.js'

/** A store, and a transaction that creates services and takes so long for each that it pauses after it. */
function fixture() {
  const test = createTestStore()
  const slowly = (...names: string[]) =>
    function* (tx: WriteTx): Steps<number> {
      for (const name of names) {
        tx.create('service', service(name))
        test.clock.jump(100)
        yield
      }
      return tx.count('service')
    }
  const names = (): string[] =>
    test.store
      .view()
      .list('service')
      .map(({ id }) => id)
  return { ...test, slowly, names }
}

describe('a transaction that pauses', () => {
  it('lets the event loop turn, and shows readers all of it or nothing', async () => {
    const { store, cluster, slowly, names } = fixture()
    const done = store.update(slowly('a', 'b', 'c'))
    await store.nextTurn()
    assert.deepEqual(names(), [])
    assert.equal(await done, 3)
    assert.deepEqual(names(), ['a', 'b', 'c'])
    assert.equal(cluster.log.length, 1)
  })

  it('comes before the transactions that begin meanwhile, which keep their order', async () => {
    const { store, slowly } = fixture()
    const count = (tx: WriteTx): number => tx.count('service')
    const all = [store.update(slowly('a', 'b')), store.update(count), store.update(slowly('c', 'd'))]
    await store.nextTurn()
    const taken = assert.rejects(store.update(slowly('b')), /service b already exists/)
    assert.deepEqual(await Promise.all([...all, store.update(count)]), [2, 2, 4, 4])
    await taken
  })

  it('builds on a transaction that is committed during its pause', async () => {
    const { store, cluster, slowly, names } = fixture()
    cluster.hold()
    const all = [store.update((tx) => tx.create('service', service('a'))), store.update(slowly('b', 'c'))]
    cluster.release()
    await Promise.all(all)
    assert.deepEqual(names(), ['a', 'b', 'c'])
  })

  it('writes nothing if a late step throws, and the others go on', async () => {
    const { store, slowly, names } = fixture()
    const [failing, next] = [store.update(slowly('a', 'b', 'a')), store.update(slowly('c'))]
    await assert.rejects(failing, /already exists/)
    await next
    assert.deepEqual(names(), ['c'])
  })

  it('is not proposed in a later term, nor are those that wait for it', async () => {
    const { store, cluster, slowly, names } = fixture()
    const all = [store.update(slowly('a', 'b')), store.update((tx) => tx.create('service', service('c')))]
    cluster.fail()
    cluster.lead()
    await Promise.all(all.map((one) => assert.rejects(one, NotAppliedError)))
    await store.update(slowly('d'))
    assert.deepEqual(names(), ['d'])
  })

  it('is not proposed after a transaction that it has read has failed', async () => {
    const { store, cluster, slowly } = fixture()
    cluster.hold()
    const first = store.update((tx) => tx.create('service', service('a')))
    const second = store.update(slowly('b', 'c'))
    cluster.fail()
    await Promise.all([assert.rejects(first, /leadership lost/), assert.rejects(second, NotAppliedError)])
  })

  it('does not undo the entry of another leader', async () => {
    const { store, cluster, slowly, names } = fixture()
    const paused = store.update(slowly('a', 'b'))
    const object = { ...service('x'), meta: { version: 0, createdAtMs: 0, updatedAtMs: 0 } }
    cluster.commitForeign(testCodec.encode({ actions: [{ table: 'service', action: 'create', object }] }))
    await assert.rejects(paused, NotAppliedError)
    assert.deepEqual(names(), ['x'])
  })
})
