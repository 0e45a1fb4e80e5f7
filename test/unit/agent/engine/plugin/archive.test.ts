import { strict as assert } from 'node:assert'
import { Readable } from 'node:stream'
import { splitPluginArchive } from '#engine/plugin/plugin-archive.js'
import { TarReader } from '#base/tar/reader.js'
import { tarOf, type TarFile } from '#base/tar/writer.js'

describe('archives of plugins', () => {
  async function split(entries: TarFile[]): Promise<{ layer: string[]; config: () => Buffer }> {
    const parts = splitPluginArchive(Readable.from([tarOf(...entries)]))
    const reader = new TarReader(parts.layer)
    const layer: string[] = []
    for (let entry = await reader.next(); entry; entry = await reader.next()) {
      layer.push(
        `${entry.type} ${entry.name}${entry.linkName === '' ? '' : ` > ${entry.linkName}`} ${(await reader.readAll(1000, entry.name)).toString()}`.trim(),
      )
    }
    return { layer, config: () => parts.config() }
  }

  it('are split into a layer with the root file system, and the configuration', async () => {
    const { layer, config } = await split([
      { name: './', type: 'directory' },
      { name: './rootfs/', type: 'directory' },
      { name: './rootfs/bin/sh', content: 'program' },
      { name: 'config.json', content: '{"a":1}' },
      { name: 'rootfs/bin/ash', type: 'link', linkName: 'rootfs/bin/sh' },
      { name: 'rootfs2/x', content: 'not ours' },
      { name: 'README', content: 'not ours' },
    ])
    assert.deepEqual(layer, ['directory ./', 'file bin/sh program', 'link bin/ash > bin/sh'])
    assert.equal(config().toString(), '{"a":1}')
  })

  it('are refused if one of the two is missing or too large', async () => {
    await assert.rejects(split([{ name: 'config.json', content: '{}' }]), /no rootfs found/)
    const { config } = await split([{ name: 'rootfs/', type: 'directory' }])
    assert.throws(config, /config not found/)
    await assert.rejects(
      split([{ name: 'config.json', content: 'x'.repeat(4 * 1024 * 1024 + 1) }]),
      /config.json" is larger than 4194304 bytes/,
    )
  })
})
