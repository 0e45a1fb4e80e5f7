import { strict as assert } from 'node:assert'
import { storeChangeCodec, wireChangeCodec } from '#manager/store/wire-codec.js'
import type { RestoreKind } from '#model/backups/restore-kind.js'
import { codec } from '#wire/encoding/codec.js'
import { restoreCodec, type RestoreMessage } from '#wire/encoding/restore-codec.js'
import { skep } from '#wire/gen/skep.js'

/** What 0.5.0 writes for each kind. A fork that has ended has lost its field `fork`. */
const flags: Record<RestoreKind, Partial<RestoreMessage>> = {
  restore: { stack: 'shop' },
  copy: { stack: 'other' },
  rollback: { stack: 'shop', fromSnapshot: true },
  fork: { stack: 'other', fromSnapshot: true },
  test: { stack: 'other', isDrill: true },
  recovery: { stack: 'shop', recovery: { keptSources: ['shop_db'] } },
}

describe('the stored record of a restore', () => {
  const previous = codec<Partial<RestoreMessage>>(skep.v1.StackRestore)
  const meta = { version: 7, createdAtMs: 1, updatedAtMs: 2 }

  for (const [kind, fields] of Object.entries(flags))
    it(`has the flags of 0.5.0 for the kind ${kind}, in answers and in the log`, () => {
      const written = previous.decode(previous.encode({ id: 'x', meta, original: 'shop', ...fields }))
      const object = restoreCodec.decode(previous.encode(written))
      assert.deepEqual([object.kind, object.keptSources], [kind, fields.recovery?.keptSources])
      assert.deepEqual(previous.decode(restoreCodec.encode(object)), written)

      const actions = [{ table: 'stackRestore', action: 'create', object }] as const
      const entry = wireChangeCodec.encode({ actions })
      assert.deepEqual(storeChangeCodec.decode(entry).actions[0]?.stackRestore, written)
      assert.deepEqual(wireChangeCodec.decode(entry), { actions })
    })
})
