import { strict as assert } from 'node:assert'
import { storeChangeCodec, wireChangeCodec } from '#manager/store/wire-codec.js'
import { describeGaps } from '#model/backups/backup-gaps.js'
import type { RestoreKind } from '#model/backups/restore-kind.js'
import { backupRowsWith } from '#model/upgrade/backup-rows.js'
import type { RestoreMessage } from '#model/upgrade/restore-flags.js'
import { upgradeRow } from '#model/upgrade/upgrade-row.js'
import { codec } from '#wire/encoding/codec.js'
import { skep } from '#wire/gen/skep.js'
import { containerSpec, serviceSpec, taskSpec } from '#test/support/cluster/objects.js'
import { controlService } from '#wire/services/control-service.js'

/** What 0.5.0 and 0.6.0 write for each kind. A fork that has ended has lost its field `fork`. */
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
  const restoreCodec = controlService.methods.getRestore.response
  const meta = { version: 7, createdAtMs: 1, updatedAtMs: 2 }

  for (const [kind, fields] of Object.entries(flags))
    it(`has the flags of 0.6.0 for the kind ${kind}, in answers and in the log`, () => {
      const written = previous.decode(previous.encode({ id: 'x', meta, original: 'shop', ...fields }))
      const object = restoreCodec.decode(previous.encode(written))
      assert.deepEqual([object.kind, object.keptSources], [kind, fields.recovery?.keptSources])
      assert.equal(upgradeRow('stackRestore', object), object)
      assert.deepEqual(previous.decode(restoreCodec.encode(object)), written)

      const actions = [{ table: 'stackRestore', action: 'create', object }] as const
      const entry = wireChangeCodec.encode({ actions })
      assert.deepEqual(storeChangeCodec.decode(entry).actions[0]?.stackRestore, written)
      assert.deepEqual(wireChangeCodec.decode(entry), { actions })
    })
})

for (const table of ['catalogRecord', 'stackDescription'])
  describe(`a ${table} of 0.5.0`, () => {
    const whole = { stack: 'shop', timeMs: 1, revision: 2, bytes: 3, isScheduled: true, objects: { services: [] } }

    it('says what it lacks if it is partial', () => {
      const partial: object = { ...whole, isPartial: true }
      assert.deepEqual(describeGaps(upgradeRow(table, partial)), ['some replicas'])
    })

    it('stays as it is if it is whole, or names its gaps', () => {
      for (const row of [whole, { ...whole, isPartial: true, gaps: [{ name: 'shop_data' }] }])
        assert.equal(upgradeRow(table, row), row)
    })
  })

describe('a stored snapshot', () => {
  const snapshotWith = (nameservers: string[]) => {
    const container = containerSpec({ dns: { nameservers, search: [], options: [] } })
    const services = [serviceSpec('shop_db', { task: taskSpec({ container }) })]
    return { id: 'removed-shop', description: { objects: { services } } }
  }

  it("gets today's specs, and then stays as it is", () => {
    const today = upgradeRow('stackSnapshot', snapshotWith(['dns.example', '10.0.0.1']))
    assert.deepEqual(today, snapshotWith(['10.0.0.1']))
    assert.equal(upgradeRow('stackSnapshot', today), today)
  })

  it("passes a removed stack's rows through the converters of their tables", () => {
    const { stackSnapshot } = backupRowsWith((table, row) => ({ ...row, table }))
    const removal = { sinceMs: 1, deployers: [], record: {}, settings: {}, source: {} }
    const tables = { record: { table: 'stack' }, settings: { table: 'stackGrants' }, source: { table: 'stackSource' } }
    assert.deepEqual(stackSnapshot?.({ description: {}, removal } as never), {
      description: { table: 'stackDescription' },
      removal: { ...removal, ...tables },
    })
  })
})
