import { strict as assert } from 'node:assert'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, mkdirSync, readdirSync, readFileSync, realpathSync, rmSync } from 'node:fs'
import { open } from 'node:fs/promises'
import { basename, join } from 'node:path'
import { must } from '#base/assert.js'
import type { Clock } from '#base/clock.js'
import { errnoOf } from '#base/errors.js'
import { nullLogger } from '#base/log.js'
import { syscall } from '#engine/kernel/ffi.js'
import { listExtents } from '#engine/kernel/file-extents.js'
import { listMounts } from '#engine/kernel/mount.js'
import type { TreeSelection } from '#engine/volume/tree-selection.js'
import { DiskMarks } from '#engine/volume/watch/disk-marks.js'
import { describeDisk, type Ext4Disk as DescribedDisk } from '#engine/volume/watch/ext4-disk.js'
import { KernelWatches } from '#engine/volume/watch/kernel-watches.js'
import { PostponedError, type Range } from '#engine/volume/watch/watch.js'
import { systemClock } from '#sys/system-clock.js'
import { Ext4Disk, layouts } from '../support/data/ext4-disks.js'
import { floodEvents } from '../support/data/hostile-rounds.js'
import { HostileWriter } from '../support/data/hostile-writer.js'
import { settleFiles } from '../support/data/settled-files.js'
import { runShell } from '../support/data/tree-facts.js'
import { WatchFollower } from '../support/data/watch-follower.js'
import { WriteLimit } from '../support/data/write-limit.js'
import { eventually } from '../support/eventually.js'
import { skipBecause } from '../support/skip.js'
import { loadTypeScript } from '../support/typescript-loader.js'

const page = 4096
const pages = (first: number, count = 1): Range => [first * page, (first + count) * page]
const roundCount = Number(process.env['HOSTILE_ROUNDS'] ?? 10)

/** `put FILE PAGE [OPTIONS OF dd]` writes one page. */
const put = 'put() { dd if=/dev/urandom of=$1 bs=4k seek=$2 count=1 conv=notrunc status=none $3; }'

function listPrograms(pid: number | 'self' | undefined): number[] {
  const describe = (fd: string): string => (existsSync(fd) ? readFileSync(fd, 'utf8') : '')
  const texts = readdirSync(`/proc/${pid}/fdinfo`).map((fd) => describe(`/proc/${pid}/fdinfo/${fd}`))
  return texts.flatMap((text) => /^prog_id:\s+(\d+)/m.exec(text)?.slice(1).map(Number) ?? [])
}

const bpf = syscall<[number, number, Uint8Array, number]>('long syscall(long call, int command, void *data, int bytes)')

function isLoaded(program: number): boolean {
  const [call, getNextId] = [process.arch === 'x64' ? 321 : 280, 11]
  const ids = new Uint32Array([program - 1, 0, 0])
  try {
    bpf(call, getNextId, new Uint8Array(ids.buffer), ids.byteLength)
  } catch (thrown) {
    if (errnoOf(thrown) !== 'ENOENT') throw thrown
  }
  return ids[1] === program
}

