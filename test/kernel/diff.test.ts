import { strict as assert } from 'node:assert'
import {
  chmodSync,
  linkSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { chainIds } from '#engine/image/descriptor.js'
import { digestOf } from '#sys/digest.js'
import { applyLayer } from '#engine/image/layer-apply.js'
import { mountsBelow, unmountAll } from '#engine/kernel/mount.js'
import { setXattr } from '#engine/kernel/xattr.js'
import { changesOf } from '#engine/snapshot/diff.js'
import { layerOf } from '#engine/snapshot/layer-archive.js'
import { OverlaySnapshotter } from '#engine/snapshot/overlay.js'
import { TarReader } from '#base/tar/reader.js'
import { idSource } from '#base/id.js'
import { nullLogger } from '#base/log.js'
import { seededRng } from '#base/rng.js'
import { MemoryKeyValue } from '../support/cluster/memory-key-value.js'
import { tarOf, type TarFile } from '#base/tar/writer.js'

describe('changes of a container', () => {
  let root: string
  let snapshots: OverlaySnapshotter
  let chain: string[]

  beforeEach(async () => {
    root = mkdtempSync('/tmp/skep-diff-')
    snapshots = new OverlaySnapshotter(root, new MemoryKeyValue(), idSource(seededRng(7)), nullLogger)
    await snapshots.recover()
    chain = []
    await layer([
      { name: 'etc/hosts', content: 'h' },
      { name: 'etc/passwd', content: 'p' },
      { name: 'opt/a/x', content: 'x' },
      { name: 'opt/a/y', content: 'y' },
      { name: 'var/log/old', content: 'o' },
      { name: 'home/', type: 'directory' },
    ])
    await layer([{ name: 'etc/.wh.passwd' }, { name: 'top', content: 't' }])
  })

  afterEach(() => {
    for (const { target } of mountsBelow(root)) unmountAll(target)
    rmSync(root, { recursive: true, force: true })
  })

  async function layer(files: TarFile[]): Promise<string> {
    return apply(tarOf(...files))
  }

  async function apply(tar: Buffer): Promise<string> {
    const draft = await snapshots.draft()
    const diffId = digestOf(tar)
    async function* source() {
      yield await Promise.resolve(tar)
    }
    const { bytes } = await applyLayer(source(), draft.folder, { diffId })
    const parent = chain.at(-1)
    const chainId = parent === undefined ? diffId : (chainIds([parent, diffId])[1] as string)
    await snapshots.commit([{ draft, chainId, diffId, sizeBytes: bytes, ...(parent !== undefined && { parent }) }])
    chain.push(chainId)
    return chainId
  }

  async function change(): Promise<string> {
    await snapshots.prepare('c', chain.at(-1))
    const merged = await snapshots.mount('c')
    writeFileSync(join(merged, 'etc/hosts'), 'changed')
    writeFileSync(join(merged, 'etc/passwd'), 'back again')
    mkdirSync(join(merged, 'new/deep'), { recursive: true })
    writeFileSync(join(merged, 'new/deep/file'), 'f')
    linkSync(join(merged, 'new/deep/file'), join(merged, 'new/twin'))
    symlinkSync('/etc/hosts', join(merged, 'new/link'))
    rmSync(join(merged, 'opt/a'), { recursive: true })
    mkdirSync(join(merged, 'opt/a'))
    writeFileSync(join(merged, 'opt/a/y'), 'other')
    rmSync(join(merged, 'var/log/old'))
    renameSync(join(merged, 'top'), join(merged, 'moved'))
    chmodSync(join(merged, 'home'), 0o700)
    setXattr(join(merged, 'moved'), 'user.note', 'kept')
    return merged
  }

  it('are listed as docker diff does', async () => {
    await change()
    const letters = ['C', 'A', 'D']
    assert.deepEqual(
      (await changesOf(snapshots.view('c'))).map(({ path, kind }) => `${letters[kind]} ${path}`),
      [
        'C /etc',
        'C /etc/hosts',
        'A /etc/passwd',
        'C /home',
        'A /moved',
        'A /new',
        'A /new/deep',
        'A /new/deep/file',
        'A /new/link',
        'A /new/twin',
        'C /opt',
        'C /opt/a',
        'D /opt/a/x',
        'C /opt/a/y',
        'D /top',
        'C /var',
        'C /var/log',
        'D /var/log/old',
      ],
    )
  })

  it('are none when it only read', async () => {
    await snapshots.prepare('c', chain.at(-1))
    readFileSync(join(await snapshots.mount('c'), 'etc/hosts'))
    assert.deepEqual(await changesOf(snapshots.view('c')), [])
  })

  it('leave out mount points, and directories that exist only for them', async () => {
    await snapshots.prepare('c', chain.at(-1))
    const merged = await snapshots.mount('c')
    for (const name of ['etc/hostname', 'etc/resolv.conf']) writeFileSync(join(merged, name), '')
    const mountPoints = new Set(['/etc/hostname', '/etc/resolv.conf'])
    const names = async (): Promise<string[]> => {
      const { upper, lowers } = snapshots.view('c')
      const reader = new TarReader(layerOf({ upper, mountPoints, lowers }))
      const found: string[] = []
      for (let entry = await reader.next(); entry; entry = await reader.next()) found.push(entry.name)
      return found
    }
    assert.deepEqual(await names(), [])
    chmodSync(join(merged, 'etc'), 0o711)
    assert.deepEqual(await names(), ['etc/'])
  })

  it('become a layer that shows the same', async () => {
    const merged = await change()
    const pack = async (): Promise<Buffer> => {
      const chunks: Buffer[] = []
      for await (const chunk of layerOf({ upper: snapshots.view('c').upper })) chunks.push(chunk)
      return Buffer.concat(chunks)
    }
    const tar = await pack()
    assert.deepEqual(await pack(), tar)
    await snapshots.prepare('again', await apply(tar))
    const again = await snapshots.mount('again')
    const tree = (folder: string) =>
      readdirSync(folder, { recursive: true, withFileTypes: true })
        .map(
          (entry) =>
            `${join(entry.parentPath, entry.name).slice(folder.length)} ${entry.isFile() ? readFileSync(join(entry.parentPath, entry.name), 'utf8') : ''}`,
        )
        .sort()
    assert.deepEqual(tree(again), tree(merged))
    assert(tree(again).length > 10)
  })
})
