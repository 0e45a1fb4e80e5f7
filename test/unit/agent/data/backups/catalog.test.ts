import { strict as assert } from 'node:assert'
import { readFileSync } from 'node:fs'
import {
  decodeDescription,
  decodeSummary,
  deriveRecordKey,
  encodeDescription,
  encodeSummary,
} from '#agent/data/backups/catalog/record-format.js'
import { chooseStackBackup } from '#model/backups/backup-choice.js'
import { summarizeStack } from '#model/backups/catalog-record.js'
import { itIsACatalog, noonOf, otherKey, sampleDescription, samplePlace } from '#test/support/data/catalog-contract.js'
import { MemoryCatalog } from '#test/support/data/memory-catalog.js'

describe('the catalog in memory', () => {
  let memory: MemoryCatalog
  beforeEach(() => (memory = new MemoryCatalog({ nowMs: () => noonOf(10) })))
  itIsACatalog((changed) => memory.open({ ...samplePlace, ...changed }, new AbortController().signal))
})

describe("the format of a backup's record", () => {
  const key = deriveRecordKey(samplePlace)
  const toTags = (texts: string[]): Map<string, string> =>
    new Map(texts.map((text) => text.split('=') as [string, string]))
  const description = sampleDescription({
    images: [{ id: 'sha256:1', name: 'web:1', platform: 'linux/amd64' }],
    leftOut: [{ service: 'shop_web', source: '', target: '/cache', reason: 'unnamed' }],
    data: [
      {
        ...{ snapshotId: 'b', timeMs: 1, nodeId: 'n', nodeName: 'host1', users: [{ service: 'shop_web', slot: 1 }] },
        sources: [{ name: '_db', path: '/db', series: '', bytes: 7 }],
        role: 'primary',
      },
    ],
  })
  // The API's JSON does not have this field.
  for (const spec of description.objects.services) spec.hasEmptyPrivileges = true
  description.objects.networks.push({
    ...{ name: 'shop_default', labels: {}, driver: { name: 'overlay', options: {} }, scope: 'swarm', configFrom: '' },
    ...{ ipv6Enabled: false, internal: true, attachable: false, ingress: false },
  })
  const record = { ...summarizeStack(description), id: 'a' }

  it('opens what 0.5.0 has written', async () => {
    const { tags, file } = JSON.parse(readFileSync('test/data/backups/record-0.5.0.json', 'utf8'))
    assert.deepEqual(decodeSummary(key, toTags(tags)), record)
    assert.deepEqual(await decodeDescription(key, Buffer.from(file, 'base64')), description)
  })

  it('refuses another key or swarm, any changed byte, and a later release', async () => {
    const file = await encodeDescription(key, description)
    assert.deepEqual(await decodeDescription(key, file), description)
    for (const changed of [{ key: otherKey }, { clusterId: 'two' }]) {
      const other = deriveRecordKey({ ...samplePlace, ...changed })
      await assert.rejects(decodeDescription(other, file), /not written with this swarm's key/)
      assert.equal(decodeSummary(other, toTags(encodeSummary(key, record))), undefined)
    }
    for (const [at, byte] of file.entries())
      await assert.rejects(decodeDescription(key, file.with(at, byte ^ 1)), /not written with/)
    await assert.rejects(decodeDescription(key, await encodeDescription(key, description, '99.0.0')), {
      kind: 'unsupported',
    })
  })

  it('spreads a long summary over tags that fit into arguments', () => {
    const long = { ...record, snapshotIds: Array<string>(3_000).fill('a'.repeat(64)) }
    const tags = encodeSummary(key, long)
    assert.ok(tags.every(({ length }) => length < 128 * 1024))
    assert.deepEqual(decodeSummary(key, toTags(tags.toReversed())), long)
  })
})

describe("the choice of a stack's backup", () => {
  const stacks = ['aaaaaa11', 'aaaaaa22', '123456789012'].map((id, day) => ({
    ...sampleDescription(),
    id,
    timeMs: noonOf(day) + 500,
  }))
  const choose = (at?: string, day = 2.5): string => chooseStackBackup({ stacks }, 'shop', at, noonOf(day)).id

  it('takes the newest, an id, an age, or a time as lists show it', () => {
    for (const at of [undefined, '123456789012', '1h']) assert.equal(choose(at), '123456789012')
    for (const at of ['aaaaaa2', '1d', '2020-01-02T12:00:00Z', String(noonOf(1) / 1000)])
      assert.equal(choose(at), 'aaaaaa22')
  })

  it('never falls back to another backup', () => {
    assert.throws(() => choose('aaaaaa'), /several backups/)
    assert.throws(() => choose('999999999999'), /has no backup 9999/)
    assert.throws(() => choose('9d'), /has no backup up to/)
    assert.throws(() => choose(undefined, 1), /in the future/)
    for (const at of ['yesterday', '-2h']) assert.throws(() => choose(at), { kind: 'invalid' })
  })
})
