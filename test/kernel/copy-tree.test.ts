import { strict as assert } from 'node:assert'
import {
  existsSync,
  linkSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
  type Stats,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { mount, unmountAll } from '#engine/kernel/mount.js'
import { copyIntoEmpty, copyTree } from '#engine/volume/copy-tree.js'

describe('copies from an image into a volume', () => {
  let folder: string
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'skep-copy-'))
    for (const name of ['image/sub', 'volume', 'host']) mkdirSync(join(folder, name), { recursive: true })
  })
  afterEach(() => rmSync(folder, { recursive: true, force: true }))

  it('stay in it when a container that has it too puts a link in the place of a directory', async () => {
    for (let n = 0; n < 200; n++) writeFileSync(join(folder, `image/sub/f${n}`), 'x')
    const copying = copyTree(join(folder, 'image'), join(folder, 'volume'))
    while (!existsSync(join(folder, 'volume/sub'))) await new Promise((resolve) => setImmediate(resolve))
    renameSync(join(folder, 'volume/sub'), join(folder, 'volume/was'))
    symlinkSync(join(folder, 'host'), join(folder, 'volume/sub'))
    // If the link was created before the copy, there is no directory to copy into.
    await copying.catch((thrown: unknown) => assert.match(String(thrown), /ELOOP|ENOTDIR/))
    assert.deepEqual(readdirSync(join(folder, 'host')), [])
  })

  it('keep existing files, and do not write through links', async () => {
    for (const [name, text] of [
      ['file', 'a'],
      ['sub/file', 'b'],
      ['linked', 'c'],
      ['new', 'd'],
    ] as const)
      writeFileSync(join(folder, 'image', name), text)
    writeFileSync(join(folder, 'volume/file'), 'of another container')
    for (const name of ['linked', 'sub']) symlinkSync(join(folder, 'host', name), join(folder, 'volume', name))
    await copyTree(join(folder, 'image'), join(folder, 'volume'))
    assert.deepEqual(
      ['file', 'new'].map((name) => readFileSync(join(folder, 'volume', name), 'utf8')),
      ['of another container', 'd'],
    )
    assert.deepEqual(readdirSync(join(folder, 'host')), [])
  })

  it('go into an empty part of the volume, and through no link to it', async () => {
    writeFileSync(join(folder, 'image/file'), 'x')
    mkdirSync(join(folder, 'volume/a/b'), { recursive: true })
    const fill = (part: string): Promise<void> => copyIntoEmpty(join(folder, 'image'), join(folder, 'volume'), part)
    for (const part of ['', 'a', 'a/b']) await fill(part)
    assert.deepEqual(readdirSync(join(folder, 'volume/a')), ['b'])
    assert.deepEqual(readdirSync(join(folder, 'volume/a/b')), ['file', 'sub'])
    symlinkSync(join(folder, 'host'), join(folder, 'volume/link'))
    await assert.rejects(fill('link'), { code: /ELOOP|ENOTDIR/ })
    assert.deepEqual(readdirSync(join(folder, 'host')), [])
  })

  it('remove their own files after a failure, and keep those of others', async () => {
    const disk = join(folder, 'volume')
    mount({ source: 'tmpfs', target: disk, type: 'tmpfs', data: 'nr_inodes=250' })
    try {
      writeFileSync(join(folder, 'image/top'), '')
      linkSync(join(folder, 'image/top'), join(folder, 'image/twin'))
      symlinkSync('top', join(folder, 'image/link'))
      for (let n = 0; n < 300; n++) {
        writeFileSync(join(folder, `image/sub/f${n}`), 'x')
        utimesSync(join(folder, `image/sub/f${n}`), 1, 1)
      }
      const sub = join(disk, 'sub')
      // Newer versions of libuv give a copy its time before its content, and writing changes the time again.
      const isWhole = ({ size, mtimeMs }: Stats): boolean => size === 1 && mtimeMs === 1000
      const whole = (): string | undefined =>
        existsSync(sub) ? readdirSync(sub).find((name) => isWhole(statSync(join(sub, name)))) : undefined
      const copying = copyTree(join(folder, 'image'), disk)
      while (!whole()) await new Promise((resolve) => setImmediate(resolve))
      const written = whole() as string
      writeFileSync(join(sub, written), 'of another container')
      writeFileSync(join(sub, 'other'), '')
      await assert.rejects(copying, /ENOSPC/)
      assert.deepEqual([readdirSync(disk), readdirSync(sub).sort()], [['sub'], [written, 'other']])
    } finally {
      unmountAll(disk)
    }
  })
})
