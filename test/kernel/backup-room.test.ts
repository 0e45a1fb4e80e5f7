import { strict as assert } from 'node:assert'
import { randomBytes } from 'node:crypto'
import { mkdirSync, readFileSync, statfsSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { createLatch } from '#base/latch.js'
import { mountsBelow } from '#engine/kernel/mount.js'
import type { JobCall, OrderOf, ResultOf } from '#model/backups/backup-jobs.js'
import { directoryNameOf } from '#model/backups/directory-name.js'
import type { DataSource } from '#model/backups/stack-backup.js'
import { mountDisk } from '../lab/lab-disk.js'
import { call, KeepingHost } from '../support/data/keeping-host.js'
import { describeArchivable, describeRestorable, SavedBackups } from '../support/data/saved-backups.js'
import { hastyClock, settleFiles } from '../support/data/settled-files.js'
import { eventually } from '../support/eventually.js'
import { describeTree, runShell, writeVariedTree } from '../support/data/tree-facts.js'

const mebibyte = 2 ** 20

/** Shell scripts that run in the volume around each run of restic that reads the data. `$restic` starts that. */
interface Changes {
  before?: string
  after?: string
  around?: string
}

describe('a backup without room for a full copy', function () {
  this.timeout(180_000)
  let host: KeepingHost
  let folder: string
  let saved: SavedBackups
  let access: SavedBackups['access']
  const data: DataSource = { name: 'data' }
  const noRoom = { errorCode: 'no-room' }
  const bound = (path: string): DataSource => ({ name: directoryNameOf(path), path })
  const fill = (path: string, mebibytes: number): void => writeFileSync(path, randomBytes(mebibytes * mebibyte))
  const freeShare = (): number => statfsSync(host.folder).bavail / statfsSync(host.folder).blocks
  const onlyOnce = (script: string): string => `[ $run != 1 ] || { ${script}; }`
  const overwrite = (names: string, blocks: string): string =>
    `for name in ${names}; do dd if=/dev/urandom of=$name ${blocks} conv=notrunc status=none; done`

  beforeEach(async () => {
    const environment = { PATH: process.env['PATH'] }
    host = await new KeepingHost('ext4', undefined, environment).start(hastyClock)
    saved = await new SavedBackups(host.top).create()
    access = saved.access
    environment.PATH = `${join(host.top, 'bin')}:${environment.PATH}`
    await host.write('data', 'small')
    // This disk is smaller than restic's temporary files.
    runShell(host.top, 'mkdir -p cache bin; rm -rf disk/host/cache; ln -s ../../cache disk/host/cache')
    folder = host.volumes.folder('data')
  })
  afterEach(async () => {
    const left = [...mountsBelow(host.volumes.root), ...host.listHidden().filter((id) => !host.listIds().includes(id))]
    await host.end()
    assert.deepEqual(left, [])
  })

  async function planChanges({ before = '', after = '', around = '$restic' }: Changes): Promise<void> {
    const script = `#!/bin/bash
      PATH='${process.env['PATH']}'
      case " $* " in *' --cleanup-cache '*) ;; *) exec restic "$@" ;; esac
      echo "$*" >>${host.top}/reads; run=$(wc -l <${host.top}/reads)
      printf 'cd %q; restic' "$PWD" >${host.top}/start; printf ' %q' "$@" >>${host.top}/start
      restic='bash ${host.top}/start'
      cd ${folder}
      (:; ${before}
      ); ${around}
      code=$?; (:; ${after}
      ); exit $code`
    writeFileSync(join(host.top, 'bin/restic'), script, { mode: 0o755 })
    writeFileSync(join(host.top, 'reads'), '')
    await settleFiles()
  }

  async function save(
    sources = [data],
    changes: Changes = {},
    more: Partial<OrderOf<'save'>> = {},
  ): Promise<ResultOf<'save'>> {
    await planChanges(changes)
    return host.backups.save({ ...access, stack: 'shop', sources, isScheduled: true, mayPatch: true, ...more }, call)
  }

  /** How restic has read the data in the last backup. */
  const listReads = (): string[] =>
    readFileSync(join(host.top, 'reads'), 'utf8')
      .match(/--force|--parent|--exclude [^ ]*/g)
      ?.map((flag) => flag.replace(/ .*\/work/, ' ')) ?? []
  const idOf = ({ backup }: ResultOf<'save'>): string => backup?.ID ?? ''
  const hasPatch = (result: ResultOf<'save'>): boolean =>
    saved.run(`restic ls --tag data=${idOf(result).slice(0, 8)} latest`).includes('.skep-patch')

  /** Restores on another disk, with skep and by the manual. */
  async function assertRestores(
    result: ResultOf<'save'>,
    name = 'data',
    expected = describeRestorable(folder),
  ): Promise<void> {
    assert.equal(describeRestorable(join(await saved.restore(idOf(result)), name)), expected)
    assert.equal(describeRestorable(join(saved.restoreByManual(idOf(result)), name)), expected)
  }

  function stageAs({ backup }: ResultOf<'save'>, name: string): Promise<unknown> {
    const order = { ...access, restoreId: 'restore', snapshotId: backup?.ID ?? '' }
    return host.backups.staged.stage({ ...order, targets: [{ from: 'data', to: { name } }] }, call)
  }

  describe('of several parts', () => {
    const [other, momentId] = [{ name: 'other' }, 'moment']
    const saveBoth = (more: Partial<OrderOf<'saveTogether'>> = {}, onProgress?: JobCall['onProgress']) => {
      const parts = [[data], [{ name: 'vanished' }], [other]].map((sources) => ({ sources }))
      const order = { ...access, stack: 'shop', parts, isScheduled: true, mayPatch: true, ...more }
      return host.backups.saver.saveTogether(order, { ...call, ...(onProgress && { onProgress }) })
    }

    async function assertBothRestore({ parts }: ResultOf<'saveTogether'>, expected: string): Promise<void> {
      const [first, vanished, last] = parts.map((part) => part.saved)
      assert.ok(first && last && !vanished)
      assert.equal(first.backup?.Time, last.backup?.Time)
      await assertRestores(first, 'data', expected)
      await assertRestores(last, 'other', describeRestorable(host.volumes.folder('other')))
    }

    beforeEach(() => host.write('other', 'small'))

    it('has in the first part what was written while the last was read', async () => {
      await planChanges({ after: 'echo $run >>file' })
      await assertBothRestore(await saveBoth(), describeRestorable(folder))
      assert.deepEqual(listReads(), ['--force', '--force'])
    })

    it('has what was written until the leader has ordered the freeze, and holds up no other backup meanwhile', async () => {
      const { shared } = host.backups.saver
      const ready = createLatch()
      assert.deepEqual(await shared.freeze({ momentId }), { isFrozen: false })
      const saving = saveBoth({ momentId }, ({ awaitsFreeze }) => awaitsFreeze && ready.release())
      await ready.promise
      await save([other])
      writeFileSync(join(folder, 'late'), 'while another node reads')
      assert.deepEqual(await shared.freeze({ momentId }), { isFrozen: true })
      await shared.thaw({ momentId, freezeId: 'shared' })
      assert.equal((await saving).freezeId, 'shared')
      await assertBothRestore(await saving, describeRestorable(folder))
    })
  })

  describe('of data that takes as much as its snapshots', () => {
    beforeEach(async () => {
      for (const name of ['a', 'b', 'c', 'd']) fill(join(folder, name), 5)
      await settleFiles()
      for (const id of ['older', 'newer']) await host.keep(id, { sources: [data], mayPack: true })
      host.backups.kept.sweeper.start()
    })

    it('deletes no snapshot, and neither does its test, but a restore in place may', async () => {
      const result = await save()
      await assertRestores(result)
      await assert.rejects(stageAs(result, 'copy'), noRoom)
      await host.discard()
      assert.deepEqual([host.listIds(), listReads()], [['newer', 'older'], ['--force']])
      await stageAs(result, 'data')
      await host.discard()
      assert.deepEqual(host.listIds(), [])
    })

    it("deletes no snapshot while restic's files make the disk nearly full", async () => {
      host.pauseWriter = async (work) => {
        const { bavail, blocks, bsize } = statfsSync(host.folder)
        runShell(host.folder, `fallocate -l ${Math.floor(bavail - blocks * 0.07) * bsize} packs`)
        assert.ok(freeShare() < 0.1)
        await host.backups.kept.sweeper.sweep()
        runShell(host.folder, 'rm packs')
        return work()
      }
      await save()
      assert.deepEqual(host.listIds(), ['newer', 'older'])
    })
  })

  it('deletes a snapshot for its patch only in the third attempt', async () => {
    for (const [id, mebibytes] of [
      ['older', 12],
      ['newer', 0],
    ] as const) {
      fill(join(folder, 'table'), mebibytes)
      await host.keep(id, { sources: [data], mayPack: true })
    }
    host.backups.kept.sweeper.start()
    fill(join(folder, 'table'), 24)
    const { bavail, bsize } = statfsSync(host.folder)
    await assertRestores(await save([data], { after: overwrite('table', `bs=${bsize} count=${bavail}`) }))
    assert.deepEqual([listReads().length, host.listIds()], [3, ['newer']])
  })

  describe('on a disk that is 70% full of one file', () => {
    beforeEach(() => {
      const { bavail, blocks, bsize } = statfsSync(host.folder)
      fill(join(folder, 'table'), Math.ceil(((bavail - 0.3 * blocks) * bsize) / mebibyte))
    })

    it('stores only the blocks that were written while restic read, and restores them', async () => {
      const before = overwrite('table', 'bs=8k seek=100 count=3')
      const result = await save([data], { before, after: `${before}; ${overwrite('table', 'bs=8k seek=900 count=1')}` })
      await assertRestores(result)
      const id = idOf(result).slice(0, 8)
      const patchBytes = Number(saved.run(`restic dump --tag data=${id} latest /.skep-patch/data/blocks | wc -c`))
      // The kernel may write back a large folio whole.
      assert.ok(patchBytes >= 32 * 1024 && patchBytes <= 4 * mebibyte, `${patchBytes} bytes`)
      assert.deepEqual(listReads(), ['--force'])
    })

    it('reads again if the file is renamed', async () => {
      await assertRestores(await save([data], { after: onlyOnce('mv table renamed') }))
      assert.equal(listReads().length, 2)
    })

    it('makes no backup if all of it changes in each attempt', async () => {
      await assert.rejects(save([data], { after: overwrite('table', 'bs=1M count=30') }), {
        ...noRoom,
        message:
          /needs a full copy, because more of its data changes while it is read than the disk has room for .* it needs \d/,
      })
      assert.deepEqual(await host.backups.list({ ...access, ...call, volume: 'data' }), [])
    })

    it('gets no patch while a manager could read the base without it', async () => {
      assert.equal(hasPatch(await save([data], {}, { mayPatch: undefined })), false)
      await assert.rejects(save([data], { after: 'echo more >> file' }, { mayPatch: undefined }), {
        ...noRoom,
        message: /needs a full copy, because its files are in use, and "skep swarm upgrade"/,
      })
    })

    it('says why it needs a full copy where the kernel cannot help', async () => {
      await host.watches?.turnOff('a test')
      await assert.rejects(save(), { ...noRoom, message: /needs a full copy, because change tracking was turned off/ })
    })
  })

  describe('on a disk that is 85% full', () => {
    const fileCount = 12

    // restic needs seconds to hash a disk full of data, so another program has most of this one.
    beforeEach(() => {
      mkdirSync(join(folder, 'uploads/2020'), { recursive: true })
      for (let count = 0; count < fileCount; count++) fill(join(folder, `uploads/2020/${count}`), 1)
      const { bavail, blocks, bsize } = statfsSync(host.folder)
      runShell(host.folder, `fallocate -l ${Math.ceil(bavail - 0.15 * blocks) * bsize} others`)
      assert.ok(freeShare() <= 0.15 && 0.15 * blocks * bsize < fileCount * mebibyte, 'a full copy must not fit')
    })

    for (const place of ['base', 'patch'])
      it(`has every kind of file in its ${place}, and changes none`, async () => {
        const varied = join(folder, place === 'base' ? 'varied' : '../varied')
        mkdirSync(varied)
        writeVariedTree(varied)
        runShell(
          varied,
          `rm holes; for name in sub/file not*utf8 sub/nnn*; do head -c 50000 /dev/urandom >> "$name"; done
           chmod 4750 sub/file; setfattr -n security.capability -v 0x0100000200040000000000000000000000000000 sub/file
           ln -s "$(printf 'to\\377\\n-x')" ./-link; echo odd > '$(touch "x") \\ *'; setfattr -n 'user.a \\134' -v '""' sub/plain
           touch "$(printf 'two\\nlines')"; touch -d '1969-07-20 20:17:40.5' empty; chmod 2755 sub/deep`,
        )
        const listStamps = (): string => runShell(folder, `find uploads -printf '%p %A@ %C@\\n'`)
        listStamps()
        const stamps = listStamps()
        const result = await save([data], place === 'base' ? {} : { after: 'mv ../varied .' })
        assert.equal(listStamps(), stamps)
        await assertRestores(result)
        assert.equal(describeArchivable(await saved.unpack(idOf(result), '/data')), describeArchivable(folder))
      })

    it('has the sizes of its moment, and no patch if nothing has changed', async () => {
      const measure = (): number => Number(runShell(folder, 'du -sb | cut -f1'))
      const quiet = await save([data], { after: 'cksum uploads/*/* > /dev/null' })
      assert.deepEqual([quiet.backup?.Bytes, hasPatch(quiet)], [measure(), false])
      const busy = await save([data], { after: 'rm uploads/2020/1?' })
      const listed = await host.backups.list({ ...access, ...call, volume: 'data' })
      assert.deepEqual([busy.backup?.Bytes, hasPatch(busy), listed.at(-1)], [measure(), true, busy.backup])
    })

    for (const [change, changes] of Object.entries<Changes>({
      'is written with its size and mtime kept': {
        after: 'touch -r 0 ../time; echo x | dd of=0 conv=notrunc status=none; touch -r ../time 0',
      },
      'is removed': { after: 'rm 0' },
      'is replaced': { after: 'mv 1 0' },
      'becomes a pipe': { after: 'rm 0; mkfifo 0' },
      'gets a second name': { after: 'ln 0 ../again; echo more >> 0' },
      'is away for a while': { before: 'mv 0 ../away', after: 'mv ../away 0' },
      'is there for a while': { before: 'echo brief > new', after: 'rm new' },
      'is shorter for a while': { before: 'truncate -s 5 0', after: 'truncate -s 1M 0' },
    }))
      it(`needs no second attempt if a file ${change}`, async () => {
        const [before, after] = [changes.before, changes.after].map((script) => `cd uploads/2020; ${script ?? ''}`)
        await assertRestores(await save([data], { before: before ?? '', after: after ?? '' }))
        assert.equal(listReads().length, 1)
      })

    it('passes over the files that vanish under restic', async () => {
      runShell(folder, 'mkdir mail; cd mail; seq 200 | xargs touch')
      const rename = `python3 -c 'if 1:
        import os
        while not os.path.exists("${host.top}/ended"):
          for name in os.listdir("mail"): os.rename("mail/" + name, "mail/" + (name[1:] if name[0] == "é" else "é" + name))'`
      const around = `${rename} & until [ ! -e mail/1 ]; do :; done; $restic; ended=$?; echo $ended > ${host.top}/ended; wait; (exit $ended)`
      await assertRestores(await save([data], { around }))
      assert.deepEqual([readFileSync(join(host.top, 'ended'), 'utf8'), listReads().length], ['3\n', 1])
    })

    it('restores a file whose two names have different states in the base', async () => {
      runShell(folder, 'echo > a; ln a z')
      const around = `until [ -e ${host.top}/ended ]; do echo >> a; sleep 0.005; done & $restic; touch ${host.top}/ended; wait`
      const result = await save([data], { around })
      const [first, last] = ['a', 'z'].map((name) => saved.run(`restic dump ${idOf(result)} /data/${name}`))
      assert.notEqual(first, last)
      await assertRestores(result)
    })

    it('restores a large file that loses its second name between the reads of the two', async () => {
      runShell(folder, 'head -c 200000 /dev/urandom > a; ln a z')
      // 16 is IN_CLOSE_NOWRITE.
      const around = `python3 -c 'if 1:
        import ctypes, os, subprocess
        libc = ctypes.CDLL(None); events = libc.inotify_init(); libc.inotify_add_watch(events, b"a", 16)
        restic = subprocess.Popen(["bash", "${host.top}/start"])
        os.read(events, 999); os.unlink("a"); exit(restic.wait())'`
      const result = await save([data], { around })
      assert.match(saved.run(`restic ls ${idOf(result)}`), /^\/data\/a$/m)
      await assertRestores(result)
    })

    it('fails if restic cannot read a file that has stayed', async () => {
      const around = `$restic; echo '{"message_type":"error","error":{},"during":"archival","item":"data/file"}' >&2; (exit 3)`
      await assert.rejects(save([data], { around, after: 'touch new' }), /some files cannot be read.*data\/file/)
      assert.deepEqual(await host.backups.list({ ...access, ...call, volume: 'data' }), [])
    })

    it('reads again if restic has saved a link that was vanishing, because it could not restore that', async () => {
      runShell(folder, 'ln -s file link')
      const error = { message: 'incomplete metadata for data/link: readlink data/link: no such file or directory' }
      const line = JSON.stringify({ message_type: 'error', error, during: 'archival', item: 'data/link' })
      await save([data], { around: `$restic; [ $run != 1 ] || { rm link; echo '${line}' >&2; false; } || (exit 3)` })
      assert.equal(listReads().length, 2)
    })

    it('does not follow a link that takes the place of a directory', async () => {
      const around = `cat ${host.top}/disk/host/work/data/outside/hostname 2>${host.top}/refusal; $restic`
      await save([data], { before: 'ln -s /etc outside', around })
      assert.match(readFileSync(join(host.top, 'refusal'), 'utf8'), /Too many levels of symbolic links/)
    })

    it('lets restic read only what has changed since the last backup, also after a restart', async () => {
      await save()
      await host.start(hastyClock)
      const endMs = hastyClock.nowMs()
      await eventually("the kernel's clock has passed the end of the backup", () => Date.now() > endMs + 20)
      const count = Number(runShell(folder, 'find . -type f | wc -l'))
      runShell(
        join(folder, 'uploads/2020'),
        `touch -r 0 ../time; echo x | dd of=0 conv=notrunc status=none; touch -r ../time 0
         touch -r 2 1; mv 1 2; rm 3; mkdir 3; ln 4 again; chmod 600 5; : > 6`,
      )
      await assertRestores(await save([data], { around: `$restic | tee ${host.top}/printed` }))
      assert.match(readFileSync(join(host.top, 'printed'), 'utf8'), new RegExp(`"files_unmodified":${count - 7},`))
      assert.equal(runShell(host.volumes.root, 'find .moments'), '.moments\n')
    })

    it('does not take a file from the last base if only its patch had it right', async () => {
      runShell(folder, "echo 0 > 'mapped[1]'")
      const around = `python3 -c 'if 1:
        import mmap, os
        mapped = mmap.mmap(os.open("mapped[1]", os.O_RDWR), 0)
        mapped[0] = ord("1"); os.system("bash ${host.top}/start"); mapped[0] = ord("2")'`
      const first = await save([data], { around })
      assert.equal(saved.run(`restic dump ${idOf(first)} '/data/mapped[1]'`), '1\n')
      await assertRestores(first)
      await assertRestores(await save())
      assert.deepEqual(listReads(), ['--parent', '--exclude /data/mapped\\[1\\]'])
      const third = await save()
      await assertRestores(third)
      assert.deepEqual([listReads(), hasPatch(third)], [['--parent'], false])
    })

    it('reads everything after a reboot', async () => {
      await save()
      runShell(host.top, `sed -i 's/"boot":"/&earlier/' cache/parents/*`)
      await save()
      assert.deepEqual(listReads(), ['--force'])
    })

    for (const [damage, script] of Object.entries({
      'has lost a pack': 'rm $(ls -S repository/data/*/* | head -1); restic -q rebuild-index',
      'has expired': 'rm repository/snapshots/*',
    }))
      it(`stores everything again if the last backup ${damage}`, async () => {
        await save()
        saved.run(script)
        await assertRestores(await save())
      })

    it('backs up a volume alone too', async () => {
      runShell(host.folder, 'rm others')
      for (let count = fileCount; freeShare() > 0.15; count++) fill(join(folder, `uploads/2020/${count}`), 1)
      await settleFiles()
      const backup = await host.backups.backUp({ ...access, ...call, volume: 'data' })
      assert.ok(backup.Bytes > 40 * mebibyte)
    })

    it('leaves the next daemon nothing mounted, and its data', async () => {
      host.pauseWriter = async () => {
        assert.equal(mountsBelow(host.volumes.root).length, 1)
        await host.moments.recover()
        assert.deepEqual([mountsBelow(host.volumes.root), host.listHidden()], [[], []])
        throw new Error('the daemon has died')
      }
      await assert.rejects(save(), /the daemon has died/)
      assert.equal(statSync(join(folder, 'uploads/2020/0')).size, mebibyte)
    })
  })

  it('has one moment of a volume that is read in use, and of one that has to be copied', async () => {
    await host.write('wal', 'first')
    const wal = host.volumes.folder('wal')
    mkdirSync(join(host.folder, 'other'))
    runShell(wal, `mkdir inner; echo mounted > ${host.folder}/other/file; mount --bind ${host.folder}/other inner`)
    const expected = runShell(wal, 'cat inner/file')
    const after = `echo later | tee file ${wal}/file >/dev/null`
    const result = await save([data, { name: 'wal' }], { after }).finally(() => runShell(wal, 'umount inner'))
    const files = await saved.openFiles(idOf(result))
    const paths = ['data/file', 'wal/file', 'wal/inner/file']
    for (const restore of [() => saved.restore(idOf(result)), () => saved.restoreByManual(idOf(result))])
      assert.equal(runShell(await restore(), `cat ${paths.join(' ')}`), `later\nlater\n${expected}`)
    assert.deepEqual(await Promise.all(paths.map((path) => text(files.read(`/${path}`)))), [
      'later\n',
      'later\n',
      expected,
    ])
    assert.deepEqual(
      (await files.list('/wal', 9)).map(({ Name }) => Name),
      ['wal', 'file', 'inner'],
    )
  })

  it('of a sparse file that is larger than the disk fits back, with its attributes', async () => {
    runShell(
      folder,
      `mkdir 'ä [1], (*)'; cd ä*; truncate -s 200M disk; head -c 99999 /dev/urandom | dd of=disk bs=1M seek=70 conv=notrunc status=none
       chown 7:8 disk; chmod 4640 disk; setfacl -m u:9:r disk; setfattr -n user.note -v kept disk; echo small > other`,
    )
    await host.write('second', 'left out')
    await stageAs(
      await save([data, { name: 'second' }], { after: overwrite('ä*/disk', 'bs=8k seek=9 count=1') }),
      'copy',
    )
    await host.backups.staged.swap({ restoreId: 'restore' }, call)
    assert.equal(describeTree(host.volumes.folder('copy')), describeTree(folder))
    await host.discard()
  })

  for (const place of ['base', 'patch'])
    it(`can be read through in place of a restore, which finds damage in its ${place}`, async () => {
      writeVariedTree(folder)
      const script = 'head -c 3M /dev/urandom > table'
      const order = {
        ...access,
        snapshotId: idOf(
          await save([data], place === 'base' ? { before: script, after: 'rm table' } : { after: script }),
        ),
      }
      await host.backups.readThrough(order, call)
      const largest = '$(ls -S */* | head -1)'
      runShell(join(access.repository, 'data'), `echo damage | dd of=${largest} bs=1M seek=1 conv=notrunc status=none`)
      await assert.rejects(host.backups.readThrough(order, call), { kind: 'internal', message: /^cannot read backup/ })
    })

  it('has a directory and a file of a second disk that are larger than the first disk, and in use', async () => {
    const second = join(host.top, 'second: disk')
    mountDisk(join(host.top, 'second-image'), second, { fileSystem: 'ext4', bytes: 200 * mebibyte })
    const [media, archive] = [join(second, 'media'), join(second, 'archive')]
    mkdirSync(join(media, 'cache[1]'), { recursive: true })
    for (const path of [join(media, 'film'), archive]) fill(path, 66)
    runShell(media, 'ln film again')
    const after = `cd '${second}'; ${overwrite('archive media/film', 'bs=8k seek=9 count=1')}; touch beside 'media/cache[1]/new'`
    const optedOut = [`${bound(media).name}/cache[1]`]
    const result = await save([data, bound(media), bound(archive)], { after }, { optedOut })
    assert.deepEqual([result.skipped, listReads().length], [[{ name: optedOut[0], reason: 'opted-out' }], 2])
    runShell(media, 'touch -r . ../time; rm -r cache*; touch -r ../time .')
    await assertRestores(result, bound(media).name, describeRestorable(media))
    const restored = join(host.top, 'restored', bound(archive).name)
    assert.equal(runShell(restored, `cmp file '${archive}'; ls`), 'file\n')
  })
})
