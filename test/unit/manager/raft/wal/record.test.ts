import { strict as assert } from 'node:assert'
import type { Sealer } from '#manager/raft/wal/encryption.js'
import { decodeRecord, RecordKind, recordParts, repairRecord } from '#manager/raft/wal/record.js'

describe('a record of the log', () => {
  it('has a right checksum if a part of it is empty and has no memory', () => {
    const payload = [Buffer.from('head'), new Uint8Array(new ArrayBuffer(0))]
    const written = Buffer.concat(recordParts(RecordKind.entry, payload, { file: 'a', position: 0, synced: 0 }))
    assert.deepEqual(decodeRecord(written, 0, 'a')?.payload, Buffer.from('head'))
  })

  it('is repaired if a flipped bit in its length looks like one in its payload', () => {
    const payload = Buffer.alloc(256 * 1024, 'snapshot ')
    // Without a random nonce, so that the checksum is the same in each run.
    const sealer: Sealer = {
      current: { id: 0, seal: (plain) => plain },
      open: (sealed) => {
        assert.ok(payload.equals(sealed))
        return sealed
      },
    }
    // One in 2,000 checksums has this property. This value of `synced` gives such a one.
    const location = { file: 'a', position: 0, synced: 3189 }
    const data = Buffer.concat([...recordParts(RecordKind.chunk, [payload], location, sealer.current), Buffer.alloc(8)])
    data.writeUInt32LE(payload.length + 8, 4)
    const repaired = repairRecord(data, 0, 'a', sealer, () => new Error('damaged'))
    assert.ok(repaired && payload.equals(repaired.payload))
  })
})
