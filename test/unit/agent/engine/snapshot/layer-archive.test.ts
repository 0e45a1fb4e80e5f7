import { strict as assert } from 'node:assert'
import { mkdirSync, mkdtempSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { diskUsage } from '#engine/snapshot/disk-usage.js'
import { layerOf } from '#engine/snapshot/layer-archive.js'

describe('the layer of a running container', () => {
  let folder: string
  let upper: string
  let host: string
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'skep-layer-'))
    upper = join(folder, 'upper')
    host = join(folder, 'host')
    mkdirSync(join(upper, 'a/b'), { recursive: true })
    writeFileSync(join(upper, 'a/b/file'), 'of the container')
    mkdirSync(join(host, 'b'), { recursive: true })
    for (const name of ['file', 'b/file']) writeFileSync(join(host, name), 'of the host')
  })
  afterEach(() => rmSync(folder, { recursive: true, force: true }))

  /** Reads the layer, and replaces a directory with a link to the host's as soon as its header was read. */
  const layerWhile = async (replaced: string): Promise<string> => {
    let text = ''
    for await (const chunk of layerOf({ upper })) {
      text += chunk.toString('latin1')
      if (!chunk.toString('latin1').startsWith(`${replaced}/\0`)) continue
      renameSync(join(upper, replaced), join(folder, 'moved'))
      symlinkSync(host, join(upper, replaced))
    }
    return text.replaceAll('\0', '')
  }

  it('contains no files of the host, even if the container replaces a directory with a link', async () => {
    assert.match(await layerWhile('none'), /of the container/)
    assert.doesNotMatch(await layerWhile('a/b'), /of the host/)
  })

  it('contains no files of the host if a parent directory is replaced', async () => {
    assert.doesNotMatch(await layerWhile('a'), /of the host/)
    assert.equal(await diskUsage(upper), 0)
  })
})
