import { strict as assert } from 'node:assert'
import { RaftNode } from '#manager/raft/node.js'
import { Wal, type WalBatch } from '#manager/raft/wal/wal.js'
import { MemoryStore } from '#manager/store/memory-store.js'
import { createTestStore } from '#test/support/memory-cluster.js'
import { service } from '#test/support/objects.js'
import { SimGroup } from '../sim-group.js'
import { replaced, type PlantedFault } from './fault.js'

/** A manager alone loses power after some writes. Each acknowledged one must be there again. */
async function losesPower(): Promise<void> {
  const group = new SimGroup(1)
  await group.start('n1', { kind: 'bootstrap' })
  await group.until('the leader', 5_000, () => group.leader() !== undefined)
  for (let i = 0; i < 10; i++) {
    for (const host of group.live) group.write(host)
    await group.run(20)
  }
  group.crash('n1')
  await group.converge()
}

/** A manager starts with the snapshot of another one, and must have the same state. */
async function startsFromSnapshot(): Promise<void> {
  const { store } = createTestStore()
  await store.update((tx) => {
    for (let i = 0; i < 20; i++) tx.create('service', service(`s${i}`))
  })
  const { store: copy } = createTestStore()
  await copy.restore(store.view().index, store.snapshot())
  assert.deepEqual(copy.view().list('service'), store.view().list('service'))
}

/** Defects of what managers keep on disk. */
export const storageFaults: readonly PlantedFault[] = [
  {
    name: 'a change is acknowledged before it is committed',
    plant: () =>
      replaced(
        RaftNode.prototype,
        'propose',
        (original) =>
          function (this: RaftNode, data: Uint8Array) {
            void (original.call(this, data) as Promise<number>).catch(() => undefined)
            return Promise.resolve(this.status().lastIndex)
          },
      ),
    check: losesPower,
  },
  {
    name: 'the log is not synced',
    plant: () =>
      replaced(
        Wal.prototype,
        'append',
        (original) =>
          function (this: Wal, batch: WalBatch) {
            // A new member's first batch is synced, or it could not start at all.
            return original.call(this, batch, batch.snapshot !== undefined)
          },
      ),
    check: losesPower,
  },
  {
    name: 'a snapshot is cut early',
    plant: () =>
      replaced(
        MemoryStore.prototype,
        'snapshot',
        (original) =>
          function (this: MemoryStore) {
            const whole = Buffer.concat([...(original.call(this) as Iterable<Uint8Array>)])
            return [whole.subarray(0, whole.length >> 1)]
          },
      ),
    check: startsFromSnapshot,
  },
]
