import { strict as assert } from 'node:assert'
import { decodeRecord, RecordKind, recordParts } from '#manager/raft/wal/record.js'

describe('a record of the log', () => {
  it('has a right checksum if a part of it is empty and has no memory', () => {
    const payload = [Buffer.from('head'), new Uint8Array(new ArrayBuffer(0))]
    const written = Buffer.concat(recordParts(RecordKind.entry, payload, { file: 'a', position: 0, synced: 0 }))
    assert.deepEqual(decodeRecord(written, 0, 'a')?.payload, Buffer.from('head'))
  })
})
