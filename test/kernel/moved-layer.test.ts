import { strict as assert } from 'node:assert'
import {
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import { createServer } from 'node:net'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { makeImage, type ImageToMake } from '#engine/image/image-make.js'
import type { ImageRecord } from '#engine/image/image-record.js'
import { topChain } from '#engine/image/image-store.js'
import { layerOf, type PackedLayer } from '#engine/snapshot/layer-archive.js'
import { systemClock } from '#sys/system-clock.js'
import { RegistryHost } from '../support/registries/registry-host.js'
import { tarOf } from '#base/tar/writer.js'

const platform = { os: 'linux', architecture: 'amd64' }
const never = new AbortController().signal

describe('the image of a build step', () => {
  const hosts: RegistryHost[] = []
  beforeEach(async () => {
    for (let n = 0; n < 2; n++) hosts.push(await RegistryHost.open(systemClock))
  })
  afterEach(async () => {
    for (const host of hosts.splice(0)) await host[Symbol.asyncDispose]()
  })

  const make = (host: RegistryHost, image: Partial<ImageToMake>): Promise<ImageRecord> =>
    makeImage(host.store, { config: {}, platform, step: {}, names: [], createdMs: 0, ...image }, never)

  /** All files of an image, with modes, owners and content. */
  const filesOf = async ({ snapshots }: RegistryHost, image: ImageRecord): Promise<string[]> => {
    await snapshots.prepare('view', topChain(image))
    const root = await snapshots.mount('view')
    return readdirSync(root, { recursive: true, encoding: 'utf8' })
      .concat('.')
      .sort()
      .map((name) => {
        const stat = lstatSync(join(root, name))
        const content = stat.isFile()
          ? readFileSync(join(root, name), 'utf8')
          : stat.isSymbolicLink()
            ? readlinkSync(join(root, name))
            : ''
        return `${name} ${stat.mode.toString(8)} ${stat.uid} ${Math.floor(stat.mtimeMs / 1000)} ${content}`
      })
  }

  it('has the files of the step itself, and the same ones as where its archive is unpacked', async () => {
    const [built, pulled] = hosts as [RegistryHost, RegistryHost]
    const base = [
      // Without an entry, the root would have the time at which each host unpacked it.
      { name: './', mode: 0o755 },
      { name: 'etc/', mode: 0o711 },
      { name: 'etc/old', content: 'x' },
      { name: 'opt/a/x', content: 'x' },
    ]
    const [parent, same] = await Promise.all(
      hosts.map((host) => make(host, { layer: Readable.from([tarOf(...base)]) })),
    )
    const { snapshots } = built
    await snapshots.prepare('step', topChain(parent as ImageRecord))
    const root = await snapshots.mount('step')
    writeFileSync(join(root, 'etc/new'), 'new', { mode: 0o600 })
    writeFileSync(join(root, 'etc/resolv.conf'), '')
    rmSync(join(root, 'etc/old'))
    rmSync(join(root, 'opt/a'), { recursive: true })
    mkdirSync(join(root, 'opt/a/b'), { recursive: true })
    symlinkSync('nowhere', join(root, 'opt/link'))
    const server = createServer().listen(join(root, 'opt/socket'))
    await new Promise((resolve) => server.once('listening', resolve))
    // These hold what the layer omits, and must keep their times when that is removed.
    for (const folder of ['etc', 'opt']) utimesSync(join(root, folder), 1_000, 1_000)

    const { upper, lowers } = snapshots.view('step')
    const packed: PackedLayer = { entries: 0, bytes: 0, omitted: [] }
    const image = await make(built, {
      parent: parent as ImageRecord,
      layer: layerOf({ upper, mountPoints: new Set(['/etc/resolv.conf']), lowers }, packed),
      unpacked: { key: 'step', packed },
    })
    server.close()
    await snapshots.removeWritable('step')
    const [layer] = image.layers.slice(-1)
    const copy = await make(pulled, {
      parent: same as ImageRecord,
      layer: built.store.content.read(layer?.digest ?? ''),
    })
    assert.deepEqual(copy.config.rootfs, image.config.rootfs)
    const files = await filesOf(built, image)
    assert.deepEqual(files, await filesOf(pulled, copy))
    assert.deepEqual(
      files.map((line) => line.split(' ')[0]),
      ['.', 'etc', 'etc/new', 'opt', 'opt/a', 'opt/a/b', 'opt/link'],
    )
    const chain = topChain(image) ?? ''
    assert.equal(snapshots.layer(chain).sizeBytes, pulled.snapshots.layer(chain).sizeBytes)

    // A step that changes nothing has no layer.
    await snapshots.prepare('idle', chain)
    await snapshots.mount('idle')
    const nothing: PackedLayer = { entries: 0, bytes: 0, omitted: [] }
    const idle = await make(built, {
      parent: image,
      layer: layerOf({ upper: snapshots.view('idle').upper }, nothing),
      unpacked: { key: 'idle', packed: nothing },
    })
    assert.equal(idle.layers.length, image.layers.length)
  })
})
