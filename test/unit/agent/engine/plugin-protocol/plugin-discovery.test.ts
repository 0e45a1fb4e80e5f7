import { strict as assert } from 'node:assert'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { findPlugin } from '#engine/plugin-protocol/plugin-discovery.js'
import { Plugins } from '#engine/plugin-protocol/plugins.js'
import { ManualClock } from '#test/support/clocks/manual-clock.js'

describe('the description of a plugin', () => {
  let folder: string
  beforeEach(() => (folder = mkdtempSync(join(tmpdir(), 'skep-plugin-places-'))))
  afterEach(() => rmSync(folder, { recursive: true }))

  function read(file: string, text: string): Promise<unknown> {
    writeFileSync(join(folder, file), text)
    return findPlugin(file.replace(/\..*/, ''), { sockets: [], specs: [folder] })
  }
  const tcp = { kind: 'tcp', host: '127.0.0.1', port: 9 }

  it('has keys in any case, and asks for TLS by its address or its settings', async () => {
    assert.deepEqual(await read('a.json', '{"addr":"tcp://127.0.0.1:9","TLSConfig":{"CAFile":""}}'), tcp)
    assert.deepEqual(await read('b.json', '{"Addr":"https://127.0.0.1:9","TLSConfig":{}}'), {
      ...tcp,
      tls: { insecure: false },
    })
    assert.deepEqual(await read('c.json', '{"Addr":"tcp://127.0.0.1:9","tlsconfig":{"caFile":"/ca"}}'), {
      ...tcp,
      tls: { insecure: false, ca: '/ca' },
    })
  })

  it('is refused with its place if it or a file that it names cannot be read', async () => {
    await assert.rejects(read('a.spec', 'nonsense'), /in \S+\/a\.spec cannot be used: "nonsense" is not an address/)
    await read('b.json', JSON.stringify({ Addr: 'https://127.0.0.1:9', TLSConfig: { CAFile: join(folder, 'none') } }))
    const plugins = new Plugins(new ManualClock(), { sockets: [], specs: [folder] })
    await assert.rejects(
      plugins.find('b', 'VolumeDriver'),
      /cannot read \S+\/none, which the TLSConfig of plugin b names/,
    )
  })
})