describe('a watch of the kernel', function () {
  this.timeout(300_000 + roundCount * 10_000)
  let disk: Ext4Disk
  let watches: KernelWatches
  let root: string
  let aheadMs = 0
  let treeCount = 0
  const clock: Clock = { ...systemClock, nowMs: () => Date.now() + aheadMs }
  const shell = (script: string): string => runShell(root, `${put}; ${script}`)
  const createWatches = (): KernelWatches => new KernelWatches({ clock, log: nullLogger }, join(disk.top, 'watches'))

  function useDisk(layout?: (typeof layouts)[string], [begin, end] = [before, after]): void {
    begin(() => {
      disk = new Ext4Disk(layout)
      watches = createWatches()
    })
    beforeEach(() => {
      aheadMs = 0
      root = join(disk.folder, String(treeCount++), 'tree')
      mkdirSync(root, { recursive: true })
      shell('mkdir d; head -c 1M /dev/urandom >large; head -c 8k /dev/urandom | tee small d/one >d/two')
    })
    end(() => {
      watches[Symbol.dispose]()
      disk[Symbol.dispose]()
    })
  }

  /** Its first passes take all files for an hour old. */
  async function beginFollowing(selection: TreeSelection = {}): Promise<WatchFollower> {
    const watch = await watches.open(root, selection)
    if (typeof watch === 'string') assert.fail(watch)
    await settleFiles()
    aheadMs = 3_600_000
    const follower = new WatchFollower(watch, root, selection)
    assert.equal((await follower.follow()).isComplete, false)
    // The walk has set the directories' times of access.
    await follower.follow()
    aheadMs = 0
    return follower
  }

  for (const [name, layout] of Object.entries(layouts))
    describe(`on ${name}`, () => {
      useDisk(layout)

      it('names all that a hostile writer changes', async () => {
        await using writer = new HostileWriter()
        await writer.begin(root, roundCount)
        const follower = await beginFollowing()
        for (let round = 0; round < roundCount; round++) {
          await writer.edit(round % 7)
          await writer.editDuring(20, () => follower.follow())
          await writer.edit(round % 3)
          await writer.settle()
          assert.equal((await follower.follow({ isExact: true })).isComplete, true)
          await follower.assertEqual(`round ${round}`)
        }
      })

      for (const [file, expected] of [
        ['large', [pages(1)]],
        ['small', 'all'],
      ] as const)
        it(`names a direct write to a ${file} file that ends after several passes`, async () => {
          await using writer = new HostileWriter()
          using limit = new WriteLimit(writer.pid, disk.wholeDevice)
          const follower = await beginFollowing()
          const old = readFileSync(join(root, file))
          limit.set(2)
          await writer.fillAsynchronously(join(root, file), page, page, 7)
          for (let pass = 0; pass < 4; pass++) await follower.follow()
          assert.deepEqual([(await follower.follow()).paths, readFileSync(join(root, file)).equals(old)], [[''], true])
          limit.set(undefined)
          await writer.settle()
          const { changed = [] } = (await follower.follow({ isExact: true })).hints[`/${file}`] ?? {}
          // With blocks of 1 kB, a mark may lie across two pages.
          if (!name.includes('1 kB')) assert.deepEqual(changed, expected)
          await follower.assertEqual()
        })
    })

  for (const [name, layout] of Object.entries(layouts))
    it(`marks a direct write at its start and at its end on ${name}`, async () => {
      using outer = new Ext4Disk()
      using inner = new Ext4Disk(layout, outer.folder)
      await using writer = new HostileWriter()
      runShell(inner.folder, 'head -c 64k /dev/urandom >file; sync -f file')
      await using file = await open(join(inner.folder, 'file'))
      const block = Math.floor(must(listExtents(file.fd, 100)?.[0], 'it has data').physical / page)
      const marks = await DiskMarks.attach(describeDisk(inner.folder, listMounts()) as DescribedDisk, inner.folder)
      const isMarked = (): boolean => marks.takeBlocks().has(block % marks.blockBitCount)
      try {
        assert.equal(isMarked(), false)
        // The write cannot end while the file system with the disk's image is frozen.
        runShell(outer.top, 'fsfreeze -f disk')
        const submitted = writer.fillAsynchronously(join(inner.folder, 'file'), 0, page, 7)
        await eventually('its start is marked', isMarked).finally(() => runShell(outer.top, 'fsfreeze -u disk'))
        await submitted
        await writer.settle()
        assert.equal(isMarked(), true)
      } finally {
        await marks.detach()
      }
    })

  describe('of a tree', () => {
    useDisk()

    it('names only the written pages and the changed names', async () => {
      const follower = await beginFollowing()
      assert.deepEqual(await follower.follow(), { isComplete: true, paths: [''], hints: {} })
      shell('put large 3; put large 200; put large 256; mv d/one d/three')
      assert.deepEqual(await follower.follow({ isExact: true }), {
        isComplete: true,
        paths: ['', '/large', '/d', '/d/three'],
        hints: {
          '/large': { changed: [pages(3), pages(200), pages(256)], holes: [] },
          '/d/three': { changed: 'stamp', holes: [] },
        },
      })
      assert.deepEqual((await follower.follow()).paths, [''])
    })

    it('names each store to a page that stays mapped', async () => {
      await using writer = new HostileWriter()
      for (const file of ['large', 'small']) await writer.storeAt(join(root, file), page, 0)
      const follower = await beginFollowing()
      for (const [byte, isExact] of [false, true, true, false, true].entries()) {
        for (const file of ['large', 'small']) await writer.storeAt(join(root, file), page, byte + 1)
        // The kernel writes the whole folio around a mapped page.
        assert.ok(Array.isArray((await follower.follow({ isExact })).hints['/large']?.changed))
        await follower.assertEqual()
      }
    })

    it('lists all holes of a changed file, also where data has come and gone', async () => {
      shell('fallocate -p -o 40k -l 8k large; fallocate -z -o 400k -l 400k large')
      const follower = await beginFollowing()
      shell('put large 10; sync large; fallocate -p -o 40k -l 12k large')
      const hint = { changed: [pages(12)], holes: [pages(10, 3), pages(100, 100)] }
      assert.deepEqual((await follower.follow()).hints['/large'], hint)
    })

    it("leaves a write error for the owner's fsync to find", async () => {
      await using writer = new HostileWriter()
      using limit = new WriteLimit(writer.pid, disk.wholeDevice)
      const follower = await beginFollowing()
      // The kernel notes an error if a direct write ends on a page that was dirtied meanwhile.
      limit.set(2)
      await writer.fillAsynchronously(join(root, 'large'), page, page, 7)
      await writer.storeAt(join(root, 'large'), page, 8)
      limit.set(undefined)
      await writer.settle()
      await follower.follow()
      await follower.assertEqual()
      await using file = await open(join(root, 'large'))
      await assert.rejects(file.sync(), { code: 'EIO' })
    })

    it('names a direct write twice, also beside a buffered one', async () => {
      const follower = await beginFollowing()
      shell('put large 5 oflag=direct; put large 6')
      for (const changed of [[pages(5, 2)], [pages(5, 2)], undefined])
        assert.deepEqual((await follower.follow()).hints['/large']?.changed, changed)
    })

    for (const [change, script] of Object.entries({
      'was shifted and shifted back': 'fallocate -i -o 8k -l 4k large; fallocate -c -o 8k -l 4k large',
      'has been away': 'mv large ..; mv ../large .',
    }))
      it(`names all of a file that ${change}`, async () => {
        const follower = await beginFollowing()
        shell(script)
        assert.equal((await follower.follow()).hints['/large']?.changed, 'all')
      })

    it('notices writes and extended attributes through a link from outside', async () => {
      shell('ln large small ..')
      const follower = await beginFollowing()
      shell('put ../large 1; setfattr -n user.note -v new ../small d')
      assert.deepEqual((await follower.follow()).paths, ['', '/small', '/large', '/d'])
      await follower.assertEqual()
    })

    it('visits the other name of a file whose directory has left', async () => {
      shell('ln d/one a')
      const follower = await beginFollowing()
      shell('mv d ..')
      assert.deepEqual((await follower.follow()).paths, ['', '/a'])
      await follower.assertEqual()
    })

    it('forgets removed names, and goes on after many of them', async () => {
      shell('mkdir many; cd many; seq 300 | xargs touch')
      const follower = await beginFollowing()
      shell('mv many ..')
      await follower.follow()
      shell('touch ../many/*; put d/two 0')
      assert.deepEqual((await follower.follow()).paths, ['', '/d', '/d/two'])
    })

    it('leaves out what is not selected', async () => {
      const followers = [await beginFollowing({ only: '/small' }), await beginFollowing({ excluded: ['/d', '/new'] })]
      shell('mount -t tmpfs tmpfs d; touch new; put large 0; put small 0')
      const paths = [(await followers[0]?.follow())?.paths, (await followers[1]?.follow())?.paths]
      assert.deepEqual(paths, [
        ['', '/small'],
        ['', '/small', '/large'],
      ])
    })

    it('takes nothing in a pass that exceeds its budget', async () => {
      const follower = await beginFollowing()
      shell('put large 1; put large 9; touch new')
      for (const budget of [
        { names: 2, bytes: Infinity },
        { names: 100, bytes: page },
      ])
        await assert.rejects(follower.follow({ isExact: true, budget }), PostponedError)
      await assert.rejects(follower.follow({ isWhole: true, budget: { names: 1e9, bytes: 1e12 } }), PostponedError)
      const { paths, hints } = await follower.follow({ isExact: true, budget: { names: 3, bytes: 2 * page } })
      assert.deepEqual(paths, ['', '/new', '/large'])
      assert.deepEqual(hints['/large']?.changed, [pages(1), pages(9)])
    })

    it('takes reads for no change', async () => {
      const follower = await beginFollowing()
      shell('cat large small d/* >../read')
      assert.equal(await follower.watch.mayHaveChanged(), false)
      for (const script of ['chmod 600 small', 'put large 0', 'rm d/one']) {
        shell(script)
        for (let again = 0; again < 2; again++) assert.equal(await follower.watch.mayHaveChanged(), true, script)
        await follower.follow()
        await follower.assertEqual()
      }
    })

    it('visits everything once after the queue of events was full', async () => {
      const follower = await beginFollowing()
      floodEvents(disk.folder)
      shell('touch d/unreported')
      const { isComplete, paths } = await follower.follow()
      assert.deepEqual([isComplete, paths.length], [false, 7])
      assert.equal((await follower.follow()).isComplete, true)
    })

    it('ends when another directory takes the place of its root, or something is mounted in it', async () => {
      const first = await beginFollowing()
      shell('mv ../tree ../old; mkdir -p ../tree/d')
      assert.equal(first.watch.isValid(), false)
      const second = await beginFollowing()
      shell('mount --bind ../old d')
      assert.equal((await second.follow({ isExact: true })).isComplete, false)
      assert.equal(second.watch.isValid(), false)
      assert.equal(await watches.open(root, {}), `another file system is mounted at ${root}/d`)
    })
  })

  describe('of a disk', () => {
    useDisk(undefined, [beforeEach, afterEach])

    it('lets it be unmounted, and begins anew afterwards', async () => {
      const follower = await beginFollowing()
      await disk.unmount()
      disk.mount()
      assert.equal(follower.watch.isValid(), false)
      const next = await beginFollowing()
      shell('touch d/new')
      assert.deepEqual((await next.follow()).paths, ['', '/d', '/d/new'])
    })

    it('visits everything after a request that is too long to be marked', async () => {
      using parted = new Ext4Disk({ stack: 'addpart $one 1 2048 100000; device=${one}p1' })
      root = parted.folder
      const follower = await beginFollowing()
      const device = basename(realpathSync(`/sys/dev/block/${parted.wholeDevice}`))
      for (const [length, isComplete] of [
        ['128M', true],
        ['130M', false],
      ] as const) {
        shell(`blkdiscard --force --zeroout --offset 100M --length ${length} /dev/${device} 2>&1`)
        assert.equal((await follower.follow()).isComplete, isComplete, length)
      }
    })

    it('is refused for another file system, and for journaled data', async () => {
      shell('mount -t tmpfs tmpfs d')
      assert.equal(await watches.open(join(root, 'd'), {}), 'its file system is not ext4')
      using journaled = new Ext4Disk({ mount: 'data=journal' })
      assert.equal(await watches.open(journaled.folder, {}), 'its file system is mounted with data=journal')
    })

    it('ends with a right pass when a file gets journaled data', async function () {
      const follower = await beginFollowing()
      try {
        shell('chattr +j large 2>&1; put large 1')
      } catch {
        // That needs CAP_SYS_RESOURCE, which some sandboxes withhold.
        return skipBecause(this, 'this root may not run chattr +j')
      }
      await follower.follow({ isExact: true })
      await follower.assertEqual()
      assert.equal(follower.watch.isValid(), false)
      assert.equal(await watches.open(root, {}), 'its large has its data journaled')
    })

    it('ends with a right pass when a directory ignores the case of names', async function () {
      if (!existsSync('/sys/fs/ext4/features/casefold')) skipBecause(this, 'this kernel has no casefold')
      using folding = new Ext4Disk({ format: '-O casefold' })
      root = folding.folder
      shell('mkdir d')
      const follower = await beginFollowing()
      shell('chattr +F d; touch d/one; mv d/ONE d/two; touch d/One')
      await follower.follow({ isExact: true })
      await follower.assertEqual()
      assert.equal(follower.watch.isValid(), false)
      assert.equal(await watches.open(root, {}), 'its d ignores the case of names')
    })

    it('stays turned off until its file is removed, and detaches its programs', async () => {
      const others = listPrograms('self')
      const follower = await beginFollowing()
      const programs = listPrograms('self').filter((id) => !others.includes(id))
      assert.equal(programs.length, 9)
      await watches.turnOff('/large differed')
      assert.equal(follower.watch.isValid(), false)
      await eventually('the programs are gone', () => !programs.some(isLoaded))
      using restarted = createWatches()
      assert.equal(restarted.difference, '/large differed')
      assert.equal(await restarted.open(root, {}), 'change tracking was turned off after a copy differed from its data')
      rmSync(watches.differencePath)
      watches = createWatches()
      await beginFollowing()
    })

    it('leaves no program behind when its process is killed, although a child lives on', async () => {
      const script = join(import.meta.dirname, '../support/data/watching-process.ts')
      const cat = spawn('cat', { stdio: ['pipe', 'pipe', 'inherit'] })
      const child = spawn(process.execPath, [loadTypeScript, script, 'watch', root], {
        stdio: [cat.stdout, 'pipe', 'inherit'],
      })
      try {
        const [printed] = (await once(child.stdout, 'data')) as [Buffer]
        const { childPid } = JSON.parse(printed.toString()) as { childPid: number }
        const programs = listPrograms(child.pid)
        assert.deepEqual(programs.map(isLoaded), Array<boolean>(9).fill(true))
        child.kill('SIGKILL')
        await eventually('the programs are gone', () => !programs.some(isLoaded))
        assert.equal(readFileSync(`/proc/${childPid}/cmdline`, 'utf8'), 'cat\0')
      } finally {
        child.kill('SIGKILL')
        cat.stdin.end()
      }
    })
  })
})
