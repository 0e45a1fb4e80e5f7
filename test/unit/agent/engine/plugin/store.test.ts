import { strict as assert } from 'node:assert'
import { parsePluginConfig } from '#engine/plugin/plugin-config.js'
import { contentKeys, type PluginRecord } from '#engine/plugin/plugin-record.js'
import { PluginStore } from '#engine/plugin/plugin-store.js'
import { initialSettings } from '#engine/plugin/settings.js'
import { MemoryKeyValue } from '#test/support/cluster/memory-key-value.js'
import { volumePluginConfig } from '#test/support/data/volume-plugin.js'

function record(id: string, name: string, over: Record<string, unknown> = {}): PluginRecord {
  const config = parsePluginConfig(Buffer.from(JSON.stringify(volumePluginConfig(over))))
  const digest = (letter: string): string => `sha256:${letter.repeat(64)}`
  const layers = [{ mediaType: '', digest: digest('1'), size: 1, diffId: digest('2') }]
  const content = {
    manifest: { mediaType: '', digest: digest('3'), size: 1 },
    config: digest('4'),
    layers,
    chainId: digest('2'),
  }
  return {
    id,
    name,
    reference: name,
    enabled: false,
    timeoutSeconds: 0,
    config,
    settings: initialSettings(config),
    content,
    rootfs: `plugin-${id}`,
  }
}

describe('stored plugins', () => {
  it('are found by name, tag, id or a prefix of the id, and kept for the next daemon', async () => {
    const kv = new MemoryKeyValue()
    const store = new PluginStore(kv)
    const a = record(`ab${'0'.repeat(62)}`, 'me/folders:latest')
    const b = record(`ac${'0'.repeat(62)}`, 'ab12:1')
    await store.save(a)
    await store.save(b)
    for (const ref of ['me/folders', 'me/folders:latest', 'docker.io/me/folders', a.id, 'ab0'])
      assert.equal(store.find(ref).id, a.id, ref)
    assert.equal(store.find('ab12:1').id, b.id)
    assert.throws(() => store.find('a'), /multiple plugins found for "a"/)
    for (const ref of ['me/folders:2', 'NO', `me/folders@sha256:${'1'.repeat(64)}`, 'f'.repeat(64)])
      assert.throws(() => store.find(ref), { kind: 'notFound', message: `plugin ${JSON.stringify(ref)} not found` })
    assert.throws(() => store.checkFree('me/folders:latest'), {
      kind: 'conflict',
      message: 'plugin me/folders:latest already exists',
    })
    await store.delete(b.id)
    assert.deepEqual(new PluginStore(kv).all(), [a])
    assert.deepEqual(store.contentKeys(), contentKeys(a.content))
  })
})
