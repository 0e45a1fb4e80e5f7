import { strict as assert } from 'node:assert'
import { randomBytes } from 'node:crypto'
import { mkdirSync, readFileSync, statfsSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { mountsBelow } from '#engine/kernel/mount.js'
import type { Moment } from '#engine/volume/volume-moments.js'
import type { ResultOf } from '#model/backups/backup-jobs.js'
import { directoryNameOf } from '#model/backups/directory-name.js'
import type { DataSource } from '#model/backups/stack-backup.js'
import { mountDisk } from '../lab/lab-disk.js'
import { createCheapRepository } from '../support/data/backup-tools.js'
import { call, KeepingHost } from '../support/data/keeping-host.js'
import { hastyClock, settleFiles } from '../support/data/settled-files.js'
import { describeTree, runShell, writeVariedTree } from '../support/data/tree-facts.js'

const mebibyte = 2 ** 20

describe('a backup without room for a full copy', function () {
  this.timeout(180_000)
  let host: KeepingHost
  let folder: string
  let access: { repository: string; credentials: string }
  /** How often restic has begun to read. */
  let readCount: number
  const data: DataSource = { name: 'data' }
  const noRoom = { errorCode: 'no-room' }
  const bound = (path: string): DataSource => ({ name: directoryNameOf(path), path })
  const fill = (path: string, mebibytes: number): void => writeFileSync(path, randomBytes(mebibytes * mebibyte))
  const freeShare = (): number => statfsSync(host.folder).bavail / statfsSync(host.folder).blocks

  beforeEach(async () => {
    host = await new KeepingHost('ext4').start(hastyClock)
    access = { repository: join(host.top, 'repository'), credentials: 'RESTIC_PASSWORD=secret' }
    await createCheapRepository(access.repository, { password: 'secret' })
    await host.write('data', 'small')
    // This disk is smaller than restic's temporary files.
    runShell(host.top, 'mkdir -p cache; rm -rf disk/host/cache; ln -s ../../cache disk/host/cache')
    folder = host.volumes.folder('data')
    readCount = 0
  })
  afterEach(async () => {
    const left = [
      ...mountsBelow(host.volumes.root),
      ...host.listHidden().filter((id) => ![...host.listIds(), 'placeholders'].includes(id)),
    ]
    await host.end()
    assert.deepEqual(left, [])
  })

  /** `beforeRead` runs after each freeze, just before restic starts. */
  async function save(sources = [data], beforeRead?: () => void): Promise<ResultOf<'save'>> {
    await settleFiles()
    let phase = ''
    const onProgress = (progress: { phase: string }): void => {
      if (progress.phase === 'saving' && phase !== 'saving') {
        readCount++
        beforeRead?.()
      }
      phase = progress.phase
    }
    return host.backups.save({ ...access, stack: 'shop', sources, isScheduled: true }, { ...call, onProgress })
  }

  /** Restores with restic alone, on another disk. */
  function download({ backup }: ResultOf<'save'>, name = 'data'): string {
    const restic = 'RESTIC_PASSWORD=secret restic -q -r repository --no-cache'
    runShell(host.top, `rm -rf restored; ${restic} restore ${backup?.ID} --target restored`)
    return join(host.top, 'restored', name)
  }

  /** The oldest restic fills holes. */
  const describeRestorable = (top: string): string => describeTree(top).replace(/^has holes:.*\n/gm, '')

  async function capture(): Promise<Moment> {
    await settleFiles()
    return host.moments.captureExactly(['data'], new Map(), call.signal, { reading: {} })
  }

  function stageAs({ backup }: ResultOf<'save'>, name: string): Promise<unknown> {
    const order = { ...access, restoreId: 'restore', snapshotId: backup?.ID ?? '' }
    return host.backups.staged.stage({ ...order, targets: [{ from: 'data', to: { name } }] }, call)
  }

  describe('of data that takes as much as its snapshots', () => {
    beforeEach(async () => {
      for (const name of ['a', 'b', 'c', 'd']) fill(join(folder, name), 5)
      await settleFiles()
      for (const id of ['older', 'newer']) await host.keep(id, { sources: [data], mayPack: true })
      host.backups.kept.sweeper.start()
    })

    it('deletes no snapshot, and neither does its test, but a restore in place may', async () => {
      const saved = await save()
      assert.equal(describeRestorable(download(saved)), describeRestorable(folder))
      await assert.rejects(stageAs(saved, 'copy'), noRoom)
      await host.discard()
      assert.deepEqual([host.listIds(), readCount], [['newer', 'older'], 1])
      await stageAs(saved, 'data')
      await host.discard()
      assert.deepEqual(host.listIds(), [])
    })

    it('deletes no snapshot while its copy makes the disk nearly full', async () => {
      await using _moment = await capture()
      const { bavail, blocks, bsize } = statfsSync(host.folder)
      // It stands in for restic's temporary files.
      runShell(host.folder, `fallocate -l ${Math.floor(bavail - blocks * 0.07) * bsize} packs`)
      assert.ok(freeShare() < 0.1)
      await host.backups.kept.sweeper.sweep()
      assert.deepEqual(host.listIds(), ['newer', 'older'])
    })

    it('says how much the files need that keep changing', async () => {
      const rewrite = (): void => void runShell(folder, 'touch a b c d')
      await assert.rejects(save([data], rewrite), {
        ...noRoom,
        message: /^the backup needs 2\d.*MB for the files that are being written, and the disk can spare \d/,
      })
      assert.deepEqual(host.listIds(), ['newer', 'older'])
    })
  })

  describe('on a disk that is 85% full', () => {
    beforeEach(() => {
      mkdirSync(join(folder, 'uploads/2020'), { recursive: true })
      for (let count = 0; freeShare() > 0.15; count++) fill(join(folder, `uploads/2020/${count}`), 1)
    })

    it('has every kind of file as it is, and changes none', async () => {
      mkdirSync(join(folder, 'varied'))
      writeVariedTree(join(folder, 'varied'))
      runShell(
        join(folder, 'varied'),
        `setfattr -x trusted.overlay.opaque empty
         for name in sub/file not*utf8 sub/nnn*; do head -c 50000 /dev/urandom >> "$name"; done
         chmod 4750 sub/file; setfattr -n security.capability -v 0x0100000200040000000000000000000000000000 sub/file`,
      )
      const listStamps = (): string => runShell(folder, `find . -type f -printf '%p %A@ %C@\\n'`)
      const [tree, stamps] = [describeTree(folder), listStamps()]
      {
        await using moment = await capture()
        assert.equal(describeTree(moment.volumes[0]?.folder ?? ''), tree)
        const { size } = await moment.survey('data', call.signal)
        assert.equal(size.bytes, Number(runShell(folder, 'du -sB1 | cut -f1')))
      }
      const saved = await save()
      assert.equal(listStamps(), stamps)
      assert.equal(describeRestorable(download(saved)), describeRestorable(folder))
    })

    it('has the busy files and the names as they were in the freeze, without a second attempt', async () => {
      const table = join(folder, 'table')
      fill(table, 1)
      let tree = ''
      host.onFreeze = () => {
        fill(table, 1)
        tree = describeRestorable(folder)
      }
      const saved = await save([data], () => runShell(folder, 'echo later | tee table file new uploads/2020/new'))
      assert.deepEqual([describeRestorable(download(saved)), readCount], [tree, 1])
    })

    for (const [change, script] of Object.entries({
      'is written with its size and mtime kept':
        'cp -p 0 /dev/shm/$$; echo x | dd of=0 conv=notrunc status=none; touch -r /dev/shm/$$ 0; rm /dev/shm/$$',
      'is removed': 'rm 0',
      'is replaced': 'mv 1 0',
      'becomes a pipe': 'rm 0; mkfifo 0',
      'is away with its directory for a while': 'cd ..; mv 2020 away; mv away 2020',
    }))
      it(`starts over if a file that it reads in place ${change}`, async () => {
        const saved = await save([data], () => readCount === 1 && runShell(join(folder, 'uploads/2020'), script))
        assert.deepEqual([describeRestorable(download(saved)), readCount], [describeRestorable(folder), 2])
      })

    it('lets restic read only what has changed since the last backup, however it was changed', async () => {
      const uploads = join(folder, 'uploads/2020')
      const listStamps = ({ backup }: ResultOf<'save'>): Map<string, string> => {
        const restic = 'RESTIC_PASSWORD=secret restic -q -r repository --no-cache'
        const lines = runShell(host.top, `${restic} ls --json ${backup?.ID}`).trim().split('\n')
        const nodes = lines.map((line) => JSON.parse(line) as { name?: string; ctime?: string; parent?: string })
        return new Map(nodes.map(({ name = 'parent', ctime, parent = '' }) => [name, ctime ?? parent]))
      }
      const first = listStamps(await save())
      runShell(
        uploads,
        `touch -r 0 ../time; echo x | dd of=0 conv=notrunc status=none; touch -r ../time 0
         touch -r 2 1; mv 1 2; rm 3; mkdir 3; ln 4 again; chmod 600 5; : > 6; echo new > new`,
      )
      for (const script of ['true', 'rm again; echo more >> 4; cp 7 6']) {
        runShell(uploads, script)
        const saved = await save()
        const stamps = listStamps(saved)
        assert.equal(describeRestorable(download(saved)), describeRestorable(folder))
        assert.notEqual(stamps.get('parent'), '')
        assert.deepEqual(
          ['0', '2', '8'].map((name) => stamps.get(name) === first.get(name)),
          [false, false, true],
        )
      }
      assert.ok(Number(runShell(host.volumes.root, 'du -sB1 .moments | cut -f1')) < mebibyte)
    })

    it('reads everything again if the last backup is damaged', async () => {
      await save()
      const restic = 'RESTIC_PASSWORD=secret restic -q -r repository --no-cache'
      runShell(host.top, `rm $(ls -S repository/data/*/* | head -1); ${restic} rebuild-index`)
      assert.equal(describeRestorable(download(await save())), describeRestorable(folder))
    })

    it('makes no backup if other files change in each attempt', async () => {
      const change = (): void => fill(join(folder, `uploads/2020/${readCount}`), 1)
      await assert.rejects(save([data], change), {
        ...noRoom,
        message: /needs a full copy, because files such as \/uploads\/2020\/3 in volume data change.* it needs 4\d/,
      })
      assert.deepEqual(await host.backups.list({ ...access, ...call, volume: 'data' }), [])
    })

    it('refuses what an overlay would hide', async () => {
      for (const script of ['mknod gone c 0 0', 'rm gone; setfattr -n trusted.overlay.opaque -v y uploads']) {
        runShell(folder, script)
        await assert.rejects(save(), { ...noRoom, message: /is a part of an overlay file system/ })
      }
    })

    it("asks for a full copy if a file's attributes leave no room for the overlay's", async () => {
      runShell(
        join(folder, 'uploads/2020'),
        `mv 0 ${'n'.repeat(200)}; setfattr -n user.a -v ${'a'.repeat(statfsSync(folder).bsize - 100)} n*`,
      )
      await assert.rejects(save(), {
        ...noRoom,
        message: /needs a full copy, because \/uploads\/2020\/n+ has too many/,
      })
    })

    it('copies what is mounted in the volume', async () => {
      mkdirSync(join(host.folder, 'other'))
      fill(join(host.folder, 'other/file'), 1)
      runShell(folder, `mkdir inner; head -c 9000 /dev/zero > inner/file; mount --bind ${host.folder}/other inner`)
      const saved = await save().finally(() => runShell(folder, 'umount inner'))
      assert.ok(readFileSync(join(download(saved), 'inner/file')).equals(readFileSync(join(host.folder, 'other/file'))))
    })

    it('backs up a volume alone too', async () => {
      await settleFiles()
      const backup = await host.backups.backUp({ ...access, ...call, volume: 'data' })
      assert.ok(backup.Bytes > 40 * mebibyte)
    })

    it('leaves the next daemon nothing mounted', async () => {
      const moment = await capture()
      assert.equal(mountsBelow(host.volumes.root).length, 1)
      await host.moments.recover()
      assert.deepEqual([mountsBelow(host.volumes.root), host.listHidden()], [[], []])
      assert.equal(statSync(join(folder, 'uploads/2020/0')).size, mebibyte)
      await moment[Symbol.asyncDispose]()
    })
  })

  it('of a sparse file that is larger than the disk fits back, with its attributes', async () => {
    runShell(
      folder,
      `mkdir 'ä [1], (*)'; cd ä*; truncate -s 200M disk; head -c 99999 /dev/urandom | dd of=disk bs=1M seek=70 conv=notrunc status=none
       chown 7:8 disk; chmod 4640 disk; setfacl -m u:9:r disk; setfattr -n user.note -v kept disk; echo small > other`,
    )
    await host.write('second', 'left out')
    await stageAs(await save([data, { name: 'second' }]), 'copy')
    await host.backups.staged.swap({ restoreId: 'restore' }, call)
    assert.equal(describeTree(host.volumes.folder('copy')), describeTree(folder))
    await host.discard()
  })

  it('can be read through in place of a restore, which finds damage', async () => {
    writeVariedTree(folder)
    fill(join(folder, 'table'), 3)
    const order = { ...access, snapshotId: (await save()).backup?.ID ?? '' }
    await host.backups.readThrough(order, call)
    const largest = '$(ls -S */* | head -1)'
    runShell(join(access.repository, 'data'), `echo damage | dd of=${largest} bs=1M seek=1 conv=notrunc status=none`)
    await assert.rejects(host.backups.readThrough(order, call), { kind: 'internal', message: /^cannot read backup/ })
  })

  it('says how much a busy directory of a second disk needs', async () => {
    const second = join(host.top, 'second')
    mountDisk(join(host.top, 'second-image'), second, { fileSystem: 'ext4', bytes: 200 * mebibyte })
    const busy = join(second, 'busy')
    mkdirSync(busy)
    fill(join(busy, 'table'), 70)
    await assert.rejects(
      save([data, bound(busy)], () => runShell(busy, 'touch table')),
      { ...noRoom, message: /^the backup needs 7\d.*MB for the files that are being written/ },
    )
  })

  it('has a directory and a file of a second disk that are larger than the first disk', async () => {
    const second = join(host.top, 'second: disk')
    mountDisk(join(host.top, 'second-image'), second, { fileSystem: 'ext4', bytes: 200 * mebibyte })
    const [media, archive] = [join(second, 'media'), join(second, 'archive')]
    mkdirSync(media)
    for (const path of [join(media, 'film'), archive]) fill(path, 66)
    runShell(media, 'ln film again')
    const saved = await save([data, bound(media), bound(archive)])
    assert.deepEqual(saved.skipped, [])
    assert.equal(describeRestorable(download(saved, bound(media).name)), describeRestorable(media))
    assert.ok(readFileSync(join(host.top, 'restored', bound(archive).name, 'file')).equals(readFileSync(archive)))
  })
})
