import { strict as assert } from 'node:assert'
import { RecentEntries } from '#base/recent-entries.js'
import { MemoryKeyValue } from '#test/support/cluster/memory-key-value.js'

describe('recent entries', () => {
  it('are stored, and make room by the time of their last write', async () => {
    const bucket = new MemoryKeyValue().bucket<number>('numbers')
    const entries = new RecentEntries(bucket, 2)
    for (const [key, value] of [
      ['a', 1],
      ['b', 2],
      ['a', 3],
      ['c', 4],
    ] as const)
      await entries.put(key, value)
    const found = ['a', 'b', 'c'].map((key) => new RecentEntries(bucket, 2).get(key))
    assert.deepEqual(found, [3, undefined, 4])
    assert.deepEqual([entries.get('a'), entries.get('b'), entries.get('c')], found)
  })
})
