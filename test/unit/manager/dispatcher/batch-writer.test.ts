import { strict as assert } from 'node:assert'
import { BatchWriter } from '#manager/dispatcher/batch-writer.js'
import { MemoryStore } from '#manager/store/memory-store.js'
import { wireChangeCodec } from '#manager/store/wire-codec.js'
import { ManualClock, settle } from '#test/support/clocks/manual-clock.js'
import { task } from '#test/support/cluster/objects.js'

describe('the writer of reports', () => {
  it('answers each transaction by itself, and has several under way while items pile up', async () => {
    const commits: (() => void)[] = []
    let index = 0
    const propose = async (data: Uint8Array): Promise<number> => {
      await new Promise<void>((resolve) => commits.push(resolve))
      store.apply(++index, data)
      return index
    }
    const store = new MemoryStore({ propose }, wireChangeCodec, new ManualClock())
    const writer = new BatchWriter<number>(store, Math.max, (tx, id, slot) => tx.create('task', task(id, { slot })), 3)
    let answered = 0
    for (let at = 0; at < 1_001; at++) void writer.add(`t${at}`, 1).then(() => answered++)
    void writer.add('t900', 2)
    await settle()
    assert.equal(commits.length, 3)
    commits.shift()?.()
    await settle()
    assert.deepEqual([answered, commits.length], [200, 3])
    for (let commit = commits.shift(); commit; commit = commits.shift()) {
      commit()
      await settle()
    }
    assert.deepEqual([answered, index, store.view().get('task', 't900')?.slot], [1_001, 6, 2])
  })
})
