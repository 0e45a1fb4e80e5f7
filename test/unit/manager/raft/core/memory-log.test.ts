import { strict as assert } from 'node:assert'
import { MemoryLog } from '#manager/raft/core/memory-log.js'
import { EntryKind, type Entry } from '#manager/raft/core/message.js'

const entryOf = (index: number, data: Uint8Array): Entry => ({ term: 1, index, kind: EntryKind.normal, data })

describe('the Raft log in memory', () => {
  it('keeps no large buffer alive for a short entry, whether it was loaded or appended', () => {
    const slab = Buffer.alloc(65_536, 'abc')
    const [loaded, appended] = [entryOf(1, slab.subarray(1, 101)), entryOf(2, slab.subarray(200, 250))]
    const log = new MemoryLog(0, 0, [loaded])
    log.append([appended])
    assert.deepEqual(log.slice(1, 3), [loaded, appended])
    assert.deepEqual(
      log.slice(1, 3).map(({ data }) => data.buffer.byteLength),
      [100, 50],
    )
  })

  it('does not copy an entry that fills most of its buffer', () => {
    const entry = entryOf(1, Buffer.alloc(65_536).subarray(20))
    assert.equal(new MemoryLog(0, 0, [entry]).slice(1, 2)[0], entry)
  })
})
