import { strict as assert } from 'node:assert'
import { mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import type { TreePlan } from '#engine/containers/files/tree-files.js'
import { HostFiles } from '#engine/file-processes/host-files.js'
import { FileProcessPool, startFileProcess } from '#engine/file-processes/pool.js'
import { isMounted, MountFlag } from '#engine/kernel/mount.js'
import type { SpawnedProcess } from '#engine/kernel/spawn.js'
import { TarError } from '#base/tar/header.js'
import { systemClock } from '#sys/system-clock.js'
import { eventually } from '../support/eventually.js'
import { SilentDisk } from '../support/data/silent-disk.js'
import { tarOf } from '#base/tar/writer.js'

describe('the processes that work on files', function () {
  this.timeout(60_000)
  let folder: string
  let pool: FileProcessPool
  let files: HostFiles
  let started: SpawnedProcess[]
  const never = new AbortController().signal

  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'skep-files-'))
    started = []
    const start = (): SpawnedProcess => {
      const child = startFileProcess()
      started.push(child)
      return child
    }
    pool = new FileProcessPool(systemClock, { silenceMs: 2_000, start })
    files = new HostFiles(pool)
  })
  afterEach(async () => {
    await pool[Symbol.asyncDispose]()
    rmSync(folder, { recursive: true, force: true })
  })

  it('run all operations of the daemon on paths of users', async () => {
    const path = join(folder, 'a/b')
    assert.equal(await files.find(path), undefined)
    await files.makeFolder(path)
    assert.deepEqual(await files.find(path), { isFolder: true, uid: 0 })
    writeFileSync(join(path, 'file'), 'text')
    symlinkSync('a/b', join(folder, 'link'))
    const below = await files.findBelow(folder, 'link/file')
    assert.deepEqual(below, { ...(await files.findBelow(path, 'file')), path: '/a/b/file' })
    await assert.rejects(files.findBelow(folder, 'none'), { kind: 'notFound' })
    for (const [name, target] of Object.entries({ up: '../a/b/file', root: '/', in: './file', onward: 'up' }))
      symlinkSync(target, join(path, name))
    assert.deepEqual(await files.findBelow(folder, 'link', 'in'), below)
    for (const name of ['up', 'root', 'onward'])
      await assert.rejects(files.findBelow(folder, 'link', name), {
        kind: 'invalid',
        message: `path concatenation escapes the base directory, base: ${path}, subpath: ${name}`,
      })
    const volume = join(folder, 'volume')
    mkdirSync(volume)
    await files.fillEmpty(volume, '', path)
    assert.equal(readFileSync(join(volume, 'file'), 'utf8'), 'text')
    assert.equal(await files.folderBytes(folder), 8)
    await files.mount({ source: path, target: volume, flags: MountFlag.bind })
    assert.ok(isMounted(volume))
    await files.unmountAll(volume)
    assert.ok(!isMounted(volume))
    await assert.rejects(files.mount({ source: 'x', target: volume, type: 'no-such-type' }), { code: 'ENODEV' })
    await files.removeTree(volume)
    assert.equal(await files.find(volume), undefined)
    assert.equal(started.length, 1)
  })

  it('read and write the files of a container, volumes included', async () => {
    for (const name of ['root/data', 'volume/part']) mkdirSync(join(folder, name), { recursive: true })
    writeFileSync(join(folder, 'volume/part/file'), 'x'.repeat(300_000))
    symlinkSync('/data', join(folder, 'root/link'))
    const plan: TreePlan = {
      name: 'web',
      root: join(folder, 'root'),
      covers: [{ target: '/data', source: join(folder, 'volume'), subpath: 'part' }],
      writable: { root: false, mounts: [{ destination: '/data', readWrite: true }] },
    }
    assert.equal((await files.statPath(plan, '/link')).linkTarget, '/data')
    const read: unknown[] = []
    for await (const chunk of files.readTree(plan, '/link/file')) read.push(chunk)
    assert.deepEqual(read.shift(), await files.statPath(plan, '/data/file'))
    assert.equal(Buffer.concat(read as Buffer[]).length, 300_000 + 512 + 32 + 1024)
    await assert.rejects(files.checkTree(plan, '/none'), { message: 'Could not find the file /none in container web' })
    await assert.rejects(files.checkTree(plan, '/'), { kind: 'forbidden', message: /rootfs is marked read-only/ })
    await files.checkTree(plan, '/link')
    const write = (archive: Uint8Array): Promise<void> =>
      files.writeTree(never, (unpack) => unpack(plan, '/link', { archive, keepKinds: true, owner: { uid: 7, gid: 8 } }))
    await write(gzipSync(tarOf({ name: '/new', content: 'text' })))
    const made = statSync(join(folder, 'volume/part/new'))
    assert.deepEqual([made.size, made.uid, made.gid], [4, 7, 8])
    await assert.rejects(write(Buffer.alloc(1024, 'x')), TarError)
  })

  it('give up a server that does not answer, alone, and go there again when it is back', async () => {
    const dead = join(folder, 'dead')
    mkdirSync(dead)
    symlinkSync('dead', join(folder, 'link'))
    const disk = new SilentDisk(dead)
    try {
      const refused = { kind: 'deadline', message: new RegExp(`^${dead} does not answer \\(waited 2 s\\): bring its `) }
      const first = assert.rejects(files.find(dead), refused)
      await eventually('somebody waits there', () => stateOf(started[0]) !== 'R')
      assert.equal(await files.find(join(folder, 'none')), undefined)
      await first
      // No other job waits for it.
      const other = join(folder, 'link/sub')
      await assert.rejects(files.makeFolder(other), {
        kind: 'deadline',
        message: new RegExp(`^${other}: ${dead} does`),
      })
      assert.equal(started.length, 2)
      await eventually('it hangs in the kernel, killed as it is', () => stateOf(started[0]) === 'D')
    } finally {
      disk[Symbol.dispose]()
    }
    await eventually('the process that waited is gone', () => stateOf(started[0]) === '')
    assert.deepEqual(await files.find(dead), { isFolder: true, uid: 0 })
  })
})

/** The state of a process as a letter. Empty if it has ended. */
function stateOf(child: SpawnedProcess | undefined): string {
  try {
    return /\) (\w)/.exec(readFileSync(`/proc/${child?.pid}/stat`, 'utf8'))?.[1] ?? ''
  } catch {
    return ''
  }
}
