import { strict as assert } from 'node:assert'
import { nullLogger } from '#base/log.js'
import { seededRng } from '#base/rng.js'
import { EntryKind, type Entry } from '#manager/raft/core/message.js'
import { RaftNode } from '#manager/raft/node.js'
import type { SegmentContent, SegmentName } from '#manager/raft/wal/segment.js'
import { Wal, type WalBatch } from '#manager/raft/wal/wal.js'
import { MemoryStore } from '#manager/store/memory-store.js'
import { createTestStore } from '#test/support/cluster/memory-cluster.js'
import { service } from '#test/support/cluster/objects.js'
import { MemoryDisk } from '../memory-disk.js'
import { SimGroup } from '../sim-group.js'
import { replaceMethod, type PlantedFault } from './fault.js'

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

/** A sync fails, the manager starts again and finds the entry in memory. Then it has to survive a power failure. */
async function syncFails(): Promise<void> {
  const disk = new MemoryDisk()
  const open = (): ReturnType<typeof Wal.open> => Wal.open({ disk, folder: '/wal', log: nullLogger })
  const entries = (index: number): Entry[] => [{ index, term: 1, kind: EntryKind.normal, data: Buffer.alloc(3_000, 1) }]
  const { wal } = await open()
  await wal.append({ entries: entries(1) }, true)
  disk.before = (operation) => {
    if (operation === 'sync') throw new Error('EIO')
  }
  await wal.append({ entries: entries(2) }, true).catch(() => undefined)
  disk.before = () => undefined
  const found = (await open()).content.entries.length
  disk.crash(seededRng(1))
  assert.equal((await open()).content.entries.length, found, 'an entry that the manager counted on is lost')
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
      replaceMethod(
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
      replaceMethod(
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
    name: 'what a failed sync left in memory is trusted',
    plant: () =>
      replaceMethod(
        Wal.prototype,
        'continueAt',
        (original) =>
          async function (this: Wal, last: SegmentName, tail: SegmentContent) {
            // The old file stays in place of its copy.
            const restore = replaceMethod(MemoryDisk.prototype, 'rename', () => () => Promise.resolve())
            await (original.call(this, last, tail) as Promise<void>).finally(restore)
          },
      ),
    check: syncFails,
  },
  {
    name: 'a snapshot is cut early',
    plant: () =>
      replaceMethod(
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
