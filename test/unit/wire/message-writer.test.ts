import { strict as assert } from 'node:assert'
import { skep } from '#wire/gen/skep.js'
import { codec } from '#wire/encoding/codec.js'
import { frameContent } from '#wire/encoding/encoded-message.js'
import type { RaftBatch, WireRaftEntry } from '#wire/services/raft-service.js'
import { toWire } from '#manager/raft/transport/message-codec.js'

describe('encoding a message with long byte fields', () => {
  const entry = (index: number, bytes: number): WireRaftEntry => ({
    term: 3,
    index,
    kind: 0,
    data: new Uint8Array(bytes).fill(index),
  })
  const batch = (...sizes: number[]): RaftBatch => {
    const entries = sizes.map((bytes, i) => entry(i + 1, bytes))
    const head = { kind: 'append', from: 1, to: 2, term: 3, prevIndex: 0, prevTerm: 0, commit: 0 } as const
    const message = toWire({ ...head, entries: entries.map((one) => ({ ...one, kind: 0 })) })
    return { messages: [message, toWire({ ...head, entries: [] }), message] }
  }
  const batches = codec<RaftBatch>(skep.v1.RaftBatch)

  // Lengths of 1 to 4 bytes, of the field and of the messages around it.
  for (const sizes of [[], [5], [4095], [4096], [16_384, 3, 20_000], [2_097_152, 0, 4096]]) {
    it(`gives the bytes of the protobuf library for entries of [${sizes.join(', ')}] bytes`, () => {
      const message = batch(...sizes)
      const expected = Buffer.from(skep.v1.RaftBatch.encode(message).finish())
      assert.ok(expected.equals(batches.encode(message)), 'whole')
      assert.ok(expected.equals(Buffer.concat(batches.encodeParts(message))), 'in parts')
      const framed = Buffer.alloc(expected.length + 5)
      frameContent(batches.encodeParts(message)).copy(framed, 5)
      assert.ok(expected.equals(framed.subarray(5)), 'in a frame')
    })
  }

  it('does not copy a long field for each receiver', () => {
    const data = new Uint8Array(1_000_000)
    const parts = codec<WireRaftEntry>(skep.v1.RaftEntry).encodeParts({ term: 1, index: 1, kind: 0, data })
    assert.ok(parts.includes(data))
  })

  it('does not copy a field that is most of what is decoded, and copies all others', () => {
    const entries = codec<WireRaftEntry>(skep.v1.RaftEntry)
    const long = Buffer.from(entries.encode(entry(1, 1_000_000)))
    assert.equal(entries.decode(long).data.buffer, long.buffer)
    const short = Buffer.from(entries.encode(entry(1, 1_000)))
    assert.notEqual(entries.decode(short).data.buffer, short.buffer)
    // Two long values of one message: each would keep the other in memory.
    const both = Buffer.from(batches.encode(batch(100_000, 100_000, 100_000)))
    assert.notEqual(batches.decode(both).messages[0]?.entries[0]?.data.buffer, both.buffer)
  })

  it('refuses a negative number where readers expect none', () => {
    const entries = codec<WireRaftEntry>(skep.v1.RaftEntry)
    assert.throws(() => entries.encode({ ...entry(1, 1), index: -3 }), /number -3 is out of range/)
  })

  it('starts over after a message that cannot be encoded', () => {
    const entries = codec<WireRaftEntry>(skep.v1.RaftEntry)
    const broken = { ...entry(1, 5_000), kind: 0 }
    Object.defineProperty(broken, 'kind', { enumerable: true, get: () => assert.fail('broken') })
    assert.throws(() => entries.encode(broken))
    assert.deepStrictEqual(entries.decode(entries.encode(entry(2, 3))), entry(2, 3))
  })
})
