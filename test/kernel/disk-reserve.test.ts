import { strict as assert } from 'node:assert'
import { execFileSync } from 'node:child_process'
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statfsSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { gzipSync } from 'node:zlib'
import { copySources, findSources } from '#engine/build/copy/sources.js'
import { applyLayer } from '#engine/image/layer-apply.js'
import { HeldFolder } from '#engine/snapshot/held-folder.js'
import { legacyArchive } from '../support/images/image-archive.js'
import { QuickClock } from '../support/clocks/quick-clock.js'
import { RegistryHost } from '../support/registries/registry-host.js'
import { tarOf } from '#base/tar/writer.js'
import { skipBecause } from '../support/skip.js'

const megabyte = 1024 * 1024
const refusal = /no space left on device: .* kept for containers: free space with "skep system prune"/
const { signal } = new AbortController()

describe('the reserve of a disk on which archives are unpacked', function () {
  this.timeout(60_000)
  let folder: string
  let disk: string
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'skep-reserve-'))
    disk = join(folder, 'disk')
    mkdirSync(disk)
    execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=10m,nr_inodes=200', 'tmpfs', disk])
  })
  afterEach(() => {
    execFileSync('umount', [disk])
    rmSync(folder, { recursive: true })
  })

  const unpack = (archive: Buffer) => applyLayer(Readable.from([archive]), disk)
  const freeBytes = (): number => statfsSync(disk).bavail * statfsSync(disk).bsize
  const zeros = (name: string, megabytes: number) => ({ name, content: Buffer.alloc(megabytes * megabyte) })

  it('refuses a file that is too large before it writes any of it', async () => {
    await assert.rejects(unpack(gzipSync(tarOf(zeros('big', 20)))), refusal)
    assert.equal(freeBytes(), 10 * megabyte)
  })

  it('stays free of many files that each fit', async () => {
    await assert.rejects(unpack(tarOf(...Array.from({ length: 30 }, (_, n) => zeros(`f${n}`, 0.5)))), refusal)
    assert.ok(freeBytes() >= megabyte)
  })

  it('includes inodes', async () => {
    await assert.rejects(unpack(tarOf(...Array.from({ length: 300 }, (_, n) => ({ name: `f${n}` })))), refusal)
    assert.ok(statfsSync(disk).ffree >= 19)
  })

  it('lets in a layer that fits, however well it is compressed', async () => {
    assert.equal((await unpack(gzipSync(tarOf(zeros('big', 8.5))))).bytes, 8.5 * megabyte)
  })

  it('is not needed on a file system without a size', async () => {
    execFileSync('umount', [disk])
    execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=0,nr_inodes=0', 'tmpfs', disk])
    assert.equal((await unpack(tarOf(zeros('small', 1)))).bytes, megabyte)
  })

  it('is taken from the blocks of root once no others are left', async function () {
    if (!existsSync('/dev/loop-control')) skipBecause(this, 'this machine has no loop devices')
    const image = join(folder, 'ext4')
    execFileSync('mkfs.ext4', ['-q', '-m', '25', image, '32M'])
    execFileSync('umount', [disk])
    execFileSync('mount', ['-o', 'loop', image, disk])
    writeFileSync(join(disk, 'log'), Buffer.alloc(freeBytes() + megabyte))
    assert.equal(freeBytes(), 0)
    assert.equal((await unpack(tarOf(zeros('small', 1)))).bytes, megabyte)
    await assert.rejects(unpack(tarOf(zeros('big', 8))), refusal)
  })

  it('does not count the holes of sparse files, which stay holes', async () => {
    const path = join(folder, 'holes')
    writeFileSync(path, 'start')
    truncateSync(path, 12 * megabyte)
    writeFileSync(path, 'middle', { flag: 'a' })
    truncateSync(path, 24 * megabyte)
    await unpack(execFileSync('tar', ['-cS', '-C', folder, 'holes']))
    assert.ok(readFileSync(join(disk, 'holes')).equals(readFileSync(path)))
    assert.ok(statSync(join(disk, 'holes')).blocks * 512 < megabyte)
  })

  it('holds for an archive of ADD', async () => {
    writeFileSync(join(folder, 'big.tgz'), gzipSync(tarOf(zeros('big', 20))))
    using root = HeldFolder.open(folder)
    const [source] = findSources({ root, covers: new Map() }, ['big.tgz'])
    assert.ok(source)
    using _resolved = source.resolved
    const options = { target: '/', several: false, owner: { uid: 0, gid: 0 }, ownerGiven: false, unpack: true }
    await assert.rejects(copySources(disk, [source], options, signal), refusal)
    assert.equal(freeBytes(), 10 * megabyte)
  })

  it('holds for load and import, which leave nothing behind', async () => {
    await using host = await RegistryHost.open(new QuickClock(), { diskBytes: 12 * megabyte })
    const saved = gzipSync(tarOf(...legacyArchive({ names: ['big:1'], layers: [[zeros('big', 20)]] })))
    await assert.rejects(
      host.images.load(Readable.from([saved]), { quiet: true }, () => undefined, signal),
      refusal,
    )
    const files = Readable.from([gzipSync(tarOf(zeros('big', 20)))])
    await assert.rejects(
      host.images.import(files, { repo: 'big', changes: [] }, () => undefined, signal),
      refusal,
    )
    host.assertEmpty()
  })
})
