import { strict as assert } from 'node:assert'
import { unavailable } from '#base/errors.js'
import { WriteOnce } from '#manager/leadership/write-once.js'
import type { Store } from '#manager/store/store.js'
import { wireChangeCodec } from '#manager/store/wire-codec.js'
import { createTestStore } from '#test/support/cluster/memory-cluster.js'
import { service } from '#test/support/cluster/objects.js'
import { FinalAnswerError, NotAppliedError } from '#wire/grpc/error-status.js'
import { emptyCodec, service as table, unary } from '#wire/service-table.js'

const laterWrites = table('Later', { write: unary(emptyCodec, emptyCodec, ['manager']) })

/** A leader with a write that it knows nothing special about, and a memory of two writes. */
function leaderWith(handle: (store: Store) => Promise<unknown>) {
  const { store, ids } = createTestStore({ codec: wireChangeCodec })
  const state = { term: 1 }
  const leadership = {
    current: () => ({ self: true }) as const,
    term: () => state.term,
    onChange: () => () => undefined,
  }
  const handlers = new WriteOnce({ store, leadership, ids }, 2).guard(laterWrites, (guarded) => ({
    write: () => handle(guarded).then(() => ({})),
  }))
  const call = { caller: undefined, remoteAddress: '', signal: new AbortController().signal, forwardedBy: undefined }
  const send = (id: string, afterIndex = 0) =>
    handlers.write({}, { ...call, attempt: { term: state.term, write: { id, afterIndex } } })
  return { store, state, send }
}

const addService = (store: Store): Promise<void> =>
  store.update((tx) => tx.create('service', service(`s${tx.count('service')}`)))

describe('a write at the leader', () => {
  it('is not made again in a later term', async () => {
    const { store, state, send } = leaderWith(addService)
    await send('a')
    state.term++
    await assert.rejects(send('a'), /the change was stored/)
    assert.equal(store.view().count('service'), 1)
  })

  it('is not begun again while its first attempt runs', async () => {
    const { store, send } = leaderWith(addService)
    const [first, second] = [send('a'), send('a')]
    await assert.rejects(second, /the outcome of this call is not known/)
    await first
    assert.equal(store.view().count('service'), 1)
  })

  it('commits nothing if its term ends while it waits, although the same manager leads again', async () => {
    const { store, state, send } = leaderWith(async (guarded) => {
      await Promise.resolve()
      await addService(guarded)
    })
    const slow = send('a')
    state.term += 2
    await assert.rejects(slow, NotAppliedError)
    assert.equal(store.view().count('service'), 0)
    await send('a')
  })

  it('does not claim to have had no effect if only its second transaction fails', async () => {
    const { state, send } = leaderWith(async (guarded) => {
      await addService(guarded)
      state.term++
      await addService(guarded)
    })
    await assert.rejects(send('a'), (thrown) => !(thrown instanceof NotAppliedError))
  })

  it('may be tried again in its term after a refusal of Raft, but not after a failure of its own', async () => {
    const failures = [new NotAppliedError('too many changes wait'), unavailable('no node answers')]
    const { send } = leaderWith(() => Promise.reject(failures.shift() as Error))
    await assert.rejects(send('a'), NotAppliedError)
    await assert.rejects(
      send('a'),
      (thrown) => thrown instanceof FinalAnswerError && thrown.message === 'no node answers',
    )
  })

  it('is refused if the leader may have forgotten it', async () => {
    const { store, send } = leaderWith(addService)
    for (const id of ['a', 'b', 'c']) await send(id)
    await assert.rejects(send('a'), /too far behind/)
    await send('d', store.view().index)
    await store.restore(4, store.snapshot())
    await assert.rejects(send('e', 3), /too far behind/)
    await send('e', 4)
    assert.equal(store.view().count('service'), 5)
  })
})
